#include "checkers/serial/trial_check.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "checkers/serial/difference.h"

namespace gyre {
namespace {

constexpr size_t kMaxDifferences = 3;  // for each order
constexpr size_t kReadableBytes = 30;

TrialCalls FirstSteps(const KeyRun& run, size_t count) {
  TrialCalls calls = WithCalls({}, run.steps);
  calls.resize(std::min(calls.size(), count));
  return calls;
}

bool HasFailedStep(const KeyRun* run) { return std::ranges::any_of(run->steps, IsError); }

bool HasFailedCall(const KeyRun* run) {
  return HasFailedStep(run) || std::ranges::any_of(run->observations.back().calls, IsError);
}

std::set<std::string> FieldsOfDifferences(const Json::Array& differences, bool counts_errors = true) {
  std::set<std::string> fields;
  for (const Json& each : differences) {
    if (counts_errors || (*each.Find("got") != Json(kErrorMask) && *each.Find("expected") != Json(kErrorMask)))
      fields.insert(each.Find("field")->AsString());
  }
  return fields;
}

bool WaitsInsidePair(const KeyRun& run) {
  if (run.mode != RunMode::kLate || run.order.size() < 2) return false;
  const Duration wait = run.steps.back().from - run.steps.end()[-2].to;
  return wait * 2 > run.steps.back().from - run.steps[0].to;
}

// Two requests that begin together read the same time, so they may get the same hash of it.
IdKind WeakestIdsOf(const KeyRun& run) {
  if (run.mode != RunMode::kConcurrent || run.steps.size() < 2) return IdKind::kCounter;
  const bool is_staggered = run.steps.back().from - run.steps.end()[-2].from >= Milliseconds(1);
  return is_staggered ? IdKind::kOpaque : IdKind::kGrowing;
}

}  // namespace

bool Mismatch::IsDoubtful(const std::set<std::string>& unstable) const {
  const auto is_unstable = [&](const std::string& field) {
    return std::ranges::any_of(unstable,
                               [&](const std::string& each) { return (field + ".").starts_with(each + "."); });
  };
  return std::ranges::any_of(fields, [&](const auto& of_run) { return std::ranges::all_of(of_run, is_unstable); });
}

std::set<std::string> DifferentFieldsOf(const Anomaly& anomaly) {
  return FieldsOfDifferences(anomaly.witness.Find("orders")->AsArray()[0].Find("differences")->AsArray());
}

TrialCheck::TrialCheck(const SerialTrial* trial, const SerialOptions* options, const KnownValues* known)
    : trial_(*trial), options_(*options), masks_(trial, options, known), cured_(known->cured) {
  for (const KeyRun& run : trial_.runs) {
    for (const TrialCall* call : AllCallsOf(run)) {
      if (IsCured(*call)) cured_.insert(KindOfRefusal(call->refusal));
    }
    if (!IsSerial(run.mode) || run.observations.empty()) continue;
    // The fault of an earlier trial may have left a dead connection in a pool.
    if (trial_.kind != kFaultTrial || !HasFailedCall(&run)) serial_.push_back(&run);
  }
  // Errors that begin during the trial and never end are the damage of a race, such as a deadlock.
  const auto last_without = std::find_if_not(serial_.rbegin(), serial_.rend(), HasFailedCall);
  if (last_without != serial_.rend()) serial_.erase(last_without.base(), serial_.end());
}

Json::Array TrialCheck::Compare(const KeyRun& run, const TrialCalls& calls, const KeyRun& serial,
                                const TrialCalls& expected, IdKind ids) {
  return DifferencesOf(calls, masks_.Outcome(run, calls, ids), masks_.Outcome(serial, expected, ids));
}

Json::Array TrialCheck::CompareSteps(const KeyRun& run, const KeyRun& serial, size_t count) {
  return Compare(run, FirstSteps(run, count), serial, FirstSteps(serial, count));
}

bool TrialCheck::BeginsAsUsual(const KeyRun& run, size_t count) {
  return std::ranges::any_of(serial_, [&](const KeyRun* serial) {
    return serial->steps.size() >= std::min(count, run.steps.size()) && CompareSteps(run, *serial, count).empty();
  });
}

std::optional<Json::Array> TrialCheck::CompareAs(const KeyRun& run, std::string_view order, const KeyRun& serial,
                                                 IdKind ids) {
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
                 WithCalls(FirstSteps(serial, calls.size()), serial.observations.back().calls), ids);
}

