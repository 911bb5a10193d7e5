#include "checkers/serial/serial.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "checkers/serial/difference.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr char kSerialRunsDiffer[] = "serial-runs-differ";
constexpr size_t kMaxDifferences = 3;  // for each order

TrialCalls FirstSteps(const KeyRun& run, size_t count) {
  TrialCalls calls = WithCalls({}, run.steps);
  calls.resize(std::min(calls.size(), count));
  return calls;
}

std::string Swapped(std::string order) {
  for (char& role : order) role = role == 'a' ? 'b' : 'a';
  return order;
}

}  // namespace

TrialCheck::TrialCheck(const SerialTrial* trial, const SerialOptions* options)
    : trial_(*trial), options_(*options), masks_(*trial, options) {
  for (const KeyRun& run : trial_.runs) {
    if ((run.mode != RunMode::kSerial && run.mode != RunMode::kImmediate) || run.observations.empty()) continue;
    // The fault of an earlier trial may have left a dead connection in a pool.
    const bool has_error =
        std::ranges::any_of(run.steps, IsError) || std::ranges::any_of(run.observations.back().calls, IsError);
    if (!has_error || trial_.kind != kFaultTrial) serial_.push_back(&run);
  }
}

Json::Array TrialCheck::Compare(const KeyRun& run, const TrialCalls& calls, const KeyRun& serial,
                                const TrialCalls& expected) {
  return DifferencesOf(calls, masks_.Outcome(run, calls), masks_.Outcome(serial, expected));
}

Json::Array TrialCheck::CompareSteps(const KeyRun& run, const KeyRun& serial, size_t count) {
  return Compare(run, FirstSteps(run, count), serial, FirstSteps(serial, count));
}

bool TrialCheck::BeginsAsUsual(const KeyRun& run) {
  return !serial_.empty() && CompareSteps(run, *serial_[0], run.steps.size()).empty();
}

std::optional<Json::Array> TrialCheck::CompareAs(const KeyRun& run, std::string_view order, const KeyRun& serial) {
  // An error page may be an ordinary result. So only the usual result promises that an interrupted operation is whole.
  const bool is_uncertain = run.mode == RunMode::kInterrupted && !BeginsAsUsual(run);
  for (size_t i = 0; i < run.order.size(); ++i) {
    const bool may_be_absent = is_uncertain || run.steps[trial_.prefix + i].outcome == OpType::kFail;
    if (!may_be_absent && order.find(run.order[i]) == std::string_view::npos) return std::nullopt;
  }
  TrialCalls calls = FirstSteps(run, trial_.prefix);
  for (const char role : order) {
    if (run.order.find(role) == std::string::npos) return std::nullopt;
    if (!is_uncertain) calls.push_back(&run.steps[trial_.prefix + run.order.find(role)]);
  }
  return Compare(run, WithCalls(calls, run.observations.back().calls), serial,
                 WithCalls(FirstSteps(serial, calls.size()), serial.observations.back().calls));
}

Json TrialCheck::OrderOf(const KeyRun& serial, Json::Array differences) const {
  Json::Array steps;
  for (size_t i = trial_.prefix; i < serial.steps.size(); ++i) steps.emplace_back(uint64_t{serial.steps[i].invoke});
  const uint64_t count = differences.size();
  differences.resize(std::min(differences.size(), kMaxDifferences));
  return Json::ObjectOf({{"steps", std::move(steps)}, {"count", count}, {"differences", std::move(differences)}});
}

