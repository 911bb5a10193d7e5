// How the decision is found. Keys do not count anything, so any set of decisions of one run can be forced upon another.
//
// 0. Each fault is left out in turn. For servers on sockets and test commands, a needed fault ends the search: their
//    runs are expensive, and the inquiry's patterns know nothing about their traffic.
// 1. The inquiry (inquiry.h) looks for a cause that can be named. Its remedy is the decision. The rest is for failures
//    that have none.
// 2. From the turning point backwards, or else from the failure, one thing at a time is decided otherwise, with all
//    else as it was: a message between nodes is lost, or delivered; a thread has its turn; a service answers from the
//    newest; a fault does not happen. The first that makes the run pass is taken. While an operation that shows the
//    failure is under way, it must not do so by keeping that from its answer: a run in which nobody reads passes too.
// 3. A fault that does not happen, if that search did not come to it.
// 4. Between a run that fails and one that passes, which differ in a list of decisions, lie those that take the first k
//    from the one that passes and the rest from the one that fails: the first of them fails, the last passes, so
//    somewhere a run that fails stands beside one that passes. That is a decision that flips the verdict, though of a
//    run on the way and not of the one that was given. The run that passes is a rerun from just before the turning
//    point, and Minimize finds some of its decisions of which none can be left out.
// 5. An operation that is not invoked.
// 6. On the way to the run without any fault and operation: there is nothing nearer for a node that is wrong whatever
//    is decided, and the way always has an end, but that of a failure without any operation.
//
// All runs end soon after the failure was seen, if they fail so too: most of a run may come after it. Each search has a
// share of the time. What is found is asked how sure it is: chance is drawn anew after the decision, with it as it was,
// and otherwise.
#include "sim/base/concat.h"
#include "tools/search/bisector.h"

#include <algorithm>
#include <utility>

#include "tools/run/run.h"
#include "tools/search/inquiry.h"
#include "tools/search/minimize.h"

