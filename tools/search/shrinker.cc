// How a run is made smaller. Decisions have keys that do not count anything, so that one that is taken away leaves
// the others as they were; what is left of a kind is an override for all ("operation * 0") and those that are kept.
//
// The order is that of cost: first the time, since a run that ends when its failure is seen is the quickest to try;
// then faults and operations, of which there are most; then nodes; last what a reader must understand of the network:
// messages lost, threads out of turn, and delays, which become one constant with as few exceptions as possible. Then
// faults, operations and nodes once more, as it may now do with fewer.
//
// Of operations, first a few guesses: those that the anomaly's own witness names, and those of their processes and
// objects. What the nodes say to each other often tells what operations there were, and then one that goes changes all
// messages, their delays, and so who leads and who waits: whether a smaller run fails is up to chance again. So
// guesses, and later single faults and operations, are tried with chance drawn anew (a reseed of the main phase),
// too. A few operations fail seldom, but cost little to try often.
//
// An operation that is kept is invoked at the time at which it was, although those that held it up may be gone. So a
// failure that depends on that time remains.
//
// A user's own test fails for many reasons, and its message does not tell them apart: "the server does not answer" is
// also true of a server that was removed, never restarted, or never set up. So a run with such a test keeps all its
// nodes and its setup commands, and each remaining fault keeps its end.
//
// The arguments of a workload program's operations come from draws, and a lower draw gives a simpler argument. Equal
// draws at the same position are lowered together first, since a failure usually needs equal keys.
//
// Long outages and clock jumps are reduced by bisection. That happens once early, because it makes all later runs
// cheap, and again at the end, because the removal of other faults may move the threshold.
//
// Left out: smaller values in built-in workloads, and the times of short faults. The run would be no shorter to read,
// and each would cost as many runs again.
#include "tools/search/shrinker.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "tools/search/changes.h"
#include "workloads/program_load.h"

