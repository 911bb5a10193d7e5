// IpSockets: the TCP and UDP sockets of a node. TCP_REPAIR recreates a connection with its sequence numbers, and sends
// nothing. It only knows the established state, so a SYN or FIN is rolled back and then sent again.
#pragma once

#include <netinet/in.h>
#include <netinet/tcp.h>

#include <map>
#include <vector>

#include "sim/host/network/node_network.h"
#include "sim/host/snapshot/inside.h"
#include "sim/host/snapshot/socket_state.h"
#include "sim/host/tracee/node_state.h"

namespace gyre::snapshot {

struct IpSocket : SocketState {
  uint64_t inode = 0;  // 0: an orphan, which the program has closed before its peer did
  uint64_t cookie = 0;
  ConnectionEnds ends = {};
  int state = TCP_CLOSE;  // for UDP too
  bool is_shut_down = false;
  uint32_t send_number = 0;
  uint32_t receive_number = 0;  // after the unread data
  std::vector<tcp_repair_opt> negotiated = {};
  tcp_repair_window window = {};
};

class IpSockets {
 public:
  void Save(int socket, uint64_t inode, const Inside& inside);
  // Adds the orphans, and declines the kernel's state that no socket accounts for. REQUIRES: all sockets are saved.
  void Complete(const NodeState& node, Attempt& attempt);
  // Returns the sockets by their old inodes. NodeNetwork::ResumeConnections must follow.
  std::map<uint64_t, ScopedFd> Restore(Renumbering* numbers, const Inside& inside) const;

 private:
  std::vector<IpSocket> sockets_;
};

}  // namespace gyre::snapshot
