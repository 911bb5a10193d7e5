// Transaction anomalies: dependency cycles, and invalid reads and writes. Sentences about lists name one element,
// because a read returns the whole list.
#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

constexpr ReasonRow kTxnReasons[] = {
    {"appended-after", "{T to} appended {value'} after {T from} appended {value} to {key}"},
    {"completed-before",
     "{T from} completed at index {a'.index}, {gap b} before the invocation of {T to}, at index {b.index}"},
    {"knew-and-read-nothing", "{T third} depends on {T from}, which wrote {key}, but read the initial state of {key}"},
    {"knew-and-read-other", "{T third} depends on {T from}, which wrote {key}, but read {key} from {T to}"},
    {"missed-append", "{T from} did not observe {T to}'s append of {value'} to key {key}"},
    {"observed-append", "{T to} observed {T from}'s append of {value} to key {key}"},
    {"observed-no-list", "{T from} found key {key} empty, and {T to} appended {value'} to it"},
    {"read-earlier-version",
     "{T from} read key {key} = {value}, and {T to} set it to {value'}, which came later in the version order"},
    {"read-nothing", "{T from} read the initial state of key {key}, which {T to} set to {value'}"},
    {"read-write", "{T from} wrote {key} = {value}, which was read by {T to}"},
    {"same-process", "{client process} executed {T from} before {T to}"},
    {"wrote-after-writer",
     "{T from} read key {key} = {value} from {T third}, and {T to}, which comes after {T third}, set it to {value'}"},
    {"wrote-before-reader",
     "{T from} set key {key} to {value}, and {T third}, which comes after {T from}, read {value'} from {T to}"},
    {"wrote-later-version",
     "{T from} set key {key} to {value}, and {T to} set it to {value'}, which came later in the version order"},
};

// "Let: T1 = c1 at n0 (ops 0 to 2, 0.000s to 0.002s): [...] Then: T1 < T2, because ..."
void AddProof(Facts& facts, AnomalyWords* words) {
  words->steps = " Let:\n";
  size_t number = 0;
  for (const char* const member : {"cycle", "premises"}) {
    if (!facts.Has(member)) continue;
    for (const uint32_t txn : facts.Operations(member)) {
      words->steps += DefinitionInWords(++number, facts.By(txn), facts.InWords(facts.At(txn).value));
    }
  }
  words->steps += Concat("Then:\n", StepsInWords(facts, kTxnReasons));
}

// "3 twice, 5 (4 times)"
void AddRepeated(Facts& facts, AnomalyWords* words) {
  std::string names;
  for (size_t i = 0; i < facts.List("repeated").size(); ++i) {
    const int64_t count = facts.Number(Concat("repeated.", i, ".1"));
    names += Concat(i == 0 ? "" : ", ", facts.InWords(facts.Get(Concat("repeated.", i, ".0"))),
                    count == 2 ? " twice" : Concat(" (", count, " times)"));
  }
  words->what += MarkWrong(names);
}

constexpr char kCycle[] = "a [cycle] of {size cycle} transactions.";
constexpr char kNoCommits[] = "[no commit order] is consistent with these {size cycle} transactions.";

constexpr AnomalyRow kTransactionAnomalies[] = {
    {"G-nonadjacent-item", kCycle, "", AddProof},
    {"G-single-item", kCycle, "", AddProof},
    {"G0", kCycle, "", AddProof},
    {"G1a", "{by op} read {mop}, but {element} was appended by {by writer} in a transaction that [was aborted]"},
    {"G1a", "{by op} read {mop}, which was written by {by writer} in a transaction that [was aborted]"},
    {"G1b",
     "{by op} read {mop}, which ends with {element}. That is [an intermediate state]: {by writer} appended more to "
     "the key in the same transaction"},
    {"G1b", "{by op} read {mop}, [an intermediate value] that {by writer} overwrote in the same transaction"},
    {"G1c", kCycle, "", AddProof},
    {"G2-item", kCycle, "", AddProof},
    {"causal-cycle", kNoCommits, "", AddProof},
    {"cyclic-versions", "key {key}: the order of the versions {scc} has [a cycle] (inferred from {text sources})"},
    {"dirty-update",
     "{by ops.0} appended {values.0} to key {key} and [was aborted], but {by ops.1} appended {values.1} after it and "
     "committed"},
    {"duplicate-elements", "{by op} read {mop}, which contains ", "", AddRepeated},
    {"empty-transaction-graph",
     "{if unread}no transaction read anything, so nothing was checked. Maelstrom reports this as invalid, and "
     "--parity ours as unknown"},
    {"empty-transaction-graph",
     "{if unrelated}no transaction depends on another, so nothing was checked. Maelstrom reports this as invalid, and "
     "--parity ours as unknown"},
    {"future-read", "{by op} read {mop} [before] it appended {element} in the same transaction"},
    {"future-read", "{by op} read {mop} [before] it wrote that value in the same transaction"},
    {"incompatible-order",
     "key {key} was read as {values.0} by {by ops.0}, and as {values.1} by {by ops.1}: [no order] of appends produces "
     "both"},
    {"internal", "{by op} read {mop}, but after its own earlier operations it [should have read] {expected}"},
    {"lost-update",
     "key {key}: {all ops} all read {mop} and then wrote the key, so [all but one of these updates were lost]"},
    {"read-atomic-cycle", kNoCommits, "", AddProof},
    {"read-committed-cycle", kNoCommits, "", AddProof},
    {"serializable-cycle", "[no serial order] of these transactions explains their reads.", "", AddProof},
    {"unwritten-read", "{by op} read {mop}, but [no transaction] appended {element} to key {mop.1}.",
     " {change element}"},
    {"unwritten-read", "{by op} read {mop}, but [no transaction] appended {element} to key {mop.1}"},
    {"unwritten-read",
     "{by op} read {mop}, but [no transaction] wrote that value. A key without a value must read as null"},
};

}  // namespace

AnomalyFamily TransactionAnomalies() { return {kTransactionAnomalies, 300}; }

}  // namespace gyre
