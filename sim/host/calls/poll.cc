// poll, select and epoll in all their variants: a thread whose descriptors are not ready is held until they are, or
// until its virtual deadline. poll(2), select(2), epoll_wait(2).
#include <poll.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/readiness.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/pending_signals.h"

namespace gyre {
namespace {

constexpr uint64_t kMostDescriptors = 65536;

// select and the calls with a timespec leave the time that remains: the virtual one.
void WriteRemaining(const Call& call, int64_t deadline) {
  const int64_t left = std::max<int64_t>(deadline - call.node.now(), 0);
  if (call.nr == SYS_select) {
    WriteValue(call.pid(), call.args[4], timeval{left / kSecond, left % kSecond / 1000});
  } else {
    WriteValue(call.pid(), call.args[call.nr == SYS_ppoll ? 2 : 4], ToTimespec(left));
  }
}

bool LeavesRemaining(const Call& call) {
  switch (call.nr) {
    case SYS_ppoll: return call.args[2] != 0;
    case SYS_select:
    case SYS_pselect6: return call.args[4] != 0;
    default: return false;
  }
}

// The signals that are blocked during the call, if it brings a mask of its own.
std::optional<uint64_t> MaskOf(const Call& call) {
  uint64_t address = 0;
  if (call.nr == SYS_ppoll) address = call.args[3];
  if (call.nr == SYS_epoll_pwait || call.nr == SYS_epoll_pwait2) address = call.args[4];
  if (call.nr == SYS_pselect6 && call.args[5] != 0) ReadValue(call.pid(), call.args[5], &address);
  uint64_t mask = 0;
  return address != 0 && ReadValue(call.pid(), address, &mask) ? std::optional(mask) : std::nullopt;
}

// The wanted descriptors of a poll; nothing if they cannot be read.
std::optional<std::vector<pollfd>> PollEntries(const Call& call) {
  std::vector<pollfd> entries(std::min<uint64_t>(call.args[1], kMostDescriptors));
  if (!ReadMemory(call.pid(), call.args[0], entries.data(), entries.size() * sizeof(pollfd))) return std::nullopt;
  return entries;
}

// How many bits of each set select looks at. Some programs pass their limit of descriptors with sets of the usual size,
// which works since the kernel stops at the end of their table.
size_t SelectCount(const Call& call) {
  const auto asked = static_cast<uint32_t>(call.args[0]);
  if (asked <= FD_SETSIZE) return asked;
  uint32_t table = 0;
  const bool is_known = absl::SimpleAtoi(StatusField(call.pid(), call.thread.tid, "FDSize"), &table);
  return is_known ? std::min(asked, table) : FD_SETSIZE;
}

std::optional<std::vector<pollfd>> SelectEntries(const Call& call) {
  const size_t count = SelectCount(call);
  const short events[3] = {POLLIN, POLLOUT, POLLPRI};
  std::vector<pollfd> entries;
  for (size_t kind = 0; kind < 3; ++kind) {
    const uint64_t set = call.args[1 + kind];
    std::vector<uint8_t> bits((count + 63) / 64 * 8);
    if (set == 0) continue;
    if (!ReadMemory(call.pid(), set, bits.data(), (count + 7) / 8)) return std::nullopt;
    for (size_t fd = 0; fd < count; ++fd) {
      if ((bits[fd / 8] >> (fd % 8)) & 1) entries.push_back({static_cast<int>(fd), events[kind], 0});
    }
  }
  return entries;
}

class PollWait : public Wait {
 public:
  explicit PollWait(std::vector<pollfd> entries) : entries_(std::move(entries)) {}

  bool Ready(Call& call) override {
    if (!AnyReady(call, entries_)) return false;
    // The kernel will read them anew, and must not block then.
    std::optional<std::vector<pollfd>> entries = Entries(call);
    if (!entries.has_value()) return true;
    entries_ = std::move(*entries);
    return AnyReady(call, entries_);
  }
  // No descriptor is ready.
  int64_t Expired(Call& call) override {
    if (LeavesRemaining(call)) WriteRemaining(call, deadline);
    ClearResults(call);
    return 0;
  }
  void AddDescriptors(Call&, std::vector<pollfd>* entries) override {
    for (const pollfd& entry : entries_) {
      if (entry.fd >= 0) entries->push_back(entry);
    }
  }

