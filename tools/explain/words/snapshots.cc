// Reads of an inconsistent snapshot, which includes some writes but omits related or earlier ones.
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

constexpr AnomalyRow kSnapshotAnomalies[] = {
    {"causal-reverse", "{by read} saw {seen} [but not {missing}].",
     " However, {by ops.0} had written {missing} before {by ops.1} began to write {seen}."},
    {"long-fork",
     "{by ops.0} saw the write to key {keys.0} but not the write to key {keys.1}, and {by ops.1} [saw the opposite]. "
     "So they disagree about which write came first."},
    {"negative-value", "{by read} read [a negative balance]: {balances}."},
    {"nil-balance", "{by read} read [a balance that is not an integer]: {balances}."},
    {"trailing-nil", "{by read} saw {seen}, but then [missed an earlier write]: {parts}."},
    {"wrong-total", "{if inferred}{by read} read a total of [{total}], but other reads found [={expected}].",
     " The balances were {balances}."},
    {"wrong-total", "{by read} read a total of [{total}], but the bank holds [={expected}].",
     " The balances were {balances}."},
};

}  // namespace

AnomalyFamily SnapshotAnomalies() { return {kSnapshotAnomalies}; }

}  // namespace gyre
