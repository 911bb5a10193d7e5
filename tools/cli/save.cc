// `gyre save`: a stored run becomes a seed file.
#include <unistd.h>

#include <filesystem>
#include <system_error>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/input_watch.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/cli/command.h"
#include "tools/cli/needed_inputs.h"
#include "tools/cli/scenario.h"
#include "tools/cli/shareable_seed.h"
#include "tools/explain/variant_text.h"
#include "tools/store/seed_directory.h"
#include "tools/store/seed_file.h"
#include "tools/store/store.h"

namespace gyre {
namespace {

constexpr char kQuestion[] = "Which run, and into which file? gyre save store/latest seeds/a-name.json";

struct SaveOptions {
  std::string story = Option(&story, "", {.name = "story",
                                          .takes = "TEXT",
                                          .help = "Description to save with the run"});
  bool update = Option(&update, false, {.name = "update", .help = "Replace the run in FILE, which must exist"});
  bool regression = Option(&regression, false, {.name = "regression",
                                                .help = "Expect a valid run, as after a fix"});
  uint64_t nearby = Option(&nearby, 48, {.name = "nearby",
                                         .takes = "N",
                                         .help = "Maximum variants to measure",
                                         .max = 100'000});
  JobOptions pool;
};

// Replaces a failing run by its scenario, and returns a note on that. The run stays as it is after an error.
absl::StatusOr<std::string> UseScenario(const SaveOptions& options, const std::string& path, const Console& console,
                                        SeedFile* seed) {
  const RunRecord& record = seed->record;
  if (record.result.valid != Validity::kInvalid || record.result.reason != ToString(EndReason::kCompleted)) return "";
  if (record.config.allow_network) return "";
  absl::StatusOr<RunConfig> config = WithSecrets(record.config);
  if (!config.ok()) return config.status();
  HideSeedDirectory(path, &*config);
  absl::StatusOr<Scenario> scenario = MakeScenario(*config, record.result, options.nearby, options.pool, console);
  if (absl::IsAborted(scenario.status())) {
    return absl::AbortedError("The failure does not occur here now. Save it before you fix the bug.");
  }
  if (!scenario.ok()) return scenario.status();
  seed->record = std::move(scenario->record);
  seed->failure = std::move(scenario->failure);
  return Concat(
      DescribeCalibration(*seed->failure),
      scenario->can_pass ? "" : "This scenario checks no operation, so only fresh seeds can confirm a fix.\n");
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

ExitStatus Save(CommandLine<SaveOptions>& line, const Console& console) {
  const SaveOptions& options = line.options;
  const std::string& path = line.positional.back();
  if (line.positional.size() == 1 && !options.update) return Refuse(absl::InvalidArgumentError(kQuestion), console);
  absl::StatusOr<SeedFile> seed = ReadSource(line.positional[0]);
  if (!seed.ok()) return Refuse(seed.status(), console);
  const absl::StatusOr<SeedFile> before = ReadTarget(path, options);
  if (!before.ok()) return Refuse(before.status(), console);
  CatchInterrupts();
  std::error_code ignored;  // writing the file reports it
  if (std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored)) RefreshListings();
  const absl::StatusOr<std::string> scenario = UseScenario(options, path, console, &*seed);
  if (options.update && !scenario.ok() && !Interrupted()) {
    console.Complain(Concat(EscapeForTerminal(path), " is unchanged. ", scenario.status().message()));
    return absl::IsAborted(scenario.status()) ? ExitStatus::kNotReproduced : ExitStatus::kUsage;
  }
  const std::string measured =
      scenario.value_or(Concat("The run is saved as it was. ", scenario.status().message(), "\n"));
  // After a fix, the same scenario passes. A later replay still looks for its failure.
  const bool has_same_scenario = seed->record.config.script == before->record.config.script &&
                                 seed->record.config.faults == before->record.config.faults;
  if (!seed->failure.has_value() && has_same_scenario) seed->failure = before->failure;
  if (options.update) seed->story = before->story;
  if (!options.story.empty()) seed->story = options.story;
  const absl::StatusOr<std::vector<std::string>> needed = MakeShareable(&*seed, console);
  if (Interrupted()) return ExitStatus::kInterrupted;
  if (!needed.ok()) return Refuse(needed.status(), console);
  if (!needed->empty()) console.PrintLines(Concat(kNeededHeading, "  ", absl::StrJoin(*needed, "\n  "), "\n"));
  const bool had_failure = before->failure.has_value() || before->record.result.valid == Validity::kInvalid;
  const bool was_regression_test = options.update && had_failure && before->expect.valid == Validity::kValid;
  if (options.regression || was_regression_test) seed->expect = {Validity::kValid, ""};
  const bool awaits_fix = seed->expect.valid == Validity::kValid && seed->record.result.valid != Validity::kValid;
  if (seed->story.empty()) seed->story = seed->record.result.text;
  if (const absl::Status status = WriteSeedFile(*seed, path, options.update); !status.ok()) {
    return Refuse(status, console);
  }
  const bool changed = options.update && !(before->expect == seed->expect);
  const std::string expected = Concat(", expected ", ToString(seed->expect),
                                      changed ? Concat(", no longer ", ToString(before->expect)) : "", ". ");
  console.Print(Concat(measured, "Saved as ", EscapeForTerminal(path),
                       awaits_fix ? ", a regression test that fails until you fix the bug.\n" : expected,
                       "Replay: ", ProgramName(), " replay ", ShellWord(path), "\n"));
  return ExitStatus::kValid;
}

const Subcommand<SaveOptions> kSaveCommand(
    {.name = "save",
     .words = "[DIR] FILE",
     .summary = "Save a stored run as a seed file to replay later",
     .about = "Saves the stored run in DIR as the seed file FILE: its configuration, operations, faults and digests, "
              "its expected verdict and its description. For a failure, gyre also measures how often variants of the "
              "run fail, so that `gyre replay FILE` can tell a fix from a harmless edit. Paths in FILE are relative to "
              "FILE. It has only the environment variables that the run needs. With --update, the run replaces the one "
              "in an existing FILE, which keeps its description and stays a regression test. Without DIR, "
              "--update runs FILE itself again, and converts an older file.",
     .example = "gyre save store/latest seeds/lost.json --story 'The leader ...'",
     .least = 1,
     .most = 2,
     .question = kQuestion,
     .opens_packs = 1},
    Save);

}  // namespace
}  // namespace gyre
