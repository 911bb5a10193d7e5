#include "tools/run/obligation.h"

#include <algorithm>

#include "tools/base/json_fields.h"

namespace gyre {

static const auto& NamesOfValues(Obligation::State) {
  static constexpr const char* kNames[] = {"unchecked", "met", "violated"};
  return kNames;
}

static void ListFields(Obligation& of, auto visit) {
  visit("name", of.name), visit("state", of.state), visit("evidence", of.evidence), visit("subject", of.subject);
}

Validity VerdictOf(const Obligations& obligations) {
  using enum Obligation::State;
  const auto has = [&](Obligation::State state) {
    return std::ranges::count(obligations, state, &Obligation::state) > 0;
  };
  if (has(kViolated)) return Validity::kInvalid;
  return has(kUnchecked) || obligations.empty() ? Validity::kUnknown : Validity::kValid;
}

void WithdrawViolations(const std::string& evidence, Obligations* obligations) {
  for (Obligation& each : *obligations) {
    if (each.state == Obligation::State::kViolated) each = {each.name, Obligation::State::kUnchecked, evidence};
  }
}

Obligation::State StateOf(Validity validity) {
  using enum Obligation::State;
  return validity == Validity::kValid ? kMet : validity == Validity::kInvalid ? kViolated : kUnchecked;
}

std::string_view ToString(Obligation::State state) { return NamesOfValues(state)[static_cast<size_t>(state)]; }

Json ToJson(const Obligations& obligations) { return EncodeFields(obligations); }

std::optional<Obligations> ObligationsFromJson(const Json& json) {
  Obligations obligations;
  std::string wrong;
  return DecodeFields(json, &obligations, &wrong) ? std::optional(obligations) : std::nullopt;
}

}  // namespace gyre
