// UdpRelay: carries datagrams between a published UDP port on a node's localhost and the container that has it, as
// Docker's proxy does. The program's datagrams reach a socket that gyre owns, and replies come from that socket, so the
// program sees only localhost. Owned by the node's network. One thread: the tracer.
#pragma once

#include <sys/socket.h>

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "sim/base/scoped_fd.h"
#include "sim/history/packet.h"
#include "sim/host/tracee/host_config.h"

namespace gyre {

class UdpRelay {
 public:
  bool empty() const { return ports_.empty(); }
  bool Has(uint16_t published) const { return ports_.contains(published); }
  // `socket` is an unbound UDP socket in the node's network namespace, which does not block.
  void Add(uint16_t published, PortOfNode target, ScopedFd socket);

  // The IP packets for all datagrams that programs have sent to published ports. `own` is the node's address.
  std::vector<std::string> Collect(uint32_t own);
  // Passes a reply on to its program. False for any other packet.
  bool Deliver(const Packet& packet);
  // A program has sent this datagram to a container's own address, so replies to its port are not relayed any more.
  void NoteDirect(const Packet& packet) { flows_.erase({packet.dest, packet.dest_port, packet.src_port}); }

 private:
  struct Port {
    PortOfNode target;
    ScopedFd socket;
  };
  struct Flow {
    int socket = -1;  // of a port
    sockaddr_storage program = {};
  };

  std::map<uint16_t, Port> ports_;
  std::map<std::tuple<uint32_t, uint16_t, uint16_t>, Flow> flows_;  // by container, its port, and the program's port
};

}  // namespace gyre
