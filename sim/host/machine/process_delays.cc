#include "sim/host/machine/process_delays.h"

#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <csignal>

#include "sim/host/calls/closing.h"
#include "sim/host/tracee/injected_call.h"
#include "sim/host/tracee/process_table.h"

namespace gyre {
namespace {

int64_t ChooseDelay(Thread& thread, MachineProperty property, MachineDraws& draws) {
  // A search of PATH makes several execs, of which only one loads a program.
  const auto is_wanted = [&](uint32_t use, int64_t span, Draw&) {
    return (use == 1 || property != MachineProperty::kExecTime) && draws.Spend(span);
  };
  const int64_t span = draws.ChooseAt(thread, property, 0, is_wanted);
  draws.Report(property, span, &thread);
  return span;
}

// Another thread with the same file table would see its files close.
bool HasOwnFiles(const NodeState& node, const Thread& thread) {
  return std::ranges::none_of(node.threads, [&](const auto& other) {
    return other.get() != &thread && other->state != ThreadState::kDead &&
           other->process->descriptors == thread.process->descriptors;
  });
}

}  // namespace

int64_t DelayOfExecOrExit(Call& call, MachineDraws& draws) {
  Process& process = *call.thread.process;
  if (call.nr == SYS_execve) return ChooseDelay(call.thread, MachineProperty::kExecTime, draws);
  if (call.nr != SYS_exit_group || &process == call.node.main || process.has_own_filter) return 0;
  if (!HasOwnFiles(call.node, call.thread)) return 0;
  const int64_t span = ChooseDelay(call.thread, MachineProperty::kExitTime, draws);
  if (span == 0) return 0;
  KeepNoCopies(process);
  InjectCall(call.thread, SYS_close_range, {0, UINT_MAX, 0});
  process.is_dying = true;
  call.node.probe_needed = true;
  return span;
}

std::optional<Outcome> KillSlowly(Call& call, MachineDraws& draws) {
  if (call.nr != SYS_kill || static_cast<int>(call.args[1]) != SIGKILL) return std::nullopt;
  Process* const target = FindProcess(call.node, static_cast<int>(call.args[0]));
  if (target == nullptr || target == call.thread.process || target->is_dying) return std::nullopt;
  const int64_t span = ChooseDelay(call.thread, MachineProperty::kExitTime, draws);
  if (span == 0) return std::nullopt;
  target->is_dying = target->stopped = true;
  SignalTimer& timer = call.node.signal_timers.emplace_back();
  timer.process = target;
  timer.id = kSlowKillTimer;
  timer.signal = SIGKILL;
  timer.deadline = call.node.clock.DeadlineAfter(span);
  timer.armed = call.node.clock.Arm();
  call.node.SetClockRate();
  return Return(0);
}

}  // namespace gyre
