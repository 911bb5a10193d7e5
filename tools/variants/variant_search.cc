#include "tools/variants/variant_search.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/run/cores.h"
#include "tools/run/run_script.h"
#include "tools/search/changes.h"
#include "tools/search/listing_run.h"
#include "tools/variants/fault_kinds.h"
#include "tools/variants/waits.h"
#include "tools/variants/witness.h"

namespace gyre {
namespace {

constexpr char kOriginalRun[] = "the run before shrinking";
constexpr char kMovedPauseRun[] = "a run with a moved pause";

// Seconds of runs for all files with a FixProof.
constexpr double kWatchedVariantSeconds = 5;
constexpr double kWatchedSeedSeconds = 3;

Trials::Clock::time_point InSeconds(double seconds) {
  return Trials::Clock::now() + std::chrono::ceil<Trials::Clock::duration>(std::chrono::duration<double>(seconds));
}

// The deadline only guards against variants that hang, and against a hundred runs of a slow system.
Trials::Clock::time_point DeadlineOf(uint64_t count, const RunSummary& replay, const VariantSearchOptions& options) {
  constexpr double kMinSecondsPerRun = 3;
  constexpr double kDefaultSeconds = 120;
  const double each = std::max(kMinSecondsPerRun, 4 * replay.wall_seconds);
  const double all = static_cast<double>(count + 1) * each;
  return InSeconds(options.count.has_value() ? all : std::min(all, std::max(kDefaultSeconds, 10 * each)));
}

// A stored run has no script, and a seed file need not have one. Another seed would then change the operations.
RunConfig WithScript(RunConfig config) {
  if (config.script.has_value() || HasNode(config, &NodeTraits::is_standalone)) return config;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.needs_manifest = false;
  surroundings.records_script = true;
  const absl::StatusOr<RunResult> result = Run(config, surroundings);
  Unpin();
  return result.ok() ? WithRecordedScript(std::move(config), *result) : config;
}

// Variants that failed before the change come first.
std::vector<uint64_t> OrderOf(const SavedFailure& failure, size_t count) {
  std::vector<uint64_t> numbers = failure.failing;
  for (uint64_t number = 1; numbers.size() < count; ++number) {
    if (!std::ranges::binary_search(failure.failing, number)) numbers.push_back(number);
  }
  return numbers;
}

// A scenario has a few operations, which may give a checker nothing to check, and say nothing about availability.
bool IsTooShortToTell(const RunSummary& variant) {
  return variant.reason == ToString(EndReason::kCompleted) &&
         (variant.valid == Validity::kUnknown || variant.failure.anomaly == "availability");
}

// Faults can block the whole load of a seed, whatever the program does. The recovery check has then seen it work.
bool HadTooLittleToCheck(const RunSummary& unknown) {
  const auto is_met = [](const Obligation& each) {
    return each.state == Obligation::State::kMet || each.name == "history" || each.name == "operations";
  };
  return std::ranges::contains(unknown.obligations, "nodes", &Obligation::name) &&
         std::ranges::all_of(unknown.obligations, is_met);
}

// Applies what a passing run says about failures that its runner tolerates (TestList::tolerated).
void CheckTolerated(const Failure& saved, const std::vector<std::string>& tolerated, VariantSearch* search) {
  if (saved.test.empty()) return;
  if (TestList{tolerated}.HasRun(saved.listed_test.empty() ? saved.test : saved.listed_test)) {
    search->not_exercised = Concat("the test ", saved.test, " failed, but it is expected to fail or passed on a rerun");
  } else if (std::ranges::count(tolerated, "") > 0) {
    search->doubt = "a test passed only on a rerun, and the runner does not name it";
  }
}

class FailureSearch {
 public:
  // All are borrowed.
  FailureSearch(const RunConfig* config, const SavedFailure* saved, const RunSummary* replay,
                const VariantSearchOptions* options, VariantSearch* search)
      : config_(*config), saved_(*saved), replay_(*replay), options_(*options), search_(*search) {}

