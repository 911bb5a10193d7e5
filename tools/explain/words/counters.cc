// Counters that were read as what they cannot have been.
#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

// "3 to 5 or 9."
void AddAcceptable(Facts& facts, AnomalyWords* words) {
  constexpr size_t kMostNamed = 4;
  const size_t count = facts.List("acceptable").size();
  for (size_t i = 0; i < std::min(count, kMostNamed); ++i) {
    const int64_t least = facts.Number(Concat("acceptable.", i, ".0"));
    const int64_t greatest = facts.Number(Concat("acceptable.", i, ".1"));
    words->what += Marked(i == 0 ? "" : " or ", least, least == greatest ? "" : Concat(" to ", greatest));
  }
  words->what += Marked(count > kMostNamed ? " or more." : ".");
}

void AddGuess(Facts& facts, AnomalyWords* words) {
  const bool subtracts = facts.Get("subtracts") == Json(true);
  const Json& side = facts.Get("side");
  if (side == Json("below")) {
    words->how = subtracts ? " An addition was lost, or a subtraction counted twice." : " Something was lost.";
  } else if (side == Json("above")) {
    words->how = subtracts ? " An addition was counted twice, or a subtraction lost." : " Something was counted twice.";
  }
}

constexpr AnomalyRow kCounterAnomalies[] = {
    {"wrong-final-read",
     "{who read} read [{value}] at the end{when read}, but all acknowledged additions sum up to [={sum}].", "",
     AddGuess},
    {"wrong-final-read",
     "{who read} read [{value}] at the end{when read}, but all acknowledged additions sum up to {acknowledged}, and "
     "with those that may have happened the counter could be ",
     "",
     [](Facts& facts, AnomalyWords* words) {
       AddAcceptable(facts, words);
       AddGuess(facts, words);
     }},
    {"wrong-read",
     "{who read} read [{value}]{when read}, but {least} had been acknowledged when it asked, and no more than "
     "{greatest} had been asked for when it was answered."},
};

}  // namespace

AnomalyFamily CounterAnomalies() { return {kCounterAnomalies}; }

}  // namespace gyre
