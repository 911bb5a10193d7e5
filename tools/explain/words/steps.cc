#include <algorithm>

#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/sentence.h"

namespace gyre {

std::string StepsInWords(Facts& facts, absl::Span<const ReasonRow> reasons) {
  std::string text;
  const auto add = [&](const Json& step, bool last) {
    Facts own = facts.Of(step);
    const auto row = std::find_if(reasons.begin(), reasons.end(),
                                  [&](const ReasonRow& each) { return own.Get("why") == Json(each.why); });
    if (row == reasons.end()) return facts.MarkIncomplete();
    text += Concat("  - ", last ? "However, " : "", Filled("{T from} \\< {T to}, because ", own).text,
                   Filled(row->words, own).text, last ? ": a contradiction!" : ".\n");
    if (!own.complete()) facts.MarkIncomplete();
  };
  if (facts.Has("premise-steps")) {
    for (const Json& step : facts.List("premise-steps")) add(step, false);
  }
  const Json::Array& steps = facts.List("steps");
  for (const Json& step : steps) add(step, &step == &steps.back());
  return text;
}

}  // namespace gyre