  // Returns whether a snapshot or a shared workload program may have changed a run.
  bool Run() {
    if (shares_starts_) maker_.ShareStarts();
    const std::unique_ptr<Trials> trials = MakeTrials(2 * count_);
    const bool follows = !saved_.cues.empty() || !saved_.messages.empty();
    if ((follows || is_command_) && !search_.uses_proof) plain_ = RunVariantZero(trials.get());
    RunRound(plain_, trials.get());
    if (has_missed_ && !search_.uses_proof && !is_decided() && !is_cut_short_) RunWithWaits();
    if (!is_decided() && !is_command_ && !search_.uses_proof && !options_.is_for_bisect) RunOtherFaults();
    if (!is_decided() && !is_command_ && options_.has_fresh_seeds) RunFreshSeeds();
    if (!is_decided() && !Interrupted()) Conclude();
    return starts_ != nullptr && (shares_starts_ || starts_->has_reused_program());
  }

 private:
  void Conclude() {
    search_.was_short_of_time = is_cut_short_ || (!is_command_ && options_.has_fresh_seeds &&
                                                  search_.fresh < options_.count.value_or(needed_seeds_));
    if (!search_.unknown.has_value() && search_.fresh_passed == 0) search_.unknown = blocked_;
    search_.not_exercised = WhyNotExercised();
    if (search_.doubt.empty()) search_.doubt = WhyWeak();
  }

  bool is_decided() const { return search_.same || search_.is_in_saved_test || !search_.not_exercised.empty(); }

  uint64_t CountOfVariants() const {
    const uint64_t needed = std::max(PassesNeeded(saved_), is_command_ ? needed_seeds_ : 0);
    if (!search_.uses_proof) return options_.count.value_or(needed);
    const double runs =
        kWatchedVariantSeconds / static_cast<double>(options_.fixed_files) / std::max(replay_.wall_seconds, 0.01);
    return std::clamp<uint64_t>(static_cast<uint64_t>(runs), 1, needed);
  }

  std::unique_ptr<Trials> MakeTrials(uint64_t runs) { return MakeTrials(DeadlineOf(runs, replay_, options_)); }
  std::unique_ptr<Trials> MakeTrials(Trials::Clock::time_point deadline) {
    auto trials = std::make_unique<Trials>(options_.pool, deadline);
    trials->describe = options_.describe;
    trials->ShareUnchecked(starts_);
    trials->progress = [this, own = trials.get(), before = search_.tried + search_.pauses.runs] {
      options_.progress(before + own->runs());
    };
    return trials;
  }

  // The variants run a second time if the changed program is too slow for a saved operation.
  void RunWithWaits() {
    constexpr uint64_t kRunsToFindWaits = 40;  // only sets the deadline
    const std::unique_ptr<Trials> trials = MakeTrials(2 * count_ + kRunsToFindWaits);
    if (plain_.empty()) plain_ = RunVariantZero(trials.get());
    const std::optional<Waits> waits =
        plain_.empty() ? std::nullopt : FindWaits(config_, plain_[0], maker_, trials.get());
    is_cut_short_ = !waits.has_value();
    if (is_cut_short_ || waits->empty()) return;
    passes_ = 0;
    for (const auto& [op, wait] : *waits) search_.wait = search_.wait + wait;
    unreached_.clear();
    maker_.set_waits(*waits);
    RunRound(RunVariantZero(trials.get()), trials.get());
  }

  std::vector<VariantRun> RunVariantZero(Trials* trials) { return RunVariants(maker_, {0}, nullptr, trials); }

  // Calibration cannot measure variant 0, which repeats the saved run on an unchanged program. So it is an `extra`,
  // whose pass does not count.
  void RunRound(std::vector<VariantRun> extra, Trials* trials) {
    // A variant that checks nothing is replaced, unless the user has set the number.
    const uint64_t limit = options_.count ? count_ - (is_command_ ? 0 : extra.size()) : 2 * count_;
    Tally(std::move(extra));
    const std::vector<uint64_t> order = OrderOf(saved_, limit);
    for (uint64_t next = 0; !is_decided() && next < limit && passes_ < count_ && !is_cut_short_;) {
      const auto from = order.begin() + static_cast<ptrdiff_t>(next);
      const uint64_t size = std::min(count_ - passes_, limit - next);
      std::vector<VariantRun> runs = RunVariants(maker_, {from, from + static_cast<ptrdiff_t>(size)}, &gate_, trials);
      is_cut_short_ = runs.size() < size && (runs.empty() || !gate_.IsIn(runs.back().summary));
      next += runs.size();
      passes_ += Tally(std::move(runs));
      if (search_.is_new) break;
    }
    error_.Update(trials->failure());
  }

