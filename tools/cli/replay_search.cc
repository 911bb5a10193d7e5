#include "tools/cli/replay_search.h"

#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/progress.h"
#include "tools/cli/saved_test.h"
#include "tools/cli/stored_run.h"
#include "tools/explain/describe.h"
#include "tools/run/cores.h"
#include "tools/store/store.h"

namespace gyre {

absl::StatusOr<OpenedSeed> OpenSeed(const std::string& path, const StackOfReplay& stack) {
  absl::StatusOr<Recorded> recorded = IsSeedFile(path) ? ReadRecorded(path) : ReadSeedFile(path).status();
  if (!recorded.ok()) return recorded.status();
  std::vector<std::string> notes;
  absl::StatusOr<RunConfig> config = CurrentRunOf(*recorded, stack, false, &notes);
  if (!config.ok()) return config.status();
  for (const Program* program : ProgramsOf(*config)) {
    if (Exists(program->bin)) continue;
    return absl::NotFoundError(Concat("its program, ", EscapeForTerminal(program->bin), ", does not exist"));
  }
  return OpenedSeed{*std::move(recorded), *std::move(config), std::move(notes)};
}

ReplayVerdict JudgeInCheckout(const Recorded& recorded, const RunConfig& config, const ScenarioRun& run,
                              VariantSearchOptions options, const StackOfReplay& stack, const Console& console) {
  StatusLine progress(console);
  FreshSeeds own_seeds;
  if (options.fresh_seeds == nullptr) options.fresh_seeds = &own_seeds;
  options.describe = Describe;
  options.progress = [&](uint64_t runs) {
    progress.ShowOrLog(
        Concat("The replay lacks the saved failure. Trying variants and fresh seeds: ", Counted(runs, "run")));
  };
  options.runs_of_test = [&](uint64_t count) { return RunsOfTest(config, stack, count); };
  return JudgeChange(recorded, config, run, options);
}

std::string StoreVariant(const RunConfig& config) {
  absl::StatusOr<StoreEntry> entry = StoreEntry::Create(DefaultStore(), config.workload);
  if (!entry.ok()) return "";
  StoredRunOptions options;
  options.surroundings.directory = entry->path();
  options.surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<StoredRun> run = RunAndWrite(config, options);
  Unpin();
  return run.ok() && run->files.ok() && !Interrupted() ? entry->Commit(config.seed).value_or("") : "";
}

}  // namespace gyre