// If `a` overlaps itself, either request may be the first.
std::set<std::string> TrialCheck::OrdersOf(const KeyRun& run) const {
  std::string swapped = run.order;
  for (char& role : swapped) role = role == 'a' ? 'b' : 'a';
  return {run.order, trial_.is_symmetric ? swapped : run.order};
}

Json TrialCheck::OrderOf(const KeyRun& serial, Json::Array differences) const {
  Json::Array steps;
  for (size_t i = trial_.prefix; i < serial.steps.size(); ++i) steps.emplace_back(uint64_t{serial.steps[i].invoke});
  const uint64_t count = differences.size();
  // The first difference is the headline, and two long hashes say little.
  std::stable_partition(differences.begin(), differences.end(), [](const Json& each) {
    return std::min(each.Find("got")->Dump().size(), each.Find("expected")->Dump().size()) <= kReadableBytes;
  });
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
  // After the faults, any operation can show a difference that it has not caused.
  return {std::move(kind),
          Json::ObjectOf({{"key", run.key},
                          {"premises", Json::Array{Json(uint64_t{trial_.marker})}},
                          {"prefix", std::move(prefix)},
                          {"ops", std::move(pair)},
                          {"observed", std::move(observed)},
                          {"orders", std::move(orders)}}),
          run.mode == RunMode::kAfterFaults ? "" : absl::StrJoin(names, "+")};
}

bool TrialCheck::IsLimited(const KeyRun& run) const {
  return std::ranges::any_of(run.steps, [&](const TrialCall& call) {
    return call.outcome == OpType::kFail && cured_.contains(KindOfRefusal(call.value));
  });
}

// The prefix of a concurrent run is serial too. A rate limit explains its own differences.
std::set<std::string> TrialCheck::UnstableFields(bool counts_errors) {
  std::set<std::string> fields;
  std::map<std::string, const KeyRun*> first_of_order;
  for (const KeyRun* run : serial_) {
    if (run->mode != RunMode::kSerial || IsLimited(*run)) continue;
    const KeyRun& first = *first_of_order.try_emplace(run->order, run).first->second;
    fields.merge(FieldsOfDifferences(*CompareAs(*run, run->order, first, IdKind::kCounter), counts_errors));
  }
  for (const KeyRun& run : trial_.runs) {
    if (run.mode == RunMode::kConcurrent && !serial_.empty())
      fields.merge(FieldsOfDifferences(CompareSteps(run, *serial_[0], trial_.prefix), counts_errors));
  }
  return fields;
}

bool TrialCheck::HasModel(std::string_view order) const {
  return std::ranges::count(serial_, order, &KeyRun::order) > 1;
}

bool TrialCheck::IsCheckable() const {
  return trial_.kind == kFaultTrial ? HasModel("a") && HasModel("") : !serial_.empty();
}

