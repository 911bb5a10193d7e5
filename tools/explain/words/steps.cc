#include <algorithm>

#include "sim/base/concat.h"
#include "sim/base/utf8.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/layout.h"
#include "tools/explain/words/sentence.h"

namespace gyre {

std::string DefinitionInWords(size_t number, std::string_view who, std::string_view value) {
  const std::string prefix = Concat("  T", number, " = ");
  const std::string line = Concat(prefix, who, ": ", value);
  if (WidthOf(line) <= kResultColumns) return Concat(line, "\n");
  return Concat(prefix, who, ":\n", Folded(std::string(prefix.size(), ' '), value, kResultColumns));
}

std::string StepsInWords(Facts& facts, absl::Span<const ReasonRow> reasons) {
  std::string text;
  const auto add = [&](const Json& step, bool last) {
    Facts own = facts.Of(step);
    const auto row = std::find_if(reasons.begin(), reasons.end(),
                                  [&](const ReasonRow& each) { return own.Get("why") == Json(each.why); });
    if (row == reasons.end()) return facts.MarkIncomplete();
    const std::string sentence = Concat(last ? "However, " : "", Filled("{T from} \\< {T to}, because ", own).text,
                                        Filled(row->words, own).text, last ? ": a contradiction!" : ".");
    text += Folded("  - ", sentence, kResultColumns);
    if (last) text.pop_back();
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