Anomaly TrialCheck::Report(std::string kind, const KeyRun& run, Json::Array orders) const {
  Json::Array prefix;
  Json::Array pair;
  Json::Array observed;
  std::set<std::string> names;
  for (const TrialCall& call : run.steps) {
    if (prefix.size() == trial_.prefix) names.insert(call.f);
    (prefix.size() < trial_.prefix ? prefix : pair).emplace_back(uint64_t{call.invoke});
  }
  for (size_t i = 0; !run.observations.empty() && i < run.observations.back().calls.size(); ++i)
    observed.emplace_back(uint64_t{run.observations.back().calls[i].invoke});
  std::ranges::stable_sort(orders, {}, [](const Json& order) { return order.Find("count")->AsInt(); });
  // Any operation can show a difference that it has not caused.
  const bool has_subject = kind != kSerialRunsDiffer && run.mode != RunMode::kAfterFaults;
  return {std::move(kind),
          Json::ObjectOf({{"key", run.key},
                          {"premises", Json::Array{Json(uint64_t{trial_.marker})}},
                          {"prefix", std::move(prefix)},
                          {"ops", std::move(pair)},
                          {"observed", std::move(observed)},
                          {"orders", std::move(orders)}}),
          has_subject ? absl::StrJoin(names, "+") : ""};
}

// Among the first `count` serial runs.
std::optional<Anomaly> TrialCheck::Disagreement(size_t count) {
  std::map<std::string, const KeyRun*> first_of_order;
  for (size_t i = 0; i < std::min(count, serial_.size()); ++i) {
    const KeyRun& run = *serial_[i];
    if (run.mode != RunMode::kSerial) continue;
    const KeyRun& first = *first_of_order.try_emplace(run.order, &run).first->second;
    Json::Array differences = *CompareAs(run, run.order, first);
    if (!differences.empty()) return Report(kSerialRunsDiffer, run, {OrderOf(first, std::move(differences))});
  }
  return std::nullopt;
}

bool TrialCheck::HasModel(std::string_view order) {
  return std::ranges::count(serial_, order, &KeyRun::order) > 1 && !Disagreement(SIZE_MAX).has_value();
}

bool TrialCheck::IsCheckable() { return trial_.kind == kFaultTrial ? HasModel("a") && HasModel("") : !serial_.empty(); }

std::optional<Anomaly> TrialCheck::AnomalyOf(const KeyRun& run) {
  const bool is_concurrent = run.mode == RunMode::kConcurrent;
  const bool is_last_try = run.mode == RunMode::kAfterFaults && &run == &trial_.runs.back();
  if (serial_.empty() || (!is_concurrent && run.mode != RunMode::kInterrupted && !is_last_try)) return std::nullopt;
  const char* kind = is_concurrent ? "no-serial-order" : is_last_try ? "differs-after-faults" : "partial-operation";
  if (Json::Array differences = CompareSteps(run, *serial_[0], is_last_try ? SIZE_MAX : trial_.prefix);
      !differences.empty()) {
    if (run.mode == RunMode::kInterrupted) return std::nullopt;
    return Report(is_last_try ? kind : kSerialRunsDiffer, run, {OrderOf(*serial_[0], std::move(differences))});
  }
  if (run.observations.empty() || run.steps.empty()) return std::nullopt;
  if (!is_concurrent && std::ranges::count(options_.exempt, run.steps.back().f) > 0) return std::nullopt;
  std::map<std::string, Json> nearest;  // by order
  for (const KeyRun* serial : serial_) {
    for (const std::string& order :
         std::set{serial->order, trial_.is_symmetric ? Swapped(serial->order) : serial->order}) {
      std::optional<Json::Array> differences = CompareAs(run, order, *serial);
      if (!differences.has_value()) continue;
      if (differences->empty()) return std::nullopt;
      Json& known = nearest[serial->order];
      if (known.is_null() || differences->size() < known.Find("count")->AsUint())
        known = OrderOf(*serial, *std::move(differences));
    }
  }
  if (nearest.empty()) return std::nullopt;
  const auto has_error = [](const KeyRun* each) { return std::ranges::any_of(each->steps, IsError); };
  if (is_concurrent && has_error(&run) && std::ranges::none_of(serial_, has_error)) kind = "concurrent-error";
  Json::Array orders;
  for (auto order = nearest.rbegin(); order != nearest.rend(); ++order) orders.push_back(std::move(order->second));
  Anomaly anomaly = Report(kind, run, std::move(orders));
  if (has_error(&run)) anomaly.witness.Set("error", std::ranges::find_if(run.steps, IsError)->value);
  return anomaly;
}

