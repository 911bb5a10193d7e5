#include "sim/clients/service_watch.h"

#include <algorithm>
#include <functional>

namespace gyre {

void ServiceWatch::OnInvoke(std::string_view f) {
  Activity& activity = activity_[std::string(f)];
  ++activity.in_flight;
  activity.last_invocation = ++invocations_;
}

void ServiceWatch::OnCompletion(std::string_view f, bool is_answered) {
  Activity& activity = activity_[std::string(f)];
  --activity.in_flight;
  activity.was_answered = activity.was_answered || is_answered;
}

std::set<std::string> ServiceWatch::AnsweredKinds() const {
  std::set<std::string> kinds;
  for (const auto& [f, activity] : activity_) {
    if (activity.was_answered) kinds.insert(f);
  }
  return kinds;
}

void ServiceWatch::Add(const Attempt& attempt) {
  activity_[attempt.f].is_failing = !attempt.is_served;
  for (const auto& listener : listeners_) listener(attempt);
  if (is_probing_) return;
  Tally& tally = tallies_[attempt.f];
  ++tally.completed;
  tally.is_failing = !attempt.is_served && !attempt.is_rejected;
  tally.served += tally.is_failing ? 0 : 1;
  if (!tally.is_failing) tally.last_served = std::max(tally.last_served, attempt.invoked);
  if (!attempt.is_served) return;
  ++served_;
  last_served_[attempt.f] = std::max(last_served_[attempt.f], attempt.invoked);
}

std::optional<Instant> ServiceWatch::ServedSince() const {
  constexpr uint64_t kInvocationsUntilUnused = 16;
  if (last_served_.empty()) return std::nullopt;
  std::vector<Instant> times;
  for (const auto& [f, time] : last_served_) {
    const Activity& activity = activity_.find(f)->second;
    const bool is_unused = activity.in_flight == 0 && !activity.is_failing &&
                           invocations_ - activity.last_invocation >= kInvocationsUntilUnused;
    if (!is_unused) times.push_back(time);
  }
  if (times.empty()) return Instant();
  std::sort(times.begin(), times.end(), std::greater<>());
  return times[std::min<size_t>(1, times.size() - 1)];
}

// The comparison is with the start of the run, because followers may reject most requests by design.
bool ServiceWatch::IsBehind() const {
  return before_faults_.has_value() && std::ranges::any_of(*before_faults_, [&](const auto& kind) {
           const auto& [f, before] = kind;
           const Tally& now = tallies_.at(f);
           // One more success is assumed, so that a single failure of a rare operation does not stop the faults.
           return 2 * (now.served + 1) * before.completed < before.served * now.completed;
         });
}

std::optional<Instant> ServiceWatch::FailingSince() const {
  std::optional<Instant> since;
  for (const auto& [f, tally] : tallies_) {
    if (tally.is_failing && tally.served > 0) since = std::min(since.value_or(tally.last_served), tally.last_served);
  }
  return since;
}

}  // namespace gyre