namespace gyre {
namespace {

constexpr char kOperation[] = "operation";
constexpr char kAny[] = "*";
constexpr Duration kAfterFailure = Milliseconds(100);  // of time that is left when the failure has been seen
constexpr size_t kGuessVariations = 8;                 // of chance, for each guess of operations
constexpr size_t kVariations = 3;                      // for single faults and operations
constexpr uint64_t kFewRuns = 50;                      // that there is time for: then each guess comes before the rest
constexpr size_t kLast = 5;                            // operations before the failure
constexpr size_t kFew = 3;                             // operations and faults that are few enough

bool IsListed(const std::vector<Decision>& overrides, const Decision& decision) {
  return std::any_of(overrides.begin(), overrides.end(),
                     [&](const Decision& each) { return each.key == decision.key; });
}

// A first_ command, or one of DelaysOfStart. Both come before the main phase, and stay as they are.
bool IsOfSetup(const TakenDecision& named, const Trial& trial) {
  const bool stays = named.decision.kind == kOperation || (named.decision.kind == kDelay && trial.summary.packets > 0);
  return stays && Instant(named.decision.at) < trial.main_start;
}

// The decisions of a kind that `config` can do without: those it lists, if all others are otherwise; else all that the
// run took.
std::vector<TakenDecision> ItemsOf(const RunConfig& config, const Trial& trial, std::string_view kind) {
  const std::vector<Decision> overrides = OverridesOf(config, kind);
  const bool narrowed =
      std::any_of(overrides.begin(), overrides.end(), [](const Decision& d) { return d.key == kAny; });
  std::vector<TakenDecision> items;
  for (const TakenDecision& named : trial.decisions) {
    if (named.decision.kind != kind || (kind == kOperation && named.decision.value == 0)) continue;
    if (IsOfSetup(named, trial)) continue;
    if (narrowed && !IsListed(overrides, named.decision)) continue;
    items.push_back(named);
    // Those at the end are asked when all is well, whenever that is.
    const bool in_main_phase = Instant(named.decision.at) < trial.main_start + config.time_limit;
    if (kind == kOperation && in_main_phase) items.back().decision.value = named.decision.at;
  }
  return items;
}

std::vector<Decision> Kept(const Trial& trial, int64_t otherwise, std::string_view kind,
                           const std::vector<Decision>& items, const Remaining& remaining) {
  std::vector<Decision> overrides = {{std::string(kind), kAny, otherwise, 0}};
  for (const TakenDecision& named : trial.decisions) {
    if (named.decision.kind == kind && IsOfSetup(named, trial)) overrides.push_back(named.decision);
  }
  for (const size_t i : remaining) overrides.push_back(items[i]);
  return overrides;
}

Remaining AllOf(size_t count) {
  Remaining all(count);
  for (size_t i = 0; i < count; ++i) all[i] = i;
  return all;
}

bool HasUsersTest(const RunConfig& config) {
  return config.workload == kCommandsWorkload || FindNode(config.nodes, NodeConfig::Role::kClient) != nullptr;
}

bool IsTiedToBeginning(const Fault& fault, const RunConfig& config) {
  return !IsBeginning(fault) && (HasUsersTest(config) || !fault.id.empty());
}

// The faults that can be removed one by one: all, or only the beginnings if each must keep its end.
std::vector<size_t> RemovableFaults(const RunConfig& config) {
  std::vector<size_t> removable;
  for (size_t i = 0; i < config.faults.size(); ++i) {
    if (!IsTiedToBeginning(config.faults[i], config)) removable.push_back(i);
  }
  return removable;
}

// The faults of `config` that are in `kept`, which is sorted, and those that end them if they must.
std::vector<Fault> FaultsAt(const RunConfig& config, const std::vector<size_t>& kept) {
  struct Episode {
    bool is_kept = false;
    const Fault* last_end = nullptr;
  };
  std::map<std::pair<const Nemesis*, std::string>, Episode> episodes;  // by nemesis and id
  std::vector<Fault> faults;
  for (size_t i = 0; i < config.faults.size(); ++i) {
    const Fault& fault = config.faults[i];
    bool is_kept = std::binary_search(kept.begin(), kept.end(), i);
    Episode& episode = episodes[{&NemesisOf(fault), fault.id}];
    if (!fault.kind.empty()) {
      episode = {is_kept || (episode.is_kept && episode.last_end == nullptr), nullptr};
    } else if (IsTiedToBeginning(fault, config)) {
      is_kept = episode.is_kept && (episode.last_end == nullptr || episode.last_end->details != fault.details);
      episode.last_end = &fault;
    }
    if (is_kept) faults.push_back(fault);
  }
  return faults;
}

RunConfig WithTime(const RunConfig& config, Duration limit) {
  std::vector<size_t> kept = RemovableFaults(config);
  std::erase_if(kept, [&](size_t i) { return config.faults[i].at > limit; });
  RunConfig shorter = config;
  shorter.time_limit = limit;
  shorter.faults = FaultsAt(config, kept);
  return shorter;
}

// Reseeds the main phase, so that the start stays the same. The reseed goes first, so that overrides of a whole kind
// still apply.
RunConfig Anew(const RunConfig& config, const Trial& trial, uint64_t number) {
  const int64_t from = trial.main_start.ns();
  RunConfig changed = config;
  std::erase_if(changed.overrides, [&](const Decision& each) { return each.kind == "reseed" && each.at == from; });
  changed.overrides.insert(changed.overrides.begin(), {"reseed", "", static_cast<int64_t>(number), from});
  return changed;
}

bool Names(const Trial& trial, const TakenDecision& operation) {
  return std::binary_search(trial.witness.begin(), trial.witness.end(), PositionOf(operation));
}

// [key, value], as in lin-kv, micro-operations [f, key, value], or the "key" of a workload program's operation.
std::vector<std::string> ObjectsOf(const Json& value) {
  if (const Json* key = value.Find("key")) return {key->Dump()};
  std::vector<std::string> objects;
  if (!value.is_array() || value.AsArray().empty()) return objects;
  if (!value.AsArray()[0].is_array()) return {value.AsArray()[0].Dump()};
  for (const Json& each : value.AsArray()) {
    if (each.is_array() && each.AsArray().size() > 1) objects.push_back(each.AsArray()[1].Dump());
  }
  return objects;
}

// Guesses of which of the operations suffice, the boldest first: those that the witness names; and those before its
// last on the same objects, by the same processes, both; and `most_last` up to that, whatever they did.
std::vector<std::vector<Decision>> Guesses(const Trial& trial, const std::vector<TakenDecision>& operations,
                                           size_t most_last) {
  std::set<std::string> objects;
  std::set<int64_t> processes;
  int64_t last = -1;
  for (const TakenDecision& each : operations) {
    if (!Names(trial, each)) continue;
    for (std::string& object : ObjectsOf(*each.operation->asked)) objects.insert(std::move(object));
    processes.insert(each.operation->process.value());
    last = std::max(last, PositionOf(each));
  }
  const auto touches = [&](const TakenDecision& each) {
    const std::vector<std::string> own = ObjectsOf(*each.operation->asked);
    return std::any_of(own.begin(), own.end(), [&](const std::string& object) { return objects.contains(object); });
  };
  std::vector<std::vector<Decision>> guesses(5);
  for (const TakenDecision& each : operations) {
    if (!each.operation.has_value() || PositionOf(each) > last) continue;
    const bool named = Names(trial, each);
    const bool same_object = named || touches(each);
    const bool same_process = named || processes.contains(each.operation->process.value());
    if (named) guesses[0].push_back(each.decision);
    if (same_object) guesses[1].push_back(each.decision);
    if (same_process) guesses[2].push_back(each.decision);
    if (same_object || same_process) guesses[3].push_back(each.decision);
    if (most_last > 0) guesses[4].push_back(each.decision);
    if (guesses[4].size() > most_last) guesses[4].erase(guesses[4].begin());
  }
  std::stable_sort(guesses.begin(), guesses.end(), [](const auto& a, const auto& b) { return a.size() < b.size(); });
  guesses.erase(std::unique(guesses.begin(), guesses.end(),
                            [](const auto& a, const auto& b) { return a.size() == b.size(); }),
                guesses.end());
  std::erase_if(guesses, [&](const auto& guess) { return guess.empty() || guess.size() == operations.size(); });
  return guesses;
}

size_t CountNonzeroDraws(const Trial& trial) {
  const auto is_nonzero = [](const TakenDecision& taken) {
    return taken.decision.kind == kDrawKind && taken.decision.value > 0;
  };
  return static_cast<size_t>(std::count_if(trial.decisions.begin(), trial.decisions.end(), is_nonzero));
}

// Sets of draws with one lower value, the boldest first: zero before half, and groups before single draws.
std::vector<std::vector<Decision>> LowerDraws(const Trial& trial) {
  std::map<std::pair<size_t, int64_t>, std::vector<Decision>> groups;  // by position in the operation, and value
  size_t position = 0;
  for (const TakenDecision& taken : trial.decisions) {
    const Decision& decision = taken.decision;
    if (decision.kind == kOperation) position = 0;
    if (decision.kind != kDrawKind) continue;
    if (decision.value > 0) groups[{position, decision.value}].push_back(decision);
    ++position;
  }
  std::vector<std::vector<Decision>> sets;
  for (const auto& [unused, group] : groups) sets.push_back(group);
  for (const auto& [unused, group] : groups) {
    for (size_t i = 0; group.size() > 1 && i < group.size(); ++i) sets.push_back({group[i]});
  }
  std::vector<std::vector<Decision>> candidates;
  for (const bool halves : {false, true}) {
    for (std::vector<Decision> set : sets) {
      if (halves && set[0].value == 1) continue;
      for (Decision& draw : set) draw.value = halves ? draw.value / 2 : 0;
      candidates.push_back(std::move(set));
    }
  }
  return candidates;
}

RunConfig WithDraws(RunConfig config, const std::vector<Decision>& draws) {
  const auto is_replaced = [&](const Decision& each) { return each.kind == kDrawKind && IsListed(draws, each); };
  std::erase_if(config.overrides, is_replaced);
  config.overrides.insert(config.overrides.end(), draws.begin(), draws.end());
  return config;
}

}  // namespace

Shrinker::Shrinker(RunConfig config, Trials* trials, ShrinkListener listener)
    : best_(std::move(config)), trials_(trials), listener_(std::move(listener)) {}

absl::Status Shrinker::Shrink(const RunSummary* recorded) {
  if (absl::Status status = Measure(); !status.ok()) return status;
  if (recorded != nullptr) {
    if (absl::Status same = CheckFailsAsRecorded(*recorded, trial_.summary); !same.ok()) return same;
  }
  original_ = reported_ = size_;
  failure_ = trial_.summary;
  if (failure_.valid != Validity::kInvalid) {
    return absl::FailedPreconditionError(
        Concat("The run is ", ToString(failure_.valid), "; shrink needs an invalid run."));
  }
  // A candidate that sends ever more is none.
  const uint64_t max_messages = best_.max_messages;
  best_.max_messages = std::min(best_.max_messages, 2 * (failure_.messages + failure_.packets) + 1000);
  ShortenTime();
  // Where runs take seconds, those of the few operations of a guess are the only ones that many can be had of.
  if (trials_->runs_left() < kFewRuns) {
    trials_->BeginPhase(0.6);
    GuessOperations(true);
    trials_->BeginPhase(1);
  }
  trials_->BeginPhase(0.35);
  GuessOperations(false);
  trials_->BeginPhase(0.6);
  ShrinkFaults(1);
  ShrinkOperations(1);
  trials_->BeginPhase(0.5);
  ShrinkFaultSizes();
  trials_->BeginPhase(0.5);
  if (size_.operations + size_.fault_acts > kFew) {
    ShrinkFaults(kVariations);
    ShrinkOperations(kVariations);
  }
  trials_->BeginPhase(1);
  ShrinkNodes();
  ShortenTime();
  ShrinkKind({"loss", ShrinkStage::kLosses, 0});
  ShrinkKind({"duplicate", ShrinkStage::kDuplicates, 0});
  ShrinkKind({"service", ShrinkStage::kStaleReads, 0});
  ShrinkKind({"thread", ShrinkStage::kThreadSwitches, 0});
  ShrinkKind({"late", ShrinkStage::kThreadPauses, 0});
  ShrinkKind({"disk", ShrinkStage::kDiskLosses, 0});
  ShrinkDelays();
  if (!trials_->stopped()) {
    ShrinkFaults(1);
    has_minimal_faults_ = !trials_->stopped();
    ShrinkOperations(1);
    ShrinkNodes();
  }
  if (WorkloadNodeOf(best_) != nullptr) {
    ShrinkClients();
    ShrinkArguments();
  }
  if (!trials_->stopped()) ShrinkFaultSizes();
  ReportCounts();
  best_.max_messages = max_messages;
  return absl::OkStatus();
}

// Runs best_ and looks at what there is of it.
absl::Status Shrinker::Measure() {
  absl::StatusOr<Trial> trial = trials_->Once(best_);
  if (!trial.ok()) return trial.status();
  trial_ = *std::move(trial);
  size_ = RunSize();
  size_.operations = trial_.summary.operations;
  size_.faults = static_cast<size_t>(std::ranges::count_if(best_.faults, IsBeginning));
  size_.fault_acts = best_.faults.size();
  size_.nodes = ServerNames(best_.nodes).size();
  size_.time = best_.time_limit;
  size_.losses = ItemsOf(best_, trial_, "loss").size();
  size_.duplicates = ItemsOf(best_, trial_, "duplicate").size();
  size_.delays = ItemsOf(best_, trial_, kDelay).size();
  size_.switches = ItemsOf(best_, trial_, "thread").size();
  return absl::OkStatus();
}

// Takes the first candidate that fails as it should. Whether there was one.
bool Shrinker::Take(size_t count, const std::function<RunConfig(size_t)>& make) {
  const std::optional<size_t> found =
      trials_->First(count, make, [&](const RunSummary& run) { return FailsLike(failure_, run); });
  if (!found.has_value()) return false;
  best_ = make(*found);
  if (const absl::Status status = Measure(); !status.ok()) listener_.failed(status);
  return true;
}

void Shrinker::Report(ShrinkStage::Kind kind, size_t before, size_t after) const {
  if (before != after) listener_.shrank({kind, static_cast<int64_t>(before), static_cast<int64_t>(after)});
}

void Shrinker::ReportCounts() {
  Report(ShrinkStage::kFaults, reported_.faults, size_.faults);
  Report(ShrinkStage::kOperations, reported_.operations, size_.operations);
  reported_ = size_;
}

void Shrinker::ShortenTime() {
  // To where the last operation was that the witness names, but for those after the main phase; else by parts.
  const Duration whole = best_.time_limit;
  Duration seen;
  Duration answered;  // of those that took longer than what is left after the failure: faults may matter until then
  for (const TakenDecision& each : ItemsOf(best_, trial_, kOperation)) {
    const Duration at = Instant(each.decision.at) - trial_.main_start;
    if (!Names(trial_, each) || at >= whole) continue;
    seen = std::max(seen, at);
    const Duration until = Instant(AnsweredAt(each)) - trial_.main_start;
    if (until > at + kAfterFailure) answered = std::max(answered, until);
  }
  std::vector<Duration> limits;
  if (answered > seen) limits.push_back(answered + kAfterFailure);
  for (const int64_t part : {16, 8, 4, 2}) limits.push_back(Duration(whole.ns() / part));
  for (const Duration more : {kAfterFailure, Seconds(1), Seconds(3)}) limits.push_back(seen + more);
  // In milliseconds: what a person would type.
  for (Duration& limit : limits) limit = Milliseconds(limit.ns() / 1'000'000 + 1);
  std::sort(limits.begin(), limits.end());
  // Of few operations none can be spared; and where there is time for few runs, it is not for a lucky earlier failure.
  const bool ends_with_failure = size_.operations <= kLast || trials_->runs_left() < kFewRuns;
  const Duration least = ends_with_failure ? seen : Duration();
  std::erase_if(limits, [&](Duration limit) { return limit >= whole || limit < least; });
  if (limits.empty() || !Take(limits.size(), [&](size_t i) { return WithTime(best_, limits[i]); })) return;
  listener_.shrank({ShrinkStage::kTime, whole.ns(), best_.time_limit.ns()});
}

// Of `count` things few with which the run fails; `make` makes the run with those that remain. Where it does not, it
// may with chance drawn anew, which is tried `variations` times in all. Whether anything went.
bool Shrinker::MinimizeThings(size_t count, size_t variations,
                              const std::function<RunConfig(const RunConfig& base, const Remaining&)>& make) {
  RunConfig base = best_;
  const auto varied = [&](size_t variation) {
    return variation == 0 ? base : Anew(base, trial_, drawn_anew_ + variation);
  };
  const Remaining remaining =
      Minimize(AllOf(count), [&](size_t pieces, const std::function<Remaining(size_t)>& rest) -> std::optional<size_t> {
        const std::optional<size_t> found = trials_->First(
            pieces * variations, [&](size_t i) { return make(varied(i % variations), rest(i / variations)); },
            [&](const RunSummary& run) { return FailsLike(failure_, run); });
        if (!found.has_value()) return std::nullopt;
        base = varied(*found % variations);
        drawn_anew_ += variations;
        return *found / variations;
      });
  if (remaining.size() == count) return false;
  best_ = make(base, remaining);
  (void)Measure();
  return true;
}

void Shrinker::ShrinkFaults(size_t variations) {
  const RunConfig before = best_;
  const std::vector<size_t> removable = RemovableFaults(before);
  if (removable.empty()) return;
  MinimizeThings(removable.size(), variations, [&](const RunConfig& base, const Remaining& remaining) {
    std::vector<size_t> kept;
    for (const size_t i : remaining) kept.push_back(removable[i]);
    RunConfig config = base;
    config.faults = FaultsAt(before, kept);
    return config;
  });
  ReportCounts();
}

void Shrinker::ShrinkFaultSizes() {
  thresholds_.clear();
  // From the last to the first, because a size that has become small drops out of the list.
  for (size_t i = LargeSizesOf(best_).size(); i-- > 0 && !trials_->stopped();) {
    if (const std::vector<FaultSize> sizes = LargeSizesOf(best_); i < sizes.size()) ShrinkFaultSize(sizes[i]);
  }
  std::ranges::reverse(thresholds_);
}

void Shrinker::ShrinkFaultSize(FaultSize fault) {
  constexpr int64_t kPrecision = 32;  // the search ends within this fraction of the failing size
  constexpr Duration kSmallest = Milliseconds(100);
  const Duration whole = best_.time_limit;
  const size_t cuts = fault.kind == FaultSize::Kind::kLength && size_.operations > 0 ? 2 : 1;
  Duration passing;
  while (fault.size > kSmallest && fault.size - passing > fault.size / kPrecision) {
    // The threshold may be smaller by orders of magnitude.
    const Duration middle = passing * 8 < fault.size ? fault.size / 4 : (passing + fault.size) / 2;
    const Duration size = Milliseconds(middle.ns() / 1'000'000);
    if (Take(cuts, [&](size_t i) { return WithSize(best_, fault, size, static_cast<Cut>(i), trial_.main_start); })) {
      fault.size = size;
    } else if (trials_->stopped()) {
      break;
    } else {
      passing = size;
    }
  }
  if (passing > Duration()) thresholds_.push_back(ThresholdOf(best_, fault, passing));
  if (best_.time_limit != whole) listener_.shrank({ShrinkStage::kTime, whole.ns(), best_.time_limit.ns()});
}

// Each guess without faults and with them, over and over with other chance, as long as one of them fails.
void Shrinker::GuessOperations(bool thoroughly) {
  while (!trials_->stopped()) {
    const std::vector<std::vector<Decision>> guesses =
        Guesses(trial_, ItemsOf(best_, trial_, kOperation), thoroughly ? kLast : 0);
    const size_t ways = best_.faults.empty() ? 1 : 2;
    const size_t count = guesses.size() * ways;
    const RunConfig base = best_;
    const auto guess = [&](size_t i) {
      std::vector<Decision> operations = guesses[i % count / ways];
      const size_t variation = i / count;
      // Every other time they are invoked as soon as possible instead of at their own times: some failures need a
      // certain time, others many operations at once.
      if (variation % 2 == 1) {
        for (Decision& each : operations) each.value = 1;
      }
      RunConfig config = variation == 0 ? base : Anew(base, trial_, drawn_anew_ + variation);
      if (ways == 2 && i % ways == 0) config.faults.clear();
      return WithOverrides(config, kOperation, Kept(trial_, 0, kOperation, operations, AllOf(operations.size())));
    };
    if (count == 0) break;
    // Where a run takes seconds, there is no time to repeat the guesses.
    constexpr uint64_t kShare = 2;  // of the runs that there is time for
    const uint64_t affordable = std::clamp<uint64_t>(trials_->runs_left() / kShare / count, 1, kGuessVariations);
    const size_t variations = thoroughly ? kGuessVariations : affordable;
    if (!Take(count * variations, guess)) break;
    drawn_anew_ += variations;
    thoroughly = false;
  }
  ReportCounts();
}

void Shrinker::ShrinkOperations(size_t variations) {
  std::vector<Decision> decisions;
  for (const TakenDecision& each : ItemsOf(best_, trial_, kOperation)) decisions.push_back(each.decision);
  MinimizeItems({kOperation, ShrinkStage::kOperations, 0}, decisions, variations);
  ReportCounts();
}

void Shrinker::MinimizeItems(const Kind& kind, const std::vector<Decision>& items, size_t variations) {
  if (items.empty()) return;
  MinimizeThings(items.size(), variations, [&](const RunConfig& base, const Remaining& remaining) {
    return WithOverrides(base, kind.kind, Kept(trial_, kind.otherwise, kind.kind, items, remaining));
  });
}

void Shrinker::ShrinkNodes() {
  // The services of a stack have different jobs, and so do nodes that a workload program tells apart by name.
  const bool has_roles = WorkloadNodeOf(best_) != nullptr && (HasContainers(best_.nodes) || !best_.asked.empty());
  if (HasUsersTest(best_) || has_roles) return;
  const size_t before = size_.nodes;
  while (ServerNames(best_.nodes).size() > 1) {
    const size_t count = ServerNames(best_.nodes).size();
    if (!Take(count, [&](size_t i) { return WithoutNode(best_, best_.nodes[count - 1 - i].name); })) break;
  }
  Report(ShrinkStage::kNodes, before, size_.nodes);
}

void Shrinker::ShrinkClients() {
  constexpr uint32_t kMaxTried = 4;
  const uint32_t before = best_.concurrency;
  Take(std::min(before - 1, kMaxTried), [&](size_t i) {
    RunConfig config = best_;
    config.concurrency = static_cast<uint32_t>(i + 1);
    return config;
  });
  Report(ShrinkStage::kClients, before, best_.concurrency);
}

void Shrinker::ShrinkArguments() {
  const size_t before = CountNonzeroDraws(trial_);
  for (bool has_changed = true; has_changed;) {
    const std::vector<std::vector<Decision>> candidates = LowerDraws(trial_);
    has_changed = Take(candidates.size(), [&](size_t i) { return WithDraws(best_, candidates[i]); });
  }
  Report(ShrinkStage::kDraws, before, CountNonzeroDraws(trial_));
}

void Shrinker::ShrinkKind(const Kind& kind) {
  std::vector<Decision> items;
  for (const TakenDecision& each : ItemsOf(best_, trial_, kind.kind)) items.push_back(each.decision);
  MinimizeItems(kind, items, 1);
  Report(kind.stage, items.size(), ItemsOf(best_, trial_, kind.kind).size());
}

void Shrinker::ShrinkDelays() {
  const NetworkConfig& network = best_.network;
  std::vector<int64_t> constants = {network.latency.ns(), network.latency.ns() + network.jitter.ns() / 2,
                                    2 * network.latency.ns(), network.jitter.ns() / 2};
  std::erase(constants, 0);
  if (constants.empty()) return;
  const size_t before = ItemsOf(best_, trial_, kDelay).size();
  const auto constant = [&](size_t i) {
    return WithOverrides(best_, kDelay, Kept(trial_, constants[i], kDelay, {}, {}));
  };
  if (!Take(constants.size(), constant)) ShrinkKind({kDelay, ShrinkStage::kDelays, constants[0]});
  const size_t after = ItemsOf(best_, trial_, kDelay).size();
  if (after == 0) Report(ShrinkStage::kDelays, before, after);
}

}  // namespace gyre