  // Returns the number of passes.
  uint64_t Tally(std::vector<VariantRun> runs) {
    const uint64_t before = search_.passed;
    for (VariantRun& run : runs) {
      const bool is_original = is_command_ && run.number == 0;
      search_.has_original = search_.has_original || is_original;
      if (!is_original) run.number = ++search_.tried;
      run.name = is_original ? kOriginalRun : Concat("variant ", run.number);
      has_missed_ = has_missed_ || !run.missed.empty();
      if (!run.unreached.empty()) unreached_ = run.unreached;
      if (run.passes && !is_original) ++search_.passed;
      const FailureMatch match = gate_.Match(run.summary);
      if (is_command_ || match == FailureMatch::kSame || !IsTooShortToTell(run.summary)) Add(run, match);
    }
    return search_.passed - before;
  }

  void RunOtherFaults() {
    std::vector<RunConfig> configs = WithOtherFaults(plain_.empty() ? config_ : plain_[0].config);
    configs.resize(std::min<size_t>(configs.size(), count_));
    // These runs have the same seed, and so the same start.
    for (RunConfig& each : configs) {
      if (shares_starts_ && configs.size() > 1) each.start_seed = StartSeedOf(each);
    }
    const std::unique_ptr<Trials> trials = MakeTrials(configs.size());
    for (VariantRun& run : FreshSeeds().Run(configs, saved_.identity, {}, trials.get())) {
      ++search_.other_faults;
      run.name = "a variant with another kind of fault";
      const FailureMatch match = MatchOf(saved_.identity, run.summary, true);
      const bool has_problem = run.summary.valid != Validity::kValid && !IsTooShortToTell(run.summary);
      if (has_problem || match == FailureMatch::kSame) Add(run, match);
    }
    error_.Update(trials->failure());
  }

  void RunFreshSeeds() {
    constexpr double kLongestSearchSeconds = 900;  // only guards against a run that hangs
    const FreshSeeds::Budget usual =
        options_.is_for_proof ? FreshSeeds::Budget{5, 600, 600} : FreshSeeds::Budget{5, 120, 20};
    const double share = kWatchedSeedSeconds / static_cast<double>(options_.fixed_tests);
    const FreshSeeds::Budget budget = search_.uses_proof ? FreshSeeds::Budget{0, share, share}
                                      : options_.count   ? FreshSeeds::Budget()
                                                         : usual;
    const std::unique_ptr<Trials> trials =
        MakeTrials(options_.count ? Trials::Clock::time_point::max()
                                  : InSeconds(search_.uses_proof ? share : kLongestSearchSeconds));
    std::vector<RunConfig> configs = options_.runs_of_test(options_.count.value_or(needed_seeds_));
    if (search_.uses_proof) configs.erase(configs.begin());  // no other file shares the original run
    // Without a site, an older bug that needs another fault looks like the saved one.
    if (options_.is_for_bisect && SiteOf(saved_.identity).empty()) {
      for (RunConfig& each : configs) each = WithKindsOf(config_, std::move(each));
    }
    std::vector<RunConfig*> fresh;
    for (size_t i = search_.uses_proof ? 0 : 1; i < configs.size(); ++i) fresh.push_back(&configs[i]);
    if (shares_starts_) GroupByStart(fresh);
    for (VariantRun& run : options_.fresh_seeds->Run(configs, saved_.identity, budget, trials.get())) {
      const bool is_fresh = search_.uses_proof || std::exchange(search_.has_original, true);
      run.name = is_fresh ? Concat("fresh seed ", ToString(SeedOf(run.config))) : kOriginalRun;
      search_.fresh += is_fresh ? 1 : 0;
      search_.fresh_passed += is_fresh && run.passes ? 1 : 0;
      Add(run, MatchOf(saved_.identity, run.summary, true));
    }
    error_.Update(trials->failure());
  }

