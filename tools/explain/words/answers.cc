// Wrong responses: duplicate ids and wrong echoes.
#include <cmath>

#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

void AddHolders(Facts& facts, AnomalyWords* words) {
  const std::vector<uint32_t> holders = facts.Operations("ops");
  for (const uint32_t holder : holders) {
    words->what += Marked(holder == holders.front() ? "" : "; ", "to ", facts.By(holder));
  }
  if (facts.Number("count") > static_cast<int64_t>(holders.size())) words->what += Marked("; and others");
  constexpr double kExact = 9007199254740992.0;  // 2^53
  const Json& id = facts.Get("id");
  if (id.kind() == Json::Kind::kDouble && std::fabs(id.AsDouble()) >= kExact) {
    words->how =
        ". The id is a floating-point number beyond 2^53, where adjacent integers round to the same value. "
        "Use a string or a smaller integer";
  }
}

constexpr AnomalyRow kAnswerAnomalies[] = {
    {"duplicated", "the id {id} was [returned {count} times]: ", "", AddHolders},
    {"refused", "{who ops} asked for an echo of {sent}{when ops} and [got an error]: {error}"},
    {"wrong-echo", "{who ops} asked for an echo of {sent}{when ops} and got [{received.echo}].",
     " {change received.echo}"},
    {"wrong-echo", "{who ops} asked for an echo of {sent}{when ops} and got [{received.echo}]."},
    {"wrong-echo", "{who ops} asked for an echo of {sent}{when ops} and the reply has [no \"echo\"]: {received}"},
};

}  // namespace

AnomalyFamily AnswerAnomalies() { return {kAnswerAnomalies}; }

}  // namespace gyre
