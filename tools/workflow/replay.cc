#include "tools/workflow/replay.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/progress.h"
#include "tools/explain/describe.h"
#include "tools/run/cores.h"
#include "tools/store/seed_directory.h"
#include "tools/store/store.h"
#include "tools/workflow/saved_test.h"

namespace gyre {
namespace {

// Whether a seed file of the same test has the failure, and records no fix.
bool IsSavedBeside(const std::string& path, const FoundBy& test, const RunSummary& run) {
  const std::string directory = std::filesystem::path(RealPathOf(path)).parent_path();
  return std::ranges::any_of(SeedFilesIn(directory).value_or(Words()), [&](const std::string& other) {
    const absl::StatusOr<SeedFile> seed = ReadSeedFile(other);
    if (!seed.ok() || !seed->failure.has_value() || seed->failure->fixed.has_value()) return false;
    const FoundBy& by = seed->record.config.found_by;
    return by.test == test.test && (!by.test.empty() || by.words == test.words) &&
           MatchOf(seed->failure->identity, run, true) == FailureMatch::kSame;
  });
}

absl::Status DiscardIfInterrupted(const std::string& /*directory*/, const StoredRun& /*run*/) {
  return Interrupted() ? absl::CancelledError("Interrupted.") : absl::OkStatus();
}

}  // namespace

absl::StatusOr<OpenedSeed> OpenSeed(const std::string& path, const StackOfReplay& stack) {
  absl::StatusOr<Recorded> recorded = IsSeedFile(path) ? ReadRecorded(path) : ReadSeedFile(path).status();
  if (!recorded.ok()) return recorded.status();
  return OpenRecorded(*std::move(recorded), stack);
}

absl::StatusOr<OpenedSeed> OpenRecorded(Recorded recorded, const StackOfReplay& stack) {
  std::vector<std::string> notes;
  absl::StatusOr<RunConfig> config = CurrentRunOf(recorded, stack, false, &notes);
  if (!config.ok()) return config.status();
  for (const Program* program : ProgramsOf(*config)) {
    if (Exists(program->bin)) continue;
    return absl::NotFoundError(Concat("its program, ", EscapeForTerminal(program->bin), ", does not exist"));
  }
  return OpenedSeed{std::move(recorded), *std::move(config), std::move(notes)};
}

ComparedReplay CompareReplay(const Recorded& recorded, const StoredRun& run, bool is_forced) {
  const DigestComparison digests = CompareDigests(recorded.record, "", run.record, "", false);
  return {digests, ScenarioRunOf(recorded, run.record, run.result, digests.has_changed() && !is_forced)};
}

absl::StatusOr<ComparedReplay> ReplaySeed(const OpenedSeed& seed, RunSurroundings surroundings) {
  const absl::StatusOr<StoredRun> run = RunAndWrite(seed.config, {std::move(surroundings)});
  Unpin();
  if (!run.ok()) return run.status();
  return CompareReplay(seed.recorded, *run);
}

ReplayVerdict JudgeRecorded(const std::string& place, const Recorded& recorded, const RunConfig& config,
                            const ScenarioRun& run, VariantSearchOptions options, const StackOfReplay& stack,
                            const Console& console) {
  StatusLine progress(console);
  FreshSeeds own_seeds;
  if (options.fresh_seeds == nullptr) options.fresh_seeds = &own_seeds;
  options.describe = Describe;
  options.progress = [&](uint64_t runs) {
    progress.ShowOrLog(
        Concat("The replay lacks the saved failure. Trying variants and fresh seeds: ", Counted(runs, "run")));
  };
  options.runs_of_test = [&](uint64_t count) { return RunsOfTest(config, stack, count); };
  options.is_known = [&](const RunSummary& other) {
    return other.valid == Validity::kInvalid && recorded.expect && IsSavedBeside(place, config.found_by, other);
  };
  return JudgeChange(recorded, config, run, options);
}

std::string StoreVariant(const RunConfig& config) {
  StoredRunOptions options;
  options.surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<StoredRun> run = RunAndStore(config, {DefaultStore(), false, DiscardIfInterrupted}, options);
  Unpin();
  return DirectoryOf(run).value_or("");
}

}  // namespace gyre
