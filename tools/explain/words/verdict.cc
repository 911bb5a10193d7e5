#include "tools/explain/words/verdict.h"

#include "tools/explain/words/anomaly.h"

namespace gyre {

Verdict Settled(Verdict verdict, const History& history, const CheckOptions& options) {
  Settle(&verdict);
  if (verdict.doubt.has_value()) verdict.details.Set("error", TextOf(*verdict.doubt, history, options));
  return verdict;
}

}  // namespace gyre
