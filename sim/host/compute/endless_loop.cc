// Single steps show the loop: when the registers are as they were, it has gone round once. That says little of a loop
// that counts in memory, so the memory that it writes is compared too, before and after a round. If that has not
// changed either, nothing will until somebody else changes it.
//
// Where the thread happened to be when it was interrupted follows from the wall clock. So it goes on to one certain
// state of the loop: of those that a round has once, the one with the lowest instruction. From there it goes a part of
// a round further, another part each time, since it may hold a lock in that state that the awaited thread needs.
//
// A loop that counts its looks never comes back to a state, but its instructions repeat. If the count decides nothing
// (loop_counter.h), the rounds up to a count that follows from the run are skipped, as if the thread had made them.
//
// Any other loop looks like one that computes. After the time in which a step is given up otherwise the thread gives
// way wherever it is, and its instructions are remembered: whenever it has made no others for a while, it gives way
// again.
//
// Left out: the upper halves of wide vector registers, and the kernel's state. A loop that counts only there would be
// taken for an endless one. An early look therefore ignores a loop that makes system calls, and so does any look at
// a process that shares no memory.
#include "sim/host/compute/endless_loop.h"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/base/probe.h"
#include "sim/host/arch/architecture.h"
#include "sim/host/arch/data_flow.h"
#include "sim/host/arch/instructions.h"
#include "sim/host/arch/vdso_functions.h"
#include "sim/host/compute/loop_counter.h"
#include "sim/host/compute/watchdog.h"
#include "sim/host/tracee/call.h"
#include "sim/host/tracee/remote.h"
#include "sim/host/tracee/state_digest.h"
#include "sim/host/tracee/wait.h"

namespace gyre {
namespace {

constexpr int kInterruptStop = SIGTRAP | PTRACE_EVENT_STOP << 8;
constexpr int kCallStop = SIGTRAP | PTRACE_EVENT_SECCOMP << 8;

// Turns of a thread that was found so often in one state are vain: they wake no other such thread. These would
// otherwise wake each other for ever, and time would stand still for a sleeper that they all wait for.
constexpr uint32_t kRepeatsUntilVain = 4;
// The pause after which such a thread gets a turn anyway, in ns of virtual time, and how often it doubles.
constexpr int64_t kFirstLoopPause = 1'000'000;
constexpr uint32_t kMostLoopPauseDoublings = 10;

// Where a thread is, and a digest of its registers.
using State = std::pair<uint64_t, uint64_t>;

// A thread that is stepped.
class Stepper {
 public:
  Stepper(pid_t tid, WaitOnce wait, int* status) : tid_(tid), wait_(wait), status_(status) {}
  ~Stepper() { RestoreMask(); }
  Stepper(const Stepper&) = delete;
  Stepper& operator=(const Stepper&) = delete;

  // Both return false if the thread has stopped for another reason: `status` is as of waitpid(2).
  bool AwaitInterruption() {
    if (!Await()) return false;
    if (*status_ >> 8 == kInterruptStop) return UnblockTraps() && Look();
    if (*status_ >> 8 == kCallStop) ComeAgain();
    return false;
  }
  bool Step() {
    if (IsBeforeCall()) return StepOverCall();
    if (StepAtomically(tid_, status_)) return *status_ == 0 && Look();
    siginfo_t info{};
    return ptrace(PTRACE_SINGLESTEP, tid_, nullptr, nullptr) == 0 && Await() && *status_ >> 8 == SIGTRAP &&
           ptrace(PTRACE_GETSIGINFO, tid_, nullptr, &info) == 0 && IsSingleStep(info) && Look();
  }
  bool Step(size_t count) {
    while (count > 0 && Step()) --count;
    return count == 0;
  }
  void GoOn(bool traces_calls = false) {
    RestoreMask();
    ptrace(traces_calls ? PTRACE_SYSCALL : PTRACE_CONT, tid_, nullptr, nullptr);
  }
  pid_t tid() const { return tid_; }
  bool has_made_call() const { return has_made_call_; }
  const State& state() const { return state_; }
  const Registers& registers() const { return registers_; }

