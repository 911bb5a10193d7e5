// At 1 us for each clock read, a benchmark of 0.3 s would make 300,000 rounds. But many loops only take timestamps, and
// must stay fast on the virtual clock. So gyre single-steps from one read to the next, and charges a loop only if that
// takes many instructions. All of this is counted, and the run stays deterministic.
#include "sim/host/threads/timed_loop.h"

#include <algorithm>

#include "sim/host/calls/time.h"
#include "sim/host/source/python_runtime.h"

namespace gyre {
namespace {

constexpr int64_t kMinReadsOfTurn = 128;
constexpr uint32_t kTurnsUntilProbe = 2;  // doubles after each probe of the process
constexpr uint32_t kMaxProbeDoublings = 20;
constexpr int32_t kProbeSteps = 16'384;
// An interpreter needs that many instructions for little work, so its price grows more slowly.
constexpr uint32_t kReadsPerDoubling = 64;
constexpr uint32_t kReadsPerDoublingOfInterpreter = 1024;
constexpr uint32_t kMaxPriceDoublings = 10;
// A loop that outlasts this probably does not wait for the clock. It then pays about as much as the probe has proved.
constexpr int64_t kMaxChargeOfLoop = kSecond + kSecond / 10;
constexpr uint32_t kProvedDoublings = 4;
// A test that takes a timestamp for each item looks like such a loop, and may assert on the elapsed time. So a test
// command gets a longer probe. It pays more than the proved price only if a round outlasts that probe, and more slowly.
constexpr uint32_t kMoreDoublingsOfTest = 2;
constexpr int32_t kProbeStepsOfTest = kProbeSteps << kMoreDoublingsOfTest;
constexpr uint32_t kReadsPerDoublingOfTest = 512;
// Go preempts a loop every 10 ms, and may move it to another thread. The loop keeps its price if it soon continues.
constexpr int64_t kTimeToResumeLoop = 3 * kMillisecond;
constexpr uint32_t kReadsToResumeLoop = 12;

ReadStreak& StreakOf(Thread& thread) {
  if (thread.work.streak.calls != thread.work.calls) thread.work.streak = {.calls = thread.work.calls};
  return thread.work.streak;
}

}  // namespace

void CountTurnOfReads(const NodeState& node, Thread& thread, int64_t reads) {
  TimedLoop& loop = thread.process->work.timed_loop;
  ReadStreak& streak = StreakOf(thread);
  if (reads < kMinReadsOfTurn || node.now() < loop.until || node.config->charges_real_time) return;
  if (streak.turns++ < kTurnsUntilProbe << std::min(loop.probes, kMaxProbeDoublings)) return;
  ++loop.probes;
  streak.probe_steps = node.spec->command.has_value() ? kProbeStepsOfTest : kProbeSteps;
}

void CountProbeStep(const NodeState& node, Thread& thread) {
  int32_t& steps = thread.work.streak.probe_steps;
  if (steps == 0 || (--steps > 0 && steps != kProbeStepsOfTest - kProbeSteps)) return;
  Process& process = *thread.process;
  const bool interprets = process.code_changes_unseen || FindPython(process.pid).has_value();
  process.work.timed_loop = {.probes = process.work.timed_loop.probes,
                             .reads_per_doubling = interprets ? kReadsPerDoublingOfInterpreter : kReadsPerDoubling,
                             .until = node.now() + kTimeToResumeLoop,
                             .outlasts_probe = steps == 0};
}

void StopReadsOfTimedLoop(NodeState& node, const Thread& thread) {
  if (thread.work.streak.probe_steps > 0 || node.now() < thread.process->work.timed_loop.until) node.clock.StopReads(1);
}

void ChargeTimedLoop(const Call& call) {
  call.thread.work.streak.probe_steps = 0;
  TimedLoop& loop = call.thread.process->work.timed_loop;
  if (call.node.now() >= loop.until || !ClockReadBy(call) || ++StreakOf(call.thread).reads < kReadsToResumeLoop) return;
  uint32_t doublings = loop.reads++ / loop.reads_per_doubling;
  if (call.node.spec->command.has_value()) {
    constexpr uint32_t kProved = kProvedDoublings + kMoreDoublingsOfTest;
    const uint32_t further_reads = loop.reads - std::min(loop.reads, kProved * loop.reads_per_doubling);
    doublings = std::min(doublings, kProved + further_reads / kReadsPerDoublingOfTest);
  }
  doublings = std::min(doublings, loop.outlasts_probe ? kMaxPriceDoublings : kProvedDoublings);
  const int64_t price = kTick << (loop.charged < kMaxChargeOfLoop ? doublings : kProvedDoublings);
  call.node.clock.AddWork(price);
  call.node.clock.spin_time += price;
  loop.charged += price;
  loop.until = call.node.now() + kTimeToResumeLoop;
}

}  // namespace gyre
