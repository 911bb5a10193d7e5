// UnixSockets: the Unix domain sockets of a node, and the connections among them.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/host/snapshot/file_tree.h"
#include "sim/host/snapshot/socket_state.h"

namespace gyre::snapshot {

class UnixSockets {
 public:
  void Save(int socket, uint64_t inode, const FileTree& tree, const Inside& inside);
  // Declines connections that Restore cannot make. REQUIRES: all sockets are saved.
  void Complete(Attempt& attempt) const;
  // Returns the sockets by their old inodes. REQUIRES: the file tree is written.
  std::map<uint64_t, ScopedFd> Restore(const Inside& inside) const;
  // nullopt unless the socket is a Unix listener.
  std::optional<int> BacklogOf(uint64_t inode) const;

 private:
  struct Socket : SocketState {
    bool is_connected = false;
    uint64_t peer_inode = 0;  // 0: none, or closed
    int shutdown_bits = 0;    // 1: reading, 2: writing
    std::string path = {};    // the current, absolute path of its file
  };
  static void AskKernel(uint64_t inode, Socket* socket, Attempt& attempt);
  static ScopedFd CreateBound(const Socket& saved, Attempt& attempt);
  static void ConnectTo(int socket, const Socket& target, Attempt& attempt);
  // 0 if there is no such listener.
  uint64_t ListenerAt(const SocketName& name) const;
  bool IsPaired(uint64_t inode) const;
  void RestorePair(uint64_t inode, std::map<uint64_t, ScopedFd>* created, Attempt& attempt) const;

  std::map<uint64_t, Socket> sockets_;  // by inode
};

}  // namespace gyre::snapshot