 private:
  // A step raises SIGTRAP. If the thread blocked it, the kernel would unblock it for good and reset its handler, at a
  // moment that real time decides.
  bool UnblockTraps() {
    constexpr uint64_t kTrap = uint64_t{1} << (SIGTRAP - 1);
    uint64_t mask = 0;
    if (ptrace(PTRACE_GETSIGMASK, tid_, sizeof mask, &mask) != 0) return false;
    if ((mask & kTrap) == 0) return true;
    own_mask_ = std::exchange(mask, mask & ~kTrap);
    return ptrace(PTRACE_SETSIGMASK, tid_, sizeof mask, &mask) == 0;
  }
  void RestoreMask() {
    if (own_mask_.has_value()) ptrace(PTRACE_SETSIGMASK, tid_, sizeof *own_mask_, &*own_mask_);
    own_mask_.reset();
  }
  bool IsBeforeCall() const {
    const absl::Span<const uint8_t> call = SystemCallInstruction();
    std::array<uint8_t, sizeof(uint32_t)> code{};
    return ReadMemory(tid_, registers_.instruction(), code.data(), call.size()) &&
           std::equal(call.begin(), call.end(), code.begin());
  }
  // The call may read or change the signal mask, so it runs with the thread's own mask and without a trap.
  bool StepOverCall() {
    PROBE("loop: a step over a call");
    has_made_call_ = true;
    RestoreMask();
    const auto next_stop = [&] {
      return ptrace(PTRACE_SYSCALL, tid_, nullptr, nullptr) == 0 && Await() && *status_ >> 8 == (SIGTRAP | 0x80);
    };
    const bool has_entered = next_stop();
    return has_entered && next_stop() && UnblockTraps() && Look();
  }
  bool Await() {
    while (wait_(status_) < 0) {
      if (errno == EINTR) continue;
      *status_ = 0;  // It has died, and nobody knows how.
      return false;
    }
    return WIFSTOPPED(*status_);
  }
  bool Look() {
    if (!registers_.Read(tid_)) return false;
    state_ = {registers_.instruction(), XXH3_64bits(&registers_.machine(), sizeof registers_.machine())};
    return true;
  }
  // The thread was at a call when it was interrupted, which would be made with the interruption pending, and some calls
  // end early then. So it takes that, and comes to its call once more.
  void ComeAgain() {
    if (!registers_.Read(tid_)) return;
    registers_.RepeatCall();
    do {
      if (!registers_.WriteChanges(tid_)) return;
      GoOn();
    } while (Await() && *status_ >> 8 == kInterruptStop);
  }

