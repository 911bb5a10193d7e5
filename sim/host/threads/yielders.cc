#include "sim/host/threads/yielders.h"

#include <algorithm>

#include "sim/base/probe.h"
#include "sim/host/clock/virtual_clock.h"

namespace gyre {
namespace {

// Rounds that all runnable threads get before they can be left, whatever they did earlier.
constexpr size_t kFewestRounds = 16;
// A thread that was left although it could run has so many times less patience shown the next time: a loop that yields
// until a message comes would otherwise cost thousands of stops for each.
constexpr uint32_t kLessPatience = 4;
// Virtual time until the first look, and how often that doubles: what waits for long is looked at rarely.
constexpr int64_t kFirstPause = 1'000'000;
constexpr uint32_t kMostPauseDoublings = 16;

}  // namespace

void NoteTurn(Thread& thread, bool only_yielded) {
  thread.yields = only_yielded ? thread.yields + 1 : 0;
  if (!only_yielded) thread.times_left = 0;
}

bool OnlyYieldersRun(NodeState& node, size_t yields) {
  if (yields <= kFewestRounds * (node.run_queue.size() + 1)) return false;
  const auto waits = [](const Thread* thread) { return thread->yields >= thread->most_yields; };
  if (!std::all_of(node.run_queue.begin(), node.run_queue.end(), waits)) return false;
  PROBE("scheduler: only yielders run");
  for (Thread* thread : node.run_queue) {
    if (thread->times_left++ == 0) thread->most_yields /= kLessPatience;
  }
  return true;
}

int64_t NextLookAtYielders(const NodeState& node) {
  int64_t next = kNever;
  for (const Thread* thread : node.run_queue) {
    next = std::min(next, node.now() + (kFirstPause << std::min(thread->times_left, kMostPauseDoublings)));
  }
  return next;
}

}  // namespace gyre
