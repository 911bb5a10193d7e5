// Describes anomalies. Each family of checkers has a file in this directory, with one row per anomaly kind. Pure
// functions, safe on any thread.
#pragma once

#include <optional>
#include <string>

#include "absl/types/span.h"
#include "checkers/verdict.h"
#include "tools/explain/words/facts.h"
#include "tools/explain/words/marked_text.h"

namespace gyre {

// The parts include their separators, so concatenating them gives the whole text.
struct AnomalyWords {
  MarkedText what;      // the sentence that says what is wrong
  std::string how;      // the evidence, such as " No read ever returned it."
  std::string steps;    // a proof, step by step
  std::string drawing;  // lines of operations over time
};

// Returns nullopt if the witness lacks a required field.
std::optional<AnomalyWords> WordsOf(const Anomaly& anomaly, const History& history, const CheckOptions& options,
                                    OpPositions positions = OpPositions::kShown);

// How long the system had to converge before the final operations of the witness. Empty if that does not matter.
std::string DeadlineInWords(const Json& witness);

// The whole text, as stored in results. REQUIRES: a checker found the anomaly in `history`.
std::string TextOf(const Anomaly& anomaly, const History& history, const CheckOptions& options);
// The same as one line, without drawings.
std::string LineOf(const Anomaly& anomaly, const History& history, const CheckOptions& options);

// The first row of a kind whose facts are complete is used, because several checkers may share a kind name. A row also
// matches its kind with the suffix -process or -realtime.
struct AnomalyRow {
  const char* kind;
  const char* what;  // sentences with blanks (sentence.h)
  const char* how = "";
  void (*add)(Facts& facts, AnomalyWords* words) = nullptr;  // adds text that a template cannot express
};
struct AnomalyFamily {
  absl::Span<const AnomalyRow> rows;
  size_t max_bytes = 200;  // of a value
};
AnomalyFamily AnswerAnomalies();
AnomalyFamily CommandAnomalies();
AnomalyFamily CounterAnomalies();
AnomalyFamily LinearizableAnomalies();
AnomalyFamily LockAnomalies();
AnomalyFamily LogAnomalies();
AnomalyFamily QueueAnomalies();
AnomalyFamily SerialAnomalies();
AnomalyFamily SetAnomalies();
AnomalyFamily SnapshotAnomalies();
AnomalyFamily SuccessAnomalies();
AnomalyFamily TransactionAnomalies();
AnomalyFamily UserAnomalies();

// Maps the "why" of a witness step to the reason that one operation precedes another.
struct ReasonRow {
  const char* why;
  const char* words;
};
// "  T1 = c5 at n0: [...]\n". A long value goes on separate lines.
std::string DefinitionInWords(size_t number, std::string_view who, std::string_view value);
// "  - T1 < T2, because T1 ..." for each premise and each step of the cycle.
std::string StepsInWords(Facts& facts, absl::Span<const ReasonRow> reasons);

}  // namespace gyre
