// With a chooser (--thread-schedule random) the order of threads is another one for each seed. Whenever several are
// runnable it is drawn which one runs next; and at the start of its turn, and after its calls, whether it is to be
// preempted, and after how many instructions. These are counted by single steps, since virtual machines rarely offer
// the counters by which rr preempts: so the spans are short, and what is explored is the code at the start of turns and
// behind calls. Short spans are the likeliest, and most threads are left alone: most races need few preemptions, in the
// right place. Musuvathi and others, "Finding and reproducing Heisenbugs in concurrent programs" (OSDI 2008).
//
// A single step takes a thousand times as long as its instruction, and a runtime with many threads comes to thousands
// of points while it starts: so the points of each step of the node are limited, and what is not used is kept.
//
// With priorities (--thread-schedule pct) each thread has a random one, and the highest of those that can run does. At
// a few points the running thread gets the lowest priority of all. A race that needs few threads to be held up for long
// in the right place is likelier this way: Burckhardt and others, "A randomized scheduler with probabilistic guarantees
// of finding bugs" (ASPLOS 2010). Servers run on and on, so that points are not a number for the run but come at a
// rate, which is another one for each node.
//
// Value 0 of either decision is what happens without a chooser. It is not recorded.
#include "sim/host/threads/thread_order.h"

#include <algorithm>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "sim/base/probe.h"
#include "sim/base/rng.h"

namespace gyre {
namespace {

// One in so many points leads to a preemption.
constexpr uint64_t kPreemptedTurns = 2;
constexpr uint64_t kPreemptedCalls = 8;
// The most instructions until then, as a power of two.
constexpr uint64_t kLongestSpan = 10;
// How many points a step of the node gives.
constexpr uint64_t kPointsOfStep = 8;

// With priorities the running thread gives way at one in so many points, as powers of two.
constexpr int64_t kOftenestChange = 3;
constexpr int64_t kRarestChange = 6;
// Who has so many turns in a row although others can run may be waiting for them, and gives way.
constexpr uint32_t kMostTurnsInRow = 8;

// Pauses (late_threads.cc) use the chooser, too, and leave the order as it is.
bool DrawsOrder(const NodeState& node) { return node.config->choose != nullptr && node.config->late == Duration(); }

uint64_t KeyOf(const NodeState& node, std::string_view what) {
  return Key(what).Add(node.index).Add(node.incarnation).hash();
}

int64_t PriorityOf(const NodeState& node, Thread& thread) {
  if (thread.priority == 0) {
    Draw draw(node.config->seed, "priority", Key("thread").Add(KeyOf(node, "priority")).Add(thread.ordinal).hash());
    thread.priority = static_cast<int64_t>(1 + draw.Below(uint64_t{1} << 40));
  }
  return thread.priority;
}

// Where the thread of the highest priority is in the queue.
int64_t HighestInQueue(const NodeState& node) {
  const auto lower = [&](Thread* a, Thread* b) { return PriorityOf(node, *a) < PriorityOf(node, *b); };
  return std::max_element(node.run_queue.begin(), node.run_queue.end(), lower) - node.run_queue.begin();
}

int64_t Choose(NodeState& node, std::string_view kind, absl::FunctionRef<int64_t(Draw&)> draw) {
  const uint64_t key = Key("thread").Add(node.index).Add(node.incarnation).Add(node.thread_choices++).hash();
  return node.config->choose(kind, key, Instant(node.now()), 0, draw);
}

}  // namespace

void AllowPreemption(NodeState& node) {
  node.preemption_points = std::min(node.preemption_points + kPointsOfStep, kMostPreemptionPoints);
}

void PickNext(NodeState& node) {
  const auto count = static_cast<int64_t>(node.run_queue.size());
  if (!DrawsOrder(node)) return;
  if (count < 2) {
    node.last_picked = node.run_queue.front();
    return;
  }
  const int64_t chosen = Choose(node, "thread", [&](Draw& draw) {
    return node.config->thread_priorities ? HighestInQueue(node)
                                          : static_cast<int64_t>(draw.Below(static_cast<uint64_t>(count)));
  });
  const auto at = node.run_queue.begin() + std::clamp<int64_t>(chosen, 0, count - 1);
  Thread* const thread = *at;
  node.run_queue.erase(at);
  node.run_queue.push_front(thread);
  node.turns_in_row = thread == node.last_picked ? node.turns_in_row + 1 : 0;
  node.last_picked = thread;
  if (node.turns_in_row >= kMostTurnsInRow) thread->priority = --node.lowest_priority;
}

// After how many instructions a thread gives way that has the turn by its priority.
int64_t StepsByPriority(NodeState& node, Thread& running, Draw& draw) {
  PROBE("scheduler: threads have priorities");
  const auto is_higher = [&](Thread* other) { return PriorityOf(node, *other) > PriorityOf(node, running); };
  if (std::any_of(node.run_queue.begin(), node.run_queue.end(), is_higher)) return 1;
  Draw rate(node.config->seed, "priority", KeyOf(node, "rate"));
  if (draw.Below(uint64_t{1} << rate.Between(kOftenestChange, kRarestChange)) != 0) return 0;
  return static_cast<int64_t>(1 + draw.Below(uint64_t{1} << (1 + draw.Below(kLongestSpan))));
}

int64_t StepsUntilPreempted(NodeState& node, PreemptionPoint point) {
  // The reader of a pipe or a socket enters the queue only when the writer's turn ends.
  const bool may_have_woken = node.probe_needed && node.live_threads > 1;
  if (!DrawsOrder(node) || (node.run_queue.empty() && !may_have_woken)) return 0;
  const bool is_allowed = node.preemption_points > 0;
  if (is_allowed) --node.preemption_points;
  const int64_t steps = Choose(node, "preempt", [&](Draw& draw) -> int64_t {
    if (!is_allowed) return 0;
    if (node.config->thread_priorities) return StepsByPriority(node, *node.last_picked, draw);
    if (draw.Below(point == PreemptionPoint::kTurn ? kPreemptedTurns : kPreemptedCalls) != 0) return 0;
    return static_cast<int64_t>(1 + draw.Below(uint64_t{1} << (1 + draw.Below(kLongestSpan))));
  });
  if (steps > 1 && node.config->thread_priorities) node.last_picked->priority = --node.lowest_priority;
  return std::clamp<int64_t>(steps, 0, int64_t{1} << kLongestSpan);
}

}  // namespace gyre
