// Reads that saw a state which never was: some writes without others that belong with them, or came before.
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

constexpr AnomalyRow kSnapshotAnomalies[] = {
    {"causal-reverse", "{by read} saw {seen} [but not {missing}].",
     " Yet {by ops.0} had written {missing} before {by ops.1} began to write {seen}."},
    {"long-fork",
     "{by ops.0} saw the write to key {keys.0} but not that to key {keys.1}, and {by ops.1} [saw the opposite]."},
    {"negative-value", "{by read} read [a negative balance]: {balances}."},
    {"nil-balance", "{by read} read [a balance that is not a whole number]: {balances}."},
    {"trailing-nil", "{by read} saw {seen}, and then [missed what was written before it]: {parts}."},
    {"wrong-total", "{if inferred}{by read} read a total of [{total}], where other reads found [={expected}].",
     " The balances were {balances}."},
    {"wrong-total", "{by read} read a total of [{total}], but the bank holds [={expected}].",
     " The balances were {balances}."},
};

}  // namespace

AnomalyFamily SnapshotAnomalies() { return {kSnapshotAnomalies}; }

}  // namespace gyre
