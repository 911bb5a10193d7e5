// Anomalies of the serial checker. Their drawing has a line for each difference from each serial order.
#include "absl/strings/str_join.h"
#include "checkers/user_call.h"
#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

// With their arguments if that tells them apart. The key differs between the runs.
std::string TrialCallsText(Facts& facts, const std::string& path, const char* separator) {
  const std::vector<uint32_t> pair = facts.Operations("ops");
  const auto invoked = [&](uint32_t position) -> const Op& { return facts.At(facts.Began(position)); };
  const bool has_arguments =
      pair.size() == 2 && invoked(pair[0]).f == invoked(pair[1]).f && invoked(pair[0]).value != invoked(pair[1]).value;
  std::vector<std::string> calls;
  for (const uint32_t position : facts.Operations(path)) {
    Json value = invoked(position).value;
    if (value.is_object())
      std::erase_if(value.AsObject(), [](const Json::Member& field) { return field.first == "key"; });
    calls.push_back(has_arguments ? CallText(invoked(position).f.text(), value)
                                  : std::string(invoked(position).f.text()));
  }
  return absl::StrJoin(calls, separator);
}

// A mask such as "<refused>" has no quotes.
MarkedText DifferenceText(Facts& facts, size_t order, size_t number) {
  const auto text = [&](const char* name) {
    const Json& value = facts.Get(Concat("orders.", order, ".differences.", number, ".", name));
    const std::string words = facts.InWords(value);
    const bool is_bare =
        value.is_string() && (name == std::string_view("field") || words.starts_with("\"<")) && words.ends_with('"');
    return is_bare ? words.substr(1, words.size() - 2) : words;
  };
  return Marked(text("field"), " is ", MarkWrong(text("got")), " instead of ", MarkRight(text("expected")));
}

void AddSerialOrders(Facts& facts, AnomalyWords* words) {
  for (size_t i = 0; i < facts.List("orders").size(); ++i) {
    const std::string order = Concat("orders.", i);
    const std::string calls = TrialCallsText(facts, order + ".steps", ", then ");
    words->drawing += Concat("\nCompared with ", calls.empty() ? "no operation" : calls, ":");
    const size_t shown = facts.List(order + ".differences").size();
    for (size_t k = 0; k < shown; ++k) words->drawing += Concat("\n  ", DifferenceText(facts, i, k).text);
    const int64_t more = facts.Number(order + ".count") - static_cast<int64_t>(shown);
    if (more > 0) words->drawing += Concat(", and ", more, " more");
  }
}

void SetSerialWords(Facts& facts, const std::string& subject, AnomalyWords* words) {
  words->what = Marked(subject, ": ", DifferenceText(facts, 0, 0), ".");
  AddSerialOrders(facts, words);
}

void AddNoSerialOrder(Facts& facts, AnomalyWords* words) {
  SetSerialWords(facts, Concat("Concurrent ", TrialCallsText(facts, "ops", " and "), " match no serial order"), words);
}

void AddConcurrentError(Facts& facts, AnomalyWords* words) {
  words->what = Marked("Concurrent ", TrialCallsText(facts, "ops", " and "),
                       " get an error that no serial order has: ", MarkWrong(facts.InWords(facts.Get("error"))), ".");
  AddSerialOrders(facts, words);
}

void AddPartialOperation(Facts& facts, AnomalyWords* words) {
  const std::string call = TrialCallsText(facts, "ops", "");
  const bool may_be_absent = facts.List("orders").size() > 1;
  SetSerialWords(facts,
                 Concat("After a fault, ", call,
                        may_be_absent ? " is neither whole nor absent" : " has succeeded with another effect"),
                 words);
  // The loss of an acknowledged operation is never harmless.
  if (may_be_absent) words->how += " If that is harmless, add the operation to the checker option \"exempt\".";
}

void AddDifferenceAfterFaults(Facts& facts, AnomalyWords* words) {
  SetSerialWords(facts, "The faults have ended, but a new key gets another outcome", words);
}

void AddSerialDifference(Facts& facts, AnomalyWords* words) {
  if (!facts.Has("slowed")) return facts.MarkIncomplete();
  const std::string call = TrialCallsText(facts, "ops", "");
  SetSerialWords(facts, Concat(call, " races with its own background work. Whenever that work is faster"), words);
}

void AddInterference(Facts& facts, AnomalyWords* words) {
  words->what = Marked("operations on other keys have changed an observation: ", DifferenceText(facts, 0, 0));
  for (size_t i = 1; i < facts.List("orders.0.differences").size(); ++i)
    words->what = Marked(words->what, ", ", DifferenceText(facts, 0, i));
}

void AddUnconfirmedDifference(Facts& facts, AnomalyWords* words) {
  const std::string calls = TrialCallsText(facts, "ops", " and ");
  words->what = Marked("no serial run has the outcome of one run", calls.empty() ? "" : " of ", calls, ": ",
                       DifferenceText(facts, 0, 0));
}

constexpr AnomalyRow kSerialAnomalies[] = {
    {"concurrent-error", "", "", AddConcurrentError},
    {"differs-after-faults", "",
     " If a restart may change that field, as it does a term or an epoch, add it to the checker option \"ignore\".",
     AddDifferenceAfterFaults},
    {"keys-interfere", "",
     ". Build all names from the operation's \"key\" and observe only that key's state, or add the field to the "
     "checker option \"ignore\"",
     AddInterference},
    {"no-serial-order", "", "", AddNoSerialOrder},
    {"partial-operation", "", "", AddPartialOperation},
    {"serial-runs-differ", "", " If that is harmless, add the field to the checker option \"ignore\".",
     AddSerialDifference},
    {"unconfirmed-difference", "",
     ". But that outcome is rare, and equal serial runs differ there too. If the field is random, add it to the "
     "checker "
     "option \"ignore\". If a worker changes it, raise the option \"wait\"",
     AddUnconfirmedDifference},
};

}  // namespace

AnomalyFamily SerialAnomalies() { return {kSerialAnomalies, 120}; }

}  // namespace gyre