  void Add(const VariantRun& run, FailureMatch match) {
    if (match == FailureMatch::kSame) {
      if (Repeats(run)) search_.same = run;
    } else if (run.summary.valid == Validity::kInvalid) {
      AddOtherFailure(run, match);
    } else if (run.summary.valid == Validity::kValid) {
      witness_.Add(run.successes);
      CheckTolerated(saved_.identity, run.summary.failed_tests.tolerated, &search_);
      if (!search_.passing.has_value()) search_.passing = run;
    } else if (auto& first = HadTooLittleToCheck(run.summary) ? blocked_ : search_.unknown; !first.has_value()) {
      if (!options_.is_for_bisect) first = run;
    }
  }

  void AddOtherFailure(const VariantRun& run, FailureMatch match) {
    // Many commits of a history have other bugs, and git cannot bisect if it must skip them all.
    const std::string file = options_.is_for_bisect ? "" : options_.file_of(run.summary);
    const auto rank =
        std::pair(match == FailureMatch::kSameTest && file.empty(), !options_.is_for_bisect && file.empty());
    const bool tells_more = !search_.different || rank > std::pair(search_.is_in_saved_test, search_.is_new);
    const bool is_first_of_file = !file.empty() && !search_.known.contains(file);
    if (!(tells_more || is_first_of_file) || !Repeats(run)) return;
    if (is_first_of_file) search_.known.emplace(file, run);
    if (!tells_more) return;
    search_.different = run;
    std::tie(search_.is_in_saved_test, search_.is_new) = rank;
  }

  // If the failure does not repeat as `gyre replay` would run it, gyre has no run to show.
  bool Repeats(const VariantRun& run) {
    if (!run.needs_rerun) return true;
    const auto fails = [&](const Trial& trial) {
      return MatchOf(run.summary.failure, trial.summary) == FailureMatch::kSame;
    };
    const Trials::Clock::time_point deadline = InSeconds(60 + 10 * (run.summary.wall_seconds + replay_.wall_seconds));
    Trials plain(options_.pool, deadline);
    plain.describe = options_.describe;
    const bool repeats = plain.First(1, [&](size_t) { return run.config; }, fails).has_value();
    has_unrepeated_ = has_unrepeated_ || !repeats;
    return repeats;
  }

  std::string WhyNotExercised() {
    if (!error_.ok()) return Concat("a run could not be made (", error_.message(), ")");
    if (has_unrepeated_) return "a variant failed, but its replay did not";
    if (const std::string& test = saved_.identity.listed_test; !saved_.identity.test.empty()) {
      const TestList list = test.empty() ? TestList() : RunAndListTests(config_).tests;
      CheckTolerated(saved_.identity, list.tolerated, &search_);
      if (!search_.not_exercised.empty()) return search_.not_exercised;
      if (list.empty()) search_.doubt = Concat("the test runner does not show whether ", saved_.identity.test, " ran");
      if (!list.empty() && !list.HasRun(test)) {
        return Concat("the test ", saved_.identity.test,
                      TestList{list.skipped}.HasRun(test) ? " was skipped" : " did not run");
      }
    }
    if (!unreached_.empty() && 2 * passes_ < std::min(count_, search_.tried)) {
      return Concat(unreached_,
                    " refused every connection after its restart, so the test did not check the restarted node");
    }
    if (!search_.passing.has_value()) return "no other run was valid";
    if (std::string missing = witness_.Missing(); !missing.empty() || options_.is_for_bisect) return missing;
    if (const auto& run = search_.unknown) return Concat(run->name, " is unknown (", NameOf(run->summary.failure), ")");
    const bool needs_fresh = !is_command_ && options_.has_fresh_seeds && !search_.uses_proof;
    return needs_fresh && search_.fresh == 0 && !search_.different ? "no fresh seed finished in time" : "";
  }

  std::string WhyWeak() const {
    const uint64_t seeds = is_command_ ? search_.passed : search_.fresh_passed;
    if (search_.different.has_value()) return kMayBeHidden;
    if (is_cut_short_) return "time ran out";
    if (search_.uses_proof) return saved_.fixed->is_weak ? "the recorded proof of the fix is weak" : "";
    if (seeds < FreshSeedsNeeded(config_.found_by, 1))
      return Concat("it rests on ", Counted(seeds, "passing seed"), ", and gyre aims for ", needed_seeds_);
    return "";
  }

