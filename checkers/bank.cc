#include "checkers/bank.h"

#include <cmath>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/witness.h"

namespace gyre {
namespace {

struct BankRead {
  uint32_t position = 0;
  std::optional<int64_t> total = 0;  // nullopt if a balance is not an integer, or the sum overflows
  bool has_debt = false;

  void Add(const Json& balance) {
    const bool is_whole = balance.kind() == Json::Kind::kDouble && std::fabs(balance.AsDouble()) < 0x1p53 &&
                          balance.AsDouble() == std::floor(balance.AsDouble());
    if (!total.has_value() || !(is_whole || balance.is_int())) return total.reset();
    const int64_t amount = is_whole ? std::llround(balance.AsDouble()) : balance.AsInt();
    has_debt = has_debt || amount < 0;
    if (__builtin_add_overflow(*total, amount, &*total)) total.reset();
  }
};

std::vector<BankRead> BankReadsOf(const History& history) {
  const Atom f("read");
  std::vector<BankRead> reads;
  for (const Op& op : history.ops()) {
    if (op.process == kNemesis || op.type != OpType::kOk || op.f != f) continue;
    BankRead& read = reads.emplace_back(BankRead{op.index.value()});
    if (op.value.is_object()) {
      for (const auto& [account, balance] : op.value.AsObject()) read.Add(balance);
    } else if (op.value.is_array()) {
      for (const Json& balance : op.value.AsArray()) read.Add(balance);
    } else {
      read.total.reset();
    }
  }
  return reads;
}

// Ties go to the total that reached its count first.
int64_t CommonestTotal(const std::vector<BankRead>& reads) {
  std::map<int64_t, size_t> counts;
  int64_t commonest = 0;
  size_t most = 0;
  for (const BankRead& read : reads) {
    if (!read.total.has_value() || ++counts[*read.total] <= most) continue;
    commonest = *read.total;
    ++most;
  }
  return commonest;
}

Anomaly BankAnomaly(const History& history, const BankRead& read, int64_t total) {
  Json witness =
      Json::ObjectOf({{"read", Positions(history, read.position)}, {"balances", history[read.position].value}});
  if (!read.total.has_value()) return {"nil-balance", std::move(witness)};
  if (*read.total == total) return {"negative-value", std::move(witness)};
  witness.Set("total", *read.total);
  witness.Set("expected", total);
  return {"wrong-total", std::move(witness)};
}

}  // namespace

Verdict CheckBank(const History& history, const BankOptions& bank) {
  const std::vector<BankRead> reads = BankReadsOf(history);
  const int64_t total = bank.total.has_value() ? *bank.total : CommonestTotal(reads);
  Verdict verdict;
  std::map<std::string, size_t> counts;  // by kind
  int64_t errors = 0;
  for (const BankRead& read : reads) {
    if (read.total == total && (bank.negative_balances || !read.has_debt)) continue;
    ++errors;
    Anomaly anomaly = BankAnomaly(history, read, total);
    if (!bank.total.has_value()) anomaly.witness.Set("inferred", true);
    if (++counts[anomaly.kind] <= kMaxAnomaliesOfAKind) verdict.anomalies.push_back(std::move(anomaly));
  }
  verdict.valid = errors == 0 ? Validity::kValid : Validity::kInvalid;
  const bool is_alone = reads.size() == 1 && !bank.total.has_value();
  verdict.answers = is_alone ? 0 : static_cast<int64_t>(reads.size());
  verdict.missing = is_alone ? "only one read succeeded, and the total is not known (--opts '{:total-amount 100}')"
                             : "no read succeeded";
  verdict.details = Json::ObjectOf({{"valid?", ToJson(verdict.valid)},
                                    {"total-amount", total},
                                    {"read-count", reads.size()},
                                    {"error-count", errors}});
  return verdict;
}

}  // namespace gyre
