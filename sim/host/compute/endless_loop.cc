// Single steps show the loop: when the registers are as they were, it has gone round once. That says little of a loop
// that counts in memory, so the memory that it writes is compared too, before and after a round. If that has not
// changed either, nothing will until somebody else changes it.
//
// Where the thread happened to be when it was interrupted follows from the wall clock. So it goes on to one certain
// state of the loop, the canonical state (AnchorOf). From there it goes a part of a round further, another part each
// time, since it may hold a lock in that state that the awaited thread needs.
//
// If all instructions of a round can be decoded and they change only local variables, the thread is woken only when a
// byte that the round accesses has changed. As a safeguard it also gets a turn now and then while other threads run.
//
// A loop that counts its looks never comes back to a state, but its instructions repeat. If the count decides nothing
// (loop_counter.h), the rounds up to a count that follows from the run are skipped, as if the thread had made them.
//
// Any other loop looks like one that computes. After the time in which a step is given up otherwise the thread gives
// way wherever it is, and its instructions are remembered: whenever it has made no others for a while, it gives way
// again.
//
// Left out: the kernel's state, and the upper halves of wide vector registers if a round cannot be decoded. A loop that
// counts only there would be taken for an endless one. An early look therefore ignores a loop that makes system calls,
// and so does any look at a process that shares no memory.
#include "sim/host/compute/endless_loop.h"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <ctime>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/base/probe.h"
#include "sim/host/arch/data_flow.h"
#include "sim/host/arch/debug_registers.h"
#include "sim/host/arch/instructions.h"
#include "sim/host/calls/write_guard.h"
#include "sim/host/compute/known_loops.h"
#include "sim/host/compute/loop_counter.h"
#include "sim/host/compute/round_footprint.h"
#include "sim/host/compute/stepper.h"
#include "sim/host/compute/watchdog.h"
#include "sim/host/tracee/call.h"
#include "sim/host/tracee/remote.h"
#include "sim/host/tracee/state_digest.h"
#include "sim/host/tracee/wait.h"