  const pid_t tid_;
  const WaitOnce wait_;
  int* const status_;
  Registers registers_;
  State state_;
  std::optional<uint64_t> own_mask_;  // while SIGTRAP is unblocked
  bool has_made_call_ = false;
};

// The first of those that come once.
template <typename T>
std::optional<T> FirstSingle(std::vector<T> states) {
  std::sort(states.begin(), states.end());
  for (size_t i = 0; i < states.size(); ++i) {
    const bool as_before = i > 0 && states[i - 1] == states[i];
    const bool as_after = i + 1 < states.size() && states[i + 1] == states[i];
    if (!as_before && !as_after) return states[i];
  }
  return std::nullopt;
}

// The shortest sequence that `code` repeats at least twice; empty if there is none. By the prefix function of Knuth,
// Morris and Pratt.
std::vector<uint64_t> PeriodOf(std::vector<uint64_t> code) {
  std::vector<size_t> borders(code.size());
  for (size_t i = 1, border = 0; i < code.size(); ++i) {
    while (border > 0 && code[i] != code[border]) border = borders[border - 1];
    if (code[i] == code[border]) ++border;
    borders[i] = border;
  }
  const size_t length = code.size() - borders.back();
  code.resize(2 * length <= code.size() ? length : 0);
  return code;
}

std::optional<DataFlow> NextDataFlow(const Stepper& stepper) {
  const uint64_t at = stepper.registers().instruction();
  std::array<uint8_t, kLongestInstruction> code{};
  // The next page may not be mapped.
  const size_t on_page = std::min<uint64_t>(code.size(), PageSize() - at % PageSize());
  const auto read = [&](size_t size) { return ReadMemory(stepper.tid(), at, code.data(), size); };
  if (!read(code.size()) && !read(on_page)) return std::nullopt;
  return DataFlowOf(code, stepper.registers());
}

std::optional<LoopValues> ValuesAt(const std::set<uint64_t>& addresses, const Stepper& stepper) {
  const std::string registers = RegisterImage(stepper.registers());
  LoopValues values;
  for (const uint64_t at : addresses) {
    if (at >= kRegistersAt) {
      values[at] = static_cast<uint8_t>(registers[at - kRegistersAt]);
    } else if (!ReadValue(stepper.tid(), at, &values[at])) {
      return std::nullopt;
    }
  }
  return values;
}

bool SetCounter(const LoopCounter& counter, uint64_t count, const Stepper& stepper) {
  if (counter.at < kRegistersAt) return WriteMemory(stepper.tid(), counter.at, &count, counter.size);
  Registers registers = stepper.registers();
  std::memcpy(reinterpret_cast<char*>(&registers.Change()) + (counter.at - kRegistersAt), &count, counter.size);
  return registers.Write(stepper.tid());
}

// Brings a thread whose instructions have repeated `period` to a state that follows from `turn`, if its loop only
// counts. With kNothing it is still stopped.
Found SkipRounds(Stepper& stepper, const std::vector<uint64_t>& period, uint64_t turn) {
  const std::optional<uint64_t> place = FirstSingle(period);
  if (!place.has_value()) return Found::kNothing;
  for (size_t i = 0; i < period.size() && stepper.state().first != *place; ++i) {
    if (!stepper.Step()) return Found::kStop;
  }
  // The first round shows which values to watch, the second how they change.
  std::array<std::vector<DataFlow>, 2> rounds;
  std::array<LoopValues, 2> values;
  for (size_t i = 0; i < rounds.size(); ++i) {
    while (rounds[i].size() < period.size()) {
      std::optional<DataFlow> flow = NextDataFlow(stepper);
      if (!flow.has_value()) return Found::kNothing;
      rounds[i].push_back(*std::move(flow));
      if (!stepper.Step()) return Found::kStop;
    }
    std::optional<LoopValues> inputs = ValuesAt(InputsOf(rounds[i]), stepper);
    if (stepper.state().first != *place || rounds[i] != rounds[0] || !inputs.has_value()) return Found::kNothing;
    values[i] = *std::move(inputs);
  }
  const std::optional<LoopCounter> counter = FindLoopCounter(rounds[1], values[0], values[1]);
  if (!counter.has_value()) return Found::kNothing;
  const std::optional<uint64_t> count = CountOfTurn(*counter, turn);
  if (!count.has_value() || !SetCounter(*counter, *count, stepper)) return Found::kNothing;
  // One more round computes all that follows from the count anew.
  return stepper.Step(period.size()) ? Found::kEndlessLoop : Found::kStop;
}

// An interrupt can land anywhere in the loop. Other bytes may look like the hint, which costs only a short look.
bool IsNearSpinHint(const Stepper& stepper) {
  char near[64];
  if (!ReadValue(stepper.tid(), stepper.registers().instruction() - sizeof near / 2, &near)) return false;
  for (uint32_t at = 0, code = 0; at + sizeof code <= sizeof near; ++at) {
    std::memcpy(&code, near + at, sizeof code);
    if (EndsWithSpinHint(code)) return true;
  }
  return false;
}

enum class Round : uint8_t { kSame, kOther, kUnknown, kStop };

// Runs one round of `length` steps, and compares only the memory that it writes. That needs plain instructions.
Round CompareWrites(Stepper& stepper, size_t length) {
  const State start = stepper.state();
  LoopValues before;
  bool is_plain = true;
  size_t steps = 0;
  do {
    const std::optional<DataFlow> flow = is_plain ? NextDataFlow(stepper) : std::nullopt;
    is_plain = flow.has_value();
    for (const Operand& written : flow.value_or(DataFlow()).writes) {
      for (uint64_t at = written.at; at < written.at + written.size && at < kRegistersAt; ++at) {
        if (!before.contains(at) && !ReadValue(stepper.tid(), at, &before[at])) is_plain = false;
      }
    }
    if (!stepper.Step()) return Round::kStop;
  } while (++steps < length && stepper.state() != start);
  // The first round may have begun on the way into the loop.
  if (steps != length || stepper.state() != start) return Round::kOther;
  for (const auto& [at, value] : before) {
    if (uint8_t now = 0; !ReadValue(stepper.tid(), at, &now) || now != value) return Round::kOther;
  }
  return is_plain ? Round::kSame : Round::kUnknown;
}

// A digest of all memory costs as much as the heap is large, so it is the last resort.
Round CompareRound(const Thread& thread, Stepper& stepper, size_t length) {
  if (const Round round = CompareWrites(stepper, length); round != Round::kUnknown) return round;
  const uint64_t before = DigestOfState(thread);
  if (const Round round = CompareWrites(stepper, length); round != Round::kUnknown) return round;
  return DigestOfState(thread) == before ? Round::kSame : Round::kOther;
}

// The thread stands in the certain state of an endless loop, of which `state` is a digest.
Found Settle(Thread& thread, Stepper& stepper, size_t round_steps, uint64_t state) {
  thread.loop_repeats = thread.loop_steps > 0 && state == thread.loop_state ? thread.loop_repeats + 1 : 0;
  thread.loop_state = state;
  thread.loop_steps = round_steps;
  // Multiples of the golden ratio spread evenly, however few they are.
  const uint32_t fraction = thread.loops_found++ * 0x9e3779b9U;
  return stepper.Step(round_steps * fraction >> 32) ? Found::kEndlessLoop : Found::kStop;
}

class LoopWait : public Wait {
 public:
  explicit LoopWait(const NodeState& node) : turns_(node.turns), vain_turns_(node.vain_turns) { computes = true; }
  // Only a thread whose turn will come anyway may disregard vain ones.
  bool Ready(Call& call) override {
    return call.node.turns - turns_ > (deadline == kNever ? 0 : call.node.vain_turns - vain_turns_);
  }

