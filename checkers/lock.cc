#include "checkers/lock.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/witness.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

// [a, b], the value of an operation that succeeded.
const Json* Part(const Op& op, size_t index) {
  return op.value.is_array() && op.value.AsArray().size() == 2 ? &op.value.AsArray()[index] : nullptr;
}

class LockCheck {
 public:
  LockCheck(const History& history, const CheckOptions& options) : history_(history), options_(options) {}

  Verdict Judge();

 private:
  // A token and the completion that showed it. Tokens are any JSON, in JSON's order; integers if the node is right.
  struct Shown {
    const Json* token = nullptr;
    uint32_t at = History::kNone;
    bool IsAfter(const Json& other) const { return token != nullptr && Json::Compare(*token, other) > 0; }
  };

  void OnInvocation(uint32_t i);
  void OnCompletion(uint32_t i);
  void OnAcquired(uint32_t i);
  void OnWritten(uint32_t i);
  static void Raise(const Json& token, uint32_t at, Shown* greatest) {
    if (greatest->token == nullptr || Json::Compare(token, *greatest->token) > 0) *greatest = {&token, at};
  }
  // `before`: the token of the operation before, where it is another one.
  void Report(const char* kind, uint32_t first, uint32_t second, const Json& token, const Json* before = nullptr);

  const History& history_;
  const CheckOptions& options_;
  std::map<ProcessId, uint32_t> holders_;    // the completion of each one's acquire
  std::map<ProcessId, Shown> before_;        // the greatest token when the process's operation began
  Shown given_, written_;                    // the greatest so far
  std::map<std::string, uint32_t> tokens_;   // where each was given first
  int64_t acquires_ = 0, writes_ = 0;
  std::map<std::string, int64_t> counts_{{"old-token", 0}, {"stale-write", 0}, {"two-holders", 0}};
  std::vector<Anomaly> anomalies_;
};

void LockCheck::Report(const char* kind, uint32_t first, uint32_t second, const Json& token, const Json* before) {
  if (++counts_[kind] > static_cast<int64_t>(kMaxAnomaliesOfAKind)) return;
  const Json ops = Json::Array{Positions(history_, first), Positions(history_, second)};
  Json witness = Json::ObjectOf({{"token", token}, {"ops", ops}});
  if (before != nullptr) witness.Set("before", *before);
  anomalies_.push_back({kind, std::move(witness)});
}

void LockCheck::OnInvocation(uint32_t i) {
  const Op& op = history_[i];
  if (op.f != Atom("write")) holders_.erase(op.process);
  before_[op.process] = op.f == Atom("write") ? written_ : given_;
}

void LockCheck::OnCompletion(uint32_t i) {
  const Op& op = history_[i];
  if (op.type == OpType::kInfo) holders_.erase(op.process);
  if (op.type != OpType::kOk) return;
  if (op.f == Atom("acquire") && Part(op, 1) != nullptr) OnAcquired(i);
  if (op.f == Atom("write") && Part(op, 0) != nullptr) OnWritten(i);
}

void LockCheck::OnAcquired(uint32_t i) {
  const Op& op = history_[i];
  const Json& token = *Part(op, 1);
  ++acquires_;
  const auto [first, is_new] = tokens_.try_emplace(token.Dump(), i);
  const Shown& before = before_[op.process];
  if (!is_new) {
    Report("old-token", first->second, i, token);
  } else if (before.IsAfter(token)) {
    Report("old-token", before.at, i, token, before.token);
  }
  if (!holders_.empty()) {
    const uint32_t holder = holders_.begin()->second;
    Report("two-holders", holder, i, token, Part(history_[holder], 1));
  }
  holders_[op.process] = i;
  Raise(token, i, &given_);
}

void LockCheck::OnWritten(uint32_t i) {
  const Op& op = history_[i];
  const Json& token = *Part(op, 0);
  ++writes_;
  const Shown& before = before_[op.process];
  if (before.IsAfter(token)) Report("stale-write", before.at, i, token, before.token);
  Raise(token, i, &written_);
}

Verdict LockCheck::Judge() {
  for (uint32_t i = 0; i < history_.size(); ++i) {
    if (history_[i].process == kNemesis) continue;
    if (history_[i].type == OpType::kInvoke) {
      OnInvocation(i);
    } else {
      OnCompletion(i);
    }
  }
  if (!options_.exclusive_lock) {
    std::erase_if(anomalies_, [](const Anomaly& anomaly) { return anomaly.kind == "two-holders"; });
  }
  Verdict verdict;
  if (!anomalies_.empty()) verdict.valid = Validity::kInvalid;
  verdict.answers = acquires_;
  verdict.missing = "no client acquired the lock";
  verdict.anomalies = std::move(anomalies_);
  verdict.details = Json::ObjectOf(
      {{"valid?", ToJson(verdict.valid)}, {"acquire-count", acquires_}, {"write-count", writes_}});
  for (const auto& [kind, count] : counts_) verdict.details.Set(Concat(kind, "-count"), count);
  return verdict;
}

}  // namespace

Verdict CheckLock(const History& history, const CheckOptions& options) { return LockCheck(history, options).Judge(); }

}  // namespace gyre
