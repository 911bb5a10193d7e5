// SocketState: the part of a socket that all address families have.
#pragma once

#include <sys/socket.h>

#include <cstdint>
#include <string>
#include <vector>

#include "sim/host/snapshot/attempt.h"

namespace gyre::snapshot {

struct SocketName {
  sockaddr* get() { return reinterpret_cast<sockaddr*>(&address); }
  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&address); }
  bool operator==(const SocketName& other) const {
    return size == other.size && std::memcmp(&address, &other.address, size) == 0;
  }

  sockaddr_storage address = {};
  socklen_t size = 0;  // 0: there is no name
};

struct SocketState {
  struct Option {
    int level = 0;
    int name = 0;
    std::string value;
  };

  // REQUIRES: called in the node's network namespace, which decides the defaults of the options.
  static SocketState Read(int socket, Attempt& attempt);
  // A non-blocking socket with these options, and without a name.
  ScopedFd Create(Attempt& attempt) const;
  void SetOptions(int socket, Attempt& attempt) const;

  int family = 0;
  int type = 0;
  int protocol = 0;
  SocketName own;
  SocketName peer;
  std::vector<Option> options;  // only those that differ from a new socket's
  std::string unread;
  bool is_listening = false;
  int backlog = 0;
};

void SetIntOption(int socket, int level, int name, int value, Attempt& attempt);
// The events of poll(2) that the file has now.
int PollNow(int file);

}  // namespace gyre::snapshot
