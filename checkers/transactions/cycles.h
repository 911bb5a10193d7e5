// The cycles of a dependency graph as anomalies, with a reason for each step, as Elle has them. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/types/span.h"
#include "checkers/transactions/cycle_search.h"
#include "checkers/transactions/graph.h"
#include "checkers/transactions/order_edges.h"
#include "checkers/transactions/verdict.h"
#include "sim/base/json.h"
#include "sim/history/op.h"

namespace gyre {

// Why one transaction comes before another.
struct StepReason {
  Json step;                   // Elle's: {type, key, value, ...}
  const char* why;             // a stable word that tools/explain/words/transactions.cc knows
  uint32_t third = kNoVertex;  // a transaction that the reason names beside the two
};
// By a relation of data. Nothing if they do not relate so.
using DataReasons = absl::FunctionRef<std::optional<StepReason>(uint32_t a, uint32_t b, Relation relation)>;

struct CyclesOptions {
  const History* history = nullptr;
  absl::Span<const uint32_t> entries;       // by transaction: where it completes
  absl::Span<const Relation> preferred;     // relations of data, in the order in which a step is best explained
};

// One transaction comes before another one.
struct OrderStep {
  uint32_t from = 0;
  uint32_t to = 0;
  Relation relation = kWw;
};
using StepReasons = absl::FunctionRef<StepReason(const OrderStep& step)>;

// A cycle and what it follows from. The witness has the transactions of the cycle, and as premises the others that
// steps name. Steps count transactions from 1, those of the cycle first: {from, to, why, ...}, and third where there is
// one. Those in premise-steps come before those of the cycle.
TxnFinding ContradictionOf(const CyclesOptions& cycles, absl::Span<const OrderStep> premises, const Cycle& cycle,
                           StepReasons reasons);

// Why one comes before another in an order of clients. REQUIRES: it does.
StepReason ReasonOfClients(const CyclesOptions& cycles, const OrderStep& step);

// Adds the order of clients that is asked for. False if neither that nor the graph orders anything.
bool AddClientOrder(const CyclesOptions& cycles, ClientOrder order, TxnGraph* graph);

// Adds the orders of the clients that matter, freezes the graph, and adds each cycle that is an anomaly to
// `findings`; or that there is no edge at all.
void FindAndExplainCycles(const CyclesOptions& cycles, ClientOrder order, TxnGraph* graph, DataReasons reasons,
                          TxnFindings* findings);

}  // namespace gyre
