// Futexes, wholly in the supervisor: one queue in order of arrival, keyed by where the word lives. The kernel never
// sees a wait. futex(2), set_robust_list(2); PI futexes keep the owner's thread id in the word as the kernel does,
// without priorities (there is one thread at a time).
#include "sim/host/calls/futex.h"

#include <linux/futex.h>
#include <signal.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/tracee/renumbering.h"

#ifndef FUTEX_LOCK_PI2
#define FUTEX_LOCK_PI2 13
#endif

namespace gyre {

// A thread in the queue of a futex, or of several (futex_waitv). It is in the queue as long as this lives.
class FutexWait : public Wait {
 public:
  // `locks`: it waits for a lock that it is handed, and not for a value to change.
  FutexWait(Call& call, std::vector<FutexKey> keys, uint32_t bitset, bool locks)
      : node_(call.node), thread_(call.thread), keys_(std::move(keys)), bitset_(bitset), locks_(locks) {
    node_.futex_queue.push_back(this);
  }
  ~FutexWait() override { LeaveQueue(); }

  int64_t Expired(Call&) override { return -ETIMEDOUT; }
  bool EndsBeforeSignal(Call&) override {
    LeaveQueue();
    return false;
  }
  // It has left its queue, and a wake-up may have passed it by: it is woken, as may happen at any time, futex(2).
  std::optional<int64_t> SignalGone() override { return locks_ ? std::nullopt : std::optional<int64_t>(0); }
  void Rebind(const Renumbering& numbers) override {
    for (FutexKey& key : keys_) std::tie(key.device, key.space) = Renumbered(numbers.mapped, {key.device, key.space});
  }

  Thread& thread() { return thread_; }
  const std::vector<FutexKey>& keys() const { return keys_; }
  bool Matches(const FutexKey& key, uint32_t bitset) const {
    return (bitset_ & bitset) != 0 && std::find(keys_.begin(), keys_.end(), key) != keys_.end();
  }
  // futex_waitv returns the index of the futex that was woken.
  int64_t ResultFor(const FutexKey& key) const { return std::find(keys_.begin(), keys_.end(), key) - keys_.begin(); }
  bool Requeue(const FutexKey& from, const FutexKey& to) {
    if (keys_.size() != 1 || keys_[0] != from) return false;
    keys_[0] = to;
    return true;
  }

 private:
  void LeaveQueue() { std::erase(node_.futex_queue, this); }