// The first two serial runs precede any overlap. A later one may differ only because a race has damaged the system.
std::optional<Anomaly> TrialCheck::FirstAnomaly() {
  if (!IsCheckable()) return std::nullopt;
  std::optional<Anomaly> anomaly = Disagreement(2);
  for (size_t i = 0; i < trial_.runs.size() && !anomaly.has_value(); ++i) anomaly = AnomalyOf(trial_.runs[i]);
  return anomaly.has_value() ? anomaly : Disagreement(SIZE_MAX);
}

std::optional<Anomaly> TrialCheck::Interference() {
  if (trial_.kind == kFaultTrial || trial_.runs.empty() || trial_.runs[0].observations.empty()) return std::nullopt;
  const KeyRun& run = trial_.runs[0];
  const Observation& last = run.observations.back();
  const auto before = std::find_if(run.observations.rbegin(), run.observations.rend(),
                                   [&](const Observation& each) { return each.runs < last.runs; });
  // A server that is still starting is not evidence about keys.
  if (before == run.observations.rend() || std::ranges::any_of(before->calls, IsError)) return std::nullopt;
  const TrialCalls calls = WithCalls({}, last.calls);
  Json::Array differences =
      DifferencesOf(calls, masks_.OutcomeWithIds(run, calls), masks_.OutcomeWithIds(run, WithCalls({}, before->calls)));
  if (differences.empty()) return std::nullopt;
  return Report("keys-interfere", run, {OrderOf(run, std::move(differences))});
}

int64_t TrialCheck::CountChecked(RunMode mode) {
  const auto is_checked = [&](const KeyRun& run) {
    return run.mode == mode && !run.observations.empty() &&
           std::ranges::none_of(run.observations.back().calls, IsError);
  };
  return IsCheckable() ? std::ranges::count_if(trial_.runs, is_checked) : 0;
}

Verdict CheckSerial(const History& history, const SerialOptions& options) {
  TrialLog log(options.observe.size());
  for (uint32_t i = 0; i < history.size(); ++i) log.Add(history[i], i);
  Verdict verdict;
  int64_t overlaps = 0;
  int64_t interruptions = 0;
  std::set<std::string> masked;
  for (const SerialTrial& trial : log.trials()) {
    if (!trial.has_ended || verdict.doubt.has_value()) continue;
    TrialCheck check(&trial, &options);
    verdict.doubt = check.Interference();
    if (std::optional<Anomaly> anomaly = check.FirstAnomaly(); anomaly && !verdict.doubt)
      verdict.anomalies.push_back(*std::move(anomaly));
    overlaps += check.CountChecked(RunMode::kConcurrent);
    interruptions += check.CountChecked(RunMode::kInterrupted);
    if (trial.kind != kWalkTrial) masked.insert(check.masked().begin(), check.masked().end());
  }
  verdict.valid = !verdict.anomalies.empty() ? Validity::kInvalid
                  : verdict.doubt            ? Validity::kUnknown
                                             : Validity::kValid;
  verdict.answers = overlaps + interruptions;
  const bool has_trials =
      std::ranges::any_of(log.trials(), [](const SerialTrial& each) { return each.kind != kWalkTrial; });
  verdict.missing = has_trials ? "no trial had serial runs that succeeded and agreed"
                               : "no operation changed the result of an observation";
  verdict.details = Json::ObjectOf({{"valid?", ToJson(verdict.valid)},
                                    {"overlap-count", overlaps},
                                    {"interruption-count", interruptions},
                                    {"masked", Json::Array(masked.begin(), masked.end())}});
  Settle(&verdict);
  return verdict;
}

}  // namespace gyre
