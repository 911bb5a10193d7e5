#include "checkers/echo.h"

#include <algorithm>

#include "checkers/witness.h"
#include "sim/history/errors.h"

namespace gyre {
namespace {

Anomaly WrongEcho(const History& history, uint32_t invoke) {
  const Op& completion = history[history.pair(invoke)];
  return {completion.type == OpType::kFail ? "refused" : "wrong-echo",
          Json::ObjectOf({{"ops", Positions(history, invoke)},
                          {"sent", history[invoke].value},
                          {"received", completion.value},
                          {"error", completion.error}})};
}

bool IsUnavailable(const Json& error) {
  return error.is_array() && !error.AsArray().empty() && error.AsArray()[0] == Json("temporarily-unavailable");
}

}  // namespace

Verdict CheckEcho(const History& history, const CheckOptions& options) {
  Verdict verdict;
  Json::Array errors;
  // A correct node may be starting, or may limit its rate. The recovery check finds a node that stays unavailable.
  const bool may_refuse =
      options.parity == Parity::kOurs && std::ranges::contains(history.ops(), OpType::kOk, &Op::type);
  for (uint32_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process == kNemesis || op.type != OpType::kInvoke || history.pair(i) == History::kNone) continue;
    const Op& completion = history[history.pair(i)];
    if (completion.type == OpType::kInfo || completion.error == Json(kConnectionRefused)) continue;
    if (may_refuse && IsUnavailable(completion.error)) continue;
    if (op.f == Atom("echo")) ++verdict.answers;
    const Json* echo = completion.value.Find("echo");
    if (completion.type == OpType::kOk && (echo == nullptr ? op.value.is_null() : *echo == op.value)) continue;
    errors.push_back(Json::Array{"Expected a message with :echo", op.value, "But received", completion.value});
    if (errors.size() <= kMaxAnomaliesOfAKind) verdict.anomalies.push_back(WrongEcho(history, i));
  }
  if (!errors.empty()) verdict.valid = Validity::kInvalid;
  verdict.missing = "no echo succeeded";
  verdict.details = Json::ObjectOf({{"valid?", ToJson(verdict.valid)}, {"errors", std::move(errors)}});
  return verdict;
}

}  // namespace gyre
