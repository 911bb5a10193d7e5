// Counter reads that returned an impossible value.
#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

// "3 to 5 or 9."
void AddAcceptable(Facts& facts, AnomalyWords* words) {
  constexpr size_t kMaxRanges = 4;
  const size_t count = facts.List("acceptable").size();
  for (size_t i = 0; i < std::min(count, kMaxRanges); ++i) {
    const int64_t least = facts.Number(Concat("acceptable.", i, ".0"));
    const int64_t greatest = facts.Number(Concat("acceptable.", i, ".1"));
    words->what += Marked(i == 0 ? "" : " or ", least, least == greatest ? "" : Concat(" to ", greatest));
  }
  words->what += Marked(count > kMaxRanges ? " or more." : ".");
}

void AddGuess(Facts& facts, AnomalyWords* words) {
  if (facts.Has("why")) return;
  const bool subtracts = facts.Get("subtracts") == Json(true);
  const Json& side = facts.Get("side");
  if (side == Json("below")) {
    words->how = subtracts ? " An addition was lost, or a subtraction counted twice." : " An addition was lost.";
  } else if (side == Json("above")) {
    words->how = subtracts ? " An addition was counted more than once, or a subtraction was lost."
                           : " An addition was counted more than once.";
  }
}

constexpr AnomalyRow kCounterAnomalies[] = {
    {"wrong-final-read",
     "{who read} read [{value}] at the end{when read}, but the acknowledged additions sum to [={sum}].", "", AddGuess},
    {"wrong-final-read",
     "{who read} read [{value}] at the end{when read}, but the acknowledged additions sum to {acknowledged}. "
     "Including additions with an unknown outcome, the counter could be ",
     "",
     [](Facts& facts, AnomalyWords* words) {
       AddAcceptable(facts, words);
       AddGuess(facts, words);
     }},
    {"impossible-sum",
     "{who read} read [{value}]{when read}, but any sum of the additions so far is between {least} and {greatest}."},
    {"wrong-read",
     "{who read} read [{value}]{when read}, but the counter must have been between {least} (acknowledged before the "
     "read began) and {greatest} (requested before it completed)."},
};

}  // namespace

AnomalyFamily CounterAnomalies() { return {kCounterAnomalies}; }

}  // namespace gyre
