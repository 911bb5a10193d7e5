#include "tools/workflow/save.h"

#include <unistd.h>

#include <filesystem>
#include <system_error>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/input_watch.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/explain/variant_text.h"
#include "tools/store/seed_directory.h"
#include "tools/store/store.h"
#include "tools/workflow/needed_inputs.h"
#include "tools/workflow/scenario.h"
#include "tools/workflow/shareable_seed.h"

namespace gyre {
namespace {

// Returns nullopt for a run that is saved as it is.
absl::StatusOr<std::optional<Scenario>> ScenarioOf(const RunRecord& record, const SaveOptions& options,
                                                   const std::string& path, const Console& console) {
  const bool has_failed =
      record.result.valid == Validity::kInvalid && record.result.reason == ToString(EndReason::kCompleted);
  if (!has_failed || record.config.allow_network) return std::nullopt;
  absl::StatusOr<RunConfig> config = WithSecrets(record.config);
  if (!config.ok()) return config.status();
  HideSeedDirectory(path, &*config);
  absl::StatusOr<Scenario> scenario = MakeScenario(*config, record.result, options.nearby, options.pool, console);
  if (absl::IsAborted(scenario.status())) {
    return absl::AbortedError("The failure does not occur here now. Save it before you fix the bug.");
  }
  if (!scenario.ok()) return scenario.status();
  return *std::move(scenario);
}

absl::Status WriteSeedFile(const SeedFile& seed, const std::string& path, bool may_replace) {
  if (may_replace) return WriteFileAtomically(path, ToText(seed, path));
  const std::string temporary = Concat(path, ".", getpid());
  const absl::Status written = WriteFileAtomically(temporary, ToText(seed, path));
  return written.ok() ? RenameToNewFile(temporary, path) : FileError("write", path, errno);
}

// The run of a stored run, a pack or a seed file, with what a seed file says about it.
absl::StatusOr<SeedFile> ReadSource(const std::string& place) {
  if (IsSeedFile(place)) return ReadSeedFile(place);
  absl::StatusOr<RunRecord> record = ReadRecord(place);
  if (!record.ok()) return record.status();
  // The seed file of a pack runs the files of this checkout.
  if (!std::exchange(record->config.pack, "").empty()) Relocate(place, "", &*record);
  if (record->result.digest.empty()) {
    return absl::FailedPreconditionError(Concat("The run in ", EscapeForTerminal(place), " was cut short (",
                                                record->result.reason,
                                                "): it cannot be replayed, so it is not saved."));
  }
  SeedFile seed;
  seed.expect = ExpectationOf(record->result);
  seed.record = *std::move(record);
  return seed;
}

// The file that the run replaces, or an empty one.
absl::StatusOr<SeedFile> ReadTarget(const std::string& path, const SaveOptions& options) {
  if (options.update) return ReadSeedFile(path);
  if (!Exists(path)) return SeedFile();
  return absl::AlreadyExistsError(
      Concat(EscapeForTerminal(path), " already exists: choose another name, or replace its run with --update."));
}

// Makes the seed shareable, and writes it. Returns the lines about the private variables that it keeps.
absl::StatusOr<std::string> WriteShared(const std::string& path, bool may_replace, const Console& console,
                                        SeedFile* seed) {
  StatusLine progress(console);
  std::string notes;
  progress.Show("Removing private values");
  const absl::StatusOr<std::vector<std::string>> needed = MakeShareable(seed, console, &notes);
  if (Interrupted()) return absl::CancelledError("");
  if (!needed.ok()) return needed.status();
  if (seed->story.empty()) seed->story = seed->record.result.text;
  if (absl::Status status = WriteSeedFile(*seed, path, may_replace); !status.ok()) return status;
  return needed->empty() ? notes : Concat(notes, kNeededHeading, "  ", absl::StrJoin(*needed, "\n  "), "\n");
}

// The file exists before its variants are measured, so that Ctrl-C loses only the measurement. Returns lines to print.
absl::StatusOr<std::string> WriteScenario(Scenario scenario, const SeedFile& source, const SaveOptions& options,
                                          const std::string& path, const Console& console) {
  SeedFile seed = {scenario.record, source.expect, source.story, scenario.failure};
  absl::StatusOr<std::string> notes = WriteShared(path, options.update, console, &seed);
  if (!notes.ok() || options.nearby == 0) return notes;
  if (CalibrateScenario(options.nearby, options.pool, console, &scenario)) {
    seed = {scenario.record, source.expect, source.story, scenario.failure};
    const absl::StatusOr<std::string> again = WriteShared(path, true, console, &seed);
    return again.ok() ? *again + DescribeCalibration(scenario.failure) : *notes;
  }
  seed.failure->variants = scenario.failure.variants;
  seed.failure->failing = scenario.failure.failing;
  if (absl::Status status = WriteSeedFile(seed, path, true); !status.ok()) return status;
  return *notes + DescribeCalibration(scenario.failure);
}

}  // namespace

std::string ToString(const SavedSeed& saved) {
  const std::string replaced = saved.replaced ? Concat(", no longer ", ToString(*saved.replaced)) : "";
  return Concat(saved.notes, "Saved as ", EscapeForTerminal(saved.path),
                saved.awaits_fix ? ", a regression test that fails until you fix the bug.\n"
                                 : Concat(", expected ", ToString(saved.expect), replaced, ". "),
                "Replay: ", ProgramName(), " replay ", ShellWord(saved.path), "\n");
}

absl::StatusOr<SavedSeed> SaveFailure(const std::string& place, const std::string& path, const SaveOptions& options,
                                      const Console& console) {
  absl::StatusOr<SeedFile> seed = ReadSource(place);
  if (!seed.ok()) return seed.status();
  const absl::StatusOr<SeedFile> before = ReadTarget(path, options);
  if (!before.ok()) return before.status();
  std::error_code ignored;  // writing the file reports it
  std::optional<OwnListings> listings;
  if (std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored)) listings.emplace();
  const absl::StatusOr<std::optional<Scenario>> scenario = ScenarioOf(seed->record, options, path, console);
  if (options.update && !scenario.ok() && !Interrupted()) {
    return absl::Status(scenario.status().code(),
                        Concat(EscapeForTerminal(path), " is unchanged. ", scenario.status().message()));
  }
  // After a fix, the same scenario passes. A later replay still looks for its failure.
  const bool has_same_scenario = seed->record.config.script == before->record.config.script &&
                                 seed->record.config.faults == before->record.config.faults;
  if (!seed->failure.has_value() && has_same_scenario) seed->failure = before->failure;
  if (options.update) seed->story = before->story;
  if (!options.story.empty()) seed->story = options.story;
  const bool has_scenario = scenario.ok() && scenario->has_value();
  if (has_scenario && seed->expect == ExpectationOf(seed->record.result))
    seed->expect = ExpectationOf((*scenario)->record.result);
  const bool had_failure = before->failure.has_value() || before->record.result.valid == Validity::kInvalid;
  const bool was_regression_test = options.update && had_failure && before->expect.valid == Validity::kValid;
  if (options.regression || was_regression_test) seed->expect = {Validity::kValid, ""};
  const absl::StatusOr<std::string> notes = has_scenario ? WriteScenario(**scenario, *seed, options, path, console)
                                                         : WriteShared(path, options.update, console, &*seed);
  if (!notes.ok()) return notes.status();
  return SavedSeed{
      .path = path,
      .expect = seed->expect,
      .replaced = options.update && !(before->expect == seed->expect) ? std::optional(before->expect) : std::nullopt,
      .awaits_fix = seed->expect.valid == Validity::kValid && seed->record.result.valid != Validity::kValid,
      .notes = Concat(*notes,
                      scenario.ok() ? "" : Concat("The run is saved as it was. ", scenario.status().message(), "\n"))};
}

}  // namespace gyre
