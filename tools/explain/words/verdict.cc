#include "tools/explain/words/verdict.h"

#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"

namespace gyre {

Verdict Settled(Verdict verdict, const History& history, const CheckOptions& options) {
  if (verdict.valid == Validity::kValid && verdict.answers == 0) verdict.valid = Validity::kUnknown;
  if (verdict.valid != Validity::kUnknown) return verdict;
  verdict.details.Set("valid?", ToJson(verdict.valid));
  if (verdict.doubt.has_value()) {
    verdict.details.Set("error", TextOf(*verdict.doubt, history, options));
  } else if (verdict.anomalies.empty() && verdict.details.Find("error") == nullptr) {
    verdict.details.Set("error", Concat(verdict.missing, ", so nothing was checked"));
  }
  return verdict;
}

}  // namespace gyre
