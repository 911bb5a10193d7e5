// Verdict: what a checker says of a history, with evidence. Ordered: merging is max.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json.h"

namespace gyre {

enum class Validity : uint8_t { kValid, kUnknown, kInvalid };
std::string_view ToString(Validity validity);     // "valid", "unknown", "invalid"
Json ToJson(Validity validity);                   // true, "unknown", false
inline Validity Merge(Validity a, Validity b) { return a < b ? b : a; }

// One thing that is wrong, with the smallest witness found: facts, which tools/explain/words puts in words.
struct Anomaly {
  std::string kind;  // a stable word: "lost", "stale", "duplicated", "G-single", ...
  Json witness;
  // Tells two bugs of one kind apart: the operation with the wrong result, or the callers of a violated invariant.
  std::string subject = {};
};

struct Verdict {
  Validity valid = Validity::kValid;
  // The checker's result as Maelstrom has it, under its keys, "valid?" included. A string that begins with ':'
  // is a keyword in EDN, and its name in JSON; a member name that reads as a number is one in EDN.
  Json details;
  std::vector<Anomaly> anomalies;
  // Why the answers do not decide an unknown verdict.
  std::optional<Anomaly> doubt;
  // How many answers of the system were compared with what they should be, and what was missing if there were none.
  int64_t answers = 0;
  std::string missing = "no operation returned a result";
};

// An unknown verdict, with the reason.
Verdict NotCheckable(std::string_view error);

// A valid verdict that rests on no answer becomes unknown. An unknown verdict gets its reason as "error" in its
// details, unless it has a doubt. Checkers leave this to their callers, as the reference implementation calls such
// histories valid.
void Settle(Verdict* verdict);

}  // namespace gyre