  NodeState& node_;
  Thread& thread_;
  std::vector<FutexKey> keys_;
  const uint32_t bitset_;
  const bool locks_;
};

namespace {

Outcome WaitOn(Call& call, std::vector<FutexKey> keys, uint32_t bitset, Deadline deadline, bool locks = false) {
  if (deadline.at > call.node.now()) {
    return Hold(call, std::make_unique<FutexWait>(call, std::move(keys), bitset, locks), deadline);
  }
  call.node.clock.Tick();
  return YieldAndReturn(-ETIMEDOUT);
}

int Requeue(NodeState& node, const FutexKey& from, const FutexKey& to, int count) {
  int moved = 0;
  for (FutexWait* wait : node.futex_queue) {
    if (moved >= count) break;
    if (wait->Requeue(from, to)) ++moved;
  }
  return moved;
}

// FUTEX_WAKE_OP's operation and comparison, encoded in val3.
uint32_t ApplyOperation(uint32_t encoded, uint32_t old_value) {
  int32_t argument = static_cast<int32_t>(encoded << 8) >> 20;
  const uint32_t operation = (encoded >> 28) & 7;
  if ((encoded >> 28) & 8) argument = static_cast<int32_t>(1u << (argument & 31));
  const uint32_t operand = static_cast<uint32_t>(argument);
  switch (operation) {
    case FUTEX_OP_SET: return operand;
    case FUTEX_OP_ADD: return old_value + operand;
    case FUTEX_OP_OR: return old_value | operand;
    case FUTEX_OP_ANDN: return old_value & ~operand;
    default: return old_value ^ operand;
  }
}

bool Compares(uint32_t encoded, uint32_t old_value) {
  const int32_t argument = static_cast<int32_t>(encoded << 20) >> 20;
  const int32_t value = static_cast<int32_t>(old_value);
  switch ((encoded >> 24) & 15) {
    case FUTEX_OP_CMP_EQ: return value == argument;
    case FUTEX_OP_CMP_NE: return value != argument;
    case FUTEX_OP_CMP_LT: return value < argument;
    case FUTEX_OP_CMP_LE: return value <= argument;
    case FUTEX_OP_CMP_GT: return value > argument;
    default: return value >= argument;
  }
}

Outcome WakeOperation(Call& call, const FutexKey& first, const FutexKey& second) {
  uint32_t old_value;
  if (!ReadValue(call.pid(), call.args[4], &old_value)) return Return(-EFAULT);
  const uint32_t encoded = static_cast<uint32_t>(call.args[5]);
  if (!WriteValue(call.pid(), call.args[4], ApplyOperation(encoded, old_value))) return Return(-EFAULT);
  int woken = WakeFutex(call.node, first, static_cast<int>(call.args[2]), FUTEX_BITSET_MATCH_ANY);
  if (Compares(encoded, old_value)) {
    woken += WakeFutex(call.node, second, static_cast<int>(call.args[3]), FUTEX_BITSET_MATCH_ANY);
  }
  return Return(woken);
}

Outcome LockPi(Call& call, const FutexKey& key, Deadline deadline, bool try_only) {
  uint32_t word;
  if (!ReadValue(call.pid(), call.args[0], &word)) return Return(-EFAULT);
  const uint32_t self = static_cast<uint32_t>(call.thread.ns_tid);
  const uint32_t owner = word & FUTEX_TID_MASK;
  if (owner == self) return Return(-EDEADLK);
  if (owner == 0) {
    const uint32_t taken = (word & (FUTEX_OWNER_DIED | FUTEX_WAITERS)) | self;
    return Return(WriteValue(call.pid(), call.args[0], taken) ? 0 : -EFAULT);
  }
  if (try_only) {
    call.node.clock.Tick();
    return YieldAndReturn(-EAGAIN);
  }
  if (!WriteValue(call.pid(), call.args[0], word | FUTEX_WAITERS)) return Return(-EFAULT);
  return WaitOn(call, {key}, FUTEX_BITSET_MATCH_ANY, deadline, true);
}

// Hands the lock to the first waiter, as the kernel does.
Outcome UnlockPi(Call& call, const FutexKey& key) {
  Thread* next = nullptr;
  int waiters = 0;
  for (FutexWait* wait : call.node.futex_queue) {
    if (!wait->Matches(key, FUTEX_BITSET_MATCH_ANY)) continue;
    if (next == nullptr) next = &wait->thread();
    ++waiters;
  }
  uint32_t owner;
  if (!ReadValue(call.pid(), call.args[0], &owner)) return Return(-EFAULT);
  if ((owner & FUTEX_TID_MASK) != static_cast<uint32_t>(call.thread.ns_tid)) return Return(-EPERM);
  uint32_t word = 0;
  if (next != nullptr) word = static_cast<uint32_t>(next->ns_tid) | (waiters > 1 ? FUTEX_WAITERS : 0);
  if (!WriteValue(call.pid(), call.args[0], word)) return Return(-EFAULT);
  if (next != nullptr) WakeFutex(call.node, key, 1, FUTEX_BITSET_MATCH_ANY);
  return Return(0);
}

}  // namespace

FutexKey KeyIn(const Mapping& mapping, uint64_t address) {
  // Numbers of files are only compared, never shown.
  return {mapping.device, mapping.inode, address - mapping.start + mapping.offset};
}

namespace {

FutexKey KeyOf(const Thread& thread, uint64_t address, bool is_private) {
  const Process& process = *thread.process;
  const FutexKey own{0, process.address_space, address};
  if (is_private || !process.shares_memory) return own;
  for (const Mapping& mapping : ReadMappings(process.pid, address, address + 1)) {
    if (mapping.shared) return KeyIn(mapping, address);
  }
  return own;
}

}  // namespace

std::optional<FutexKey> OnlyKeyOf(const FutexWait& wait) {
  return wait.keys().size() == 1 ? std::optional(wait.keys()[0]) : std::nullopt;
}

int WakeFutex(NodeState& node, const FutexKey& key, int count, uint32_t bitset) {
  int woken = 0;
  // The kernel compares with the count only after it has woken a thread.
  for (size_t i = 0; i < node.futex_queue.size() && woken < std::max(count, 1);) {
    FutexWait* wait = node.futex_queue[i];
    if (!wait->Matches(key, bitset)) {
      ++i;
      continue;
    }
    // It leaves the queue, and the next one is at its place.
    WakeWith(node, wait->thread(), wait->ResultFor(key));
    ++woken;
  }
  return woken;
}

namespace {

Outcome OnFutex(Call& call) {
  const int command = static_cast<int>(call.args[1]) & FUTEX_CMD_MASK;
  const bool is_private = (call.args[1] & FUTEX_PRIVATE_FLAG) != 0;
  const int realtime = (call.args[1] & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  const int value = static_cast<int>(call.args[2]);
  if (call.args[0] % sizeof(uint32_t) != 0) return Return(-EINVAL);
  const FutexKey key = KeyOf(call.thread, call.args[0], is_private);
  const auto second_key = [&] { return KeyOf(call.thread, call.args[4], is_private); };

  const std::optional<SeenWait>& seen = call.node.seen_wait;
  const bool is_seen = seen.has_value() && seen->stop == call.node.stops && seen->turn == call.node.turns;

  Deadline deadline;
  const bool waits = command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET || command == FUTEX_LOCK_PI ||
                     command == FUTEX_LOCK_PI2 || command == FUTEX_WAIT_REQUEUE_PI;
  if (waits && call.args[3] != 0) {
    timespec time = is_seen ? seen->timeout : timespec{};
    if (!is_seen && !ReadValue(call.pid(), call.args[3], &time)) return Return(-EFAULT);
    if (!IsValidSpan(time)) return Return(-EINVAL);
    // LOCK_PI is absolute on CLOCK_REALTIME whatever the flag says; WAIT is relative.
    const int clock = command == FUTEX_LOCK_PI ? CLOCK_REALTIME : realtime;
    deadline = command == FUTEX_WAIT ? Deadline(call.node.clock.DeadlineAfter(FromTimespec(time)))
                                     : call.node.clock.DeadlineAt(clock, FromTimespec(time));
  }
  switch (command) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET: {
      int word = value;
      const uint32_t bitset =
          command == FUTEX_WAIT ? FUTEX_BITSET_MATCH_ANY : static_cast<uint32_t>(call.args[5]);
      if (bitset == 0) return Return(-EINVAL);
      if (!is_seen && !ReadValue(call.pid(), call.args[0], &word)) return Return(-EFAULT);
      return word != value ? Return(-EAGAIN) : WaitOn(call, {key}, bitset, deadline);
    }
    case FUTEX_WAKE:
      return Return(WakeFutex(call.node, key, value, FUTEX_BITSET_MATCH_ANY));
    case FUTEX_WAKE_BITSET:
      if (static_cast<uint32_t>(call.args[5]) == 0) return Return(-EINVAL);
      return Return(WakeFutex(call.node, key, value, static_cast<uint32_t>(call.args[5])));
    case FUTEX_REQUEUE:
    case FUTEX_CMP_REQUEUE: {
      int word;
      if (!ReadValue(call.pid(), call.args[0], &word)) return Return(-EFAULT);
      if (command == FUTEX_CMP_REQUEUE && word != static_cast<int>(call.args[5])) return Return(-EAGAIN);
      if (value < 0 || static_cast<int>(call.args[3]) < 0) return Return(-EINVAL);
      const int woken = value == 0 ? 0 : WakeFutex(call.node, key, value, FUTEX_BITSET_MATCH_ANY);
      const int moved = Requeue(call.node, key, second_key(), static_cast<int>(call.args[3]));
      return Return(woken + moved);  // both, whatever futex(2) says of REQUEUE
    }
    case FUTEX_WAKE_OP:
      return WakeOperation(call, key, second_key());
    case FUTEX_LOCK_PI:
    case FUTEX_LOCK_PI2:
    case FUTEX_TRYLOCK_PI:
      return LockPi(call, key, deadline, command == FUTEX_TRYLOCK_PI);
    case FUTEX_UNLOCK_PI:
      return UnlockPi(call, key);
    default:
      call.node.Find("call", "futex-operation", {{"operation", command}});
      call.node.unsupported.insert(absl::StrCat("futex operation ", command));
      return Return(-ENOSYS);
  }
}

Outcome OnFutexWaitv(Call& call) {
  struct Waiter {
    uint64_t value, address;
    uint32_t flags, reserved;
  };
  const uint64_t count = call.args[1];
  if (count == 0 || count > 128 || call.args[0] == 0) return Return(-EINVAL);
  std::vector<Waiter> waiters(count);
  if (!ReadMemory(call.pid(), call.args[0], waiters.data(), count * sizeof(Waiter))) return Return(-EFAULT);
  std::vector<FutexKey> keys;
  for (const Waiter& waiter : waiters) {
    uint32_t word;
    if (!ReadValue(call.pid(), waiter.address, &word)) return Return(-EFAULT);
    if (word != static_cast<uint32_t>(waiter.value)) return Return(-EAGAIN);
    keys.push_back(KeyOf(call.thread, waiter.address, (waiter.flags & FUTEX_PRIVATE_FLAG) != 0));
  }
  Deadline deadline;
  if (call.args[3] != 0) {
    timespec time;
    if (!ReadValue(call.pid(), call.args[3], &time)) return Return(-EFAULT);
    const int clock = static_cast<int>(call.args[4]);
    if ((clock != CLOCK_MONOTONIC && clock != CLOCK_REALTIME) || !IsValidSpan(time)) return Return(-EINVAL);
    deadline = call.node.clock.DeadlineAt(clock, FromTimespec(time));
  }
  return WaitOn(call, std::move(keys), FUTEX_BITSET_MATCH_ANY, deadline);
}

Outcome OnSetTidAddress(Call& call) {
  call.thread.exit_futexes.clear_tid = call.args[0];
  return Pass();
}

Outcome OnSetRobustList(Call& call) {
  call.thread.exit_futexes.robust_list = call.args[0];
  return Pass();
}

// The futexes that set_robust_list(2) named.
std::vector<uint64_t> RobustFutexes(const Thread& thread) {
  // struct robust_list_head: next pointer, offset from an entry to its futex, pending entry.
  std::vector<uint64_t> futexes;
  struct {
    uint64_t next;
    int64_t offset;
    uint64_t pending;
  } head;
  const pid_t pid = thread.process->pid;
  const uint64_t list = thread.exit_futexes.robust_list;
  if (list == 0 || !ReadValue(pid, list, &head)) return futexes;
  constexpr int kLongest = 2048;  // ROBUST_LIST_LIMIT
  uint64_t entry = head.next & ~uint64_t{1};
  for (int i = 0; i < kLongest && entry != list && entry != 0; ++i) {
    futexes.push_back(entry + static_cast<uint64_t>(head.offset));
    if (!ReadValue(pid, entry, &entry)) break;
    entry &= ~uint64_t{1};
  }
  if (head.pending != 0) futexes.push_back((head.pending & ~uint64_t{1}) + static_cast<uint64_t>(head.offset));
  return futexes;
}

}  // namespace

void CollectExitFutexes(NodeState& node, Thread& thread) {
  ExitFutexes& futexes = thread.exit_futexes;
  futexes.to_wake.clear();
  const auto add = [&](uint64_t address) {
    for (const bool is_private : {false, true}) futexes.to_wake.push_back(KeyOf(thread, address, is_private));
  };
  if (futexes.clear_tid != 0) add(futexes.clear_tid);
  for (const uint64_t address : RobustFutexes(thread)) {
    add(address);
    // The kernel would do so at the thread's death, but for ids that it does not know.
    uint32_t word;
    if (node.pid_namespace || !ReadValue(thread.process->pid, address, &word)) continue;
    if ((word & FUTEX_TID_MASK) != static_cast<uint32_t>(thread.ns_tid)) continue;
    WriteValue(thread.process->pid, address, (word & FUTEX_WAITERS) | FUTEX_OWNER_DIED);
  }
}

void CollectExitFutexesOf(NodeState& node, const Process& process) {
  for (const auto& thread : node.threads) {
    if (thread->process == &process && thread->state != ThreadState::kDead) CollectExitFutexes(node, *thread);
  }
  for (const auto& child : node.processes) {
    if (child->alive && child->parent == &process && child->death_signal == SIGKILL) CollectExitFutexesOf(node, *child);
  }
}

void WakeExitFutexes(NodeState& node, Thread& thread) {
  std::vector<FutexKey>& to_wake = thread.exit_futexes.to_wake;
  for (const FutexKey& key : to_wake) WakeFutex(node, key, 1, FUTEX_BITSET_MATCH_ANY);
  to_wake.clear();
  node.probe_needed = true;
}

absl::Span<const CallRow> FutexCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(futex, OnFutex, kMayBlock),
      TRAP(set_robust_list, OnSetRobustList, "where its locks are, for its death"),
      TRAP(set_tid_address, OnSetTidAddress, "what its death wakes"),
      TRAP(futex_waitv, OnFutexWaitv, kMayBlock),
  };
  return kRows;
}

}  // namespace gyre
