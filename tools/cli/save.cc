// `gyre save`: a stored run becomes a seed file.
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/input_watch.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/cli/command.h"
#include "tools/cli/record_fix.h"
#include "tools/explain/variant_text.h"
#include "tools/store/seed_directory.h"
#include "tools/store/seed_file.h"
#include "tools/store/store.h"
#include "tools/workflow/needed_inputs.h"
#include "tools/workflow/scenario.h"
#include "tools/workflow/shareable_seed.h"

namespace gyre {
namespace {

constexpr char kQuestion[] = "Which run, and into which file? gyre save store/latest seeds/a-name.json";

struct SaveOptions {
  std::string story = Option(&story, "", {.name = "story",
                                          .takes = "TEXT",
                                          .help = "Description to save with the run"});
  bool update = Option(&update, false, {.name = "update", .help = "Replace the run in FILE, or record its fix"});
  std::string rename =
      Option(&rename, "", {.name = "rename", .takes = "OLD=NEW", .help = "With --update: the test has a new name"});
  bool regression = Option(&regression, false, {.name = "regression",
                                                .help = "Expect a valid run, as after a fix"});
  uint64_t nearby = Option(&nearby, 48, {.name = "nearby",
                                         .takes = "N",
                                         .help = "Maximum variants to measure",
                                         .max = 100'000});
  JobOptions pool;
};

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

ExitStatus SaveRun(const std::string& place, const std::string& path, const SaveOptions& options,
                   const Console& console) {
  absl::StatusOr<SeedFile> seed = ReadSource(place);
  if (!seed.ok()) return Refuse(seed.status(), console);
  const absl::StatusOr<SeedFile> before = ReadTarget(path, options);
  if (!before.ok()) return Refuse(before.status(), console);
  std::error_code ignored;  // writing the file reports it
  std::optional<OwnListings> listings;
  if (std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored)) listings.emplace();
  const absl::StatusOr<std::optional<Scenario>> scenario = ScenarioOf(seed->record, options, path, console);
  if (options.update && !scenario.ok() && !Interrupted()) {
    console.Complain(Concat(EscapeForTerminal(path), " is unchanged. ", scenario.status().message()));
    return absl::IsAborted(scenario.status()) ? ExitStatus::kNotReproduced : ExitStatus::kUsage;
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
  if (!notes.ok()) return Interrupted() ? ExitStatus::kInterrupted : Refuse(notes.status(), console);
  const bool awaits_fix = seed->expect.valid == Validity::kValid && seed->record.result.valid != Validity::kValid;
  const bool changed = options.update && !(before->expect == seed->expect);
  const std::string expected = Concat(", expected ", ToString(seed->expect),
                                      changed ? Concat(", no longer ", ToString(before->expect)) : "", ". ");
  console.Print(Concat(*notes,
                       scenario.ok() ? "" : Concat("The run is saved as it was. ", scenario.status().message(), "\n"),
                       "Saved as ", EscapeForTerminal(path),
                       awaits_fix ? ", a regression test that fails until you fix the bug.\n" : expected,
                       "Replay: ", ProgramName(), " replay ", ShellWord(path), "\n"));
  return ExitStatus::kValid;
}

// --update without another run. The file keeps a new name only if the update succeeds.
ExitStatus UpdateFile(const CommandLine<SaveOptions>& line, const std::string& path, const Console& console) {
  const SaveOptions& options = line.options;
  if (const absl::Status read = ReadSeedFile(path).status(); !read.ok()) return Refuse(read, console);
  const absl::StatusOr<std::string> text = ReadFile(path);
  const absl::Status renamed = options.rename.empty() || !text.ok() ? text.status() : RenameTest(path, options.rename);
  const auto nearby = std::ranges::count(line.given, "nearby") > 0 ? std::optional(options.nearby) : std::nullopt;
  std::optional<ExitStatus> status =
      renamed.ok() ? RecordFix(path, options.story, {options.pool, nearby}, console) : Refuse(renamed, console);
  if (!status.has_value()) status = SaveRun(path, path, options, console);
  if (*status == ExitStatus::kValid || options.rename.empty() || !text.ok()) return *status;
  const absl::Status restored = WriteFileAtomically(path, *text);
  return restored.ok() ? *status : Refuse(restored, console);
}

ExitStatus Save(CommandLine<SaveOptions>& line, const Console& console) {
  const std::string& path = line.positional.back();
  const bool has_run = line.positional.size() > 1;
  if (!line.options.rename.empty() && (has_run || !line.options.update)) {
    return Refuse(absl::InvalidArgumentError("--rename changes a seed file: gyre save --update FILE --rename OLD=NEW"),
                  console);
  }
  if (!has_run && !line.options.update) return Refuse(absl::InvalidArgumentError(kQuestion), console);
  CatchInterrupts();
  return has_run ? SaveRun(line.positional[0], path, line.options, console) : UpdateFile(line, path, console);
}

const Subcommand<SaveOptions> kSaveCommand(
    {.name = "save",
     .words = "DIR FILE",
     .summary = "Save a stored run as a seed file to replay later",
     .about = "Saves the stored run or pack DIR as the seed file FILE, with its configuration, operations, faults, "
              "digests and expected verdict. For a failure, gyre also measures how often variants of the run fail, so "
              "that `gyre replay FILE` can tell a fix from a harmless edit. FILE has relative paths, and only the "
              "environment variables that the run needs.\n\n"
              "With --update, the run replaces the one in an existing FILE, which keeps its description and stays a "
              "regression test. Only --update works without DIR: it then runs FILE again. If the bug is fixed, FILE "
              "records that, and later replays are cheap.",
     .example = "gyre save store/latest seeds/lost.json --regression\ngyre save --update seeds/lost.json",
     .least = 1,
     .most = 2,
     .question = kQuestion,
     .opens_packs = 1},
    Save);

}  // namespace
}  // namespace gyre
