#include "tools/explain/words/anomaly.h"

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/explain/words/sentence.h"

namespace gyre {
namespace {

constexpr AnomalyFamily (*kFamilies[])() = {
    AnswerAnomalies,      CommandAnomalies, CounterAnomalies, LinearizableAnomalies, LockAnomalies,
    LogAnomalies,         QueueAnomalies,   SetAnomalies,     SnapshotAnomalies,     SuccessAnomalies,
    TransactionAnomalies, UserAnomalies,    SerialAnomalies,
};

bool IsOf(std::string_view kind, std::string_view row) {
  if (!kind.starts_with(row)) return false;
  kind.remove_prefix(row.size());
  return kind.empty() || kind == "-process" || kind == "-realtime";
}

AnomalyWords MustHaveWords(const Anomaly& anomaly, const History& history, const CheckOptions& options) {
  std::optional<AnomalyWords> words = WordsOf(anomaly, history, options);
  CHECK_THAT(words.has_value(), Concat("no words for ", anomaly.kind, " ", anomaly.witness.Dump()));
  return *std::move(words);
}

}  // namespace

std::optional<AnomalyWords> WordsOf(const Anomaly& anomaly, const History& history, const CheckOptions& options,
                                    OpPositions positions) {
  for (const auto family_of : kFamilies) {
    const AnomalyFamily family = family_of();
    for (const AnomalyRow& row : family.rows) {
      if (!IsOf(anomaly.kind, row.kind)) continue;
      Facts facts(anomaly.witness, history, options, positions, family.max_bytes);
      AnomalyWords words;
      words.what = Filled(row.what, facts);
      words.how = Filled(row.how, facts).text;
      if (row.add != nullptr) row.add(facts, &words);
      if (facts.complete()) return words;
    }
  }
  return std::nullopt;
}

std::string DeadlineInWords(const Json& witness) {
  const Json* deadline = witness.Find("deadline");
  if (deadline == nullptr) return "";
  return Concat("The system had ", RoughTime(Duration(deadline->IntField("wait_ns"))),
                " to converge after the load and the faults. If it may need longer, raise --",
                EscapeForTerminal(deadline->StringField("option")), ".");
}

std::string TextOf(const Anomaly& anomaly, const History& history, const CheckOptions& options) {
  const AnomalyWords words = MustHaveWords(anomaly, history, options);
  // The cause that was inferred from the run's messages, if any.
  const Json* why = anomaly.witness.Find("why");
  return Concat(words.what.text, words.how, words.steps, words.drawing,
                why == nullptr ? "" : Concat("\n", why->AsString()));
}

std::string LineOf(const Anomaly& anomaly, const History& history, const CheckOptions& options) {
  const AnomalyWords words = MustHaveWords(anomaly, history, options);
  return JoinedLines(Concat(words.what.text, words.how, words.steps));
}

}  // namespace gyre
