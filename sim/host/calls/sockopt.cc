// Options of sockets: those by which the kernel would bring in its own clock or chance, to set or to ask for. A table
// for each. socket(7), tcp(7), unix(7).
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <climits>
#include <cstring>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/keepalive.h"
#include "sim/host/calls/socket.h"
#include "sim/host/files/private_files.h"
#include "sim/host/network/lost_connection.h"
#include "sim/host/network/socket_ends.h"
#include "sim/host/tracee/descriptors.h"

namespace gyre {
namespace {

// A call of setsockopt or getsockopt on a socket in our hands.
struct OptionCall {
  Call& call;
  int socket;
  int level() const { return static_cast<int>(call.args[1]); }
  int name() const { return static_cast<int>(call.args[2]); }
  uint64_t value() const { return call.args[3]; }
};

Outcome Accept(OptionCall&) { return Return(0); }
Outcome NoSuchOption(OptionCall& option) {
  option.call.node.unsupported.insert(absl::StrCat("socket option ", option.level(), "/", option.name()));
  return Return(-ENOPROTOOPT);
}

Outcome Forbid(OptionCall&) { return Return(-EPERM); }

// The kernel gives such a socket a name, if it has none, when it first sends or connects: socket.cc.
Outcome NoteNaming(OptionCall& option) {
  option.call.node.names_at_send = true;
  return Pass();
}

// The options that the program can read back, although the kernel has not been given them.
std::map<std::pair<int, int>, std::string>& KeptOptions(const OptionCall& option) {
  struct stat status {};
  fstat(option.socket, &status);
  return FileOf(option.call.node, status).socket_options;
}

template <typename T>
Outcome KeepOption(const OptionCall& option, const T& value) {
  KeptOptions(option)[{option.level(), option.name()}].assign(reinterpret_cast<const char*>(&value), sizeof value);
  return Return(0);
}

// A close that waits until the peer has taken all: it sends it all the same, and does not wait.
Outcome Linger(OptionCall& option) {
  linger value{};
  if (option.call.args[4] < sizeof value || !ReadValue(option.call.pid(), option.value(), &value)) return Pass();
  auto& kept = KeptOptions(option);
  const bool was_kept = kept.contains({SOL_SOCKET, SO_LINGER});
  if (value.l_onoff == 0 && was_kept) {
    // The kernel remembers the time.
    std::memcpy(&value, kept[{SOL_SOCKET, SO_LINGER}].data(), sizeof value);
    return KeepOption(option, linger{0, value.l_linger});
  }
  kept.erase({SOL_SOCKET, SO_LINGER});
  if (value.l_onoff == 0 || value.l_linger == 0) return Pass();
  const linger off{};
  setsockopt(option.socket, SOL_SOCKET, SO_LINGER, &off, sizeof off);
  return KeepOption(option, linger{1, value.l_linger});
}

// The kernel takes a negative timeout as "do not wait", but reports it like "wait forever".
Outcome SetTimeout(OptionCall& option) {
  timeval value{};
  if (option.call.args[4] < sizeof value || !ReadValue(option.call.pid(), option.value(), &value)) return Pass();
  if (value.tv_sec >= 0 || value.tv_usec < 0 || value.tv_usec >= 1'000'000) return Pass();
  const timeval shortest{0, 1};
  return Return(setsockopt(option.socket, SOL_SOCKET, option.name(), &shortest, sizeof shortest) == 0 ? 0 : -errno);
}

Outcome MayMakeRoom(OptionCall& option) {
  option.call.node.probe_needed = true;
  return Pass();
}

bool IsTcp(int socket) { return SocketOption(socket, SOL_SOCKET, SO_PROTOCOL) == IPPROTO_TCP; }

// The value of a TCP option, as net/ipv4/tcp.c reports it after it has been set.
int ReportedValue(int name, int value) {
  constexpr int kDefaultFinTimeout = 60;
  constexpr int kMaxFinTimeout = 120;
  constexpr int kMaxDefer = 1 << 20;
  constexpr int kMinWindow = 1152;
  switch (name) {
    case TCP_DEFER_ACCEPT:  // rounded up to the retransmission of a SYN-ACK
      return static_cast<int>(std::bit_ceil(static_cast<unsigned>(std::clamp(value, 0, kMaxDefer)) + 1) - 1);
    case TCP_LINGER2:
      return value < 0 ? -1 : value == 0 ? kDefaultFinTimeout : std::min(value, kMaxFinTimeout);
    case TCP_WINDOW_CLAMP:
      return value == 0 ? 0 : std::max(value, kMinWindow);
    default:
      return value != 0 ? 1 : 0;
  }
}

// A TCP option that has no effect, but can be read back.
Outcome KeepInteger(OptionCall& option) {
  int value = 0;
  const bool is_whole = option.call.args[4] >= sizeof value && IsTcp(option.socket);
  if (!is_whole || !ReadValue(option.call.pid(), option.value(), &value)) return Pass();
  return KeepOption(option, ReportedValue(option.name(), value));
}

// The list is fixed, because the machine's depends on its kernel modules.
Outcome KeepCongestionControl(OptionCall& option) {
  char name[16] = {};
  const size_t size = std::min<uint64_t>(static_cast<uint32_t>(option.call.args[4]), sizeof name - 1);
  if (size == 0 || !IsTcp(option.socket) || !ReadMemory(option.call.pid(), option.value(), name, size)) return Pass();
  const std::string wanted = name;
  return wanted == "bbr" || wanted == "cubic" || wanted == "reno" ? KeepOption(option, name) : Return(-ENOENT);
}

// An option that the node's network keeps, from `least` to `most`.
template <int SocketTimers::*kOption, int least, int most>
Outcome KeepTimer(OptionCall& option) {
  int value = 0;
  const bool is_whole = option.call.args[4] >= sizeof value && IsTcp(option.socket);
  if (!is_whole || !ReadValue(option.call.pid(), option.value(), &value)) return Pass();
  if (value < least || value > most) return Return(-EINVAL);
  if (option.call.node.network == nullptr) return Return(0);
  TimersOf(option.call.node, option.socket).*kOption = value;
  NoteKeepalive(option.call.node, option.socket, nullptr);
  return Return(0);
}

// What the kernel may know, and the node's network must.
Outcome ChangeKeepalive(OptionCall& option) {
  return PassThen(option.call, [](Call& call) {
    const ScopedFd socket = SeeDescriptor(*call.thread.process, static_cast<int>(call.args[0]));
    if (call.result() == 0) NoteKeepalive(call.node, socket.get(), nullptr);
  });
}

// An option that the SYN announces. A connect that took long in real time is made again with the new value, so every
// connect that is under way has to be.
Outcome ChangeHandshake(OptionCall& option) {
  NodeNetwork* const network = option.call.node.network.get();
  ConnectionEnds ends;
  if (network == nullptr || !ReadConnectingEnds(option.socket, &ends)) return Pass();
  network->MarkStale(ends);
  return Pass();
}

// Options that are younger than some headers.
constexpr int kTransmitDelay = 37;  // TCP_TX_DELAY
constexpr int kRtoMax = 44;         // TCP_RTO_MAX_MS
constexpr int kRtoMin = 45;         // TCP_RTO_MIN_US

struct OptionRow {
  int level;
  int name;
  Outcome (*handle)(OptionCall&);
  const char* reason;
};

constexpr char kEndsByClock[] = "the kernel would end a connection by its own clock";

// To set. Sorted by level and name.
constexpr OptionRow kToSet[] = {
    {SOL_SOCKET, SO_SNDBUF, MayMakeRoom, "a larger buffer may end a wait"},
    {SOL_SOCKET, SO_RCVBUF, ChangeHandshake, "decides the window scale"},
    {SOL_SOCKET, SO_KEEPALIVE, ChangeKeepalive, "counted in virtual time"},
    {SOL_SOCKET, SO_LINGER, Linger, "close would block"},
    {SOL_SOCKET, SO_PASSCRED, NoteNaming, "a name that the kernel draws"},
    {SOL_SOCKET, SO_RCVTIMEO, SetTimeout, "gyre reads it back to set a deadline"},
    {SOL_SOCKET, SO_SNDTIMEO, SetTimeout, "as SO_RCVTIMEO"},
    {SOL_SOCKET, SO_TIMESTAMP_OLD, NoSuchOption, "the kernel's clock"},
    {SOL_SOCKET, SO_TIMESTAMPNS_OLD, NoSuchOption, "the kernel's clock"},
    {SOL_SOCKET, SO_TIMESTAMPING_OLD, NoSuchOption, "the kernel's clock"},
    {SOL_SOCKET, SO_MAX_PACING_RATE, Accept, "the kernel paces by its own clock"},
    {SOL_SOCKET, SO_TIMESTAMP_NEW, NoSuchOption, "the kernel's clock"},
    {SOL_SOCKET, SO_TIMESTAMPNS_NEW, NoSuchOption, "the kernel's clock"},
    {SOL_SOCKET, SO_TIMESTAMPING_NEW, NoSuchOption, "the kernel's clock"},
    {SOL_SOCKET, kPassPidfd, NoteNaming, "as SO_PASSCRED"},
    {IPPROTO_TCP, TCP_MAXSEG, ChangeHandshake, "is announced in the SYN"},
    {IPPROTO_TCP, TCP_CORK, KeepInteger, "the kernel sends what is corked after 200 ms of its own time"},
    {IPPROTO_TCP, TCP_KEEPIDLE, KeepTimer<&SocketTimers::keep_idle, 1, 32767>, kEndsByClock},
    {IPPROTO_TCP, TCP_KEEPINTVL, ChangeKeepalive, "counted in virtual time"},
    {IPPROTO_TCP, TCP_KEEPCNT, ChangeKeepalive, "counted in virtual time"},
    {IPPROTO_TCP, TCP_SYNCNT, KeepTimer<&SocketTimers::syn_count, 1, 127>, kEndsByClock},
    {IPPROTO_TCP, TCP_LINGER2, KeepInteger, kEndsByClock},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT, KeepInteger, "the kernel gives up the wait for data by its own clock"},
    {IPPROTO_TCP, TCP_WINDOW_CLAMP, KeepInteger, "a socket that connects anew would forget it: renewed_connect.h"},
    {IPPROTO_TCP, TCP_QUICKACK, KeepInteger, "without it the last ACK of a handshake waits for the kernel's clock"},
    {IPPROTO_TCP, TCP_CONGESTION, KeepCongestionControl, "others than reno measure and pace"},
    {IPPROTO_TCP, TCP_USER_TIMEOUT, KeepTimer<&SocketTimers::user_timeout, 0, INT_MAX>, kEndsByClock},
    {IPPROTO_TCP, TCP_REPAIR, Forbid, "shows sequence numbers, which the kernel draws"},
    {IPPROTO_TCP, TCP_SAVE_SYN, NoSuchOption, "as TCP_REPAIR"},
    {IPPROTO_TCP, kTransmitDelay, Accept, "the kernel's clock"},
    {IPPROTO_TCP, kRtoMax, Accept, "the kernel would repeat segments by its own clock"},
    {IPPROTO_TCP, kRtoMin, Accept, "as TCP_RTO_MAX_MS"},
};

// Answers with `size` bytes of `value`, or as many as the caller has room for.
Outcome Answer(OptionCall& option, const void* value, socklen_t size) {
  socklen_t room = 0;
  const pid_t pid = option.call.pid();
  if (!ReadValue(pid, option.call.args[4], &room)) return Return(-EFAULT);
  if (static_cast<int>(room) < 0) return Return(-EINVAL);
  const socklen_t shown = std::min(room, size);
  const bool written = WriteMemory(pid, option.value(), value, shown) && WriteValue(pid, option.call.args[4], shown);
  return Return(written ? 0 : -EFAULT);
}

// The state of a connection without its measurements.
Outcome TellConnection(OptionCall& option) {
  tcp_info real{};
  socklen_t size = sizeof real;
  if (getsockopt(option.socket, IPPROTO_TCP, TCP_INFO, &real, &size) != 0) return Return(-errno);
  tcp_info shown{};
  shown.tcpi_state = real.tcpi_state;
  shown.tcpi_options = real.tcpi_options;
  shown.tcpi_snd_wscale = real.tcpi_snd_wscale;
  shown.tcpi_rcv_wscale = real.tcpi_rcv_wscale;
  shown.tcpi_rto = 200000;
  shown.tcpi_snd_mss = real.tcpi_snd_mss;
  shown.tcpi_rcv_mss = real.tcpi_rcv_mss;
  shown.tcpi_unacked = real.tcpi_unacked;
  shown.tcpi_pmtu = real.tcpi_pmtu;
  shown.tcpi_rtt = 10;
  shown.tcpi_rttvar = 5;
  shown.tcpi_snd_cwnd = 10;
  shown.tcpi_advmss = real.tcpi_advmss;
  return Answer(option, &shown, std::min<socklen_t>(size, sizeof shown));
}

Outcome TellCookie(OptionCall& option) {
  struct stat status;
  if (fstat(option.socket, &status) != 0) return Return(-errno);
  const uint64_t cookie = FileOf(option.call.node, status).number;
  return Answer(option, &cookie, sizeof cookie);
}

Outcome TellProcessor(OptionCall& option) {
  const int processor = 0;
  return Answer(option, &processor, sizeof processor);
}

Outcome TellNetwork(OptionCall& option) {
  const uint64_t cookie = 1;
  return Answer(option, &cookie, sizeof cookie);
}

// Returns the value that the program has set, or else `kDefault`. Without a default, the kernel answers.
template <int kDefault = -1>
Outcome TellKept(OptionCall& option) {
  const auto& kept = KeptOptions(option);
  const auto found = kept.find({option.level(), option.name()});
  if (found != kept.end()) return Answer(option, found->second.data(), static_cast<socklen_t>(found->second.size()));
  const int value = kDefault;
  return kDefault >= 0 && IsTcp(option.socket) ? Answer(option, &value, sizeof value) : Pass();
}

// How the connection ended, if the peer did not answer.
Outcome TellError(OptionCall& option) {
  return PassThen(option.call, [](Call& call) {
    int error = 0;
    if (call.result() != 0 || !ReadValue(call.pid(), call.args[3], &error)) return;
    const int true_error = TrueError(call.node, call.thread, static_cast<int>(call.args[0]), error);
    if (true_error != error) WriteValue(call.pid(), call.args[3], true_error);
  });
}

template <int SocketTimers::*kOption>
Outcome TellTimer(OptionCall& option) {
  if (option.call.node.network == nullptr || !IsTcp(option.socket)) return Pass();
  const SocketTimers* timers = FindTimers(option.call.node, option.socket);
  const int value = (timers == nullptr ? DefaultTimers(option.call.node) : *timers).*kOption;
  return Answer(option, &value, sizeof value);
}

constexpr char kKept[] = "the kernel does not have the value that was set";

// To ask for.
constexpr OptionRow kToTell[] = {
    {SOL_SOCKET, SO_ERROR, TellError, "the kernel detects a timeout only by its own clock"},
    {SOL_SOCKET, SO_LINGER, TellKept, kKept},
    {SOL_SOCKET, SO_INCOMING_CPU, TellProcessor, "the machine's processor"},
    {SOL_SOCKET, SO_NETNS_COOKIE, TellNetwork, "a count of the machine's"},
    {SOL_SOCKET, SO_COOKIE, TellCookie, "a count of the machine's"},
    {IPPROTO_TCP, TCP_CORK, TellKept, kKept},
    {IPPROTO_TCP, TCP_KEEPIDLE, TellTimer<&SocketTimers::keep_idle>, kEndsByClock},
    {IPPROTO_TCP, TCP_SYNCNT, TellTimer<&SocketTimers::syn_count>, kEndsByClock},
    {IPPROTO_TCP, TCP_LINGER2, TellKept<60>, kKept},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT, TellKept, kKept},
    {IPPROTO_TCP, TCP_WINDOW_CLAMP, TellKept, kKept},
    {IPPROTO_TCP, TCP_INFO, TellConnection, "the kernel's clock"},
    {IPPROTO_TCP, TCP_QUICKACK, TellKept<1>, "follows from how soon the program answered, by the kernel's clock"},
    {IPPROTO_TCP, TCP_CONGESTION, TellKept, kKept},
    {IPPROTO_TCP, TCP_USER_TIMEOUT, TellTimer<&SocketTimers::user_timeout>, kEndsByClock},
    {IPPROTO_TCP, TCP_TIMESTAMP, NoSuchOption, "the kernel's clock"},
    {IPPROTO_TCP, TCP_CC_INFO, NoSuchOption, "the kernel's clock"},
};