  const RunConfig& config_;
  const SavedFailure& saved_;
  const RunSummary& replay_;
  const VariantSearchOptions& options_;
  VariantSearch& search_;
  const bool is_command_ = HasNode(config_, &NodeTraits::takes_aimed_pauses);  // its variants are fresh seeds
  const uint64_t needed_seeds_ = FreshSeedsNeeded(config_.found_by);
  const uint64_t count_ = CountOfVariants();
  const FailureGate gate_ = GateOf(saved_);
  const bool shares_starts_ = options_.may_share && replay_.has_costly_start && !is_command_;
  const std::shared_ptr<StartCache> starts_ = options_.may_share ? std::make_shared<StartCache>() : nullptr;
  VariantMaker maker_{&config_, &saved_};
  WitnessCheck witness_{saved_.identity, config_};
  // The first run that had too little to check. It counts only if no fresh seed passes.
  std::optional<VariantRun> blocked_;
  std::vector<VariantRun> plain_;  // variant 0 without waits, if it has run
  uint64_t passes_ = 0;            // of the last round
  std::string unreached_;          // as in VariantRun, from the last round
  bool has_missed_ = false;        // a variant has missed a saved operation
  bool has_unrepeated_ = false;    // a run failed, but its plain rerun did not
  bool is_cut_short_ = false;
  absl::Status error_;
};

VariantSearch SearchOnce(const Recorded& recorded, RunConfig config, const RunSummary& replay,
                         const VariantSearchOptions& options, bool uses_proof) {
  constexpr uint64_t kRunsToMovePauses = 24;  // only sets the deadline
  constexpr size_t kWatchedPauses = 2;
  VariantSearch search;
  search.uses_proof = uses_proof;
  CheckTolerated(recorded.failure->identity, replay.failed_tests.tolerated, &search);
  if (!search.not_exercised.empty()) return search;
  if (options.count == 0) {
    search.doubt = "one run can pass although the bug is still there";
    return search;
  }
  Unpin();
  Trials trials(options.pool, DeadlineOf(kRunsToMovePauses, replay, options));
  trials.describe = options.describe;
  trials.progress = [&] { options.progress(trials.runs()); };
  const auto is_new = [&](const RunSummary& run) {
    return !options.is_for_bisect && run.valid == Validity::kInvalid && options.file_of(run).empty();
  };
  search.pauses = SearchMovedPauses(recorded.record, config, GateOf(*recorded.failure), is_new,
                                    uses_proof ? kWatchedPauses : SIZE_MAX, &trials);
  if (search.pauses.failing.has_value()) {
    search.same = {.summary = search.pauses.summary, .config = *search.pauses.failing, .name = kMovedPauseRun};
    return search;
  }
  if (search.pauses.other.has_value()) {
    search.different = {.summary = search.pauses.summary, .config = *search.pauses.other, .name = kMovedPauseRun};
    search.is_new = true;
  }
  CheckTolerated(recorded.failure->identity, search.pauses.tolerated, &search);
  config = WithScript(std::move(config));
  const VariantSearch before = search;
  const bool has_shared = FailureSearch(&config, &*recorded.failure, &replay, &options, &search).Run();
  if (!has_shared || search.not_exercised.empty() || search.is_new || uses_proof) return search;
  // An inexact copy must not keep a real fix from passing.
  FreshSeeds own_seeds;
  VariantSearchOptions alone = options;
  alone.may_share = false;
  alone.fresh_seeds = &own_seeds;
  search = before;
  FailureSearch(&config, &*recorded.failure, &replay, &alone, &search).Run();
  return search;
}

}  // namespace

VariantSearch SearchVariants(const Recorded& recorded, const RunConfig& config, const RunSummary& replay,
                             const VariantSearchOptions& options) {
  CHECK(recorded.failure.has_value());
  if (recorded.failure->fixed && !options.is_for_proof && !options.count && !options.is_for_bisect) {
    VariantSearch search = SearchOnce(recorded, config, replay, options, true);
    // A few runs may miss an operation that still works.
    if (search.not_exercised.empty() || search.is_new) return search;
  }
  return SearchOnce(recorded, config, replay, options, false);
}

}  // namespace gyre
