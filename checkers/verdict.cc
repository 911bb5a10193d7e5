#include "checkers/verdict.h"

#include "sim/base/check.h"

namespace gyre {

std::string_view ToString(Validity validity) {
  switch (validity) {
    case Validity::kValid: return "valid";
    case Validity::kUnknown: return "unknown";
    case Validity::kInvalid: return "invalid";
  }
  CHECK(false);
}

Json ToJson(Validity validity) {
  switch (validity) {
    case Validity::kValid: return true;
    case Validity::kUnknown: return "unknown";
    case Validity::kInvalid: return false;
  }
  CHECK(false);
}

Verdict NotCheckable(std::string_view error) {
  Verdict verdict;
  verdict.valid = Validity::kUnknown;
  verdict.details = Json::ObjectOf({{"valid?", ToJson(verdict.valid)}, {"error", error}});
  return verdict;
}

void Settle(Verdict* verdict) {
  if (verdict->valid == Validity::kValid && verdict->answers == 0) verdict->valid = Validity::kUnknown;
  if (verdict->valid != Validity::kUnknown) {
    verdict->doubt.reset();
    return;
  }
  verdict->details.Set("valid?", ToJson(verdict->valid));
  if (!verdict->doubt.has_value() && verdict->anomalies.empty() && verdict->details.Find("error") == nullptr) {
    verdict->details.Set("error", verdict->missing + ", so nothing was checked");
  }
}

}  // namespace gyre
