// A breakpoint is in memory only while its thread runs. So the rest of gyre never sees one, and a fork inherits none.
#include "sim/host/debug/execution.h"

#include <sys/ptrace.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "sim/host/arch/architecture.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/compute/endless_loop.h"
#include "sim/host/compute/watchdog.h"
#include "sim/host/tracee/code_patcher.h"

namespace gyre::debug {
namespace {

constexpr int kSystemCallStop = SIGTRAP | 0x80;
// A segment with more boundaries counts against the wall-time limit of its step, because it may be an endless loop.
constexpr uint64_t kMaxFreeBoundaries = 2'000'000;

template <typename Value>
bool Contains(const std::vector<Value>& values, const Value& value) {
  return std::ranges::find(values, value) != values.end();
}

bool IsBreakpointInstruction(const void* code) {
  return std::memcmp(code, BreakpointInstruction().data(), BreakpointInstruction().size()) == 0;
}

// Swaps `*bytes` with the code at the address. Returns false if that is not mapped.
bool SwapCode(pid_t tid, uint64_t address, std::string* bytes) {
  return CodePatcher(tid).Edit(address, [&](char* code) {
    std::swap_ranges(bytes->begin(), bytes->end(), code);
    return true;
  });
}

// Such a call copies or drops the memory that has the breakpoints.
bool MayChangeAddressSpace(const Thread& thread) {
  const uint64_t call = thread.regs.call();
  return thread.leaving != Leaving::kNot || call == SYS_clone || call == SYS_clone3 || call == SYS_fork ||
         call == SYS_vfork;
}

void StopRunningThread(pid_t tid) {
  if (Registers().Read(tid) || ptrace(PTRACE_INTERRUPT, tid, nullptr, nullptr) != 0) return;
  while (waitpid(tid, nullptr, __WALL) < 0 && errno == EINTR) {
  }
}

}  // namespace

ThreadId IdOf(const NodeState& node, const Thread& thread) {
  return {node.index, node.incarnation, static_cast<uint32_t>(thread.process->address_space), thread.ordinal};
}

void Follower::AddNeeds(uint64_t segment, Needs* needs) const {
  if (segment != target_.segment || next_ >= target_.moves.size()) return;
  const Move& move = target_.moves[next_];
  needs->steps = needs->steps || move.kind == Move::Kind::kSteps;
  needs->calls = needs->calls || move.kind == Move::Kind::kCalls;
  if (move.kind == Move::Kind::kBreak) needs->breaks.push_back(move.value);
  if (move.kind == Move::Kind::kWatch && !Contains(needs->watches, move.range)) needs->watches.push_back(move.range);
}

bool Follower::Reaches(uint64_t segment, const Boundary& boundary) {
  if (segment != target_.segment) return false;
  if (boundary.is_start) return target_.moves.empty();
  if (next_ >= target_.moves.size()) return false;
  const Move& move = target_.moves[next_];
  const bool is_done = move.kind == Move::Kind::kSteps   ? ++count_ == move.value
                       : move.kind == Move::Kind::kCalls ? boundary.follows_call && ++count_ == move.value
                       : move.kind == Move::Kind::kBreak
                           ? boundary.is_arrival && boundary.regs.instruction() == move.value
                           : move.kind == Move::Kind::kWatch && Contains(boundary.accessed, move.range);
  if (!is_done) return false;
  count_ = 0;
  return ++next_ == target_.moves.size();
}

bool Execution::Run(const Resumption& resumption, int* status) {
  resumption_ = &resumption;
  id_ = IdOf(node(), thread());
  here_ = {here_.segment + 1};
  const bool has_stopped = RunSegment(BeginSegment(), status);
  thread().traces_calls = false;
  here_ = Position::EndOf(here_.segment);
  const int64_t before = WallNow();
  EndSegment(has_stopped && thread().state != ThreadState::kHeld ? std::optional(*status) : std::nullopt);
  if (WallNow() - before > Milliseconds(1).ns()) resumption.restart_wall_limit();
  return has_stopped;
}

bool Execution::RunSegment(bool is_observed, int* status) {
  int signal = resumption_->signal;
  Event event = Event::kHidden;
  if (is_observed) {
    ReadStart();
    event = Event::kBoundary;
  }
  for (uint64_t boundaries = 0;; signal = 0) {
    if (event == Event::kBoundary || event == Event::kBoundaryAndEnd) {
      OnBoundary(last_);
      if (++boundaries < kMaxFreeBoundaries) resumption_->restart_wall_limit();
    }
    if (event == Event::kBoundaryAndEnd || event == Event::kEnd) return true;
    const Needs needs = is_observed ? NextNeeds() : Needs();
    const int request = is_observed ? RequestFor(needs) : resumption_->request;
    if (!RunOnce(request, signal, needs, status)) return false;
    event = Classify(request, needs, *status);
    if (!is_observed && event == Event::kBoundaryAndEnd) return true;
  }
}

int Execution::RequestFor(const Needs& needs) const {
  if (resumption_->request != PTRACE_CONT) return resumption_->request;
  const bool is_at_break = !is_in_call_ && last_.is_arrival && Contains(needs.breaks, last_.regs.instruction());
  if (needs.steps || is_at_break) return PTRACE_SINGLESTEP;
  const bool must_finish_call = is_in_call_ && !needs.breaks.empty() && MayChangeAddressSpace(thread());
  return needs.calls || must_finish_call ? PTRACE_SYSCALL : PTRACE_CONT;
}

bool Execution::RunOnce(int request, int signal, const Needs& needs, int* status) {
  const pid_t tid = thread().tid;
  SetWatches(needs.watches);
  inserted_.clear();
  std::vector<std::string> originals;
  const bool runs_code = request == PTRACE_CONT || (request == PTRACE_SYSCALL && !is_in_call_);
  for (size_t i = 0; runs_code && i < needs.breaks.size(); ++i) {
    std::string bytes(BreakpointInstruction());
    // The trap of a breakpoint that is already there belongs to its owner.
    if (!SwapCode(tid, needs.breaks[i], &bytes) || IsBreakpointInstruction(bytes.data())) continue;
    inserted_.push_back(needs.breaks[i]);
    originals.push_back(std::move(bytes));
  }
  thread().traces_calls = request == PTRACE_SYSCALL;
  ptrace(static_cast<__ptrace_request>(request), tid, nullptr, int64_t{signal});
  const bool has_stopped = resumption_->wait(status);
  if (!has_stopped && node().stuck.has_value()) StopRunningThread(tid);
  for (size_t i = 0; i < inserted_.size(); ++i) SwapCode(tid, inserted_[i], &originals[i]);
  return has_stopped;
}

void Execution::SetWatches(const std::vector<WatchedRange>& watches) {
  const auto known = watches_.find(thread().tid);
  const bool has_any = known != watches_.end() && known->second.first == id_;
  if (has_any ? known->second.second == watches : watches.empty()) return;
  SetWatchRegisters(thread().tid, watches);
  watches_[thread().tid] = {id_, watches};
}

Execution::Event Execution::Classify(int request, const Needs& needs, int status) {
  if (thread().state == ThreadState::kHeld || !WIFSTOPPED(status)) return Event::kEnd;
  if (IsLateInterruption(status)) return Event::kHidden;
  if (status >> 8 == SIGTRAP) return ClassifyTrap(request, needs);
  if (status >> 8 != kSystemCallStop || resumption_->request == PTRACE_SYSCALL) return Event::kEnd;
  __ptrace_syscall_info info = {};
  ptrace(PTRACE_GET_SYSCALL_INFO, thread().tid, sizeof info, &info);
  is_in_call_ = info.op != PTRACE_SYSCALL_INFO_EXIT;
  if (is_in_call_) return Event::kHidden;
  last_ = {.follows_call = true};
  ReadBoundary();
  here_.Append({Move::Kind::kCalls, 1});
  return Event::kBoundary;
}

Execution::Event Execution::ClassifyTrap(int request, const Needs& needs) {
  const pid_t tid = thread().tid;
  siginfo_t info = {};
  Registers regs;
  if (ptrace(PTRACE_GETSIGINFO, tid, nullptr, &info) != 0 || !regs.Read(tid)) return Event::kEnd;
  const bool is_schedulers_step = resumption_->request == PTRACE_SINGLESTEP;
  // A step into a signal handler is reported with the code SIGTRAP.
  const bool has_stepped = IsSingleStep(info) || (info.si_code == SIGTRAP && !is_schedulers_step);
  const std::optional<uint64_t> address = BreakpointAddress(info, regs);
  const bool is_own_break = address.has_value() && Contains(inserted_, *address);
  if (!has_stepped && !is_own_break && info.si_code != TRAP_HWBKPT) return Event::kEnd;
  Boundary next = {.is_step = request == PTRACE_SINGLESTEP, .follows_call = has_stepped && info.si_code == TRAP_BRKPT};
  const uint32_t triggered = needs.watches.empty() ? 0 : TakeTriggeredWatches(tid);
  for (size_t i = 0; i < needs.watches.size(); ++i) {
    if ((triggered >> i & 1) != 0) next.accessed.push_back(needs.watches[i]);
  }
  // The program has restored flags that it saved during an earlier step.
  if (has_stepped && !next.is_step) regs.ClearTrapFlag();
  if (is_own_break) SetInstruction(*address, &regs);
  regs.WriteChanges(tid);
  if (!next.is_step && !is_own_break && next.accessed.empty()) return Event::kHidden;
  here_.Append(next.is_step   ? Move{Move::Kind::kSteps, 1}
               : is_own_break ? Move{Move::Kind::kBreak, *address}
                              : Move{Move::Kind::kWatch, 0, next.accessed[0]});
  is_in_call_ = false;
  last_ = std::move(next);
  ReadBoundary();
  last_.is_arrival = last_.is_arrival && !is_schedulers_step;
  return is_schedulers_step ? Event::kBoundaryAndEnd : Event::kBoundary;
}

void Execution::ReadStart() {
  siginfo_t info = {};
  ptrace(PTRACE_GETSIGINFO, thread().tid, nullptr, &info);
  const int event = info.si_signo == SIGTRAP ? info.si_code >> 8 : 0;
  is_in_call_ = event > 0 && event != PTRACE_EVENT_STOP;
  last_ = {.is_start = true, .follows_call = info.si_signo == SIGTRAP && info.si_code == kSystemCallStop};
  ReadBoundary();
}

void Execution::ReadBoundary() {
  last_.regs.Read(thread().tid);
  const uint64_t address = last_.regs.instruction();
  const size_t on_page = std::min<uint64_t>(last_.code.size(), PageSize() - address % PageSize());
  if (!ReadValue(thread().tid, address, &last_.code)) ReadMemory(thread().tid, address, last_.code.data(), on_page);
  last_.is_arrival = !is_in_call_ && !IsBreakpointInstruction(last_.code.data());
}

}  // namespace gyre::debug
