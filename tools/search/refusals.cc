#include "tools/search/refusals.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/types/span.h"
#include "checkers/witness.h"
#include "tools/run/run.h"
#include "tools/run/summary.h"

namespace gyre {
namespace {

constexpr size_t kMaxRefusals = 16;       // the last ones; each costs a check
constexpr size_t kMostEntries = 100'000;  // longer histories are too slow to recheck

// Operations on a register have the value [key, value].
bool IsOfOtherKey(const Op& op, const Anomaly& anomaly) {
  const Json* key = anomaly.witness.Find("key");
  if (key == nullptr || !op.value.is_array() || op.value.AsArray().empty()) return false;
  return op.value.AsArray()[0].is_int() && op.value.AsArray()[0] != *key;
}

// The position at which the anomaly shows, or -1. A witness may name operations that end later.
int64_t ShownAt(const Anomaly& anomaly) {
  const Json* wrong = anomaly.witness.Find("op");
  const std::vector<int64_t> named =
      NamedOperations(wrong != nullptr ? Json::ObjectOf({{"op", *wrong}}) : anomaly.witness);
  return named.empty() ? -1 : named.back();
}

// Whether such an anomaly still shows by `last` if the outcome of the operations at `positions` is unknown.
bool Remains(const RunConfig& config, const History& history, const Anomaly& anomaly, int64_t last,
             absl::Span<const uint32_t> positions) {
  std::vector<Op> ops = history.ops();
  for (const uint32_t position : positions) ops[position].type = OpType::kInfo;
  const absl::StatusOr<History> doubtful = History::Make(std::move(ops));
  if (!doubtful.ok()) return true;
  const Verdict verdict = JudgeHistory(config, *doubtful);
  if (verdict.valid == Validity::kUnknown) return true;
  return std::any_of(verdict.anomalies.begin(), verdict.anomalies.end(),
                     [&](const Anomaly& other) { return other.kind == anomaly.kind && ShownAt(other) <= last; });
}

}  // namespace

int64_t RefusedThatExplains(const RunConfig& config, const History& history, const Anomaly& anomaly) {
  const int64_t last = ShownAt(anomaly);
  if (last < 0 || history.size() > kMostEntries) return -1;
  std::vector<uint32_t> refusals;  // completions, the latest first
  for (auto position = static_cast<uint32_t>(last); position-- > 0 && refusals.size() < kMaxRefusals;) {
    const Op& op = history[position];
    const uint32_t end = history.pair(position);
    // The last operation is the one that shows the anomaly, so doubting its outcome explains nothing.
    if (op.type != OpType::kInvoke || end == History::kNone || end == last) continue;
    if (history[end].type != OpType::kFail || op.f == Atom("read") || IsOfOtherKey(op, anomaly)) continue;
    refusals.push_back(end);
  }
  if (refusals.empty() || Remains(config, history, anomaly, last, refusals)) return -1;
  for (const uint32_t position : refusals) {
    if (!Remains(config, history, anomaly, last, {position})) return history.pair(position);
  }
  return -1;
}

}  // namespace gyre
