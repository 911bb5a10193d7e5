// What is wrong in a run, in words: a function of an anomaly, its history and what checkers knew of it. Each family of
// checkers has a file here, with a row for each kind. Pure functions, any thread.
#pragma once

#include <optional>
#include <string>

#include "absl/types/span.h"
#include "checkers/verdict.h"
#include "tools/explain/words/facts.h"
#include "tools/explain/words/marked_text.h"

namespace gyre {

// The parts of a text, with what stands between them: one after the other they are the whole.
struct AnomalyWords {
  MarkedText what;      // the sentence that says what is wrong
  std::string how;      // more sentences: how that is known; " No read ever returned it."
  std::string steps;    // a proof, a step a line
  std::string drawing;  // lines of operations over time
};

// Nothing where the witness lacks what the words are made from: it is of a run that an earlier gyre stored.
std::optional<AnomalyWords> WordsOf(const Anomaly& anomaly, const History& history, const CheckOptions& options,
                                    const Naming& naming = {});

// The whole text, as results have it. REQUIRES: the anomaly is what a checker found in `history`.
std::string TextOf(const Anomaly& anomaly, const History& history, const CheckOptions& options);
// The same as one line, without drawings.
std::string LineOf(const Anomaly& anomaly, const History& history, const CheckOptions& options);

// Of the rows of a kind the first one counts whose facts are complete: kinds of several checkers may have one name. A
// row is also of the kinds that add -process or -realtime to its name: cycles that need the order of clients.
struct AnomalyRow {
  const char* kind;
  const char* what;  // sentences with blanks (sentence.h)
  const char* how = "";
  void (*add)(Facts& facts, AnomalyWords* words) = nullptr;  // what such sentences cannot say
};
struct AnomalyFamily {
  absl::Span<const AnomalyRow> rows;
  size_t most_bytes = 200;  // of a value
};
AnomalyFamily AnswerAnomalies();
AnomalyFamily CommandAnomalies();
AnomalyFamily CounterAnomalies();
AnomalyFamily LinearizableAnomalies();
AnomalyFamily LockAnomalies();
AnomalyFamily LogAnomalies();
AnomalyFamily QueueAnomalies();
AnomalyFamily SetAnomalies();
AnomalyFamily SnapshotAnomalies();
AnomalyFamily SuccessAnomalies();
AnomalyFamily TransactionAnomalies();

// Why one operation comes before another: a stable word of a step of the witness, and the sentence that it stands for.
struct ReasonRow {
  const char* why;
  const char* words;
};
// "  - T1 < T2, because T1 ..." for the steps that lead to others, and for those of the circle.
std::string StepsInWords(Facts& facts, absl::Span<const ReasonRow> reasons);

}  // namespace gyre
