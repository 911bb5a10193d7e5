#include "checkers/stats.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "sim/history/op_errors.h"

namespace gyre {
namespace {

struct Counts {
  int64_t ok = 0;
  int64_t fail = 0;
  int64_t info = 0;

  int64_t all() const { return ok + fail + info; }
  void Add(OpType type) { ++(type == OpType::kOk ? ok : type == OpType::kFail ? fail : info); }
};

Json::Object DetailsOfCounts(const Counts& counts, Validity valid) {
  return {{"valid?", ToJson(valid)},
          {"count", counts.all()},
          {"ok-count", counts.ok},
          {"fail-count", counts.fail},
          {"info-count", counts.info}};
}

// Whether a cas was carried out, and said that there was another value, or none.
bool SaysMismatch(const Op& op) {
  const Json& error = op.error;
  if (op.f != Atom("cas") || !error.is_array() || error.AsArray().empty()) return false;
  return error.AsArray()[0] == Json("precondition-failed") || error.AsArray()[0] == Json("key-does-not-exist");
}

// What a node was asked.
struct Asked {
  Counts cas;
  Counts writes;
  Counts reads;  // and all else
};

// Whether all cas of a right system may have failed by chance. `mismatches` of them found another value. Each node is
// looked at by itself, as all cas may have gone to one that was cut off. How often it worked is judged by its writes,
// where the history has any: a system may go on reading while it can change nothing.
//
// One that is carried out finds its value with odds of 1 in 5 (lin-kv has five), so that of n, with the share a of the
// other operations that succeeded, n * a / 5 should. If 14 should have and none has, it is less than one right run in
// a million (e^-14). Of a system that was there nearly all the time and never even said a mismatch, 7 are enough.
bool MayBeChance(const std::map<std::string_view, Asked>& nodes, int64_t mismatches) {
  constexpr int64_t kValues = 5;
  constexpr int64_t kShouldHaveSucceeded = 14;
  constexpr int64_t kNotEvenTried = 7;
  int64_t carried_out = 0;
  int64_t when_mostly_there = 0;
  const bool has_writes =
      std::any_of(nodes.begin(), nodes.end(), [](const auto& node) { return node.second.writes.all() > 0; });
  for (const auto& [unused, asked] : nodes) {
    const Counts& others = has_writes ? asked.writes : asked.reads;
    if (others.ok == 0) continue;
    carried_out += asked.cas.all() * others.ok / others.all();
    if (others.ok * 10 >= others.all() * 9) when_mostly_there += asked.cas.all();
  }
  if (mismatches == 0 && when_mostly_there >= kNotEvenTried) return false;
  return carried_out < kShouldHaveSucceeded * kValues;
}

// Kafka's operations that are expected to fail.
bool MayAlwaysFail(std::string_view f) { return f == "crash" || f == "debug-topic-partitions"; }

std::string Shown(const std::string& text) {
  constexpr size_t kMostShown = 200;
  return text.size() <= kMostShown ? text : Concat(text.substr(0, kMostShown), "...");
}

// Why an operation did not succeed, as its node or client put it: "no leader", "net-timeout".
std::string ReasonOf(const Op& op) {
  const Json* reason = &op.error;
  if (op.error.is_array()) {
    // [name, text], of which the text may be missing.
    for (const Json& part : op.error.AsArray()) {
      if (!part.is_null()) reason = &part;
    }
  } else if (const Json* thrown = op.exception.Find("class"); op.error.is_null() && thrown != nullptr) {
    reason = thrown;
  }
  return reason->is_string() ? Shown(reason->AsString()) : Quoted(*reason);
}

// The ways in which the operations of one kind ended without success, and how often each.
using Reasons = std::map<std::pair<OpType, std::string>, int64_t>;

// The commonest way in which `count` operations ended, and how many did so.
Json::Object Commonest(const Reasons& reasons, int64_t count) {
  const auto rarer = [](const auto& a, const auto& b) { return a.second < b.second; };
  const auto& [end, times] = *std::max_element(reasons.begin(), reasons.end(), rarer);
  const auto& [type, reason] = end;
  return {{"count", count}, {"alike", times}, {type == OpType::kFail ? "failed" : "open", reason}};
}

// No `f`: of all kinds.
Anomaly NeverSucceeded(std::string_view f, const Reasons& reasons) {
  int64_t count = 0;
  for (const auto& [unused, each] : reasons) count += each;
  Json witness = Commonest(reasons, count);
  if (!f.empty()) witness.Set("f", f);
  return {"no-success", std::move(witness)};
}

// What a reply may say that has found nothing: null, [], {}, and [key, null] of a register.
bool IsNothing(const Json& value) {
  if (value.is_object()) return value.AsObject().empty();
  if (!value.is_array()) return value.is_null();
  const Json::Array& parts = value.AsArray();
  return parts.empty() || (parts.size() == 2 && parts[1].is_null());
}

// The reads of an operation, and how many of them returned something.
struct Reads {
  int64_t all = 0;
  int64_t found = 0;

