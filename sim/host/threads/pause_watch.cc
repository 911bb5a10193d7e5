#include "sim/host/threads/pause_watch.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/host/arch/call_numbers.h"
#include "sim/host/calls/call_text.h"

namespace gyre {
namespace {

// Bounds on the cost of one pause. Go's scheduler takes some thousand instructions from a wake-up to a goroutine.
constexpr int64_t kLooksOfPause = 20'000;
constexpr int64_t kLooksOfTurn = 2'000;
constexpr int64_t kStepsOfPause = 100'000;
constexpr int64_t kStepsOfTurn = 10'000;
// Python's switch interval, and how far a wait for its lock may differ from that.
constexpr int64_t kSwitchInterval = 5'000'000;
constexpr int64_t kClockReadTime = 5'000;

bool IsSleep(const Thread& thread) {
  const uint64_t call = thread.regs.call();
  const bool selects_nothing = (call == SYS_select || call == SYS_pselect6) && thread.regs.arguments()[0] == 0;
  return call == SYS_nanosleep || call == SYS_clock_nanosleep || selects_nothing;
}

ThreadEvent::Kind KindOfExpiry(const Thread& thread, int64_t span) {
  if (IsSleep(thread)) return ThreadEvent::Kind::kWakes;
  const bool is_for_lock = thread.process->bytecodes.is_installed && thread.regs.call() == SYS_futex &&
                           std::abs(span - kSwitchInterval) < kClockReadTime;
  return is_for_lock ? ThreadEvent::Kind::kWantsLock : ThreadEvent::Kind::kTimesOut;
}

}  // namespace

void PauseWatch::Report(ThreadEvent::Kind kind, const Thread& thread, SourceLine line, int64_t span) {
  std::string& name = names_[thread.ordinal];
  if (thread.state != ThreadState::kDead) name = StatusField(thread.process->pid, thread.tid, "Name");
  const bool is_before_call = thread.at_call && thread.wait == nullptr && !thread.answer.has_value();
  last_ = {kind,
           node_.now(),
           span,
           thread.ordinal,
           name,
           std::move(line),
           is_before_call ? CallName(thread.regs.call()) : ""};
  node_.config->watch(last_);
}

void PauseWatch::ReportLine(const Thread& thread, SourceLine line) {
  if (line.file.empty() || (last_.thread == thread.ordinal && last_.line == line)) return;
  Report(ThreadEvent::Kind::kRuns, thread, std::move(line));
}

void PauseWatch::PlanPause(const Thread& thread) { planned_[thread.ordinal] = finder_.LineOf(thread); }

void PauseWatch::BeginPause(const Thread& thread, const PlannedPause& pause) {
  turns_left_[thread.ordinal] = 2;
  looks_left_ = kLooksOfPause;
  steps_left_ = kStepsOfPause;
  // Some instructions have no stack that could be walked, such as those right after a clone.
  const SourceLine line = finder_.AnyLineOf(thread);
  const SourceLine before = std::exchange(planned_[thread.ordinal], {});
  const auto kind = pause.of_process ? ThreadEvent::Kind::kStalls : ThreadEvent::Kind::kLate;
  Report(kind, thread, line.file.empty() ? before : line, pause.span);
}

void PauseWatch::BeginTurn(const Thread& thread) {
  const auto wait = waits_.extract(thread.ordinal);
  if (!is_open()) return;
  --looks_left_;
  looks_of_turn_ = kLooksOfTurn;
  names_[thread.ordinal] = StatusField(thread.process->pid, thread.tid, "Name");
  if (!wait.empty() && wait.mapped().deadline <= node_.now()) {
    const int64_t span = wait.mapped().deadline - wait.mapped().since;
    Report(KindOfExpiry(thread, span), thread, finder_.LineOf(thread), span);
  }
  steps_of_turn_ = finder_.HasCompiledLines(*thread.process) ? std::min(steps_left_, kStepsOfTurn) : 0;
}

void PauseWatch::EndTurn(const Thread& thread) {
  steps_of_turn_ = looks_of_turn_ = 0;
  if (thread.state == ThreadState::kHeld && thread.wait->deadline != kNever) {
    waits_.try_emplace(thread.ordinal, TimedWait{node_.now(), thread.wait->deadline});
  }
  if (is_open() && !thread.process->alive) Report(ThreadEvent::Kind::kEnds, thread, {});
  const auto late = turns_left_.find(thread.ordinal);
  if (late == turns_left_.end() || thread.lateness.until != kNever) return;
  if (--late->second == 0 || thread.state == ThreadState::kDead) turns_left_.erase(late);
}

void PauseWatch::Look(const Thread& thread) {
  if (!is_open() || looks_of_turn_ == 0) return;
  --looks_left_;
  --looks_of_turn_;
  ReportLine(thread, finder_.LineOf(thread));
}

void PauseWatch::Stepped(const Thread& thread) {
  --steps_left_;
  --steps_of_turn_;
  ReportLine(thread, finder_.LineOfInstruction(thread));
}

int64_t PauseWatch::NextLook(int64_t count) const { return is_open() && looks_of_turn_ > 0 ? count + 1 : kNever; }

}  // namespace gyre
