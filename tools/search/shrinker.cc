#include "tools/search/shrinker.h"

#include <algorithm>
#include <bit>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "sim/clients/recovery.h"
#include "sim/net/hang_ups.h"
#include "tools/run/figures.h"
#include "tools/run/start_crash.h"
#include "tools/run/thread_schedule.h"
#include "tools/search/changes.h"
#include "tools/search/passes.h"

namespace gyre {

struct Shrinker::Pass {
  const char* name;
  void (*run)(Shrinker& shrinker);
};

namespace {

constexpr uint64_t kEventsOfStart = 1000;  // starting or restoring a run costs about as much
constexpr size_t kSmallEnough = 6;         // operations and faults; no window is tried for such a run

size_t StepCountOf(const RunSize& size) { return size.operations + size.faults; }

// The order of runs, most significant first. Until a run has a constant delay, the number of its delays means nothing.
auto RankOf(const RunConfig& config, const RunSize& size) {
  const size_t others =
      size.losses + size.duplicates + size.stale_reads + size.switches + size.disk_losses + size.hang_ups;
  const bool is_random = size.delays > 0 && !DefaultOf(config, kDelay).has_value();
  return std::tuple(StepCountOf(size), size.nodes, is_random, size.pauses, others, is_random ? 0 : size.delays);
}

RunSize SizeOf(const RunConfig& config, const Trial& trial) {
  const auto count = [&](std::string_view kind) { return ItemsOf(config, trial, kind).size(); };
  // A trial injects its own faults. The history has two entries for each beginning and each end.
  const auto of_trials =
      config.has_trials && trial.history ? std::ranges::count(trial.history->ops(), kNemesis, &Op::process) / 4 : 0;
  // A final phase that must stay whole counts as the one operation that shows the failure, or as none.
  const auto is_final_call = [](const Op& op) { return op.final && op.type == OpType::kInvoke; };
  const auto fixed = trial.needs_final_phase ? std::ranges::count_if(trial.history->ops(), is_final_call) : 0;
  const auto is_final = [&](int64_t at) { return (*trial.history)[static_cast<size_t>(at)].final; };
  const size_t shown = fixed > 0 && std::ranges::any_of(trial.witness.operations, is_final) ? 1 : 0;
  const size_t operations = trial.summary.operations - static_cast<size_t>(fixed) + shown;
  return {.operations = config.has_trials ? CountStepsOfTrials(trial) : operations,
          .faults = static_cast<size_t>(std::ranges::count_if(config.faults, IsBeginning) + of_trials) +
                    (StartCrashOf(config).has_value() ? 1 : 0),
          .fault_acts = config.faults.size(),
          .nodes = ServerNames(config.nodes).size(),
          .clients = config.concurrency,
          .losses = count("loss"),
          .duplicates = count("duplicate"),
          .delays = count(kDelay),
          .stale_reads = count("service"),
          .switches = count("thread"),
          .pauses = PausesIn(trial).size(),
          .disk_losses = count("disk"),
          .hang_ups = count(kHangUpKind),
          .time = config.time_limit,
          .has_own_client = HasNode(config, &NodeTraits::paces_itself)};
}

// Replaces the tape by overrides with the same effect, and drops the overrides of removed messages and operations.
RunConfig WithoutTape(RunConfig config, const Trial& trial) {
  const bool has_tape = config.candidate.tape != nullptr;
  const std::optional<int64_t> constant = DefaultOf(config, kDelay);
  std::set<std::string_view> used;
  std::vector<Decision> taped;
  for (const TakenDecision& taken : trial.decisions) {
    const Decision& decision = taken.decision;
    if (!has_tape || !IsOfMessage(decision) || Instant(decision.at) < trial.main_start) {
      used.insert(decision.key);
    } else if (decision.kind != kDelay || decision.value != constant) {
      taped.push_back(decision);
    }
  }
  std::erase_if(config.overrides, [&](const Decision& each) {
    const bool may_be_stale = IsOfMessage(each) || each.kind == kOperationKind || each.kind == kClientKind;
    return may_be_stale && each.key != kAnyKey && !used.contains(each.key);
  });
  for (const auto& [kind, chance] : {std::pair("loss", config.network.loss), {"duplicate", config.network.duplicate}}) {
    if (has_tape && chance.num > 0 && DefaultOf(config, kind) != 0) config.overrides.push_back({kind, kAnyKey, 0, 0});
  }
  config.overrides.insert(config.overrides.end(), taped.begin(), taped.end());
  return config;
}

// The pause of a removed operation would otherwise apply to an operation that moves to its time.
RunConfig WithoutUnusedPauses(RunConfig config, const Trial& trial) {
  std::set<std::string_view> used;
  for (const TakenDecision& taken : trial.decisions) {
    if (taken.decision.kind == kPauseKind) used.insert(taken.decision.key);
  }
  std::erase_if(config.overrides,
                [&](const Decision& each) { return BriefPauseKeyOf(config, each) && !used.contains(each.key); });
  return config;
}

}  // namespace

absl::Status Shrinker::Begin(const RunSummary* recorded, const std::optional<FailureGate>& wanted) {
  absl::StatusOr<Trial> trial = trials_->RequiredWithScript(best_);
  if (!trial.ok()) return trial.status();
  if (absl::Status status = CheckSearchable(recorded, trial->summary, "shrink"); !status.ok()) return status;
  if (wanted && !wanted->IsIn(trial->summary)) return absl::AbortedError("The run now fails differently.");
  given_ = best_;
  failure_ = wanted.value_or(FailureGate::Of(trial->summary));
  // A figure belongs to the whole run. With fewer operations, a correct node can exceed its limit too.
  is_finished_ = failure_.failure.anomaly == kLimitExceeded;
  if (keeps_subject) failure_.failure.witness.clear();
  if (IsCertainAnomaly(failure_.failure.anomaly) && !HasUsersTest(best_)) failure_ = failure_.AtAnyTime();
  // The recovery check could take the place of the operations that stall a node, but a report must show them.
  failure_.needs_load = failure_.failure.anomaly == kNoRecovery && !trial->summary.in_recovery;
  Accept(best_, *std::move(trial));
  original_size_ = size_;
  const auto first = std::ranges::find_if(
      steps_, [](const RunStep& step) { return step.is_main_operation() && step.outcome == OpType::kOk; });
  if (first != steps_.end()) ready_ = first->from;
  if (HasNode(best_, &NodeTraits::is_standalone)) return absl::OkStatus();
  if (best_.script.has_value()) best_.fails_fast = false;  // the script has the early end
  // The last faults end with the last operation. Its removal must not move that time.
  for (const RunStep& step : best_.script && !shows_in_main_phase() ? steps_ : Steps()) {
    if (step.is_main_operation()) best_.time_limit = std::max(best_.time_limit, step.to);
  }
  // The operations of the recovery check cannot be removed, so they must not become the witness.
  const Failure& failure = failure_.failure;
  const bool knows_phase =
      !trial_.witness.operations.empty() || (failure.anomaly == "invariant-violated" && failure.events.empty());
  best_.candidate.skips_recovery_check = knows_phase ? !trial_.summary.in_recovery : shows_in_main_phase();
  return absl::OkStatus();
}

RunConfig Shrinker::Result() const {
  RunConfig result = WithoutTape(tried_, trial_);
  result.candidate = {};
  result.init_timeout = given_.init_timeout;
  result.converge_within = given_.converge_within;
  return result;
}

void Shrinker::Shrink() {
  if (failure_.failure.anomaly == kLimitExceeded) return;
  const auto once = [&](const std::vector<Pass>& passes) {
    for (const Pass& pass : passes) RunPass(pass);
  };
  const Pass steps = {"steps", RemoveSteps};
  const Pass calm = {"calm network", CalmNetwork};
  const Pass no_pauses = {"no pauses", DropPauseSchedule};
  const Pass start_crash = {"start crash", DropStartCrash};
  const bool is_command = HasNode(best_, &NodeTraits::is_standalone);
  const bool has_steps = !is_command && !best_.has_trials;
  if (best_.has_trials) {
    const Pass last = {"last trial", KeepLastTrial};
    once({last, start_crash, no_pauses, {"pinned pauses", PinBriefPauses}, {"overlap pauses", KeepPausesOfPair}, last});
    if (steps_.size() > 1) RunPass(steps);
    once({{"gaps", CloseGaps}, calm, {"brief pauses", RemoveBriefPauses}, {"trial", SimplifyTrial}, calm});
    has_minimal_faults = size_.faults <= 1;
  }
  if (has_steps) {
    // A long outage after the failure would make each candidate expensive.
    const bool is_slow = trial_.is_expensive;
    if (is_slow || (shows_in_main_phase() && best_.time_limit > shown() + Seconds(30))) RunPass({"time", ShortenTime});
    // These candidates are shorter than the run, and so are all later ones if they fail.
    if (is_slow && size_.pauses == 0) RunPass({"witness", TryWitness});
    if (is_slow) RunPass({"early end", EndEarly});
    once({{"long outage", CutLongOutage},
          start_crash,
          no_pauses,
          {"pinned pauses", PinBriefPauses},
          {"aimed hang-up", AimHangUp},
          {"witness", TryWitness},
          {"time", ShortenTime},
          {"early end", EndEarly},
          {"aimed fault", AimFault}});
    Repeat({{"classes", RemoveClasses},
            {"prefix", RemovePrefix},
            {"suffix", RemoveSuffix},
            {"gaps", CloseGaps},
            calm,
            steps});
    const auto before = RankOf(best_, size_);
    once({start_crash,
          no_pauses,
          {"brief pauses", RemoveBriefPauses},
          {"nodes", RemoveNodes},
          {"decisions", RemoveDecisions},
          {"delays", RemoveDelays}});
    if (RankOf(best_, size_) < before) Repeat({steps, calm});
  }
  if (is_command) once({{"properties", ResetProperties}});
  once({{"longest pause", TryLongestPauses}, {"pauses", RemovePauses}});
  const size_t machine = MachineOf(trial_).size();
  if (machine > 0) once({{"machine", ResetMachine}});
  if (MachineOf(trial_).size() < machine && size_.pauses > 1) once({{"pauses", RemovePauses}});
  const size_t pauses = size_.pauses;
  once({{"pause sites", RemovePauseSites}, {"single pause", TrySinglePauses}});
  if (size_.pauses < pauses) once({{"pauses", RemovePauses}});
  if (!MachineOf(trial_).empty()) once({{"machine", ResetMachine}});
  if (has_steps) {
    once({{"simpler faults", SimplifyFaults}, {"arguments", LowerArguments},
          {"thresholds", FindThresholds}, {"overlaps", SeparateFaults}, {"round times", SeparateAndRound},
          {"clients", RemoveClients}, no_pauses});
    // These passes can make an earlier operation show the failure.
    if (!steps_.empty() && !trial_.witness.operations.empty() && steps_.back().from > shown()) {
      once({{"time", ShortenTime}, steps});
    }
  }
  once({{"pause lengths", ShortenPauses}});
  is_finished_ = !stopped();
}

// Runs the passes until none makes the run smaller. While the run is large, half the cost of each miss goes to windows.
// Windows also get a last budget before the search gives up.
void Shrinker::Repeat(const std::vector<Pass>& passes) {
  const auto tries_windows = [&](uint64_t budget) {
    const uint64_t before = wasted_;
    window_budget += budget;
    const bool has_hit = StepCountOf(size_) > kSmallEnough && RunPass({"windows", MoveWindows});
    window_budget = has_hit ? 0 : window_budget - std::min(window_budget, wasted_ - before);
    return has_hit;
  };
  const auto is_readable = [&] { return size_.operations <= kFewOperations && size_.faults <= kFewFaults; };
  for (size_t i = 0, idle = 0; !stopped();) {
    RunPass({"time", ShortenTime});
    const auto rank = RankOf(best_, size_);
    const uint64_t before = wasted_;
    RunPass(passes[i]);
    idle = RankOf(best_, size_) < rank ? 1 : idle + 1;
    i = (i + 1) % passes.size();
    const bool is_stuck = idle == passes.size();
    const uint64_t last_tries = (is_readable() ? 12 : 150) * (kEventsOfStart + trial_.events);
    if ((is_stuck || (idle > 1 && !is_readable())) && tries_windows(is_stuck ? last_tries : (wasted_ - before) / 2)) {
      i = idle = 0;
    } else if (is_stuck) {
      return;
    }
  }
}

// Returns whether the pass has changed the best run.
bool Shrinker::RunPass(const Pass& pass) {
  if (stopped()) return false;
  const uint64_t runs = trials_->runs();
  const uint64_t accepted = accepted_;
  auto tally = std::ranges::find(tallies_, pass.name, &PassTally::name);
  is_repeated_ = tally != tallies_.end();
  if (!is_repeated_) tally = tallies_.insert(tally, {pass.name});
  pass.run(*this);
  tally->runs += trials_->runs() - runs;
  tally->successes += accepted_ - accepted;
  return accepted_ > accepted;
}

bool Shrinker::shows_in_main_phase() const {
  const Instant end = trial_.main_start + best_.time_limit;
  if (trial_.witness.operations.empty()) return trial_.witness.shown < end;
  return !failure_.needs_final && std::ranges::none_of(trial_.witness.operations, [&](int64_t position) {
    const Op& op = (*trial_.history)[static_cast<size_t>(position)];
    return op.final || op.recovery;
  });
}

void Shrinker::Accept(RunConfig config, Trial trial) {
  tried_ = WithoutUnusedPauses(std::move(config), trial);
  trial_ = std::move(trial);
  best_ = trial_.scripted == nullptr ? tried_ : *trial_.scripted;
  size_ = SizeOf(tried_, trial_);
  ++accepted_;
  trials_->ReserveTimeFor(trial_.summary);
  if (HasNode(best_, &NodeTraits::is_standalone)) return;
  steps_ = StepsOf(best_, trial_);
  best_ = WithSteps(std::move(best_), trial_, steps_);
  // Equal candidates on a calm network share their result.
  const bool is_calm = size_.delays + size_.losses + size_.duplicates == 0;
  best_.candidate.tape = is_calm ? std::make_shared<DelayTape>() : trial_.tape;
}

bool Shrinker::IsLarger(const RunConfig& config, const Trial& trial) const {
  const RunSize size = SizeOf(config, trial);
  if (HasNode(config, &NodeTraits::is_standalone)) return size.pauses > size_.pauses;
  return RankOf(config, size) > RankOf(tried_, size_) || size.operations > original_size_.operations;
}

// A candidate that does much more work than the best run is useless, such as a cluster that retries its setup forever.
RunConfig Shrinker::Bounded(RunConfig candidate) const {
  if (HasNode(candidate, &NodeTraits::is_standalone)) return candidate;
  if (trial_.needs_final_phase) candidate.converge_within = given_.converge_within;
  const bool starts_anew = candidate.nodes.size() < best_.nodes.size() && trial_.summary.packets > 0;
  candidate.candidate.max_events =
      starts_anew ? trial_.events + kEventsOfStart : std::bit_ceil(2 * trial_.events + 10 * kEventsOfStart);
  return candidate;
}

std::optional<size_t> Shrinker::Try(size_t count, Trials::Make make, const MissListener& on_miss) {
  std::map<size_t, Trial> results;
  std::optional<size_t> found;
  const auto receive = [&](size_t number, const Trial& trial) {
    results[number] = trial;
    if (failure_.IsIn(trial.summary) && !IsLarger(make(number), trial)) found = number;
    return found == number;
  };
  trials_->RunEach(
      count, [&](size_t i) { return Bounded(make(i)); }, {.wants_details = true, .only_for = &failure_}, receive);
  for (const auto& [number, trial] : results) {
    if (number == found) break;
    wasted_ += kEventsOfStart + trial.events;
    if (on_miss) on_miss(number, trial);
  }
  if (!found.has_value()) return std::nullopt;
  const bool starts_differently =
      (trial_.is_restored && !results[*found].is_restored) || best_.start_crash != make(*found).start_crash;
  Accept(Bounded(make(*found)), std::move(results[*found]));
  if (starts_differently) trial_.is_restored = Observe(tried_).is_restored;
  return found;
}

std::optional<size_t> Shrinker::TryAll(const std::vector<RunConfig>& candidates) {
  return Try(candidates.size(), [&](size_t i) { return candidates[i]; });
}

void Shrinker::Adopt(const RunConfig& config) {
  absl::StatusOr<Trial> trial = trials_->Required(config);
  if (trial.ok() && failure_.IsIn(trial->summary)) Accept(config, *std::move(trial));
}

bool Shrinker::RemoveIndexes(std::vector<double> need, size_t limit,
                             absl::FunctionRef<RunConfig(const Remaining&)> keep) {
  // A few items that were needed before are tried one by one, unless they are almost certainly needed.
  for (double& each : need) each = !is_repeated_ || need.size() > kFewItems ? each : each > 0.5 ? 1 : 0.5;
  bool is_cut_short = false;
  const auto first_failing = [&](size_t count, const std::function<Remaining(size_t)>& make) {
    const std::optional<size_t> found = Try(std::min(count, limit), [&](size_t i) { return keep(make(i)); });
    is_cut_short |= !found.has_value() && limit < count;
    limit -= std::min(limit, found.has_value() ? *found + 1 : count);
    return found;
  };
  // Without random timing, a candidate passes only because it lacks something, so each miss is informative.
  const bool is_stable = size_.delays + size_.pauses + size_.switches == 0;
  const Remaining left = Minimize(std::move(need), first_failing, is_stable ? 32 : 8);
  return !is_cut_short && !stopped() && left.size() <= kFewItems;
}

}  // namespace gyre
