// `gyre save`: a stored run becomes a seed file.
#include <algorithm>
#include <filesystem>
#include <system_error>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/cli/command.h"
#include "tools/cli/needed_inputs.h"
#include "tools/cli/scenario.h"
#include "tools/explain/variant_text.h"
#include "tools/resolve/provenance.h"
#include "tools/run/project.h"
#include "tools/run/script_json.h"
#include "tools/store/seed_file.h"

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

// The story that was given, or that of the file before, or else what the run itself says.
const std::string& StoryOf(const SaveOptions& options, const SeedFile& before, const RunRecord& record) {
  if (!options.story.empty()) return options.story;
  return before.story.empty() ? record.result.text : before.story;
}

// A cue has words from a log, which may quote an environment variable.
void RemovePrivateCues(const std::vector<PrivateVariable>& variables, const std::vector<Secret>& secrets,
                       std::vector<Cue>* cues) {
  std::erase_if(*cues, [&](const Cue& cue) {
    const std::vector<std::string> words = absl::StrSplit(cue.text, ' ');
    const auto is_quoted = [&](const auto& variable) {
      return std::ranges::any_of(words, [&](const std::string& word) {
        return word == variable.value ||
               (word.size() >= kMinSearchedSecretBytes && absl::StrContains(variable.value, word));
      });
    };
    return std::ranges::any_of(variables, is_quoted) || std::ranges::any_of(secrets, is_quoted);
  });
}

// Replaces a failing run by its scenario. Returns a note if that is not possible, and keeps the run as it is then.
std::string UseScenario(const SaveOptions& options, const Console& console, SeedFile* seed) {
  const RunRecord& record = seed->record;
  if (record.result.valid != Validity::kInvalid || record.result.reason != ToString(EndReason::kCompleted)) return "";
  if (record.config.allow_network) return "";
  const absl::StatusOr<RunConfig> config = WithSecrets(record.config);
  absl::StatusOr<Scenario> scenario =
      config.ok() ? MakeScenario(*config, record.result, options.nearby, options.pool, console) : config.status();
  if (!scenario.ok()) {
    const std::string why = absl::IsAborted(scenario.status())
                                ? "The failure does not occur here now. Save it before you fix the bug."
                                : std::string(scenario.status().message());
    return Concat("The run is saved as it was, and a replay after a change will prove little. ", why, "\n");
  }
  seed->record = std::move(scenario->record);
  seed->failure = std::move(scenario->failure);
  return DescribeCalibration(*seed->failure);
}

// Replaces the environment variables that the run does not need by blanks. Returns the names of the needed ones.
absl::StatusOr<std::vector<std::string>> BlankVariables(SeedFile* seed, const Console& console) {
  RunRecord* const record = &seed->record;
  const absl::StatusOr<RunConfig> runnable = WithSecrets(record->config);
  RunConfig config = runnable.value_or(record->config);
  std::vector<PrivateVariable> variables =
      PrivateVariablesOf(config, record->origin.has_value() ? record->origin->project : ProjectOfRun(config));
  if (seed->failure.has_value()) RemovePrivateCues(variables, config.secrets, &seed->failure->cues);
  // A replay reads the env files of a compose project again, so a seed file does not need their values.
  std::erase_if(variables, [&](const PrivateVariable& each) {
    const bool is_searched = each.value.size() >= kMinSearchedSecretBytes;
    // A workload program may have copied the value into its operations.
    const bool is_in_script = is_searched && WriteScript(config).Dump().find(each.value) != std::string::npos;
    const bool is_secret = !each.file.empty() || is_in_script;
    if (is_secret && is_searched) config.secrets.push_back(MakeSecret(each.name, each.value, each.file));
    return is_secret;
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
  const std::string measured = UseScenario(options, console, &*seed);
  // After a fix, the same scenario passes. A later replay still looks for its failure.
  const bool has_same_scenario = seed->record.config.script == before->record.config.script &&
                                 seed->record.config.faults == before->record.config.faults;
  if (!seed->failure.has_value() && has_same_scenario) seed->failure = before->failure;
  const absl::StatusOr<std::vector<std::string>> needed = BlankVariables(&*seed, console);
  if (Interrupted()) return ExitStatus::kInterrupted;
  if (!needed.ok()) return Refuse(needed.status(), console);
  if (!needed->empty()) console.PrintLines(Concat(kNeededHeading, "  ", absl::StrJoin(*needed, "\n  "), "\n"));
  if (options.regression) seed->expect = {Validity::kValid, ""};
  const bool awaits_fix = seed->expect.valid == Validity::kValid && seed->record.result.valid != Validity::kValid;
  seed->story = StoryOf(options, options.update ? *before : *seed, seed->record);
  std::error_code ignored;  // what cannot be made cannot be written to
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  if (const absl::Status status = WriteFileAtomically(path, ToText(*seed, path)); !status.ok()) {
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
              "FILE. Environment variables that the run does not need are stored as blanks. With --update, the run "
              "replaces the one in an existing FILE, which keeps its description unless you give --story. Without DIR, "
              "--update runs FILE itself again, and converts an older file.",
     .example = "gyre save store/latest seeds/lost.json --story 'The leader ...'",
     .least = 1,
     .most = 2,
     .question = kQuestion,
     .opens_packs = 1},
    Save);

}  // namespace
}  // namespace gyre
