// A small program never comes near the budget, and gets its pauses as they are drawn. A suite or a long run would use
// up the budget at its start. So the node saves once a quarter is spent:
//
//   - Only one thread has a brief pause at a time. The other threads then overtake it without pauses of their own.
//   - A brief pause ends soon after the next deadline, because no other thread can run between the deadlines.
//   - The chance of a pause falls as the budget empties. Each seed has its own rate, so some seeds reach the last test.
#include "sim/host/pauses/pause_budget.h"

#include <algorithm>
#include <iterator>

#include "sim/host/tracee/deadlines.h"

namespace gyre {
namespace {

constexpr int64_t kBudgetsPerReserve = 10;
constexpr int64_t kBudgetsPerFreePart = 4;
constexpr int64_t kLongestOrderingPause = 4'200'000;  // ns; just above the longest brief pause at a line
constexpr int64_t kTimeToOvertake = 100'000;          // ns; about a hundred system calls
// A pause within another pause is free, but must leave most of that pause to the threads that overtake.
constexpr int64_t kNestedShares = 8;
// Each seed draws one rate. A higher rate drops more pauses as the budget empties.
constexpr int64_t kSavingRates[] = {0, 16, 256, 4096};
// One in so many of the pauses that the node cannot afford still lets the runnable threads go first.
constexpr uint64_t kPausesPerYield = 4;
constexpr int64_t kYield = 1'000;  // ns

int64_t WholeBudget(const NodeState& node) { return (node.config->late - node.config->aimed_late).ns(); }

// Drawn and aimed pauses each get half of the decay, if the run has both.
PauseBudget& CurrentBudget(NodeState& node) {
  PauseBudget& budget = node.pause_budget;
  const int64_t unpaused = std::max<int64_t>(0, node.now() - budget.until);
  const int64_t decay = unpaused / kTimeForPause / (node.config->aimed_late > Duration() ? 2 : 1);
  budget.spent = std::max<int64_t>(0, budget.spent - decay);
  budget.until += unpaused;
  return budget;
}

// `overlap` is the rest of the pauses that have begun.
int64_t SpanToOvertake(const NodeState& node, int64_t span, int64_t overlap) {
  if (overlap > 0) return span <= overlap / kNestedShares ? span : 0;
  const int64_t to_next = NextDeadline(node) - node.now();
  if (to_next > kLongestOrderingPause) return std::min(span, kTimeToOvertake);
  return std::max(to_next, LastDeadlineBefore(node, node.now() + span) - node.now()) + kTimeToOvertake;
}

}  // namespace

int64_t LongestPause(NodeState& node) {
  const PauseBudget& budget = CurrentBudget(node);
  const int64_t whole = WholeBudget(node);
  const int64_t left = std::max<int64_t>(0, whole - budget.spent) + (budget.until - node.now());
  return std::clamp<int64_t>(left - whole / kBudgetsPerReserve, 0, node.config->late.ns());
}

int64_t AffordableSpan(NodeState& node, const DrawnPause& pause, Draw& draw) {
  if (pause.span == 0) return 0;
  const PauseBudget& budget = CurrentBudget(node);
  const int64_t whole = WholeBudget(node);
  const int64_t free_part = whole / kBudgetsPerFreePart;
  const int64_t left = std::max<int64_t>(0, whole - budget.spent);
  const int64_t overlap = budget.until - node.now();
  int64_t span = std::min(pause.span, node.config->late.ns());
  if (budget.spent <= free_part) return std::min(span, left + overlap);
  if (span <= kLongestOrderingPause) span = SpanToOvertake(node, span, overlap);
  if (span <= overlap) return span;
  const int64_t rate = kSavingRates[Draw(node.config->seed, "thrift", 0).Below(std::size(kSavingRates))];
  const double emptiness = static_cast<double>(budget.spent - free_part) / static_cast<double>(whole - free_part);
  const int64_t share = left / (1 + static_cast<int64_t>(static_cast<double>(rate) * emptiness));
  const int64_t cost = span - overlap;
  if (cost <= left && draw.Between(1, cost) <= share) return span;
  return pause.distance.bytecodes == 0 && draw.Below(kPausesPerYield) == 0 ? kYield : 0;
}

void SpendBudget(NodeState& node, int64_t end) {
  PauseBudget& budget = CurrentBudget(node);
  budget.spent += std::max<int64_t>(0, end - budget.until);
  budget.until = std::max(budget.until, end);
}

}  // namespace gyre
