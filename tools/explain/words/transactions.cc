// Transactions that no order explains, and reads and writes that are wrong by themselves. Those of lists name an
// element, as a list is read with all that was appended before.
#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

constexpr ReasonRow kTxnReasons[] = {
    {"appended-after", "{T to} appended {value'} after {T from} appended {value} to {key}"},
    {"completed-before",
     "{T from} completed at index {a'.index}, {gap b} before the invocation of {T to}, at index {b.index}"},
    {"knew-and-read-nothing", "{T third} knew of {T from}, which wrote {key}, and yet read the initial state of {key}"},
    {"knew-and-read-other", "{T third} knew of {T from}, which wrote {key}, and yet read {key} from {T to}"},
    {"missed-append", "{T from} did not observe {T to}'s append of {value'} to {key}"},
    {"observed-append", "{T to} observed {T from}'s append of {value} to key {key}"},
    {"observed-no-list",
     "{T from} observed the initial (nil) state of {key}, which {T to} created by appending {value'}"},
    {"read-earlier-version",
     "{T from} read key {key} = {value}, and {T to} set it to {value'}, which came later in the version order"},
    {"read-nothing", "{T from} read the initial state of key {key}, which {T to} set to {value'}"},
    {"read-write", "{T from} wrote {key} = {value}, which was read by {T to}"},
    {"same-process", "process {process} executed {T from} before {T to}"},
    {"wrote-after-writer",
     "{T from} read key {key} = {value}, which {T third} wrote, and {T to}, which comes after that, set it to "
     "{value'}"},
    {"wrote-before-reader",
     "{T from} set key {key} to {value}, and {T third}, which comes after that, read {value'}, which {T to} wrote"},
    {"wrote-later-version",
     "{T from} set key {key} to {value}, and {T to} set it to {value'}, which came later in the version order"},
};

// "Let: T1 = process 0 (ops 0 to 2, 0.000s to 0.002s): [...] Then: T1 < T2, because ..."
void AddProof(Facts& facts, AnomalyWords* words) {
  words->steps = " Let:\n";
  size_t number = 0;
  for (const char* const member : {"cycle", "premises"}) {
    if (!facts.Has(member)) continue;
    for (const uint32_t txn : facts.Operations(member)) {
      words->steps += Concat("  T", ++number, " = ", facts.By(txn), ": ", facts.InWords(facts.At(txn).value), "\n");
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
constexpr char kNoCommits[] = "[no order] of commits explains {size cycle} transactions.";

constexpr AnomalyRow kTransactionAnomalies[] = {
    {"G-nonadjacent-item", kCycle, "", AddProof},
    {"G-single-item", kCycle, "", AddProof},
    {"G0", kCycle, "", AddProof},
    {"G1a", "{by op} read {mop}, and {element} in it was appended by {by writer}, which [was aborted]"},
    {"G1a", "{by op} read {mop}, which {by writer}, which [was aborted], had written"},
    {"G1b",
     "{by op} read {mop}, which ends with {element}; {by writer} appended that, [and then more] to the same key"},
    {"G1b", "{by op} read {mop}, which was [not yet] what {by writer} was to write last"},
    {"G1c", kCycle, "", AddProof},
    {"G2-item", kCycle, "", AddProof},
    {"causal-cycle", kNoCommits, "", AddProof},
    {"cyclic-versions", "key {key}: [each] of the versions {scc} comes before all of the others, by {text sources}"},
    {"dirty-update",
     "{by ops.0} appended {values.0} to key {key} and [was aborted], but {by ops.1} appended {values.1} after it and "
     "was committed"},
    {"duplicate-elements", "{by op} read {mop}, which has ", "", AddRepeated},
    {"empty-transaction-graph",
     "{if unread}no transaction read anything, so nothing was checked; Maelstrom calls that invalid, --parity ours "
     "unknown"},
    {"empty-transaction-graph",
     "{if unrelated}no transaction depends on another, so nothing was checked; Maelstrom calls that invalid, --parity "
     "ours unknown"},
    {"future-read", "{by op} read {mop}, and appended {element} itself [only after that]"},
    {"future-read", "{by op} read {mop}, and wrote that itself [only after it]"},
    {"incompatible-order",
     "key {key} was read as {values.0} by {by ops.0}, and as {values.1} by {by ops.1}: [no order] of appends leads to "
     "both"},
    {"internal",
     "{by op} read {mop}, but by what it had done itself before it [should have read] {expected}"},
    {"lost-update",
     "key {key}: {all ops} all read {mop} and then wrote: all but one of these updates [did not know of the others]"},
    {"read-atomic-cycle", kNoCommits, "", AddProof},
    {"read-committed-cycle", kNoCommits, "", AddProof},
    {"serializable-cycle", "[no order] of transactions explains what these read.", "", AddProof},
    {"unwritten-read", "{by op} read {mop}, and [nobody] appended {element} to key {mop.1}.", " {change element}"},
    {"unwritten-read", "{by op} read {mop}, and [nobody] appended {element} to key {mop.1}"},
    {"unwritten-read", "{by op} read {mop}, and [nobody] ever wrote that; a key without a value reads as null"},
};

}  // namespace

AnomalyFamily TransactionAnomalies() { return {kTransactionAnomalies, 300}; }

}  // namespace gyre