  void Add(const Json& value) {
    ++all;
    if (!IsNothing(value)) ++found;
  }
  void Add(const Op& op) {
    if (op.f == Atom("read")) return Add(op.value);
    if (op.f != Atom("txn") && op.f != Atom("poll")) return;
    if (!op.value.is_array()) return;
    for (const Json& part : op.value.AsArray()) {
      if (!part.is_array() || part.AsArray().empty()) continue;
      const Json& f = part.AsArray()[0];
      if (f == Json("r") || f == Json("poll")) Add(part.AsArray().back());
    }
  }
};

Anomaly TooFewToTell(const Counts& cas, const Counts& others) {
  return {"no-success", Json::ObjectOf({{"count", cas.all()},
                                        {"f", "cas"},
                                        {"others", others.all()},
                                        {"others-ok", others.ok}})};
}

}  // namespace

Verdict CheckStats(const History& history, const CheckOptions& options) {
  Counts all;
  int64_t mismatches = 0;
  std::map<std::string, Counts> by_f;  // sorted: the order of the result
  std::map<std::string_view, Asked> nodes;
  int64_t unsupported = 0;  // cas
  std::map<std::string, Reasons> reasons;
  Reasons all_reasons;
  for (const Op& op : history.ops()) {
    if (op.process == kNemesis || op.type == OpType::kInvoke) continue;
    const std::string f(op.f.text());
    all.Add(op.type);
    by_f[f].Add(op.type);
    Asked& asked = nodes[NodeOf(op, options)];
    (f == "cas" ? asked.cas : f == "write" ? asked.writes : asked.reads).Add(op.type);
    if (SaysMismatch(op)) ++mismatches;
    if (f == "cas" && IsUnsupported(op)) ++unsupported;
    if (op.type == OpType::kOk || MayAlwaysFail(f)) continue;
    const std::pair<OpType, std::string> end(op.type, ReasonOf(op));
    ++reasons[f][end];
    ++all_reasons[end];
  }
  const bool must_succeed = options.parity != Parity::kOurs || options.availability_asked;
  Verdict verdict;
  Json::Object details_by_f;
  std::optional<Anomaly> too_few;
  int64_t judged = 0;
  for (const auto& [f, counts] : by_f) {
    const Counts others{all.ok - counts.ok, all.fail - counts.fail, all.info - counts.info};
    const bool chance = options.parity == Parity::kOurs && f == "cas" && MayBeChance(nodes, mismatches);
    // A service may have no such operation.
    if (options.parity == Parity::kOurs && f == "cas" && counts.ok == 0 && unsupported > 0 &&
        counts.fail == unsupported) {
      details_by_f.emplace_back(f, DetailsOfCounts(counts, Validity::kValid));
      continue;
    }
    const bool wrong = !chance && (must_succeed || (f == "cas" && others.ok > 0));
    const Validity valid = counts.ok > 0 ? Validity::kValid : wrong ? Validity::kInvalid : Validity::kUnknown;
    details_by_f.emplace_back(f, DetailsOfCounts(counts, valid));
    if (!MayAlwaysFail(f)) judged += counts.all();
    if (counts.ok > 0 || MayAlwaysFail(f)) continue;
    verdict.valid = Merge(verdict.valid, valid);
    if (chance && others.ok * 10 >= others.all() && others.ok > 0) {
      too_few = TooFewToTell(counts, others);
    } else {
      verdict.anomalies.push_back(NeverSucceeded(f, reasons[f]));
    }
  }
  // Last, as the others give reasons.
  if (too_few.has_value()) verdict.anomalies.push_back(*std::move(too_few));
  // One for all kinds.
  if (all.ok == 0 && verdict.anomalies.size() > 1) verdict.anomalies = {NeverSucceeded("", all_reasons)};
  verdict.answers = judged;
  verdict.missing = "no operation completed";
  Json::Object details = DetailsOfCounts(all, verdict.valid);
  details.emplace_back("by-f", std::move(details_by_f));
  verdict.details = std::move(details);
  return verdict;
}

std::optional<Anomaly> WhyValidMeansLittle(const History& history) {
  constexpr int64_t kEnough = 10;  // fewer operations were not meant to test much
  int64_t all = 0;
  int64_t ok = 0;
  Reads reads;
  Reasons reasons;
  for (const Op& op : history.ops()) {
    if (op.process == kNemesis || op.type == OpType::kInvoke || MayAlwaysFail(op.f.text())) continue;
    ++all;
    if (op.type == OpType::kOk) {
      ++ok;
      reads.Add(op);
    } else {
      ++reasons[{op.type, ReasonOf(op)}];
    }
  }
  if (all >= kEnough && ok * 10 < all) return Anomaly{"hardly-any-success", Commonest(reasons, all)};
  if (reads.all >= kEnough && reads.found == 0) {
    return Anomaly{"nothing-read", Json::ObjectOf({{"count", reads.all}})};
  }
  return std::nullopt;
}

}  // namespace gyre
