#include "tools/workflow/replay.h"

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
#include "tools/workflow/known_failures.h"
#include "tools/workflow/saved_test.h"

namespace gyre {
namespace {

// The real path of a seed file of the same test that has the failure and records no fix, or an empty string.
std::string SeedFileWith(const RunSummary& run, const FoundBy& test, const Words& directories) {
  for (const std::string& directory : directories) {
    for (const std::string& path : SeedFilesIn(directory).value_or(Words())) {
      const absl::StatusOr<SeedFile> seed = ReadSeedFile(path);
      if (!seed.ok() || !seed->failure.has_value() || seed->failure->fixed.has_value()) continue;
      const FoundBy& by = seed->record.config.found_by;
      if (by.test != test.test || (by.test.empty() && by.words != test.words)) continue;
      if (MatchOf(seed->failure->identity, run, true) == FailureMatch::kSame) return RealPathOf(path);
    }
  }
  return "";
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
  Words directories;
  if (recorded.expect) directories.push_back(std::filesystem::path(RealPathOf(place)).parent_path());
  if (!options.is_for_bisect) {
    // The paths of a pack are those of another machine.
    directories.push_back(Concat(config.pack.empty() ? CommandDirectoryOf(config) : ".", "/", kSeedsDirectory));
  }
  options.file_of = [&](const RunSummary& other) { return SeedFileWith(other, config.found_by, directories); };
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