 private:
  virtual std::optional<std::vector<pollfd>> Entries(const Call& call) { return PollEntries(call); }
  virtual void ClearResults(const Call& call) {
    const short none = 0;
    for (uint64_t i = 0; i < std::min<uint64_t>(call.args[1], kMostDescriptors); ++i) {
      WriteValue(call.pid(), call.args[0] + i * sizeof(pollfd) + offsetof(pollfd, revents), none);
    }
  }

  std::vector<pollfd> entries_;  // as they were when the thread was held
};

class SelectWait : public PollWait {
 public:
  using PollWait::PollWait;

 private:
  std::optional<std::vector<pollfd>> Entries(const Call& call) override { return SelectEntries(call); }
  void ClearResults(const Call& call) override {
    const std::vector<uint8_t> zeros((SelectCount(call) + 7) / 8);
    for (const uint64_t set : {call.args[1], call.args[2], call.args[3]}) {
      if (set != 0) WriteMemory(call.pid(), set, zeros.data(), zeros.size());
    }
  }
};

class EpollWait : public Wait {
 public:
  bool Ready(Call& call) override { return EpollReady(call, static_cast<int>(call.args[0]), &copy_); }
  void AddDescriptors(Call& call, std::vector<pollfd>* entries) override {
    entries->push_back({static_cast<int>(call.args[0]), POLLIN, 0});
  }
  void AddHeldFiles(std::vector<ScopedFd*>* held) override {
    if (copy_ != nullptr) held->push_back(copy_->file());
  }

