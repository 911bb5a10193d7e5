#include "tools/search/trials.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "tools/base/interrupt.h"
#include "tools/run/cores.h"
#include "tools/run/saved_start.h"
#include "tools/run/service_setup.h"
#include "tools/run/start_crash.h"
#include "tools/run/workload_program.h"

namespace gyre {
namespace {

// In plain runs: one stores the result, and slower ones explain its pauses and record its stacks.
constexpr double kCostOfClosingRuns = 5;
constexpr Trials::Clock::duration kProgressInterval = std::chrono::seconds(1);

// Equal for runs that differ only in the order or the recorded times of their overrides.
std::string CacheKeyOf(RunConfig config) {
  std::map<std::tuple<size_t, std::string, std::string>, int64_t> overrides;
  size_t reseeds = 0;
  for (const Decision& each : std::exchange(config.overrides, {})) {
    const bool is_reseed = each.kind == "reseed";
    reseeds += is_reseed ? 1 : 0;
    overrides[{reseeds, each.kind, is_reseed ? Concat(each.at) : each.key}] = each.value;
  }
  DigestStream digest;
  digest.Add(ConfigToJson(config).Dump());
  for (const auto& [key, value] : overrides) {
    digest.Add(Concat(std::get<0>(key), std::get<1>(key), " ", std::get<2>(key), " ", value));
  }
  const CandidateSettings& candidate = config.candidate;
  digest.Add(Concat(candidate.max_events, candidate.skips_recovery_check ? "-" : "+",
                    candidate.tape ? ToJson(*candidate.tape).Dump() : ""));
  return digest.Get().Hex();
}

std::string DigestsOf(const RunSummary& run) { return Concat(run.digest, " ", run.call_digest); }

}  // namespace

struct Trials::Job {
  RunConfig config;
  std::string key;
  std::unique_ptr<WorkloadProgram> program;  // nullptr: the run starts its own
};

ExitStatus StatusOf(const absl::Status& failure) {
  if (failure.ok()) return ExitStatus::kValid;
  return absl::IsInternal(failure) ? ExitStatus::kBug : ExitStatus::kUsage;
}

Trials::Trials(const JobOptions& pool, Clock::time_point deadline)
    : jobs_(pool.count()), deadline_(deadline), phase_deadline_(deadline) {}

Trials::Trials(const SearchOptions& options)
    : Trials(options.pool, Clock::now() + std::chrono::nanoseconds(options.time_budget.ns())) {}

Trials::~Trials() = default;

void Trials::BeginPhase(double share) {
  const Clock::time_point now = Clock::now();
  const bool is_whole = share >= 1 || deadline_ == Clock::time_point::max();
  phase_deadline_ = is_whole ? deadline_ : now + std::chrono::duration_cast<Clock::duration>((deadline_ - now) * share);
}

void Trials::ReserveTimeFor(const RunSummary& run) {
  const std::chrono::duration<double> closing(run.wall_seconds * kCostOfClosingRuns);
  reserve_ = std::min(std::chrono::duration_cast<Clock::duration>(closing) + start_time_, (deadline_ - begun_) / 4);
}

uint64_t Trials::runs_left() const {
  const std::chrono::duration<double> past = Clock::now() - begun_, left = deadline_ - Clock::now();
  if (runs_ == 0 || past.count() <= 0 || deadline_ == Clock::time_point::max()) return UINT64_MAX;
  return static_cast<uint64_t>(std::max(left.count(), 0.0) / past.count() * static_cast<double>(runs_));
}

bool Trials::stopped() const {
  return Interrupted() || !failure_.ok() || Clock::now() >= std::min(phase_deadline_, deadline_ - reserve_);
}

void Trials::ShareStarts(const RunSummary& recorded) {
  saves_starts_ = ProbeSnapshots() == 0;
  starts_ = std::make_shared<StartCache>();
  starts_->StopSaving();
  digests_.insert(DigestsOf(recorded));
}

bool Trials::IsConfirmedBy(const RunSummary& rerun) const {
  return !has_shared() || digests_.contains(DigestsOf(rerun));
}

std::unique_ptr<WorkloadProgram> Trials::TakeProgram(const RunConfig& config, const TrialRequest& request) {
  return starts_ == nullptr || request.wants_script ? nullptr : starts_->TakeProgram(config);
}

const Trial* Trials::Cached(const std::string& key, const TrialRequest& request) const {
  const auto found = cache_.find(key);
  if (found == cache_.end() || request.run) return nullptr;
  const Trial& trial = found->second;
  const bool needs_details = request.wants_details && (!request.only_for || request.only_for->IsIn(trial.summary));
  return needs_details && !trial.has_details ? nullptr : &trial;
}

// Returns nullptr if the run has no result.
const Trial* Trials::Finish(Job job, const WorkerPool::Ended& ended) {
  ++runs_;
  absl::StatusOr<Trial> trial = ParseTrial(ended.line, job.config, lines);
  last_error_ = trial.status();
  // A changed run may break an assumption of the user's workload, such as a nonempty history. The search skips it.
  if (cache_.empty() || !IsWorkloadMistake(trial.status())) failure_.Update(trial.status());
  if (!trial.ok()) return nullptr;
  if (starts_ != nullptr) starts_->KeepProgram(std::move(job.program));
  digests_.insert(DigestsOf(trial->summary));
  return &(cache_[job.key] = *std::move(trial));
}

void Trials::RunEach(size_t count, Make make, const TrialRequest& request, Receiver receive, bool is_required) {
  const bool is_single = count == 1 && request.wants_details && !request.only_for;  // Once ignores the end of a phase
  std::map<size_t, Job> open;
  WorkerPool pool(jobs_, [&](uint64_t number, int core) {
    RunSurroundings surroundings;
    surroundings.core = core;
    surroundings.saved_start = starts_ == nullptr ? nullptr : starts_->Find(open.at(number).config);
    surroundings.workload_program = open.at(number).program.get();
    TrialRequest numbered = request;
    numbered.number = number;
    numbered.wanted_text = wanted_text;
    return RunTrial(open.at(number).config, surroundings, numbered);
  });
  const auto deliver = [&](size_t number, const Trial* trial) {
    if (trial != nullptr && number < count && receive(number, *trial)) count = number;
  };
  for (size_t next = 0; !Interrupted() && failure_.ok();) {
    const Clock::duration left = is_required ? Clock::duration::max() : deadline_ - reserve_ - Clock::now();
    if (left <= Clock::duration()) return;
    if (next < count && !pool.full() && (is_single || !stopped())) {
      Job job = {make(next), "", nullptr};
      job.key = CacheKeyOf(job.config);
      if (const Trial* known = Cached(job.key, request)) {
        deliver(next++, known);
        continue;
      }
      if (job.config.pack.empty()) RunSetups(job.config).IgnoreError();  // once for all workers
      if (job.config.start_seed.has_value()) SaveStartOfGroup(job.config);
      job.program = TakeProgram(job.config, request);
      open.emplace(next, std::move(job));
      failure_.Update(pool.Start(next++));
      continue;
    }
    // Once a candidate matches, only the candidates before it are awaited.
    if (open.empty() || open.begin()->first >= count) return;
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(std::min(left, kProgressInterval));
    if (WorkerPool::Ended ended; pool.WaitOne(&ended, wait)) {
      deliver(ended.job, Finish(std::move(open.extract(ended.job).mapped()), ended));
    }
    if (progress) progress();
  }
}

// This process makes one start at a time. With more jobs than a group has runs, separate starts end sooner.
void Trials::SaveStartOfGroup(const RunConfig& config) {
  if (starts_ == nullptr || jobs_ > kRunsPerStart || !starts_->ClaimSave(config)) return;
  if (ProbeSnapshots() != 0 || !SaveStart(config, nullptr)) starts_->StopSaving();
}

// Starts the cluster in this process, so that all workers inherit the snapshot. If there is no snapshot and there is a
// request, the run continues, and leaves its result in the cache.
bool Trials::SaveStart(const RunConfig& config, const TrialRequest* request) {
  const Clock::time_point begun = Clock::now();
  starts_->Remove(config);
  std::unique_ptr<SavedStart> start = std::make_unique<SavedStart>();
  start->always_ends_run = request == nullptr;
  TrialRequest wanted = request == nullptr ? TrialRequest() : *request;
  wanted.wanted_text = wanted_text;
  Job job = {config, CacheKeyOf(config), TakeProgram(config, wanted)};
  const uint64_t runs = runs_ + (request == nullptr || cache_.contains(job.key) ? 0 : 1);  // as without snapshots
  RunSurroundings surroundings;
  surroundings.save_start = start.get();
  surroundings.interrupted = InterruptFlag();
  surroundings.workload_program = job.program.get();
  AllowedCores();
  const std::string reply = RunTrial(config, surroundings, wanted);
  Unpin();
  const bool is_saved = start->is_saved;
  if (is_saved) {
    starts_->Add(std::move(start));
    starts_->KeepProgram(std::move(job.program));
    start_time_ = Clock::now() - begun;
  } else if (request != nullptr && !Interrupted()) {
    Finish(std::move(job), {.line = reply});
  }
  runs_ = runs;
  return is_saved;
}

// Drops the snapshot if the run differs in it. Leaves the run's result in the cache.
void Trials::CheckStart(const RunConfig& config, const TrialRequest& request) {
  const std::string key = CacheKeyOf(config);
  const uint64_t runs = runs_;
  const auto digests = [&] {
    cache_.erase(key);
    RunEach(1, [&](size_t) { return config; }, request, [](size_t, const Trial&) { return true; }, true);
    return cache_.contains(key) ? DigestsOf(cache_.at(key).summary) : "";
  };
  const std::set<std::string> known = digests_;
  // New digests mean that the program has changed, or that the copy is not exact. A run from the beginning tells which.
  if (const std::string restored = digests(); !known.contains(restored)) {
    std::unique_ptr<SavedStart> start = starts_->Remove(config);
    saves_starts_ = digests() == restored;
    if (saves_starts_) starts_->Add(std::move(start));
  }
  runs_ = runs;
  has_restored_ = has_restored_ || saves_starts_;
}

bool Trials::FitsStart(const RunConfig& config) {
  RunSurroundings restoring;
  restoring.saved_start = starts_->Find(config);
  if (restoring.saved_start == nullptr) return false;
  std::unique_ptr<WorkloadProgram> program = starts_->TakeProgram(config);
  restoring.workload_program = program.get();
  const bool fits = FitsSavedStart(config, restoring);
  starts_->KeepProgram(std::move(program));
  return fits;
}

const Trial* Trials::RunHere(const RunConfig& config, const RunSurroundings& surroundings) {
  AllowedCores();
  const std::string reply = RunTrial(config, surroundings, SeedTrial());
  Unpin();
  return Interrupted() ? nullptr : Finish({config, CacheKeyOf(config), nullptr}, {.line = reply});
}

void Trials::ShareUncheckedStart(const RunConfig& config) {
  if (ProbeSnapshots() != 0) return;
  const TrialRequest request = SeedTrial();
  starts_ = std::make_shared<StartCache>();
  has_restored_ = SaveStart(config, &request) || has_restored_;
}

absl::StatusOr<Trial> Trials::RunOne(const RunConfig& config, TrialRequest request, bool is_required) {
  request.wants_details = true;
  request.describe = describe;
  // A start with a crash cannot be saved, but a later run may not need that crash.
  if (saves_starts_ && !stopped() && !StartCrashOf(config).has_value() && !FitsStart(config)) {
    saves_starts_ = SaveStart(config, &request);
    if (saves_starts_) CheckStart(config, request);
  }
  std::optional<Trial> result;
  const auto keep = [&](size_t, const Trial& trial) {
    result = trial;
    return true;
  };
  RunEach(1, [&](size_t) { return config; }, request, keep, is_required);
  if (result.has_value()) return *std::move(result);
  if (Interrupted()) return absl::CancelledError("Interrupted.");
  if (!failure_.ok() || !last_error_.ok()) return failure_.ok() ? last_error_ : failure_;
  return absl::DeadlineExceededError("The time budget ran out.");
}

absl::StatusOr<Trial> Trials::Once(const RunConfig& config) { return RunOne(config, {}, false); }

absl::StatusOr<Trial> Trials::Required(const RunConfig& config) { return RunOne(config, {}, true); }

absl::StatusOr<Trial> Trials::RequiredWithScript(const RunConfig& config) {
  return RunOne(config, {.wants_script = true}, true);
}

std::optional<size_t> Trials::First(size_t count, Make make, absl::FunctionRef<bool(const Trial& trial)> wanted) {
  std::optional<size_t> first;
  RunEach(count, make, SeedTrial(), [&](size_t number, const Trial& trial) {
    if (wanted(trial)) first = number;
    return first == number;
  });
  return first;
}

std::vector<Trials::Numbered> Trials::All(size_t count, Make make) {
  std::vector<Numbered> runs;
  RunEach(count, make, {.describe = describe}, [&](size_t number, const Trial& trial) {
    runs.push_back({number, trial});
    return false;
  });
  std::ranges::sort(runs, {}, &Numbered::number);
  return runs;
}

}  // namespace gyre