std::optional<Mismatch> TrialCheck::MismatchOf(const KeyRun& run, IdKind ids, bool is_strict) {
  const bool is_concurrent = run.mode == RunMode::kConcurrent;
  const bool is_last_try = run.mode == RunMode::kAfterFaults &&
                           &run == &std::ranges::find_last(trial_.runs, run.mode, &KeyRun::mode).front();
  if (!IsCheckable() || (!is_concurrent && run.mode != RunMode::kInterrupted && !is_last_try)) return std::nullopt;
  const char* kind = is_concurrent ? "no-serial-order" : is_last_try ? "differs-after-faults" : "partial-operation";
  if (!BeginsAsUsual(run, is_last_try ? SIZE_MAX : trial_.prefix)) {
    const Json::Array differences = CompareSteps(run, *serial_[0], SIZE_MAX);
    if (!is_last_try || differences.empty()) return std::nullopt;
    return Mismatch{Report(kind, run, {OrderOf(*serial_[0], differences)}), {FieldsOfDifferences(differences)}};
  }
  if (run.observations.empty() || run.steps.empty() || (is_concurrent && IsLimited(run))) return std::nullopt;
  if (!is_concurrent && std::ranges::count(options_.exempt, run.steps.back().f) > 0) return std::nullopt;
  std::map<std::string, Json> nearest;  // by order
  std::vector<std::set<std::string>> fields;
  for (const KeyRun* serial : serial_) {
    if (is_strict && WaitsInsidePair(*serial)) continue;
    for (const std::string& order : OrdersOf(*serial)) {
      std::optional<Json::Array> differences = CompareAs(run, order, *serial, ids);
      if (!differences.has_value()) continue;
      if (differences->empty()) return std::nullopt;
      fields.push_back(FieldsOfDifferences(*differences));
      Json& known = nearest[serial->order];
      if (known.is_null() || differences->size() < known.Find("count")->AsUint())
        known = OrderOf(*serial, *std::move(differences));
    }
  }
  if (nearest.empty()) return std::nullopt;
  if (is_concurrent && HasFailedStep(&run) && std::ranges::none_of(serial_, HasFailedStep)) kind = "concurrent-error";
  Json::Array orders;
  for (auto order = nearest.rbegin(); order != nearest.rend(); ++order) orders.push_back(std::move(order->second));
  Anomaly anomaly = Report(kind, run, std::move(orders));
  if (HasFailedStep(&run)) anomaly.witness.Set("error", std::ranges::find_if(run.steps, IsError)->value);
  return Mismatch{std::move(anomaly), std::move(fields)};
}

// A timer may have spoiled the prefix of each serial run that the comparison needs.
bool TrialCheck::HasAllModels(const KeyRun& run) const {
  const auto has = [&](const std::string& order) { return std::ranges::count(serial_, order, &KeyRun::order) > 0; };
  return !run.observations.empty() && has("ab") && (trial_.is_symmetric || has("ba")) &&
         has(AcceptedOrderOf(run, trial_));
}

size_t TrialCheck::CountEqualRuns(const KeyRun& run) {
  const IdKind ids = MismatchOf(run, IdKind::kCounter, true).has_value() ? IdKind::kCounter : WeakestIdsOf(run);
  const auto is_equal = [&](const KeyRun& other) {
    if (other.mode != run.mode || other.steps.size() != run.steps.size()) return false;
    if (run.observations.empty() || other.observations.empty()) return CompareSteps(run, other, SIZE_MAX).empty();
    return std::ranges::any_of(
        OrdersOf(other), [&](const std::string& order) { return CompareAs(run, order, other, ids) == Json::Array(); });
  };
  return static_cast<size_t>(std::ranges::count_if(trial_.runs, is_equal));
}

bool TrialCheck::IsSuspect(const KeyRun& run) { return MismatchOf(run, WeakestIdsOf(run), true).has_value(); }

const KeyRun* TrialCheck::FirstSuspect() {
  const auto run = std::ranges::find_if(trial_.runs, [&](const KeyRun& each) { return IsSuspect(each); });
  return run == trial_.runs.end() ? nullptr : &*run;
}