template <size_t N>
Outcome AnswerBy(Call& call, const OptionRow (&rows)[N]) {
  for (const OptionRow& row : rows) {
    if (row.level != static_cast<int>(call.args[1]) || row.name != static_cast<int>(call.args[2])) continue;
    const ScopedFd socket = BorrowDescriptor(call.thread, static_cast<int>(call.args[0]));
    if (SocketOption(socket.get(), SOL_SOCKET, SO_TYPE) == 0) return Pass();  // not a socket
    OptionCall option{call, socket.get()};
    return row.handle(option);
  }
  return Pass();
}

Outcome OnSetsockopt(Call& call) { return AnswerBy(call, kToSet); }
Outcome OnGetsockopt(Call& call) { return AnswerBy(call, kToTell); }
// SO_ERROR, of which there is nearly always nothing to say, or TCP_KEEPIDLE, which has the same number.
Outcome OnGetError(Call& call) {
  const bool has_lost = call.node.network != nullptr && !call.node.network->lost.empty();
  return call.args[1] == SOL_SOCKET && !has_lost ? Pass() : OnGetsockopt(call);
}

constexpr char kMeasured[] = "an option that reveals the kernel's clock or counts";

}  // namespace

absl::Span<const CallRow> SockoptCalls() {
  static constexpr CallRow kRows[] = {
      TakesPidsIf(SYS_getsockopt, "getsockopt", 2, SO_PEERCRED, PassAsIs),
      TrapIf(SYS_getsockopt, "getsockopt", 2, ArgTest::kEqual, SO_COOKIE, OnGetsockopt, kMeasured),
      TrapIf(SYS_getsockopt, "getsockopt", 2, ArgTest::kEqual, SO_ERROR, OnGetError, kMeasured),
      TrapIf(SYS_getsockopt, "getsockopt", 2, ArgTest::kEqual, SO_INCOMING_CPU, OnGetsockopt, kMeasured),
      TrapIf(SYS_getsockopt, "getsockopt", 2, ArgTest::kEqual, SO_NETNS_COOKIE, OnGetsockopt, kMeasured),
      TrapIf(SYS_getsockopt, "getsockopt", 2, ArgTest::kEqual, TCP_CC_INFO, OnGetsockopt, kMeasured),
      TrapIf(SYS_getsockopt, "getsockopt", 2, ArgTest::kEqual, TCP_INFO, OnGetsockopt, kMeasured),
      TrapIf(SYS_getsockopt, "getsockopt", 2, ArgTest::kEqual, TCP_QUICKACK, OnGetsockopt, kMeasured),
      TrapIf(SYS_getsockopt, "getsockopt", 2, ArgTest::kEqual, TCP_SYNCNT, OnGetsockopt, kEndsByClock),
      TrapIf(SYS_getsockopt, "getsockopt", 2, ArgTest::kEqual, TCP_TIMESTAMP, OnGetsockopt, kMeasured),
      TrapIf(SYS_getsockopt, "getsockopt", 2, ArgTest::kEqual, TCP_USER_TIMEOUT, OnGetsockopt, kEndsByClock),
      Undigested(TrapIf(SYS_getsockopt, "getsockopt", 2, ArgTest::kEqual, SO_LINGER, OnGetsockopt, kKept)),
      Undigested(TrapIf(SYS_getsockopt, "getsockopt", 1, ArgTest::kEqual, IPPROTO_TCP, OnGetsockopt, kKept)),
      TRAP(setsockopt, OnSetsockopt, "some bring in the kernel's clock or chance"),
  };
  return kRows;
}

}  // namespace gyre
