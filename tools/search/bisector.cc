// The steps are in docs/internals/search.md. Each has a share of the time.
#include "sim/base/concat.h"
#include "tools/search/bisector.h"

#include <algorithm>
#include <utility>

#include "tools/run/run.h"
#include "tools/search/changes.h"
#include "tools/search/inquiry.h"
#include "tools/search/minimize.h"

namespace gyre {
namespace {

// Whether `part`, found in the beginning of a history, is the anomaly `whole` of all of it: of the same object, and, as
// a message that is missing there may only be late, of the same message.
bool IsSame(const Anomaly& whole, const Anomaly& part) {
  if (part.kind != whole.kind) return false;
  const Json* key = whole.witness.is_object() ? whole.witness.Find("key") : nullptr;
  const Json* other = part.witness.is_object() ? part.witness.Find("key") : nullptr;
  if (key != nullptr && other != nullptr && *key != *other) return false;
  if (whole.kind != "lost-write" && whole.kind != "unseen") return true;
  const Json* value = whole.witness.Find("value");
  const Json* missing = part.witness.Find("value");
  return value == nullptr || (missing != nullptr && *missing == *value);
}

// The read that proves a set's element lost: the first that began after it was known and after each read that returned
// it.
std::optional<size_t> FirstToMiss(const History& history, const Json& lost) {
  int64_t after = lost.Find("known")->AsInt();
  if (const Json* present = lost.Find("last-present")) after = std::max(after, present->AsArray()[0].AsInt());
  for (uint32_t i = 0; i < history.size(); ++i) {
    const bool read = history[i].f == Atom("read") && history[i].type == OpType::kOk;
    if (read && history.pair(i) != History::kNone && int64_t{history.pair(i)} > after) return i;
  }
  return std::nullopt;
}

Instant LastToldBy(const Blame& blame) {
  return std::max(
      {blame.event.sent, blame.earlier.value_or(EventSummary()).sent, blame.third.value_or(EventSummary()).sent});
}

}  // namespace

// By halving, since an anomaly stays once it is there. The exception is an element of a set, which may be missed by one
// read and returned by the next.
std::optional<size_t> FirstVisible(const RunConfig& config, const History& history, const std::string& anomaly) {
  const std::vector<Op>& ops = history.ops();
  const std::vector<Anomaly> anomalies = JudgeHistory(config, history).anomalies;
  const Anomaly* whole = EarliestOf(anomalies, anomaly);
  if (whole == nullptr) return std::nullopt;
  if (whole->kind == "lost" && whole->witness.Find("known") != nullptr) return FirstToMiss(history, whole->witness);
  const auto visible = [&](int64_t length) {
    const absl::StatusOr<History> part = History::Make({ops.begin(), ops.begin() + length});
    if (!part.ok()) return false;
    const Verdict verdict = JudgeHistory(config, *part);
    return std::any_of(verdict.anomalies.begin(), verdict.anomalies.end(),
                       [&](const Anomaly& each) { return IsSame(*whole, each); });
  };
  return FindBoundary({0, std::ssize(ops)}, visible).from - 1;
}

Bisector::Bisector(RunConfig config, Trials* trials, FailureLocator locate)
    : config_(std::move(config)), time_limit_(config_.time_limit), trials_(trials), locate_(locate) {}

absl::Status Bisector::FindCause(const RunSummary* recorded) {
  absl::StatusOr<Trial> trial = trials_->Required(config_, locate_);
  if (!trial.ok()) return trial.status();
  trial_ = *std::move(trial);
  if (absl::Status status = CheckSearchable(recorded, trial_.summary, "bisect"); !status.ok()) return status;
  digest_ = trial_.summary.digest;
  history_ = trial_.history;
  real_history_ = trial_.real_history;
  location_ = trial_.first;
  headline_ = trial_.first.headline;
  const bool is_stack =
      trial_.summary.packets > 0 || HasContainers(config_.nodes) || trial_.summary.failure.anomaly == "command-failed";
  trials_->BeginPhase(is_stack ? 0.7 : 0.2);
  FindNeededFaults();
  // The runs of a stack are expensive, and the inquiry's patterns know nothing about its traffic.
  if (is_stack) return absl::OkStatus();
  FindWitnesses();
  trials_->BeginPhase(0.25);
  const Instant given = trial_.first.shown;
  const bool is_late = given >= trial_.main_start + time_limit_;
  if (!is_late) {
    CutShort();
  } else if (trial_.first.object.is_null() || trial_.first.object.Find("kind") != nullptr) {
    HalveTime();
  } else {
    CutAfterLastWitness();
  }
  trials_->BeginPhase(1);
  Inquiry inquiry(config_, trial_, time_limit_, trials_);
  std::vector<FaultNeed> faults = std::move(cause_.faults);
  cause_ = inquiry.Find();
  cause_.faults = std::move(faults);
  if (IsReduced(config_) && !cause_.blame.has_value()) cause_.turning_point.reset();  // FindBounds answers that
  trials_->BeginPhase(1);
  // Faults end at the cut, so from there on the short run is not the given one.
  const bool is_behind_cut = config_.time_limit < time_limit_ && cause_.blame.has_value() &&
                             LastToldBy(*cause_.blame) >= trial_.main_start + config_.time_limit;
  if (cause_.blame.has_value()) {
    runs_ = {config_, inquiry.passing(), "", is_behind_cut};
    if (!is_behind_cut) Lengthen();
  }
  if (cause_.blame.has_value() ? runs_->cut_short : is_late && config_.time_limit < time_limit_) {
    cause_.cut_short = trial_.main_start + config_.time_limit;
    cause_.is_elsewhere = is_behind_cut || (!is_late && trial_.first.shown < given);
    if (cause_.is_elsewhere) headline_ = trial_.first.headline;
  }
  return absl::OkStatus();
}

// Tests the last faults first, in case time runs out.
void Bisector::FindNeededFaults() {
  cause_.anomaly = trial_.summary.failure.anomaly;
  cause_.subject = trial_.first.subject;
  std::vector<Removal> faults = RemovalsOf(config_, trial_);
  const Instant end = std::min(trial_.first.shown, Instant() + trial_.summary.virtual_time);
  std::erase_if(faults, [&](const Removal& each) { return each.at > end || !each.fault.has_value(); });
  for (const Removal& fault : faults) {
    const NemesisAct& act = *FindNemesisAct(fault.applied.f);
    const std::string targets = act.words(fault.applied);
    cause_.faults.push_back({fault.at, Concat(NemesisOf(act).name, targets.empty() ? "" : ": ", targets)});
  }
  const Removal* needed = nullptr;
  const auto receive = [&](size_t i, const Trial& run) {
    const bool passes = PassesWithout(faults[i], config_, trial_, run);
    cause_.faults[i].without = passes                                   ? FaultNeed::kPasses
                               : Sought().AtAnyTime().IsIn(run.summary) ? FaultNeed::kFails
                                                                        : FaultNeed::kDiffers;
    if (passes && (needed == nullptr || &faults[i] < needed)) needed = &faults[i];
    return false;
  };
  const auto without = [&](size_t i) { return Without(config_, faults[i]); };
  trials_->RunEach(faults.size(), without, {.wants_details = true}, receive);
  if (needed != nullptr) runs_ = {config_, Without(config_, *needed), ItemName(needed->noun, needed->at)};
  std::reverse(cause_.faults.begin(), cause_.faults.end());
  trials_->BeginPhase(0.5);
  after_faults(needed);
}

bool Bisector::ShrinkGiven() {
  trials_->BeginPhase(0.7);
  if (shrinker_.emplace(config_, trials_).Begin().ok()) {
    shrinker_->Shrink();
    config_ = shrinker_->Result();
  }
  trials_->BeginPhase(1);
  if (!IsReduced(config_)) shrinker_.reset();
  return shrinker_.has_value();
}

void Bisector::FindBounds() {
  trials_->BeginPhase(1);
  config_.time_limit = time_limit_;
  if (trials_->stopped() || trial_.summary.operations == 0) return;
  if (!IsReduced(config_) && (runs_.has_value() || !ShrinkGiven())) return;
  const absl::StatusOr<Trial> run = trials_->Once(config_);
  if (!run.ok() || run->summary.valid != Validity::kInvalid) return;
  std::vector<Removal> items = RemovalsOf(config_, *run);
  // That the failure needs its operations says least.
  std::stable_partition(items.begin(), items.end(),
                        [](const Removal& each) { return each.decision.kind != kOperationKind; });
  for (size_t i = 0; i < std::min(items.size(), kFewItems) && !runs_.has_value(); ++i) {
    const absl::StatusOr<Trial> other = trials_->Once(Without(config_, items[i]));
    if (!other.ok() || !PassesWithout(items[i], config_, *run, *other)) continue;
    runs_ = {config_, Without(config_, items[i]), ItemName(items[i].noun, items[i].at)};
  }
  trials_->BeginPhase(0.7);
  bounds_ = FindItemBounds(config_, *run, trials_);
  trials_->BeginPhase(1);
  certain_ = FindCertainMoment(config_, *run, trials_);
}

// The operations that show the earliest anomaly and that were answered. The run is cut short behind them, so that
// another failure, at another object, is not taken for the same.
void Bisector::FindWitnesses() {
  int64_t last = -1;
  witnesses_.clear();
  for (const TakenDecision& named : trial_.decisions) {
    const std::vector<int64_t>& shown = trial_.earliest_witness;
    const bool shows = std::binary_search(shown.begin(), shown.end(), PositionOf(named));
    if (PositionOf(named) < 0 || AnsweredAt(named) < 0 || !shows) continue;
    witnesses_.push_back(named);
    last = std::max(last, AnsweredAt(named));
  }
  if (last >= 0) shown_ = Instant(last);
}

// Goes on with the run of that time limit, if it is shorter and fails alike.
bool Bisector::EndAt(Duration time_limit) {
  if (time_limit >= config_.time_limit || time_limit <= Duration()) return false;
  RunConfig shorter = config_;
  shorter.time_limit = time_limit;
  absl::StatusOr<Trial> trial = trials_->Once(shorter, locate_);
  if (!trial.ok() || !Sought().IsIn(trial->summary)) return false;
  const bool is_earlier = trial->first.shown < std::min(trial_.first.shown, trial_.main_start + time_limit);
  if (trial->first.object != trial_.first.object && !is_earlier) return false;
  config_ = std::move(shorter);
  trial_ = *std::move(trial);
  FindWitnesses();
  return true;
}

// Has the run end right after its first failure, or else soon after the last operation that the checker needs for it.
void Bisector::CutShort() {
  constexpr int kMostCuts = 4;  // checkers name only some failures, so a cut may bring an earlier one to light
  int cuts = 0;
  do {
    trial_.summary.at_end = false;  // later failures may have been
  } while (EndAt(trial_.first.shown - trial_.main_start + Milliseconds(1)) && ++cuts < kMostCuts);
  if (cuts == 0 && !witnesses_.empty()) EndAt(shown_ - trial_.main_start + Milliseconds(100));
}

// An element or a key that the final reads find wrong has mostly gone wrong soon after it was last touched.
void Bisector::CutAfterLastWitness() {
  Duration last;
  for (const TakenDecision& named : trial_.decisions) {
    const std::vector<int64_t>& own = trial_.first.operations;
    const Duration at = Instant(named.decision.at) - trial_.main_start;
    if (at < time_limit_ && std::count(own.begin(), own.end(), PositionOf(named)) > 0) last = at;
  }
  if (!EndAt(last + Seconds(1))) EndAt(last + Seconds(4));
}

// A failure that only the final reads show may have struck many times, and then no single change mends the run. That
// is likely if other chances fail too. The shortest run that fails has it once.
void Bisector::HalveTime() {
  constexpr size_t kProbes = 3;
  constexpr Duration kPrecision = Milliseconds(10);
  const auto probe = [&](size_t i) { return Reseeded(config_, trial_, trial_.main_start, config_.seed + 1000 + i); };
  const auto passes = [](const Trial& run) { return run.summary.valid != Validity::kInvalid; };
  if (witnesses_.empty() || trials_->First(kProbes, probe, passes).has_value()) return;
  const auto fails = [&](int64_t ns) { return trials_->stopped() ? std::nullopt : std::optional(EndAt(Duration(ns))); };
  // Short runs are cheap, and frequent failures come early.
  FindBoundary({0, config_.time_limit.ns()}, fails, {.step = kPrecision.ns(), .descent = 8});
}

// The two runs that were found take as long as the given one did, unless the one that passes would fail later on.
void Bisector::Lengthen() {
  if (config_.time_limit == time_limit_) return;
  RunConfig passing = runs_->passing;
  passing.time_limit = time_limit_;
  const absl::StatusOr<Trial> trial = trials_->Once(passing);
  runs_->cut_short = !trial.ok() || !Sought().IsAbsentFrom(trial->summary);
  if (!runs_->cut_short) runs_->passing.time_limit = runs_->failing.time_limit = time_limit_;
}

}  // namespace gyre