 private:
  // The node's, when the loop was found.
  const uint64_t turns_;
  const uint64_t vain_turns_;
};

class LoneLoopWait : public Wait {
 public:
  LoneLoopWait() { computes = true; }
  int64_t Expired(Call& call) override {
    call.thread.work.runs_on = true;
    return 0;
  }
};

}  // namespace

RunTime::RunTime(const Thread& thread, bool looks_early, bool is_lone)
    : process_(thread.process->pid),
      is_lone_(is_lone),
      looks_early_(looks_early),
      fewest_steps_(std::max(kFewestSteps, 2 * thread.loop_steps)),
      was_in_loop_(thread.loop_steps > 0 || !thread.loop_code.empty()),
      begin_(ComputedBy(process_)),
      next_(was_in_loop_ ? 0 : is_lone ? kFirstLook : kFirstEarlyLook) {}

bool RunTime::IsToBeLookedAt() {
  const int64_t passed = ComputedBy(process_) - begin_;
  if (passed < next_) return false;
  is_early_ = passed < kFirstLook && !was_in_loop_;
  next_ = is_early_ ? std::min(passed * kEarlyLookGrowth, kFirstLook) : std::max(passed * 2, kFirstLook);
  look_end_ = WallNow() + passed / 20;
  return true;
}

bool RunTime::IsLongerThan(int64_t span) const { return ComputedBy(process_) - begin_ > span; }

// By the clock, since a step takes ten times as long on some machines.
bool RunTime::IsLookOver(size_t steps) const {
  return steps >= (is_early_ ? kStepsOfEarlyLook : fewest_steps_) && WallNow() >= look_end_;
}

Found LookForEndlessLoop(Thread& thread, const RunTime& time, uint64_t turn, bool must_give_way, WaitOnce wait,
                         int* status) {
  if (ptrace(PTRACE_INTERRUPT, thread.tid, nullptr, nullptr) != 0) return Found::kNothing;
  Stepper stepper(thread.tid, wait, status);
  if (!stepper.AwaitInterruption()) return Found::kStop;
  if (!must_give_way && time.needs_spin_hint() && !IsNearSpinHint(stepper)) {
    stepper.GoOn(thread.traces_calls);
    return Found::kNothing;
  }
  // On arm64 the registers show whether a thread is stepped, so the first state is one after a step, as the others are.
  if (!stepper.Step()) return Found::kStop;
  PROBE("loop: a look");
  const State start = stepper.state();
  std::vector<State> round;
  do {
    round.push_back(stepper.state());
    if (!stepper.Step()) return Found::kStop;
  } while (stepper.state() != start && !time.IsLookOver(round.size()));
  const bool has_come_again = stepper.state() == start;
  const std::optional<State> place = has_come_again ? FirstSingle(round) : std::nullopt;
  if (place.has_value() && !(time.ignores_loops_with_calls() && stepper.has_made_call())) {
    for (size_t i = 0; i < round.size() && stepper.state() != *place; ++i) {
      if (!stepper.Step()) return Found::kStop;
    }
    const Round next = stepper.state() == *place ? CompareRound(thread, stepper, round.size()) : Round::kOther;
    if (next == Round::kStop) return Found::kStop;
    if (next == Round::kSame) {
      PROBE("loop: a state repeats");
      return Settle(thread, stepper, round.size(), place->second);
    }
  }
  std::vector<uint64_t> instructions;
  instructions.reserve(round.size());
  for (const State& state : round) instructions.push_back(state.first);
  const std::set<uint64_t> code(instructions.begin(), instructions.end());
  // Registers that came again, beside a count in memory, have ended the look after whole rounds: perhaps only one.
  if (has_come_again) {
    for (const State& state : round) instructions.push_back(state.first);
  }
  const std::vector<uint64_t> period = PeriodOf(std::move(instructions));
  const Found skipped = SkipRounds(stepper, period, turn);
  if (PROBE_IF("loop: proved to only count", skipped == Found::kEndlessLoop)) {
    return Settle(thread, stepper, period.size(), stepper.state().first);
  }
  if (skipped == Found::kStop) return skipped;
  if (must_give_way) thread.loop_code.insert(code.begin(), code.end());
  if (std::includes(thread.loop_code.begin(), thread.loop_code.end(), code.begin(), code.end())) {
    thread.loop_repeats = thread.loop_steps > 0 ? thread.loop_repeats + 1 : 0;
    PROBE("loop: gives way by wall time");
    thread.loop_steps = 1;
    return Found::kCountingLoop;
  }
  stepper.GoOn(thread.traces_calls);
  return Found::kNothing;
}

bool IsLateInterruption(int status) { return WIFSTOPPED(status) && status >> 8 == kInterruptStop; }

void HoldInLoop(NodeState& node, Thread& thread) {
  Deadline deadline;
  if (PROBE_IF("loop: vain turns", thread.loop_repeats >= kRepeatsUntilVain)) {
    ++node.vain_turns;
    const uint32_t doublings = std::min(thread.loop_repeats - kRepeatsUntilVain, kMostLoopPauseDoublings);
    deadline = Deadline(node.now() + (kFirstLoopPause << doublings));
  }
  Call call = CallOf(node, thread);
  Hold(call, std::make_unique<LoopWait>(node), deadline);
  thread.state = ThreadState::kHeld;
}

void HoldUntilSignal(NodeState& node, Thread& thread, int64_t span) {
  PROBE("loop: held until a signal");
  thread.loop_code.clear();
  Call call = CallOf(node, thread);
  Hold(call, std::make_unique<LoneLoopWait>(), node.clock.DeadlineAfter(span));
  thread.state = ThreadState::kHeld;
}

bool IsHeldUntilSignal(const Thread& thread) {
  return thread.state == ThreadState::kHeld && dynamic_cast<const LoneLoopWait*>(thread.wait.get()) != nullptr;
}

}  // namespace gyre
