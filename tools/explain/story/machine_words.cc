#include "tools/explain/story/machine_words.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "tools/explain/story/phrases.h"

namespace gyre {
namespace {

constexpr size_t kMaxMachinePlaces = 3;

std::string TimeOfDay(int64_t ns) {
  const int64_t ms = ns / 1'000'000;
  return absl::StrFormat("%02d:%02d:%02d.%03d", ms / 3'600'000 % 24, ms / 60'000 % 60, ms / 1000 % 60, ms % 1000);
}

std::string BetweenReads(const std::string& earlier, const std::string& later) {
  if (later.empty()) return earlier.empty() ? "between two clock reads" : Concat("after the clock read at ", earlier);
  if (earlier.empty()) return Concat("just before the clock read at ", later);
  return earlier == later ? Concat("between two clock reads at ", later)
                          : Concat("between the clock reads at ", earlier, " and ", later);
}

}  // namespace

std::vector<std::string> MachineClauses(const std::vector<MachineEvent>& events,
                                        absl::FunctionRef<std::string(const SourceLine&)> place_of) {
  std::vector<std::string> clauses;
  for (const MachineRow& row : MachineRows()) {
    std::vector<const MachineEvent*> uses;
    std::vector<std::string> places;
    for (const MachineEvent& event : events) {
      if (event.property != row.name) continue;
      uses.push_back(&event);
      const std::string place = place_of(event.line);
      std::erase(places, place);
      if (!place.empty()) places.push_back(place);
    }
    if (uses.empty()) continue;
    places.erase(places.begin(), places.end() - std::min<ptrdiff_t>(std::ssize(places), kMaxMachinePlaces));
    const MachineEvent& last = *uses.back();
    clauses.push_back(absl::StrReplaceAll(std::string(row.sentence),
                                          {{"{at}", places.empty() ? "" : " at " + absl::StrJoin(places, " or ")},
                                           {"{between}", BetweenReads(place_of(last.earlier), place_of(last.line))},
                                           {"{clock}", TimeOfDay(last.value)},
                                           {"{length}", LengthInWords(Duration(last.value))},
                                           {"{number}", Concat(last.value)}}));
    if (uses.size() > 1 && !row.is_of_start) clauses.back() += Concat(" (", uses.size(), " times in all)");
  }
  return clauses;
}

}  // namespace gyre
