// A classic BPF program returns the index of the socket that gets a packet: socket(7). The kernel falls back to its own
// hash for an index that is too large, so the program must always know the size of the group.
#include "sim/host/calls/shared_ports.h"

#include <linux/filter.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <string>
#include <utility>

#include "sim/base/rng.h"
#include "sim/host/network/socket_ends.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/process_table.h"

namespace gyre {
namespace {

std::string BoundAddress(int socket) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  if (getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size) != 0) return "";
  return {reinterpret_cast<const char*>(&address), size};
}

// Clients get consecutive ports. A single multiplication would deal them out evenly, which the kernel's hash does not.
// So the program mixes the bits as the finalizer of MurmurHash3 does.
bool SpreadOver(const NodeState& node, int socket, size_t sockets) {
  const auto secret = static_cast<uint32_t>(Key("shared-port").Add(node.config->seed).Add(node.index).hash());
  constexpr auto kHeader = static_cast<uint32_t>(SKF_NET_OFF);
  constexpr uint32_t kHeaderOfSix = 40;
  sock_filter code[] = {
      {BPF_LD | BPF_B | BPF_ABS, 0, 0, kHeader},
      {BPF_LDX | BPF_W | BPF_IMM, 0, 0, kHeaderOfSix},
      {BPF_JMP | BPF_JGE | BPF_K, 1, 0, 0x60},     // the IP version
      {BPF_LDX | BPF_B | BPF_MSH, 0, 0, kHeader},  // the length of the IPv4 header
      {BPF_LD | BPF_H | BPF_IND, 0, 0, kHeader},   // the source port
      {BPF_ALU | BPF_XOR | BPF_K, 0, 0, secret},
      {BPF_ALU | BPF_MUL | BPF_K, 0, 0, 0x85ebca6b},
      {BPF_MISC | BPF_TAX, 0, 0, 0},
      {BPF_ALU | BPF_RSH | BPF_K, 0, 0, 13},
      {BPF_ALU | BPF_XOR | BPF_X, 0, 0, 0},
      {BPF_ALU | BPF_MUL | BPF_K, 0, 0, 0xc2b2ae35},
      {BPF_ALU | BPF_RSH | BPF_K, 0, 0, 16},
      {BPF_ALU | BPF_MUL | BPF_K, 0, 0, static_cast<uint32_t>(sockets)},
      {BPF_ALU | BPF_RSH | BPF_K, 0, 0, 16},
      {BPF_RET | BPF_A, 0, 0, 0},
  };
  const sock_fprog program{static_cast<unsigned short>(std::size(code)), code};
  return setsockopt(socket, SOL_SOCKET, SO_ATTACH_REUSEPORT_CBPF, &program, sizeof program) == 0;
}

// The sockets of a group that have been found, by inode.
class GroupMembers {
 public:
  explicit GroupMembers(const PortGroup& group) : group_(group) {}

  void Try(const Process& process, int fd) {
    ScopedFd socket = SeeDescriptor(process, fd);
    struct stat status{};
    const bool is_member = BoundAddress(socket.get()) == group_.address &&
                           SocketOption(socket.get(), SOL_SOCKET, SO_TYPE) == group_.type && SharesPort(socket.get()) &&
                           (group_.type == SOCK_DGRAM || SocketOption(socket.get(), SOL_SOCKET, SO_ACCEPTCONN) != 0);
    if (!is_member || fstat(socket.get(), &status) != 0) return;
    places_.try_emplace(status.st_ino, process.ns_pid, fd);
    any_ = std::move(socket);
  }
  size_t size() const { return places_.size(); }
  int any() const { return any_.get(); }
  std::vector<std::pair<int, int>> places() const {
    std::vector<std::pair<int, int>> all;
    for (const auto& [inode, place] : places_) all.push_back(place);
    return all;
  }

 private:
  const PortGroup& group_;
  std::map<uint64_t, std::pair<int, int>> places_;
  ScopedFd any_;
};

// Returns false if every member is still where it was.
bool FindMembers(const NodeState& node, const PortGroup& group, GroupMembers* members) {
  for (const auto& [id, fd] : group.members) {
    if (const Process* process = FindProcess(node, id)) members->Try(*process, fd);
  }
  if (members->size() == group.members.size()) return false;
  for (const auto& process : node.processes) {
    if (!process->alive) continue;
    for (const int fd : OpenDescriptors(process->pid)) members->Try(*process, fd);
  }
  return true;
}

}  // namespace

bool SharesPort(int socket) {
  const int domain =
      SocketOption(socket, SOL_SOCKET, SO_REUSEPORT) != 0 ? SocketOption(socket, SOL_SOCKET, SO_DOMAIN) : AF_UNSPEC;
  return domain == AF_INET || domain == AF_INET6;
}

void JoinPortGroup(Call& call, int socket) {
  std::vector<PortGroup>& groups = call.node.port_groups;
  PortGroup joined{SocketOption(socket, SOL_SOCKET, SO_TYPE), BoundAddress(socket), {}};
  auto group = std::ranges::find_if(
      groups, [&](const PortGroup& each) { return each.type == joined.type && each.address == joined.address; });
  if (group == groups.end()) group = groups.insert(group, std::move(joined));
  group->members.emplace_back(call.thread.process->ns_pid, static_cast<int>(call.args[0]));
  GroupMembers members(*group);
  FindMembers(call.node, *group, &members);
  group->members = members.places();
  // Without pidfd_getfd no member is found, and the first socket gets all packets.
  if (!SpreadOver(call.node, socket, std::max<size_t>(members.size(), 1))) {
    call.node.FindLeak("network", "shared-port", {}, &call.thread);
  }
}

void RefreshPortGroups(NodeState& node) {
  for (PortGroup& group : node.port_groups) {
    GroupMembers members(group);
    if (group.members.size() < 2 || !FindMembers(node, group, &members)) continue;
    group.members = members.places();
    SpreadOver(node, members.any(), members.size());
  }
  std::erase_if(node.port_groups, [](const PortGroup& group) { return group.members.empty(); });
}

bool SharesDatagramPort(const NodeState& node) {
  return std::ranges::any_of(
      node.port_groups, [](const PortGroup& group) { return group.type == SOCK_DGRAM && group.members.size() > 1; });
}

}  // namespace gyre
