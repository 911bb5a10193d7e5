#include "tools/store/saved_failure.h"

#include <algorithm>
#include <functional>

#include "sim/net/decisions.h"
#include "tools/base/json_fields.h"

namespace gyre {

constexpr const char* kCueKinds[] = {"sends", "replies", "logs"};
static const auto& NamesOfValues(Cue::Kind) { return kCueKinds; }

static void ListFields(Cue& of, auto visit) {
  visit("at", of.at), visit("node", of.node), visit("kind", of.kind), visit("text", of.text);
}

static void ListFields(AimedMessage& of, auto visit) {
  visit("from", of.from), visit("to", of.to), visit("type", of.type), visit("step", of.step);
  visit("number", of.number), visit("decision", of.decision), visit("value", of.value);
}

static void ListFields(FixProof& of, auto visit) {
  visit("variants", of.variants), visit("fresh_seeds", of.fresh_seeds), visit("weak", of.is_weak);
}

static void ListFields(SavedFailure& of, auto visit) {
  visit("variants", of.variants), visit("failing", of.failing);
  visit("cues", of.cues), visit("messages", of.messages), visit("fixed", of.fixed);
}

Json ToJson(const SavedFailure& failure) {
  Json json = EncodeFields(failure);
  AddToJson(failure.identity, &json);
  json.Set("site", SiteOf(failure.identity));  // never null in a seed file
  return json;
}

std::optional<SavedFailure> SavedFailureFromJson(const Json& json) {
  SavedFailure failure = {FailureFromJson(json).value_or(Failure())};
  if (std::string wrong; !DecodeFields(json, &failure, &wrong) || failure.identity.anomaly.empty()) return std::nullopt;
  const std::vector<uint64_t>& failing = failure.failing;
  const bool has_numbers = std::ranges::adjacent_find(failing, std::greater_equal()) == failing.end() &&
                           (failing.empty() || (failing.front() > 0 && failing.back() <= failure.variants));
  const bool has_times =
      std::ranges::is_sorted(failure.cues, {}, &Cue::at) && (failure.cues.empty() || failure.cues[0].at >= Duration());
  const auto is_known = [](const AimedMessage& each) { return IsOfMessage({each.decision, ""}); };
  return has_numbers && has_times && std::ranges::all_of(failure.messages, is_known) ? std::optional(failure)
                                                                                     : std::nullopt;
}

}  // namespace gyre
