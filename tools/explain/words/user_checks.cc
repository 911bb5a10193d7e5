// Violations of the model and the invariants of a user's workload program, in the terms of that program.
#include "checkers/user_call.h"
#include "sim/base/concat.h"
#include "tools/base/plural.h"
#include "tools/base/time_words.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/event_words.h"
#include "tools/explain/words/sentence.h"

namespace gyre {
namespace {

std::string CallAt(const Facts& facts, uint32_t position) {
  const Op& invoked = facts.At(facts.Began(position));
  return CallText(invoked.f.text(), invoked.value);
}

// `hold(key=1) returned 200, by process 2 at n1 (ops 4 to 9, 1.2s to 1.3s)`
std::string CallLine(const Facts& facts, uint32_t position) {
  const Op& end = facts.At(position);
  std::string outcome = end.type == OpType::kFail ? "failed" : "has an unknown outcome";
  if (end.type == OpType::kOk) {
    outcome = Concat("returned ", facts.InWords(UserResultOf(facts.At(facts.Began(position)).value, end.value)));
  }
  return Concat("\n  ", CallAt(facts, position), " ", outcome, ", by ", facts.By(position));
}

std::string Alternatives(Facts& facts, std::string_view path) {
  std::string text;
  for (const Json& value : facts.List(path)) text += Concat(text.empty() ? "" : " or ", facts.InWords(value));
  return text;
}

void AddModelPath(Facts& facts, AnomalyWords* words) {
  const uint32_t wrong = facts.Operation("op");
  words->what = Marked(CallAt(facts, wrong), " returned ", MarkWrong(facts.InWords(facts.Get("result"))),
                       ", but the model expects ", MarkRight(Alternatives(facts, "expected")), ".");
  // Null is the state of a model that holds nothing.
  const bool has_state = facts.List("states") != Json::Array{Json()};
  if (has_state) words->how = Concat(" The model's state is ", Alternatives(facts, "states"), ".");
  const int64_t earlier = facts.Number("earlier");
  words->drawing = "\nThe longest order of the operations that the model accepts:";
  if (earlier > 0) words->drawing += Concat("\n  (", Counted(earlier, "earlier operation"), ")");
  if (facts.List("path").empty()) words->drawing += "\n  (no operation)";
  for (size_t i = 0; i < facts.List("path").size(); ++i) {
    words->drawing += Concat(CallLine(facts, facts.Operation(Concat("path.", i, ".op"))),
                             "\n      state: ", Alternatives(facts, Concat("path.", i, ".states")));
  }
  words->drawing += Concat("\nThis operation cannot follow:", CallLine(facts, wrong));
  if (!facts.List("pending").empty()) words->drawing += "\nNo order with these concurrent operations explains it:";
  for (const uint32_t position : facts.Operations("pending")) words->drawing += CallLine(facts, position);
}

void AddNamedCalls(Facts& facts, AnomalyWords* words) {
  constexpr size_t kMaxShown = 10;
  const std::vector<uint32_t> positions = facts.Operations("ops");
  for (size_t i = 0; i < positions.size() && i < kMaxShown; ++i) words->drawing += CallLine(facts, positions[i]);
  if (positions.size() > kMaxShown) words->drawing += Concat("\n  and ", positions.size() - kMaxShown, " more");
  if (!facts.Has("events")) return;
  constexpr size_t kEventColumns = 160;
  for (const Json& event : facts.List("events")) {
    words->drawing += Concat("\n  ", ReportTime(event.IntField("time_ns")), "  ", EventInWords(event, kEventColumns));
  }
}

constexpr AnomalyRow kUserAnomalies[] = {
    {"invariant-violated", "{text message} ({text where})", "", AddNamedCalls},
    {"invariant-violated", "{text message}", "", AddNamedCalls},
    {"events-not-checked", "{text reason}"},
    {"no-final-result", "no final operation succeeded, so the final check did not run"},
    {"too-many-states",
     "the search reached its limit for key {key}, after {states} states of the model. The key has {count} operations, "
     "{open} of them with an unknown outcome. Use more keys, fewer clients or a smaller state, and report an operation "
     "as failed if it cannot have taken effect"},
    {"too-many-states",
     "the search reached its limit after {states} states of the model. The history has {count} operations, {open} of "
     "them with an unknown outcome. Give operations a \"key\", use fewer clients or a smaller state, and report an "
     "operation as failed if it cannot have taken effect"},
    {"unexpected-result", "", "", AddModelPath},
};

}  // namespace

AnomalyFamily UserAnomalies() { return {kUserAnomalies}; }

}  // namespace gyre