namespace gyre {
namespace {

// Turns of a thread that was found so often in one state are vain: they wake no other such thread. These would
// otherwise wake each other for ever, and time would stand still for a sleeper that they all wait for.
constexpr uint32_t kRepeatsUntilVain = 4;
// The pause after which such a thread gets a turn anyway, in ns of virtual time, and how often it doubles.
constexpr int64_t kFirstLoopPause = 1'000'000;
constexpr uint32_t kMostLoopPauseDoublings = 10;
// The first pause of a thread whose watched memory does not change. It doubles up to the same limit.
constexpr uint32_t kWatchedPauseDoublings = 4;
// How far a thread goes past the canonical state of a lock-free loop, where its position rarely matters.
constexpr size_t kMaxStepsPastState = 32;
// Go makes about 20 ptrace stops between the preemption of a goroutine and its return to the loop.
constexpr uint32_t kBreakpointsPerLoop = 256;
constexpr uint32_t kMaxBreakpointHits = 8;
// Bounds the memory of KnownLoops.
constexpr size_t kMaxKnownEntries = 1 << 16;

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

// The state before the canonical state. Its instruction should run once per round, because the order of digests differs
// with the addresses in the registers. The outermost frame is the function that contains the loop.
std::optional<StepState> AnchorOf(const std::vector<StepState>& round) {
  std::map<uint64_t, size_t> visits;
  for (const StepState& state : round) ++visits[state.instruction];
  const auto rank = [](const StepState& state) { return std::pair(~state.stack, state.instruction); };
  std::optional<StepState> best;
  for (const StepState& state : round) {
    if (visits[state.instruction] == 1 && (!best.has_value() || rank(state) < rank(*best))) best = state;
  }
  return best.has_value() ? best : FirstSingle(round);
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
  for (size_t i = 0; i < period.size() && stepper.state().instruction != *place; ++i) {
    if (!stepper.Step()) return Found::kStop;
  }
  // The first round shows which values to watch, the second how they change.
  std::array<std::vector<DataFlow>, 2> rounds;
  std::array<LoopValues, 2> values;
  for (size_t i = 0; i < rounds.size(); ++i) {
    while (rounds[i].size() < period.size()) {
      std::optional<DataFlow> flow = DecodeNext(stepper, DataFlowOf);
      if (!flow.has_value()) return Found::kNothing;
      rounds[i].push_back(*std::move(flow));
      if (!stepper.Step()) return Found::kStop;
    }
    std::optional<LoopValues> inputs = ValuesAt(InputsOf(rounds[i]), stepper);
    if (stepper.state().instruction != *place || rounds[i] != rounds[0] || !inputs.has_value()) return Found::kNothing;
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

uint64_t DigestOfVectors(pid_t tid) {
  const std::string registers = ReadVectorRegisters(tid);
  return XXH3_64bits(registers.data(), registers.size());
}

// Records what a round depends on. The thread is in the canonical state.
void RecordFootprint(RoundFootprint footprint, pid_t tid, KnownLoop* known) {
  if (footprint.UsesClockPage()) return;
  known->is_lock_free = !footprint.takes_lock;
  // Another thread may poll for a value that shared memory has only during a part of the round. The bytes next to a
  // string are unrelated to the loop, and must not decide whether the thread is woken.
  if (!footprint.changes_shared_memory && !footprint.scans_vector) known->loop.watched = JoinedRanges(footprint.data);
  if (footprint.uses_vectors) known->vectors = DigestOfVectors(tid);
  footprint.data.insert(footprint.data.end(), footprint.code.begin(), footprint.code.end());
  known->memory.emplace(tid, JoinedRanges(std::move(footprint.data)));
}

enum class Round : uint8_t { kSame, kOther, kUnknown, kStop };

// Runs one round, and compares only the memory that it writes. That needs instructions that can be decoded.
Round CompareWrites(Stepper& stepper, KnownLoop* known) {
  const StepState start = stepper.state();
  const uint64_t vectors = DigestOfVectors(stepper.tid());
  RoundFootprint footprint;
  bool is_decoded = true;
  size_t steps = 0;
  do {
    is_decoded = is_decoded && footprint.Add(stepper);
    if (!stepper.Step()) return Round::kStop;
  } while (++steps < known->steps && stepper.state() != start);
  // The first round may have begun on the way into the loop.
  if (steps != known->steps || stepper.state() != start) return Round::kOther;
  for (const auto& [at, value] : footprint.before) {
    if (uint8_t now = 0; !ReadValue(stepper.tid(), at, &now) || now != value) return Round::kOther;
  }
  if (!is_decoded) return Round::kUnknown;
  if (footprint.uses_vectors && DigestOfVectors(stepper.tid()) != vectors) return Round::kOther;
  // This checks the effect of the round's last instruction, and adds nothing new.
  footprint.Add(stepper);
  RecordFootprint(std::move(footprint), stepper.tid(), known);
  return Round::kSame;
}

// A digest of all memory costs as much as the heap is large, so it is the last resort.
Round CompareRound(const Thread& thread, Stepper& stepper, KnownLoop* known) {
  if (const Round round = CompareWrites(stepper, known); round != Round::kUnknown) return round;
  const uint64_t before = DigestOfState(thread);
  if (const Round round = CompareWrites(stepper, known); round != Round::kUnknown) return round;
  return DigestOfState(thread) == before ? Round::kSame : Round::kOther;
}

KnownLoops* FindKnownLoops(const Thread& thread) {
  KnownLoops* const loops = thread.process->work.loops.get();
  return loops != nullptr && loops->ns_pid == thread.process->ns_pid ? loops : nullptr;
}

KnownLoops& KnownLoopsOf(const Thread& thread) {
  std::shared_ptr<KnownLoops>& loops = thread.process->work.loops;
  if (FindKnownLoops(thread) == nullptr) loops = std::make_shared<KnownLoops>();
  loops->ns_pid = thread.process->ns_pid;
  return *loops;
}

// A goroutine moves between threads, so the threads of a Go program share an entry of KnownLoops::latest.
uint32_t LatestLoopKey(const Thread& thread) { return thread.process->linked_by_go ? 0 : thread.ordinal; }

// The thread is in the canonical state of an endless loop.
Found Settle(LoopSearch& search, Stepper& stepper, const KnownLoop& known) {
  Thread& thread = search.thread;
  const uint64_t state = known.counts ? known.state.instruction : known.state.digest;
  thread.loop_repeats = thread.loop_steps > 0 && state == thread.loop_state ? thread.loop_repeats + 1 : 0;
  thread.loop_state = state;
  thread.loop_steps = known.steps;
  search.loop = known.loop;
  const bool stays_near = known.is_lock_free && thread.loop_repeats < kRepeatsUntilVain;
  const size_t reach = stays_near ? std::min(known.steps, kMaxStepsPastState) : known.steps;
  // Multiples of the golden ratio spread evenly, however few they are.
  const uint32_t fraction = thread.loops_found++ * 0x9e3779b9U;
  return stepper.Step(reach * fraction >> 32) ? Found::kEndlessLoop : Found::kStop;
}

// Like Settle, for a loop that was just proved endless. `code` has its instructions.
Found RememberAndSettle(LoopSearch& search, Stepper& stepper, KnownLoop known, const std::set<uint64_t>& code) {
  for (const uint64_t& at : code) known.loop.id = XXH3_64bits_withSeed(&at, sizeof at, known.loop.id);
  KnownLoops& loops = KnownLoopsOf(search.thread);
  if (loops.code.size() < kMaxKnownEntries) loops.code.insert(code.begin(), code.end());
  loops.longest_round = std::max(loops.longest_round, known.steps);
  // A breakpoint would unblock SIGTRAP and reset its handler.
  known.breakpoints_left = stepper.blocks_traps() || stepper.has_made_call() ? 0 : kBreakpointsPerLoop;
  return Settle(search, stepper, loops.latest[LatestLoopKey(search.thread)] = std::move(known));
}

// Steps until the registers repeat or `is_over`, and adds the states to `round`. Returns false at another stop.
bool TraceRound(Stepper& stepper, absl::FunctionRef<bool(size_t steps)> is_over, std::vector<StepState>* round) {
  PROBE("loop: a look");
  do {
    round->push_back(stepper.state());
    if (!stepper.Step()) return false;
  } while (stepper.state() != round->front() && !is_over(round->size()));
  return true;
}

std::set<uint64_t> CodeOf(const std::vector<StepState>& round) {
  std::set<uint64_t> code;
  for (const StepState& state : round) code.insert(state.instruction);
  return code;
}

// Tries to prove that the thread is in an endless loop, after TraceRound. With kNothing it is still stopped.
Found ProveEndless(LoopSearch& search, Stepper& stepper, const std::vector<StepState>& round, bool ignores_calls) {
  KnownLoop known;
  const bool has_come_again = stepper.state() == round.front();
  const std::optional<StepState> anchor = has_come_again ? AnchorOf(round) : std::nullopt;
  if (anchor.has_value() && !(ignores_calls && stepper.has_made_call())) {
    for (size_t i = 0; i < round.size() && stepper.state() != *anchor; ++i) {
      if (!stepper.Step()) return Found::kStop;
    }
    const bool is_at_anchor = stepper.state() == *anchor;
    if (!stepper.Step()) return Found::kStop;
    known.steps = round.size();
    known.anchor = anchor->instruction;
    known.state = stepper.state();
    const Round next = is_at_anchor ? CompareRound(search.thread, stepper, &known) : Round::kOther;
    if (next == Round::kStop) return Found::kStop;
    if (PROBE_IF("loop: a state repeats", next == Round::kSame)) {
      return RememberAndSettle(search, stepper, std::move(known), CodeOf(round));
    }
  }
  // Registers that came again, beside a count in memory, have ended the look after whole rounds: perhaps only one.
  std::vector<uint64_t> instructions;
  for (int copies = has_come_again ? 2 : 1; copies > 0; --copies) {
    for (const StepState& state : round) instructions.push_back(state.instruction);
  }
  const std::vector<uint64_t> period = PeriodOf(std::move(instructions));
  const Found skipped = SkipRounds(stepper, period, search.turn);
  if (!PROBE_IF("loop: proved to only count", skipped == Found::kEndlessLoop)) return skipped;
  // Its memory is not watched, because another thread may wait for the count to grow.
  known.counts = true;
  known.steps = period.size();
  known.state = stepper.state();
  known.anchor = known.state.instruction;
  return RememberAndSettle(search, stepper, std::move(known), CodeOf(round));
}

int64_t LoopPause(uint32_t doublings) { return kFirstLoopPause << std::min(doublings, kMostLoopPauseDoublings); }

class SpinWait : public Wait {
 public:
  SpinWait(const NodeState& node, const Thread& thread, const SpinLoop& loop) {
    computes = true;
    std::map<uint64_t, int64_t>& first_held = KnownLoopsOf(thread).first_held;
    if (first_held.size() >= kMaxKnownEntries) first_held.clear();
    since_ = first_held.emplace(loop.id, node.now()).first->second;
  }
  bool EndsBeforeSignal(Call&) override { return false; }
  int64_t since() const { return since_; }

 private:
  int64_t since_;
};

class LoopWait : public SpinWait {
 public:
  LoopWait(const NodeState& node, const Thread& thread, const SpinLoop& loop)
      : SpinWait(node, thread, loop), turns_(node.turns), vain_turns_(node.vain_turns), repeats_(thread.loop_repeats) {
    if (loop.watched.has_value()) memory_.emplace(thread.tid, *loop.watched);
  }
  bool Ready(Call& call) override {
    NodeState& node = call.node;
    if (node.turns == turns_) return false;
    const bool is_unchanged = memory_.has_value() && memory_->IsCurrent(call.thread.tid);
    // Only a thread whose turn will come anyway may disregard vain ones.
    const bool disregards = repeats_ >= kRepeatsUntilVain && node.turns - turns_ <= node.vain_turns - vain_turns_;
    if (!is_unchanged && !disregards) return true;
    if (!memory_.has_value()) return false;
    PROBE("loop: watched memory does not wake");
    // Another thread may poll one of the loop's local variables, or may have patched its code.
    const uint32_t doublings = is_unchanged ? repeats_ + kWatchedPauseDoublings : repeats_ - kRepeatsUntilVain;
    if (const int64_t end = node.now() + LoopPause(doublings); end < deadline) {
      deadline = end;
      armed = node.clock.Arm();
    }
    return false;
  }

 private:
  // The node's, when the loop was found.
  const uint64_t turns_;
  const uint64_t vain_turns_;
  const uint32_t repeats_;
  std::optional<MemoryCopy> memory_;
};

class LoneLoopWait : public SpinWait {
 public:
  using SpinWait::SpinWait;
  int64_t Expired(Call& call) override {
    call.thread.work.runs_on = true;
    return 0;
  }
};

}  // namespace

RunTime::RunTime(const Thread& thread, bool looks_early, bool is_lone, bool is_undisturbed)
    : process_(thread.process->pid),
      is_lone_(is_lone),
      is_undisturbed_(is_undisturbed),
      looks_early_(looks_early),
      fewest_steps_(std::max(kFewestSteps, 2 * thread.loop_steps)),
      was_in_loop_(thread.loop_steps > 0 || !thread.loop_code.empty()),
      begin_(Computed()),
      user_begin_(was_in_loop_ && !IsGuarded(thread.regs.call()) ? -1 : UserTime()),
      next_(was_in_loop_     ? 0
            : is_undisturbed ? kFirstUndisturbedLook
            : is_lone        ? kFirstLook
                             : kFirstEarlyLook) {}

// An undisturbed thread is timed in user mode only, so that a look does not cut short a long system call.
int64_t RunTime::Computed() const { return is_undisturbed_ ? UserTime() : ComputedBy(process_); }

int64_t RunTime::UserTime() const {
  // The encoding is that of the kernel's posix-timers.h.
  const auto user_clock = static_cast<clockid_t>(~static_cast<uint32_t>(process_) << 3 | 1);
  timespec time{};
  return clock_gettime(user_clock, &time) == 0 ? time.tv_sec * kSecond + time.tv_nsec : ComputedBy(process_);
}

bool RunTime::IsToBeLookedAt() {
  const int64_t passed = Computed() - begin_;
  // Without time in user mode, the thread may still be in the call of its last stop, such as an open for which
  // overlayfs copies a large file. A look would restart that call, and the restart would count as another one.
  if (passed < next_ || UserTime() == user_begin_) return false;
  is_early_ = passed < kFirstLook && !was_in_loop_;
  next_ = is_early_ ? std::min(passed * kEarlyLookGrowth, kFirstLook) : std::max(passed * 2, kFirstLook);
  look_end_ = WallNow() + passed / (is_undisturbed_ ? 100 : 20);
  return true;
}

bool RunTime::IsLongerThan(int64_t span) const { return Computed() - begin_ > span; }

// By the clock, since a step takes ten times as long on some machines.
bool RunTime::IsLookOver(size_t steps) const {
  return steps >= (is_early_ ? kStepsOfEarlyLook : fewest_steps_) && WallNow() >= look_end_;
}

void LoopBreakpoint::SetIfUseful(Thread& thread, int request) {
  request_ = request;
  hits_ = 0;
  KnownLoops* const loops = FindKnownLoops(thread);
  if (loops == nullptr || request == PTRACE_SINGLESTEP || thread.leaving != Leaving::kNot) return;
  const auto known = loops->latest.find(LatestLoopKey(thread));
  if (known == loops->latest.end()) return;
  if (known->second.breakpoints_left-- == 0) {
    loops->latest.erase(known);
  } else if (SetHardwareBreakpoint(thread.tid, known->second.anchor)) {
    tid_ = thread.tid;
  }
}

void LoopBreakpoint::Remove() {
  if (tid_ != 0) SetWatchRegisters(std::exchange(tid_, 0), {});
}

bool LoopBreakpoint::IsHit(const Thread& thread, int status) {
  siginfo_t info{};
  return WIFSTOPPED(status) && status >> 8 == SIGTRAP && FindKnownLoops(thread) != nullptr &&
         ptrace(PTRACE_GETSIGINFO, thread.tid, nullptr, &info) == 0 && info.si_code == TRAP_HWBKPT;
}

void LoopBreakpoint::Dismiss(const Thread& thread) {
  Remove();
  ptrace(static_cast<__ptrace_request>(request_), thread.tid, nullptr, nullptr);
}

Found LoopBreakpoint::OnHit(LoopSearch& search) {
  if (tid_ == 0) {
    Dismiss(search.thread);
    return Found::kNothing;
  }
  KnownLoop& known = KnownLoopsOf(search.thread).latest.at(LatestLoopKey(search.thread));
  Stepper stepper(tid_, search.wait, search.status);
  if (!stepper.Begin() || !stepper.Step()) return Found::kStop;
  // With the same registers, code and data as in the proof, the thread would make the same round.
  if (stepper.state() == known.state && known.memory.has_value() && known.memory->IsCurrent(tid_) &&
      (!known.vectors.has_value() || known.vectors == DigestOfVectors(tid_))) {
    PROBE("loop: recognized at the breakpoint");
    Remove();
    known.breakpoints_left = kBreakpointsPerLoop;
    return Settle(search, stepper, known);
  }
  const bool repeats = std::exchange(last_digest_, stepper.state().digest) == stepper.state().digest;
  const bool is_likely = hits_++ > 0 && (repeats || known.counts);
  if (is_likely || hits_ == kMaxBreakpointHits) Remove();
  if (is_likely) {
    const size_t limit = 3 * known.steps;
    std::vector<StepState> round;
    if (!TraceRound(stepper, [&](size_t steps) { return steps >= limit; }, &round)) return Found::kStop;
    if (const Found found = ProveEndless(search, stepper, round, true); found != Found::kNothing) return found;
  }
  stepper.GoOn(request_ == PTRACE_SYSCALL);
  return Found::kNothing;
}

Found LookForEndlessLoop(LoopSearch& search, const RunTime& time, bool must_give_way, LoopBreakpoint& breakpoint) {
  Thread& thread = search.thread;
  if (ptrace(PTRACE_INTERRUPT, thread.tid, nullptr, nullptr) != 0) return Found::kNothing;
  Stepper stepper(thread.tid, search.wait, search.status);
  if (!stepper.AwaitInterruption()) return Found::kStop;
  breakpoint.Remove();
  const KnownLoops* const loops = FindKnownLoops(thread);
  const auto is_in_known_loop = [&] { return loops != nullptr && loops->code.contains(stepper.state().instruction); };
  if (!must_give_way && time.needs_spin_hint() && !is_in_known_loop() && !IsNearSpinHint(stepper)) {
    stepper.GoOn(thread.traces_calls);
    return Found::kNothing;
  }
  const auto is_over = [&](size_t steps) {
    return time.IsLookOver(steps) && !(is_in_known_loop() && steps <= 2 * loops->longest_round);
  };
  std::vector<StepState> round;
  // On arm64 the registers show whether a thread is stepped, so the first state is one after a step, as the others are.
  if (!stepper.Step() || !TraceRound(stepper, is_over, &round)) return Found::kStop;
  const Found found = ProveEndless(search, stepper, round, time.ignores_loops_with_calls());
  if (found != Found::kNothing) return found;
  const std::set<uint64_t> code = CodeOf(round);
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

void HoldInLoop(NodeState& node, Thread& thread, const SpinLoop& loop) {
  Deadline deadline;
  if (PROBE_IF("loop: vain turns", thread.loop_repeats >= kRepeatsUntilVain)) {
    ++node.vain_turns;
    if (!loop.watched.has_value()) deadline = Deadline(node.now() + LoopPause(thread.loop_repeats - kRepeatsUntilVain));
  }
  Call call = CallOf(node, thread);
  Hold(call, std::make_unique<LoopWait>(node, thread, loop), deadline);
  thread.state = ThreadState::kHeld;
}

void HoldUntilSignal(NodeState& node, Thread& thread, const SpinLoop& loop, Deadline deadline) {
  PROBE("loop: held until a signal");
  thread.loop_code.clear();
  Call call = CallOf(node, thread);
  Hold(call, std::make_unique<LoneLoopWait>(node, thread, loop), deadline);
  thread.state = ThreadState::kHeld;
}

std::optional<int64_t> SpinningSince(const Thread& thread) {
  const auto* const wait = dynamic_cast<const SpinWait*>(thread.wait.get());
  if (wait == nullptr || thread.state != ThreadState::kHeld) return std::nullopt;
  return wait->since();
}

bool IsHeldUntilSignal(const Thread& thread) {
  return thread.state == ThreadState::kHeld && dynamic_cast<const LoneLoopWait*>(thread.wait.get()) != nullptr;
}

}  // namespace gyre
