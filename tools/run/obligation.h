// Obligation: one thing that a test must show before it may pass (docs/reference/exit-statuses.md). Plain values.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/verdict.h"
#include "sim/base/json.h"

namespace gyre {

struct Obligation {
  // An obligation starts as unchecked, so a case that no code has foreseen cannot pass.
  enum class State : uint8_t { kUnchecked, kMet, kViolated };

  std::string name;  // a stable word: "history", "nodes"
  State state = State::kUnchecked;
  std::string evidence = {};  // one sentence; not escaped
  std::string subject = {};   // tells obligations of one name apart, such as a label

  bool operator==(const Obligation& other) const = default;
};
using Obligations = std::vector<Obligation>;

// Invalid if an obligation is violated. Otherwise unknown if one is unchecked, or if there is none.
Validity VerdictOf(const Obligations& obligations);
// For a failure that may not be the program's: the violated obligations become unchecked, with that evidence.
void WithdrawViolations(const std::string& evidence, Obligations* obligations);
Obligation::State StateOf(Validity validity);
std::string_view ToString(Obligation::State state);

// [{"name", "state": "met", "violated" or "unchecked", "evidence", "subject"}]
Json ToJson(const Obligations& obligations);
std::optional<Obligations> ObligationsFromJson(const Json& json);

}  // namespace gyre
