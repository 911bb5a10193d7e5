#include "workloads/serial/refusals.h"

#include <algorithm>

namespace gyre {
namespace {

constexpr Duration kShortRefusalWait = Seconds(2);
constexpr Duration kLongestRefusalWait = Seconds(15 * 60);  // a common window of rate limits

}  // namespace

std::optional<Duration> RefusalWaits::After(const TrialCall& call, Duration waited, bool should_succeed) {
  if (IsCured(call)) in_vain_.erase(call.f + KindOfRefusal(call.refusal));
  if (call.outcome != OpType::kFail) return std::nullopt;
  const Duration longest = should_succeed ? std::max(patience_, kLongestRefusalWait) : patience_;
  Duration& in_vain = in_vain_[call.f + KindOfRefusal(call.value)];
  in_vain = std::max(in_vain, waited);
  if (in_vain >= longest) return std::nullopt;
  return waited == Duration() ? std::min(kShortRefusalWait, longest) : waited < patience_ ? patience_ : longest;
}

}  // namespace gyre
