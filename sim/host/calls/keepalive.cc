#include "sim/host/calls/keepalive.h"

#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>

#include "absl/strings/numbers.h"
#include "sim/host/network/node_network.h"
#include "sim/host/network/socket_ends.h"
#include "sim/host/tracee/descriptors.h"

namespace gyre {
namespace {

// How often the peer is asked. With TCP_USER_TIMEOUT that decides in place of the count, looked at when the next probe
// is due (tcp_keepalive_timer).
int64_t ProbesBeforeEnd(const Keepalive& keepalive, int count) {
  if (keepalive.unheard == Duration()) return count;
  const int64_t rest = std::max<int64_t>(0, (keepalive.unheard - keepalive.idle).ns());
  const int64_t interval = Seconds(keepalive.interval).ns();
  return std::max<int64_t>(1, (rest + interval - 1) / interval);
}

// How long a connect is tried that may send its first segment again so often: until the first try after as much time as
// that would take if the pauses doubled from a second on (tcp_write_timeout).
Duration LongestConnect(int count) {
  constexpr int kLinear = 2;  // the first ones are a second apart
  const Duration doubled = Seconds((int64_t{2} << count) - 1);
  return count <= kLinear ? doubled : doubled + Seconds(4);
}

}  // namespace

const SocketTimers* FindTimers(const NodeState& node, int socket) {
  if (node.network->timers.empty()) return nullptr;
  const auto found = node.network->timers.find(CookieOf(socket));
  return found == node.network->timers.end() ? nullptr : &found->second;
}

SocketTimers DefaultTimers(const NodeState& node) {
  SocketTimers timers;
  if (!node.spec->container.has_value()) return timers;
  const auto& sysctls = node.spec->container->limits.sysctls;
  const auto found = sysctls.find(kKeepaliveTimeSysctl);
  int seconds = 0;
  if (found != sysctls.end() && absl::SimpleAtoi(found->second, &seconds)) timers.keep_idle = std::max(seconds, 1);
  return timers;
}

SocketTimers& TimersOf(NodeState& node, int socket) {
  return node.network->timers.try_emplace(CookieOf(socket), DefaultTimers(node)).first->second;
}

void NoteKeepalive(NodeState& node, int socket, const sockaddr_storage* peer) {
  if (node.network == nullptr || SocketOption(socket, SOL_SOCKET, SO_PROTOCOL) != IPPROTO_TCP) return;
  const SocketTimers* set = FindTimers(node, socket);
  const SocketTimers timers = set == nullptr ? DefaultTimers(node) : *set;
  Keepalive keepalive;
  keepalive.unheard = Milliseconds(timers.user_timeout);
  keepalive.unanswered = keepalive.unheard;
  if (timers.syn_count < SocketTimers().syn_count) {
    const Duration longest = LongestConnect(timers.syn_count);
    const bool is_shorter = keepalive.unheard == Duration() || longest < keepalive.unheard;
    if (is_shorter) keepalive.unanswered = longest;
  }
  if (SocketOption(socket, SOL_SOCKET, SO_KEEPALIVE) != 0) {
    keepalive.idle = Seconds(timers.keep_idle);
    const int probes = SocketOption(socket, IPPROTO_TCP, TCP_KEEPCNT);
    keepalive.interval = static_cast<uint16_t>(std::max(SocketOption(socket, IPPROTO_TCP, TCP_KEEPINTVL), 1));
    keepalive.asked = Seconds(keepalive.interval * ProbesBeforeEnd(keepalive, probes));
  }
  ConnectionEnds ends;
  if (ReadEnds(socket, peer, &ends)) node.network->SetKeepalive(ends, keepalive);
}

Outcome AcceptWithOptions(Call& call, int listener) {
  if (call.node.network == nullptr) return Pass();
  const SeenFile socket(call.thread, listener);
  const SocketTimers* timers = FindTimers(call.node, socket.get());
  if (timers == nullptr && SocketOption(socket.get(), SOL_SOCKET, SO_KEEPALIVE) == 0) return Pass();
  return PassThen(call, [taken = timers == nullptr ? DefaultTimers(call.node) : *timers](Call& call) {
    const ScopedFd accepted = SeeDescriptor(*call.thread.process, static_cast<int>(call.result()));
    if (!accepted.valid()) return;
    TimersOf(call.node, accepted.get()) = taken;
    NoteKeepalive(call.node, accepted.get(), nullptr);
  });
}

}  // namespace gyre