namespace gyre {
namespace {

constexpr size_t kRerunsToSearch = 20;
constexpr size_t kRerunsToBeSure = 30;
constexpr uint64_t kPassingRuns = 3;  // whose differences are looked at
constexpr size_t kSingleOperations = 60;
constexpr size_t kNearestChanges = 60;

std::vector<size_t> FirstOf(size_t count) {
  std::vector<size_t> first(count);
  for (size_t i = 0; i < count; ++i) first[i] = i;
  return first;
}

std::vector<size_t> WithoutPlace(std::vector<size_t> places, size_t i) {
  places.erase(places.begin() + static_cast<std::ptrdiff_t>(i));
  return places;
}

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
  location_ = trial_.first;
  headline_ = trial_.first.headline;
  const bool is_stack =
      trial_.summary.packets > 0 || HasContainers(config_.nodes) || trial_.summary.failure.anomaly == "command-failed";
  trials_->BeginPhase(is_stack ? 1 : 0.2);
  FindNeededFaults(is_stack);
  if (cause_.flip.has_value()) return absl::OkStatus();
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
  trials_->BeginPhase(1);
  // Faults end at the cut, so from there on the short run is not the given one.
  const bool is_behind_cut = config_.time_limit < time_limit_ && cause_.blame.has_value() &&
                             LastToldBy(*cause_.blame) >= trial_.main_start + config_.time_limit;
  if (cause_.blame.has_value()) {
    Keep({{{}, std::nullopt, cause_.blame->changed.sent}}, {config_, inquiry.passing()});
    cause_.flip->cut_short = is_behind_cut;
    if (!is_behind_cut) Lengthen();
  }
  if (cause_.flip.has_value() ? cause_.flip->cut_short : is_late && config_.time_limit < time_limit_) {
    cause_.cut_short = trial_.main_start + config_.time_limit;
    cause_.is_elsewhere = is_behind_cut || (!is_late && trial_.first.shown < given);
    if (cause_.is_elsewhere) headline_ = trial_.first.headline;
  }
  return absl::OkStatus();
}

// Tests the last faults first, in case time runs out. With `is_enough`, a needed fault becomes the flip.
void Bisector::FindNeededFaults(bool is_enough) {
  cause_.anomaly = trial_.summary.failure.anomaly;
  cause_.subject = trial_.first.subject;
  Changes changes = BeginningsLeftOut(config_, trial_);
  const Instant end = std::min(trial_.first.shown, Instant() + trial_.summary.virtual_time);
  std::erase_if(changes, [&](const Change& each) { return each.at > end || !FindNemesisAct(each.left_out.f); });
  std::reverse(changes.begin(), changes.end());
  for (const Change& change : changes) {
    const NemesisAct& act = *FindNemesisAct(change.left_out.f);
    const std::string targets = act.words(change.left_out);
    cause_.faults.push_back({change.at, Concat(NemesisOf(act).name, targets.empty() ? "" : ": ", targets)});
  }
  const auto without = [&](size_t i) { return With(config_, changes, {i}); };
  const Change* needed = nullptr;
  for (const Trials::Numbered& run : trials_->All(changes.size(), without)) {
    const RunSummary& summary = run.trial.summary;
    const bool passes = Reaches(Bar::kPasses, summary);
    cause_.faults[run.number].without = passes                               ? FaultNeed::kPasses
                                        : Sought().AtAnyTime().IsIn(summary) ? FaultNeed::kFails
                                                                             : FaultNeed::kDiffers;
    if (passes && (needed == nullptr || needed->at < changes[run.number].at)) needed = &changes[run.number];
    if (passes && is_enough) Keep({changes[run.number]}, {config_, without(run.number)});
  }
  std::reverse(cause_.faults.begin(), cause_.faults.end());
  trials_->BeginPhase(is_enough ? 1 : 0.5);
  after_faults(needed);
}

void Bisector::FindDecision() {
  if (cause_.flip.has_value()) return;
  const auto begin = [&](double share) {
    trials_->BeginPhase(share);
    return !cause_.flip.has_value();
  };
  const std::optional<TurningPoint>& turn = cause_.turning_point;
  if (begin(0.6) && !cause_.needs_no_luck()) FindNearest(turn.has_value() ? turn->to : shown_);
  if (begin(0.3)) FindOneOf(FaultsLeftOut(config_, trial_), Bar::kPasses);
  if (begin(0.5) && turn.has_value()) FindByPassingRuns();
  // Among many operations, a program that is wrong all the time fails without any single one.
  if (begin(0.5) && (!cause_.needs_no_luck() || trial_.summary.operations <= kSingleOperations)) FindByOperation();
  trials_->BeginPhase(1);
  if (!cause_.flip.has_value()) {
    Changes all = FaultsLeftOut(config_, trial_);
    const Changes operations = OperationsLeftOut(trial_);
    all.insert(all.end(), operations.begin(), operations.end());
    std::stable_sort(all.begin(), all.end(), [](const Change& a, const Change& b) { return a.at < b.at; });
    FindOnTheWay(all, Bar::kShowsNothing);
  }
  if (cause_.flip.has_value()) {
    AskHowSure();
    Lengthen();
  } else if (cause_.no_flip == NoFlip::kNoTime && !trials_->failure().ok()) {
    cause_.no_flip = NoFlip::kRunWithoutResult;
  }
}

Reruns Bisector::Rerun(const RunConfig& base, Instant from, size_t times) const {
  Reruns reruns;
  reruns.from = from;
  const auto reseeded = [&](size_t i) { return Reseeded(base, trial_, from, config_.seed + 1000 + i); };
  for (const auto& [number, run] : trials_->All(times, reseeded)) {
    ++reruns.tried;
    if (run.summary.valid == Validity::kInvalid && !Reaches(Bar::kPasses, run.summary)) ++reruns.failed;
  }
  return reruns;
}

// A seed, at least `first`, with which the rerun from that instant on passes.
std::optional<uint64_t> Bisector::PassingSeed(Instant from, size_t times, uint64_t first) const {
  const std::optional<size_t> found = FirstThatReaches(
      Bar::kPasses, times, [&](size_t i) { return Reseeded(config_, trial_, from, first + i); });
  if (!found.has_value()) return std::nullopt;
  return first + *found;
}

std::optional<size_t> Bisector::FirstThatReaches(Bar bar, size_t count,
                                                 absl::FunctionRef<RunConfig(size_t i)> make) const {
  return trials_->First(count, make, [&](const Trial& run) { return Reaches(bar, run.summary); });
}

// Of one run; nothing when there is no more time.
std::optional<RunSummary> Bisector::Summary(const RunConfig& config) const {
  std::vector<Trials::Numbered> one = trials_->All(1, [&](size_t) { return config; });
  return one.empty() ? std::nullopt : std::optional(std::move(one[0].trial.summary));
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
  if (witnesses_.empty() || Rerun(config_, trial_.main_start, kProbes).failed < kProbes) return;
  const auto fails = [&](int64_t ns) { return trials_->stopped() ? std::nullopt : std::optional(EndAt(Duration(ns))); };
  // Short runs are cheap, and frequent failures come early.
  FindBoundary({0, config_.time_limit.ns()}, fails, {.step = kPrecision.ns(), .descent = 8});
}

// The two runs that were found take as long as the given one did, unless the one that passes would fail later on.
void Bisector::Lengthen() {
  if (config_.time_limit == time_limit_) return;
  RunConfig passing = runs_.passing;
  passing.time_limit = time_limit_;
  const absl::StatusOr<Trial> trial = trials_->Once(passing);
  cause_.flip->cut_short =
      !trial.ok() || !Reaches(cause_.flip->nothing_seen ? Bar::kShowsNothing : Bar::kPasses, trial->summary);
  if (cause_.flip->cut_short) return;
  runs_.passing = std::move(passing);
  runs_.failing.time_limit = time_limit_;
}

// Whether one of them is under way.
bool Bisector::IsWitnessUnderWay(Instant at) const {
  return std::any_of(witnesses_.begin(), witnesses_.end(), [&](const TakenDecision& witness) {
    return witness.decision.at <= at.ns() && at.ns() <= AnsweredAt(witness);
  });
}

// Whether they are answered in that run too, with success if they had any.
bool Bisector::AnswersWitnesses(const RunConfig& config) const {
  const absl::StatusOr<Trial> trial = trials_->Once(config);
  if (!trial.ok()) return false;
  return std::all_of(witnesses_.begin(), witnesses_.end(), [&](const TakenDecision& witness) {
    return std::any_of(trial->decisions.begin(), trial->decisions.end(), [&](const TakenDecision& named) {
      const bool is_same = named.decision.kind == kOperationKind && named.decision.key == witness.decision.key;
      return is_same && AnsweredAt(named) >= 0 &&
             (named.operation->end == OpType::kOk || witness.operation->end != OpType::kOk);
    });
  });
}

// The nearest counts.
void Bisector::Keep(Flip flip, RunPair runs) {
  if (cause_.flip.has_value() && flip.away >= cause_.flip->away) return;
  cause_.flip = std::move(flip);
  runs_ = std::move(runs);
}

// Whether one of the changes, alone, makes the run pass.
bool Bisector::FindOneOf(const Changes& changes, Bar bar) {
  const std::optional<size_t> found = FirstThatReaches(
      bar, changes.size(), [&](size_t i) { return With(config_, changes, {i}); });
  if (!found.has_value()) return false;
  Keep({changes[*found], 0, bar != Bar::kPasses}, {config_, With(config_, changes, {*found})});
  return true;
}

// What is decided at that instant or before it, the last first.
void Bisector::FindNearest(Instant from) {
  Changes changes = ChanceOtherwise(config_, trial_);
  const Changes faults = BeginningsLeftOut(config_, trial_);
  changes.insert(changes.end(), faults.begin(), faults.end());
  std::erase_if(changes, [&](const Change& change) { return change.at > from; });
  std::stable_sort(changes.begin(), changes.end(), [](const Change& a, const Change& b) { return a.at > b.at; });
  if (changes.size() > kNearestChanges) changes.resize(kNearestChanges);
  const auto with = [&](size_t i) { return With(config_, changes, {i}); };
  for (size_t begin = 0; begin < changes.size(); ++begin) {
    const std::optional<size_t> found =
        FirstThatReaches(Bar::kPasses, changes.size() - begin, [&](size_t i) { return with(begin + i); });
    if (!found.has_value()) return;
    begin += *found;
    if (IsWitnessUnderWay(changes[begin].at) && !AnswersWitnesses(with(begin))) continue;
    return Keep({changes[begin]}, {config_, with(begin)});
  }
}

void Bisector::FindByPassingRuns() {
  uint64_t seed = config_.seed + 1;
  for (uint64_t i = 0; i < kPassingRuns && !trials_->stopped(); ++i) {
    const std::optional<uint64_t> found = PassingSeed(cause_.turning_point->from, kRerunsToBeSure, seed);
    if (!found.has_value()) return;
    seed = *found + 1;
    const absl::StatusOr<Trial> passing =
        trials_->Once(Reseeded(config_, trial_, cause_.turning_point->from, *found));
    if (!passing.ok()) return;
    FindOnTheWay(DifferencesByChance(trial_, *passing), Bar::kPasses);
    if (cause_.flip.has_value() && cause_.flip->away == 0) return;
  }
}

// The changes, all together, make the run pass. The first k of them: for some k it fails, and with one more it passes.
void Bisector::FindOnTheWay(const Changes& changes, Bar bar) {
  if (changes.empty()) {
    cause_.no_flip = NoFlip::kNothingToChange;
    return;
  }
  const auto try_first = [&](size_t count) { return Summary(With(config_, changes, FirstOf(count))); };
  const std::optional<RunSummary> end = try_first(changes.size());
  if (!end.has_value()) return;
  if (!Reaches(bar, *end)) {
    // A client whose long operation is left out has time for operations that the given run lacks.
    cause_.no_flip = end->operations > 0 ? NoFlip::kOtherFailure : NoFlip::kFailsAnyway;
    return;
  }
  bool alike = true;  // the run with the first `fails` fails as the one that was given
  const Boundary found = FindBoundary({0, std::ssize(changes)}, [&](int64_t count) -> std::optional<bool> {
    const std::optional<RunSummary> run = try_first(static_cast<size_t>(count));
    if (!run.has_value()) return std::nullopt;
    if (!Reaches(bar, *run)) alike = Sought().IsIn(*run);
    return Reaches(bar, *run);
  });
  const auto fails = static_cast<size_t>(found.below);
  const auto passing = static_cast<size_t>(found.from);
  if (passing > fails + 1) return;
  if (!alike) {
    cause_.no_flip = NoFlip::kOtherFailure;
  } else {
    Keep({changes[fails], fails, bar != Bar::kPasses},
         {With(config_, changes, FirstOf(fails)), With(config_, changes, FirstOf(passing))});
  }
  if (passing == 1 || bar != Bar::kPasses) return;
  FindAmong(changes, Minimize(passing, [&](size_t count, const std::function<Remaining(size_t)>& make) {
              return FirstThatReaches(
                  Bar::kPasses, count, [&](size_t i) { return With(config_, changes, make(i)); });
            }));
}

// Of changes that together make the run pass, one without which it fails as it did: the last such.
void Bisector::FindAmong(const Changes& changes, std::vector<size_t> needed) {
  const size_t count = needed.size();
  if (count == 0 || (cause_.flip.has_value() && cause_.flip->away < count)) return;
  const auto without = [&](size_t i) { return WithoutPlace(needed, count - 1 - i); };
  const std::optional<size_t> found = trials_->First(
      count, [&](size_t i) { return With(config_, changes, without(i)); },
      [&](const Trial& run) { return Sought().IsIn(run.summary); });
  if (!found.has_value()) return;
  Keep({changes[needed[count - 1 - *found]], count - 1},
       {With(config_, changes, without(*found)), With(config_, changes, needed)});
}

// The last ones first. Without its one read a run is unknown: nothing is found wrong all the same, but that says less.
void Bisector::FindByOperation() {
  Changes changes = OperationsLeftOut(trial_);
  std::reverse(changes.begin(), changes.end());
  if (changes.size() > kSingleOperations) changes.resize(kSingleOperations);
  if (!FindOneOf(changes, Bar::kPasses)) FindOneOf(changes, Bar::kShowsNothing);
}

void Bisector::AskHowSure() {
  const Instant after = cause_.flip->decision.at + Nanoseconds(1);
  cause_.flip->after_failing = Rerun(runs_.failing, after, kRerunsToSearch);
  cause_.flip->after_passing = Rerun(runs_.passing, after, kRerunsToSearch);
}

}  // namespace gyre