 private:
  std::shared_ptr<DescriptorCopy> copy_;
};

// Whether the call that is looked at once more was just found ready, and nothing has run since.
bool WasFoundReady(const Call& call) {
  return call.waited != nullptr && call.waited->found_ready_at == call.node.stops;
}

void CountBusyPoll(NodeState& node, Thread& thread) {
  const uint64_t calls = node.digested_calls - std::exchange(thread.calls_at_poll, node.digested_calls);
  if (++thread.busy_polls > VirtualClock::kPollsUntilBusy) node.clock.TickForBusyRound(calls);
}

// Passes the call if something is ready, or if it would not wait. REQUIRES: `wait`, unless `ready`.
Outcome PassOrHold(Call& call, std::unique_ptr<Wait> wait, bool ready, int64_t timeout) {
  if (ready || timeout == 0) CountBusyPoll(call.node, call.thread);
  if (timeout == 0) {
    if (ready) {
      call.node.clock.Tick();
      return Pass();
    }
    call.node.clock.TickForEmptyPoll();
    return YieldAndPass();
  }
  const int64_t deadline = call.waited != nullptr ? call.waited->deadline : call.node.clock.DeadlineAfter(timeout);
  if (!ready) wait->mask = MaskOf(call);
  // A signal is pending that the call's own mask lets through: the kernel ends such a wait at once.
  if (ready || (wait->mask.has_value() && HasPending(call.thread, ~*wait->mask))) {
    if (!LeavesRemaining(call) || deadline == kNever) return Pass();
    return PassThen(call, [deadline](Call& call) { WriteRemaining(call, deadline); });
  }
  return Hold(call, std::move(wait), deadline);
}

// Reads a timeout that is given as a timespec; kNever for a null pointer. Returns 0 or an errno.
int ReadTimeout(Call& call, uint64_t address, int64_t* timeout) {
  timespec time;
  *timeout = kNever;
  if (address == 0) return 0;
  if (!ReadValue(call.pid(), address, &time)) return EFAULT;
  *timeout = FromTimespec(time);
  return IsValidSpan(time) ? 0 : EINVAL;
}

Outcome OnPoll(Call& call) {
  int64_t timeout = kNever;
  if (call.nr == SYS_poll) {
    const int ms = static_cast<int>(call.args[2]);
    if (ms >= 0) timeout = int64_t{ms} * 1'000'000;
  } else if (const int error = ReadTimeout(call, call.args[2], &timeout)) {
    return Return(-error);
  }
  if (static_cast<uint32_t>(call.args[1]) > call.thread.process->limits.open_files.rlim_cur) return Return(-EINVAL);
  if (WasFoundReady(call)) return PassOrHold(call, nullptr, true, timeout);
  std::optional<std::vector<pollfd>> entries = PollEntries(call);
  if (!entries.has_value()) return Return(-EFAULT);
  const bool ready = AnyReady(call, *entries);
  return PassOrHold(call, std::make_unique<PollWait>(std::move(*entries)), ready, timeout);
}

Outcome OnSelect(Call& call) {
  int64_t timeout = kNever;
  if (call.nr == SYS_select) {
    timeval time;
    if (call.args[4] != 0) {
      if (!ReadValue(call.pid(), call.args[4], &time)) return Return(-EFAULT);
      timeout = FromTimespec({time.tv_sec + time.tv_usec / 1000000, time.tv_usec % 1000000 * 1000});
    }
  } else if (const int error = ReadTimeout(call, call.args[4], &timeout)) {
    return Return(-error);
  }
  if (static_cast<int>(call.args[0]) < 0 || timeout < 0) return Return(-EINVAL);
  if (WasFoundReady(call)) return PassOrHold(call, nullptr, true, timeout);
  std::optional<std::vector<pollfd>> entries = SelectEntries(call);
  if (!entries.has_value()) return Return(-EFAULT);
  const bool ready = AnyReady(call, *entries);
  return PassOrHold(call, std::make_unique<SelectWait>(std::move(*entries)), ready, timeout);
}

Outcome OnEpollWait(Call& call) {
  int64_t timeout = kNever;
  if (call.nr == SYS_epoll_pwait2) {
    if (const int error = ReadTimeout(call, call.args[3], &timeout)) return Return(-error);
  } else if (static_cast<int>(call.args[3]) >= 0) {
    timeout = int64_t{static_cast<int>(call.args[3])} * 1'000'000;
  }
  if (static_cast<int>(call.args[2]) <= 0) return Pass();  // EINVAL
  if (const int64_t count = TakeEdgeSignals(call); count > 0) return Return(count);
  auto wait = std::make_unique<EpollWait>();
  const bool ready = WasFoundReady(call) || wait->Ready(call);
  const bool would_wait = !ready && timeout != 0 && call.waited == nullptr;
  if (would_wait && !IsNamed(*call.thread.process, static_cast<int>(call.args[0]), "anon_inode:[eventpoll]")) {
    return Return(-EINVAL);
  }
  return PassOrHold(call, std::move(wait), ready, timeout);
}

Outcome OnEpollCtl(Call& call) {
  if (call.args[1] != EPOLL_CTL_DEL && IsStdin(call.node, call.thread, static_cast<int>(call.args[2]))) {
    call.thread.process->polled_stdin = true;
    call.node.clock.EndStart();
  }
  call.node.probe_needed = true;
  return Pass();
}

}  // namespace

absl::Span<const CallRow> PollCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(epoll_ctl, OnEpollCtl, "polls stdin, perhaps"),
      TRAP(epoll_pwait, OnEpollWait, kMayBlock),
      TRAP(epoll_pwait2, OnEpollWait, kMayBlock),
      TRAP(epoll_wait, OnEpollWait, kMayBlock),
      TRAP(poll, OnPoll, kMayBlock),
      TRAP(ppoll, OnPoll, kMayBlock),
      TRAP(pselect6, OnSelect, kMayBlock),
      TRAP(select, OnSelect, kMayBlock),
  };
  return kRows;
}

}  // namespace gyre
