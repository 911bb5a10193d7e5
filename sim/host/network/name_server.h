// NameServer: the DNS server at 127.0.0.11 in one node, where Docker has its own. gyre owns the socket, so a lookup
// takes virtual time and the node needs no extra process. Owned by the node's network. One thread: the tracer.
#pragma once

#include <sys/socket.h>
#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "sim/base/scoped_fd.h"

namespace gyre {

bool IsNameServer(const sockaddr_storage& address);

class NameServer {
 public:
  // Call it before a program sends to the server. `zone` returns the current names, in the format of /etc/hosts.
  void Open(pid_t stub, std::function<std::string()> zone);
  // The socket does not outlive the node's kernel in a snapshot, but the pending responses do.
  void Detach() { socket_.Reset(); }
  void Attach(pid_t stub);

  // Times are in ns of the node's own clock.
  void ReadQueries(int64_t now);
  void SendResponses(int64_t now);
  // kNever if there is none.
  int64_t next_response() const;

 private:
  struct Response {
    sockaddr_storage to = {};
    std::string packet;
  };

  ScopedFd socket_;
  std::function<std::string()> zone_;  // set once the server is open
  std::multimap<int64_t, Response> pending_;
};

}  // namespace gyre
