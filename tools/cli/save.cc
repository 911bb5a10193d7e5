// `gyre save`: a stored run becomes a seed file.
#include <filesystem>
#include <system_error>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/cli/command.h"
#include "tools/cli/needed_inputs.h"
#include "tools/run/project.h"
#include "tools/run/store/seed_file.h"

namespace gyre {
namespace {

struct SaveOptions {
  std::string story = Option(&story, "", {.name = "story",
                                          .takes = "TEXT",
                                          .help = "Description to save with the run"});
  bool update = Option(&update, false, {.name = "update", .help = "Replace the run in FILE, which must exist"});
  bool regression = Option(&regression, false, {.name = "regression",
                                                .help = "Expect a valid run, as after a fix"});
};

// The story that was given, or that of the file before, or else what the run itself says.
const std::string& StoryOf(const SaveOptions& options, const SeedFile& before, const RunRecord& record) {
  if (!options.story.empty()) return options.story;
  return before.story.empty() ? record.result.text : before.story;
}

// Replaces the environment variables that the run does not need by blanks. Returns the names of the needed ones.
absl::StatusOr<std::vector<std::string>> BlankVariables(RunRecord* record, const Console& console) {
  const absl::StatusOr<RunConfig> runnable = WithSecrets(record->config);
  RunConfig config = runnable.value_or(record->config);
  std::vector<PrivateVariable> variables =
      PrivateVariablesOf(config, record->origin.has_value() ? record->origin->project : ProjectOfRun(config));
  // A replay reads the env files of a compose project again, so a seed file does not need their values.
  std::erase_if(variables, [&](const PrivateVariable& each) {
    const bool is_searched = each.value.size() >= kMinSearchedSecretBytes;
    if (!each.file.empty() && is_searched) config.secrets.push_back(MakeSecret(each.name, each.value, each.file));
    return !each.file.empty();
  });
  const auto replay = [&](const std::vector<bool>& is_real) -> absl::StatusOr<StoredRun> {
    const absl::StatusOr<RunConfig> blanked = WithBlanks(config, BlankOnes(variables, is_real), BlankForm::kPlain);
    StoredRunOptions options;
    options.surroundings.interrupted = InterruptFlag();
    return blanked.ok() ? RunAndWrite(*blanked, options) : blanked.status();
  };
  const bool is_tested = runnable.ok() && !variables.empty() && !config.allow_network;
  absl::StatusOr<NeededInputs> found =
      is_tested ? FindNeededInputs(variables.size(), record->result, replay, console) : absl::AbortedError("");
  if (absl::IsDeadlineExceeded(found.status())) return found.status();
  // If the run cannot be repeated here, no variable is proven to be needed.
  const std::vector<bool> is_needed = found.ok() ? found->is_needed : std::vector<bool>(variables.size());
  const bool is_other_run = found.ok() && found->run.record.result.digest != record->result.digest;
  const std::vector<std::string> needed = KeepNeeded(variables, is_needed, &config);
  absl::StatusOr<RunConfig> blanked =
      WithBlanks(config, BlankOnes(variables, is_needed), is_other_run ? BlankForm::kPlain : BlankForm::kRestorable);
  if (!blanked.ok()) return blanked.status();
  if (is_other_run) *record = std::move(found->run.record);
  record->config = *std::move(blanked);
  MaskerOf(config.secrets).Mask(&record->result.text);
  return needed;
}

ExitStatus Save(CommandLine<SaveOptions>& line, const Console& console) {
  const std::string& directory = line.positional[0];
  const std::string& path = line.positional[1];
  absl::StatusOr<RunRecord> record = ReadRecord(directory);
  absl::Status status = record.status();
  // The seed file of a pack runs the files of this checkout.
  if (status.ok() && !std::exchange(record->config.pack, "").empty()) Relocate(directory, "", &*record);
  if (status.ok() && record->result.digest.empty()) {
    status =
        absl::FailedPreconditionError(Concat("The run in ", EscapeForTerminal(directory), " was cut short (",
                                             record->result.reason, "): it cannot be replayed, so it is not saved."));
  }
  if (status.ok() && Exists(path) && !line.options.update) {
    status = absl::AlreadyExistsError(
        Concat(EscapeForTerminal(path), " already exists: choose another name, or replace its run with --update."));
  }
  SeedFile before;
  if (status.ok() && line.options.update) {
    absl::StatusOr<SeedFile> there = ReadSeedFile(path);
    status = there.status();
    if (there.ok()) before = *std::move(there);
  }
  if (status.ok()) {
    CatchInterrupts();
    const absl::StatusOr<std::vector<std::string>> needed = BlankVariables(&*record, console);
    if (Interrupted()) return ExitStatus::kInterrupted;
    status = needed.status();
    if (needed.ok() && !needed->empty()) {
      console.PrintLines(Concat(kNeededHeading, "  ", absl::StrJoin(*needed, "\n  "), "\n"));
    }
  }
  if (status.ok()) {
    SeedFile seed;
    seed.expect = line.options.regression ? SeedExpectation{Validity::kValid, ""} : ExpectationOf(record->result);
    const bool awaits_fix = !(seed.expect == ExpectationOf(record->result));
    seed.story = StoryOf(line.options, before, *record);
    seed.record = *std::move(record);
    std::error_code ignored;  // what cannot be made cannot be written to
    std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
    status = WriteFileAtomically(path, ToText(seed, path));
    if (status.ok()) {
      const bool changed = line.options.update && !(before.expect == seed.expect);
      const std::string expected = Concat(", expected ", ToString(seed.expect),
                                          changed ? Concat(", no longer ", ToString(before.expect)) : "", ". ");
      console.Print(Concat("Saved as ", EscapeForTerminal(path),
                           awaits_fix ? ", a regression test that fails until you fix the bug.\n" : expected,
                           "Replay: ", ProgramName(), " replay ", ShellWord(path), "\n"));
      return ExitStatus::kValid;
    }
  }
  return Refuse(status, console);
}

const Subcommand<SaveOptions> kSaveCommand(
    {.name = "save",
     .words = "DIR FILE",
     .summary = "Save a stored run as a seed file to replay later",
     .about = "Saves the stored run in DIR as the seed file FILE: its configuration, faults, forced decisions and "
              "digests, its expected verdict and its description. Paths in FILE are relative to FILE. Environment "
              "variables that the run does not need are stored as blanks. `gyre replay "
              "FILE` replays the run. With --update, the run replaces the one in an existing FILE, which keeps its "
              "description unless you give --story.",
     .example = "gyre save store/latest seeds/lost.json --story 'The leader ...'",
     .least = 2,
     .most = 2,
     .question = "Which run, and into which file? gyre save store/latest seeds/a-name.json",
     .opens_packs = 1},
    Save);

}  // namespace
}  // namespace gyre
