#include "sim/host/tracee/cpu_time.h"

#include <algorithm>
#include <csignal>
#include <ctime>
#include <utility>
#include <vector>

#include "sim/host/tracee/process_table.h"

namespace gyre {
namespace {

SignalTimer& AddCpuTimer(NodeState& node, Process& process, int id, std::shared_ptr<CpuMeter> meter, int64_t value) {
  SignalTimer& timer = node.signal_timers.emplace_back();
  timer.process = &process;
  timer.id = id;
  timer.meter = std::move(meter);
  timer.cpu_deadline = value;
  timer.deadline = timer.meter->Reaches(value, node.now());
  return timer;
}

void AddLimitTimer(NodeState& node, Process& process, int signal, rlim_t seconds) {
  if (seconds >= static_cast<rlim_t>(kNever / kSecond)) return;
  SignalTimer& timer = AddCpuTimer(node, process, kCpuLimitTimer, process.cpu, static_cast<int64_t>(seconds) * kSecond);
  timer.signal = signal;
  timer.interval = kSecond;
}

}  // namespace

void SetComputing(NodeState& node, Thread& thread, bool computes) {
  if (thread.cpu->is_running() == computes) return;
  thread.cpu->AddThreads(computes ? 1 : -1, node.now());
  thread.process->cpu->AddThreads(computes ? 1 : -1, node.now());
  for (SignalTimer& timer : node.signal_timers) {
    if (timer.meter != nullptr) timer.deadline = timer.meter->Reaches(timer.cpu_deadline, node.now());
  }
}

void UpdateComputing(NodeState& node, Thread& thread) {
  SetComputing(node, thread, thread.state == ThreadState::kHeld && thread.wait->computes && !thread.process->stopped);
}

void TickForTrappedRead(NodeState& node, Thread& thread) {
  constexpr uint32_t kReadsOfOnePrice = 16384;
  constexpr uint32_t kMaxDoublings = 6;
  const uint32_t doublings = std::min(thread.work.trapped_reads++ / kReadsOfOnePrice, kMaxDoublings);
  node.clock.page->now += (kTick << doublings) - kTick;
  node.clock.TickForRead();
}

bool IsCpuClock(int clock) {
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

// The encoding is that of the kernel's posix-timers.h.
std::shared_ptr<CpuMeter> MeterOfClock(const NodeState& node, const Thread& caller, int clock) {
  constexpr int kOfThread = 4;
  constexpr int kOfDescriptor = 3;
  if (clock >= 0) return clock == CLOCK_THREAD_CPUTIME_ID ? caller.cpu : caller.process->cpu;
  if ((clock & kOfDescriptor) == kOfDescriptor) return nullptr;
  const int id = ~(clock >> 3);
  if ((clock & kOfThread) != 0) {
    const Thread* thread = id == 0 ? &caller : FindThread(node, id);
    return thread != nullptr && thread->process == caller.process ? thread->cpu : nullptr;
  }
  if (id == 0 || id == caller.ns_tid) return caller.process->cpu;
  for (const auto& process : node.processes) {
    if (process->ns_pid == id && !process->reaped) return process->cpu;
  }
  return nullptr;
}

void ProbeAtCpuTime(NodeState& node, Process& sleeper, const std::shared_ptr<CpuMeter>& meter, int64_t value) {
  std::erase_if(node.signal_timers,
                [](const SignalTimer& timer) { return timer.id == kCpuSleepTimer && timer.cpu_deadline == kNever; });
  AddCpuTimer(node, sleeper, kCpuSleepTimer, meter, value);
}

// getrlimit(2): SIGXCPU at the soft limit and each second after it, and SIGKILL at the hard limit.
void ArmCpuLimit(NodeState& node, Process& process) {
  std::erase_if(node.signal_timers,
                [&](const SignalTimer& timer) { return timer.process == &process && timer.id == kCpuLimitTimer; });
  const rlimit& limit = process.processor_limit;
  AddLimitTimer(node, process, SIGKILL, limit.rlim_max);
  if (limit.rlim_cur < limit.rlim_max) AddLimitTimer(node, process, SIGXCPU, limit.rlim_cur);
}

}  // namespace gyre
