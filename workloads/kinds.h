// HistoryForm: of what kind a history is, told from its operations and from what answers look like. Each judge says in
// its row what its histories consist of (Judge::form). Borrows the history. Owned by one thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/base/atom.h"
#include "sim/history/op.h"
#include "workloads/judges.h"

namespace gyre {

bool HasOption(const Judge& judge, std::string_view name);

class HistoryForm {
 public:
  struct Kind {
    const Judge* judge = nullptr;  // nullptr: none fits
    bool keyed = false;            // with its option `keyed`
  };

  explicit HistoryForm(const History& history);

  // The kinds that have all of the history's operations, and such answers: first those whose signature it shows
  // (signatures.h), then by Judge::rank. Of an empty history, and one whose operations nobody knows, none.
  std::vector<Kind> Fitting() const;
  // Why none fits, in a sentence.
  std::string WhyNone() const;
  // Why the history is of another kind than `kind`, and of which, in a sentence. Empty: it may be of that kind.
  // Operations that no kind has do no harm beside those that `kind` is about.
  std::string WhyOther(const Kind& kind) const;

 private:
  // An operation by its name; micro-operations have brackets: "[append]".
  struct Seen {
    Atom name;
    uint8_t answers = 0;        // Shapes of values
    uint8_t keyed_answers = 0;  // of what comes after the key, where a value is [key, value]
  };

  Seen& Of(Atom name);
  void Add(const Op& op);
  bool AddTransaction(const Json& value);
  // Empty, or what the kind has otherwise: "a history of kind mutex has no write".
  std::string Misfit(const Kind& kind) const;
  bool SharesMoreThanReads(const Kind& kind) const;
  // Whether some invocation or answer gives `result`.
  bool Any(bool (*test)(const Op& op, const Json& value), bool result, const Kind& kind) const;
  bool ShowsSignature(const Kind& kind) const;

  const History& history_;
  std::vector<Seen> seen_;  // few
  size_t invocations_ = 0;  // but of transactions
  size_t keyed_ = 0;        // of these, whose value is [key, value]
  size_t asking_ = 0;       // of these, whose value shows that it has a key
  bool reads_ = false;      // a read succeeded
  bool final_reads_ = false;
};

}  // namespace gyre
