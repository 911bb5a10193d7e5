#include "tools/search/shrinker.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "tools/search/changes.h"
#include "tools/search/passes.h"

namespace gyre {

struct Shrinker::Pass {
  enum Trait : uint8_t {
    kRepeats = 1,      // whenever another pass has removed something; otherwise it runs once in each round
    kWaits = 2,        // until no further round follows
    kIsFinal = 4,      // it runs once, after the last round
    kForCommands = 8,  // it also applies to `gyre run`
    kIsInert = 16,     // its success helps no other pass
    kIsEarly = 32,     // it runs only in the first round
  };
  const char* name;
  void (*run)(Shrinker& shrinker);
  int traits = 0;
};

namespace {

struct Round {
  size_t seeds;   // for each candidate that may shift later events
  size_t enough;  // another round follows if more operations and faults remain
};
constexpr Round kRounds[] = {{1, 3}, {3, 5}, {8, SIZE_MAX}};
constexpr size_t kPatience = 8;  // candidates, for each seed of the round

RunSize SizeOf(const RunConfig& config, const Trial& trial) {
  const auto count = [&](std::string_view kind) { return ItemsOf(config, trial, kind).size(); };
  return {.operations = trial.summary.operations,
          .faults = static_cast<size_t>(std::ranges::count_if(config.faults, IsBeginning)),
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
          .draws = NonzeroDrawsOf(config, trial).size(),
          .time = config.time_limit};
}

// The start of the run stays the same. The reseed goes first, so that overrides of a whole kind still apply.
RunConfig WithMainSeed(RunConfig config, Instant main_start, uint64_t seed) {
  std::erase_if(config.overrides,
                [&](const Decision& each) { return each.kind == "reseed" && each.at == main_start.ns(); });
  config.overrides.insert(config.overrides.begin(), {"reseed", "", static_cast<int64_t>(seed), main_start.ns()});
  return config;
}

}  // namespace

absl::Status Shrinker::Begin(const RunSummary* recorded, const std::string& test) {
  absl::StatusOr<Trial> trial = trials_->Required(best_);
  if (!trial.ok()) return trial.status();
  if (absl::Status status = CheckSearchable(recorded, trial->summary, "shrink"); !status.ok()) return status;
  given_ = best_;
  failure_ = FailureGate::Of(trial->summary, test);
  Accept(best_, *std::move(trial));
  original_size_ = size_;
  if (HasNode(best_, &NodeTraits::is_standalone)) return absl::OkStatus();
  // A candidate that sends ever more messages is useless.
  best_.max_messages = std::min(best_.max_messages, 2 * (trial_.summary.messages + trial_.summary.packets) + 1000);
  // The operations of the recovery check cannot be removed, so they must not become the witness.
  const bool shows_earlier = trial_.witness.operations.empty() ? shows_in_main_phase() : !trial_.summary.in_recovery;
  if (shows_earlier) best_.recover_within = Duration();
  return absl::OkStatus();
}

RunConfig Shrinker::Result() const {
  RunConfig result = best_;
  result.max_messages = given_.max_messages;
  result.init_timeout = given_.init_timeout;
  result.recover_within = given_.recover_within;
  result.converge_within = given_.converge_within;
  return result;
}

void Shrinker::Shrink() {
  using enum Pass::Trait;
  std::vector<Pass> passes = {
      {"aimed hang-up", AimHangUp, kIsEarly},
      {"witness", TryWitness},
      {"aimed fault", AimFault, kIsEarly},
      {"time", ShortenTime, kRepeats | kIsInert},
      {"nodes", RemoveNodes, kWaits},
      {"calm network", CalmNetwork},
      {"faults", RemoveFaults, kRepeats},
      {"operations", RemoveOperations, kRepeats},
      {"decisions", RemoveDecisions, kRepeats | kWaits},
      {"delays", RemoveDelays, kRepeats | kWaits},
      {"longest pause", TryLongestPauses, kForCommands},
      {"pauses", RemovePauses, kRepeats | kForCommands},
      {"pause sites", RemovePauseSites, kForCommands},
      {"single pause", TrySinglePauses, kForCommands},
      {"retries", RemoveRetries, kIsFinal},
      {"clients", RemoveClients, kIsFinal},
      {"draws", LowerDraws, kIsFinal},
      {"thresholds", FindThresholds, kIsFinal},
      {"pause lengths", ShortenPauses, kIsFinal | kForCommands},
  };
  const bool is_standalone = HasNode(best_, &NodeTraits::is_standalone);
  std::erase_if(passes, [&](const Pass& pass) { return is_standalone && (pass.traits & kForCommands) == 0; });
  for (const Round& round : kRounds) {
    seeds_ = round.seeds;
    const auto is_last = [&] { return size_.operations + size_.faults <= round.enough || !HasFreeDecisions(); };
    // `changes` counts the successful passes, and `seen` has that count from the last time that each pass ran.
    std::vector<std::optional<size_t>> seen(passes.size());
    for (size_t changes = 0, i = 0, idle = 0; idle < passes.size(); i = (i + 1) % passes.size(), ++idle) {
      const int traits = passes[i].traits;
      const bool waits = (traits & kWaits) != 0 && !is_last();
      is_repeated_ = seen[i].has_value();
      const bool is_done = seen[i] == changes || (is_repeated_ && (traits & kRepeats) == 0);
      if (waits || is_done || (traits & kIsFinal) != 0) continue;
      if (RunPass(passes[i]) && (traits & kIsInert) == 0) ++changes;
      seen[i] = changes;
      idle = 0;
    }
    if (is_last()) break;
    std::erase_if(passes, [](const Pass& pass) { return (pass.traits & kIsEarly) != 0; });
  }
  seeds_ = 1;
  for (const Pass& pass : passes) {
    if ((pass.traits & kIsFinal) != 0) RunPass(pass);
  }
  is_finished_ = !stopped();
}

// Returns whether the pass has changed the best run.
bool Shrinker::RunPass(const Pass& pass) {
  if (stopped()) return false;
  const RunSize before = size_;
  const uint64_t runs = trials_->runs();
  const uint64_t accepted = accepted_;
  pass.run(*this);
  auto tally = std::ranges::find(tallies_, pass.name, &PassTally::name);
  if (tally == tallies_.end()) tally = tallies_.insert(tally, {pass.name});
  tally->runs += trials_->runs() - runs;
  tally->successes += accepted_ - accepted;
  after_pass(before);
  return accepted_ > accepted;
}

bool Shrinker::shows_in_main_phase() const {
  const Instant end = trial_.main_start + best_.time_limit;
  if (trial_.witness.operations.empty()) return trial_.witness.shown < end;
  return !failure_.needs_final && std::ranges::none_of(trial_.witness.operations, [&](int64_t position) {
    return (*trial_.history)[static_cast<size_t>(position)].final;
  });
}

// Whether another seed would change the main phase.
bool Shrinker::HasFreeDecisions() const {
  std::set<std::string_view> fixed;
  for (const Decision& each : best_.overrides) {
    if (each.key == kAnyKey) fixed.insert(each.kind);
  }
  return std::ranges::any_of(trial_.decisions, [&](const TakenDecision& taken) {
    return IsChance(taken.decision) && Instant(taken.decision.at) >= trial_.main_start &&
           !fixed.contains(taken.decision.kind);
  });
}

void Shrinker::Accept(RunConfig config, Trial trial) {
  best_ = std::move(config);
  trial_ = std::move(trial);
  size_ = SizeOf(best_, trial_);
  ++accepted_;
  trials_->ReserveTimeFor(trial_.summary);
}

std::optional<size_t> Shrinker::Try(size_t count, Trials::Make make) {
  std::optional<Trials::Numbered> found = trials_->FirstWith(failure_, count, make);
  if (!found.has_value()) return std::nullopt;
  const bool starts_differently = trial_.is_restored && !found->trial.is_restored;
  Accept(make(found->number), std::move(found->trial));
  if (starts_differently) trial_.is_restored = Observe(best_).is_restored;
  return found->number;
}

bool Shrinker::Try(const RunConfig& config) {
  return Try(1, [&](size_t) { return config; }).has_value();
}

std::optional<size_t> Shrinker::TryWithSeeds(size_t count, Trials::Make make) {
  const size_t seeds = HasFreeDecisions() ? seeds_ : 1;
  const uint64_t first_seed = accepted_ * std::rbegin(kRounds)->seeds;
  const std::optional<size_t> found = Try(count * seeds, [&](size_t i) {
    return i % seeds == 0 ? make(i / seeds) : WithMainSeed(make(i / seeds), trial_.main_start, first_seed + i % seeds);
  });
  return found.has_value() ? std::optional(*found / seeds) : std::nullopt;
}

void Shrinker::RemoveIndexes(std::vector<double> need, absl::FunctionRef<RunConfig(const Remaining&)> keep) {
  // A few items that were needed before are tried one by one, unless they are almost certainly needed.
  for (double& each : need) each = !is_repeated_ || need.size() > kFewItems ? each : each > 0.5 ? 1 : 0.5;
  const auto first_failing = [&](size_t count, const std::function<Remaining(size_t)>& make) {
    return TryWithSeeds(count, [&](size_t i) { return keep(make(i)); });
  };
  // Without free decisions, a candidate passes because it lacks something, and no later round follows.
  const bool is_stable = !HasFreeDecisions() && size_.delays + size_.pauses == 0;
  Minimize(std::move(need), first_failing, kPatience * (is_stable ? std::rbegin(kRounds)->seeds : seeds_));
}

}  // namespace gyre