// Two clock readings can be equal by coincidence, and a timer can fire inside an overlap. Neither recurs, unlike a
// shared random id, or two requests that both pass a limit of one in a minute.
std::vector<Mismatch> TrialCheck::Mismatches() {
  std::vector<Mismatch> all;
  for (const KeyRun& run : trial_.runs) {
    if (run.mode == RunMode::kConcurrent && !HasAllModels(run)) continue;
    IdKind ids = IdKind::kCounter;
    std::optional<Mismatch> mismatch = MismatchOf(run, ids, false);
    const bool needs_confirmation = !mismatch.has_value();
    if (needs_confirmation && WeakestIdsOf(run) == IdKind::kOpaque) ids = IdKind::kOpaque;
    if (needs_confirmation) mismatch = MismatchOf(run, ids, true);
    if (!mismatch.has_value()) continue;
    mismatch->is_confirmed = CountEqualRuns(run) >= kConfirmingRuns;
    if (run.mode == RunMode::kConcurrent) {
      const auto controls = std::ranges::count(serial_, AcceptedOrderOf(run, trial_), &KeyRun::order);
      mismatch->is_confirmed = mismatch->is_confirmed && std::cmp_greater_equal(controls, kConfirmingRuns);
    }
    if (!needs_confirmation || mismatch->is_confirmed) all.push_back(*std::move(mismatch));
  }
  return all;
}

// A result may say whether a job has finished yet, so only the observations count, after equal results.
std::optional<Anomaly> TrialCheck::BackgroundRace(size_t runs) {
  std::map<RunMode, std::vector<const KeyRun*>> sides = {{RunMode::kSlowOperation, {}}, {RunMode::kSlowWorker, {}}};
  for (const KeyRun& run : trial_.runs) {
    if (!sides.contains(run.mode)) continue;
    if (run.observations.empty() || HasFailedCall(&run)) return std::nullopt;
    sides[run.mode].push_back(&run);
    if (CompareAs(run, "a", *sides[run.mode][0], IdKind::kCounter) != Json::Array()) return std::nullopt;
  }
  if (std::ranges::any_of(sides, [&](const auto& side) { return side.second.size() < runs; })) return std::nullopt;
  const KeyRun& slow = *sides[RunMode::kSlowOperation][0];
  const KeyRun& fast = *sides[RunMode::kSlowWorker][0];
  Json::Array differences = *CompareAs(slow, "a", fast, IdKind::kCounter);
  if (differences.empty() || !CompareSteps(slow, fast, SIZE_MAX).empty()) return std::nullopt;
  Anomaly anomaly = Report("serial-runs-differ", slow, {OrderOf(fast, std::move(differences))});
  anomaly.witness.Set("slowed", uint64_t{runs});
  return anomaly;
}

std::optional<Anomaly> TrialCheck::Interference() {
  if (trial_.kind == kFaultTrial || trial_.runs.empty() || trial_.runs[0].observations.empty()) return std::nullopt;
  const KeyRun& run = trial_.runs[0];
  const Observation& last = run.observations.back();
  const auto before = std::find_if(run.observations.rbegin(), run.observations.rend(),
                                   [&](const Observation& each) { return each.steps < last.steps; });
  // A server that is still starting is not evidence about keys.
  if (before == run.observations.rend() || std::ranges::any_of(before->calls, IsError)) return std::nullopt;
  const TrialCalls calls = WithCalls({}, last.calls);
  Json::Array differences =
      DifferencesOf(calls, masks_.OutcomeWithIds(run, calls), masks_.OutcomeWithIds(run, WithCalls({}, before->calls)));
  if (differences.empty()) return std::nullopt;
  return Report("keys-interfere", run, {OrderOf(run, std::move(differences))});
}

bool TrialCheck::HasChecked(const KeyRun& run) {
  if (!IsCheckable() || run.observations.empty() || std::ranges::any_of(run.observations.back().calls, IsError))
    return false;
  if (!BeginsAsUsual(run, trial_.prefix)) return false;
  if (run.mode != RunMode::kConcurrent) return true;
  return !AcceptedOrderOf(run, trial_).empty() && !IsLimited(run) && (HasAllModels(run) || !IsSuspect(run));
}

}  // namespace gyre
