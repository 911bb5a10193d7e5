// A pack has a root directory in which private files can be blank. A seed file has none, so it quotes no output of a
// run that has read such a file.
#include "tools/workflow/shareable_seed.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/text_files.h"
#include "tools/pack/pack_contents.h"
#include "tools/resolve/provenance.h"
#include "tools/run/script_json.h"
#include "tools/secrets/masking.h"
#include "tools/store/seed_inputs.h"
#include "tools/workflow/needed_inputs.h"

namespace gyre {
namespace {

absl::StatusOr<StoredRun> RunUnstored(const absl::StatusOr<RunConfig>& config, FileAccessRecorder* files = nullptr) {
  StoredRunOptions options;
  options.surroundings.interrupted = InterruptFlag();
  options.surroundings.driver = files;
  if (files != nullptr) options.surroundings.before_workload = [files] { files->TraceThisProcess(); };
  return config.ok() ? RunAndWrite(*config, options) : config.status();
}

// The variables to test. Those that a replay must find again become secrets of the run.
std::vector<PrivateVariable> TakePrivateVariables(const std::string& project, RunConfig* config) {
  const std::string script = WriteScript(*config).Dump();
  // An inherited secret is tested like any other variable.
  std::erase_if(config->secrets, [&](const Secret& each) {
    return each.inherited_size > 0 && !each.value.empty() && !MaskerOf({each}).HasValue(script);
  });
  std::vector<PrivateVariable> variables = PrivateVariablesOf(*config, project);
  for (const PrivateVariable& each : variables) {
    // A replay reads env files again. A workload program may have copied the value into its operations.
    const bool is_secret = !each.file.empty() || script.contains(each.value);
    if (is_secret && each.value.size() >= kMinSearchedSecretBytes) {
      config->secrets.push_back(MakeSecret(each.name, each.value, each.file));
    }
  }
  std::erase_if(variables, [&](const PrivateVariable& each) {
    return !each.file.empty() || std::ranges::count(config->secrets, each.value, &Secret::value) > 0;
  });
  AddSecretVariables(*config, &variables);
  return variables;
}

// The inherited variables without which the run has the same result.
std::set<std::string> UnusedVariablesOf(const RunConfig& config, const RunSummary& result, const Console& console) {
  constexpr std::chrono::seconds kBudget(30);
  const std::vector<std::string> names = InheritedVariablesOf(config);
  const auto absent = [&](const std::vector<bool>& is_set) {
    std::set<std::string> removed;
    for (size_t i = 0; i < names.size(); ++i) {
      if (!is_set[i]) removed.insert(names[i]);
    }
    return removed;
  };
  if (names.empty()) return {};
  const auto replay = [&](const std::vector<bool>& is_set) {
    return RunUnstored(WithoutVariables(config, absent(is_set)));
  };
  const absl::StatusOr<NeededInputs> found = FindNeededInputs(names.size(), result, replay, console, kBudget);
  return found.ok() ? absent(found->is_needed) : std::set<std::string>();
}

// Servers get only the variables that the test names, but a workload program inherits the whole shell.
std::vector<size_t> VariablesOfServers(const std::vector<PrivateVariable>& variables, const RunConfig& config) {
  std::vector<size_t> found;
  for (size_t i = 0; i < variables.size(); ++i) {
    if (std::ranges::count(config.program.env, std::pair(variables[i].name, variables[i].value)) > 0)
      found.push_back(i);
  }
  return found;
}

// A pack does not store these files, but a program's output may depend on them.
bool IsHarmless(const std::string& path, const PackedFile& file) {
  // The C library and OpenSSL read these settings for almost any program.
  constexpr std::string_view kSettings[] = {
      "/etc/crypto-policies",     "/etc/gai.conf", "/etc/host.conf",      "/etc/mime.types",
      "/etc/pki/tls/openssl.cnf", "/etc/services", "/etc/ssl/openssl.cnf"};
  if (std::ranges::any_of(kSettings, [&](std::string_view each) { return IsAtOrBelow(path, each); }))
    return !file.looks_secret;
  // `gyre new` copies the libraries into a project, where they may not be committed yet.
  return std::ranges::any_of(TextFiles(), [&](const TextFile& own) {
    return std::ssize(own.text) == file.status.st_size && own.text == ReadFile(path).value_or("");
  });
}

// Empty if the run has read none.
std::string PrivateFileOf(const RunRecord& record, const FileAccesses& accesses) {
  for (const auto& [path, file] : CollectContents(record, accesses, {})) {
    if (file.content == PackedFile::Content::kBlank && !IsHarmless(path, file)) return path;
  }
  return "";
}

// `blanked` is the replay without any private input, or nullptr if there is none.
void KeepSharedText(const RunSummary* blanked, SeedFile* seed) {
  RunSummary& result = seed->record.result;
  const bool is_equal =
      blanked != nullptr && ToJson(SavedFailure{blanked->failure}) == ToJson(SavedFailure{result.failure});
  if (!is_equal || blanked->leak != result.leak) RemoveOutput(&result);
  if (blanked != nullptr) result.text = blanked->text;
  if (!seed->failure.has_value()) return;
  if (result.valid == Validity::kInvalid) seed->failure->identity = result.failure;
  for (Cue& cue : seed->failure->cues) {
    if (cue.kind == Cue::Kind::kLogs && !cue.text.starts_with('#')) cue.text = ShortChecksumOf(cue.text);
  }
}

}  // namespace

absl::StatusOr<std::vector<std::string>> MakeShareable(SeedFile* seed, const Console& console, std::string* notes) {
  RunRecord& record = seed->record;
  const absl::StatusOr<RunConfig> runnable = WithSecrets(record.config);
  RunConfig config = runnable.value_or(record.config);
  const std::vector<PrivateVariable> variables =
      TakePrivateVariables(record.origin.has_value() ? record.origin->project : ProjectOfRun(config).root(), &config);
  FileAccessRecorder files;
  const auto replay = [&](const std::vector<bool>& is_real) {
    const bool is_all_blank = std::ranges::count(is_real, true) == 0;
    return RunUnstored(WithBlanks(config, BlankOnes(variables, is_real), BlankForm::kPlain),
                       is_all_blank ? &files : nullptr);
  };
  const absl::StatusOr<NeededInputs> found =
      runnable.ok() && !config.allow_network
          ? FindNeededInputs(variables.size(), record.result, replay, console, kInputSearchBudget,
                             VariablesOfServers(variables, config))
          : absl::AbortedError("");
  if (absl::IsDeadlineExceeded(found.status())) return found.status();
  // If the run cannot be repeated here, no variable is proven to be needed, and none to be unused.
  const std::vector<bool> is_needed = found.ok() ? found->is_needed : std::vector<bool>(variables.size());
  const std::set<std::string> unused =
      found.ok() ? UnusedVariablesOf(config, record.result, console) : std::set<std::string>();
  std::vector<bool> is_kept = is_needed;
  for (size_t i = 0; i < variables.size(); ++i) {
    is_kept[i] =
        variables[i].is_secret || (is_needed[i] && (variables[i].is_of_compose || !unused.contains(variables[i].name)));
  }
  const std::vector<std::string> needed = KeepNeeded(variables, is_kept, &config);
  const std::vector<PrivateVariable> blank = BlankOnes(variables, is_kept);
  // A replay cannot restore the variables of a Compose file, so the file needs the digests of a run with their blanks.
  std::vector<PrivateVariable> lost;
  std::ranges::copy_if(blank, std::back_inserter(lost), &PrivateVariable::is_of_compose);
  if (found.ok() && !lost.empty()) {
    absl::StatusOr<StoredRun> run = RunUnstored(WithBlanks(config, lost, BlankForm::kPlain));
    if (run.ok() && run->record.result.valid == record.result.valid) record = std::move(run->record);
  }
  record.config = config;
  SummarizeOtherInputs(&record);
  absl::StatusOr<RunConfig> blanked = WithBlanks(WithoutShell(config, unused), blank, BlankForm::kRestorable);
  if (!blanked.ok()) return blanked.status();
  record.config = *std::move(blanked);
  // The output may quote a variable that the file stores anyway.
  bool may_quote = found.ok() && std::ranges::count(is_needed, true) == std::ssize(needed);
  FileAccesses accesses = files.Finish();
  if (may_quote && !needed.empty()) {
    FileAccessRecorder with_variables;
    may_quote =
        RunUnstored(WithBlanks(config, BlankOnes(variables, is_needed), BlankForm::kPlain), &with_variables).ok();
    accesses = with_variables.Finish();
  }
  const std::string file = may_quote ? PrivateFileOf(found->run.record, accesses) : "";
  may_quote = may_quote && file.empty();
  if (!file.empty() && seed->story.empty() && record.result.valid == Validity::kInvalid) {
    *notes += Concat("The seed file does not quote the failure, because the run read the uncommitted file ",
                     ShellWord(IsInSystemDirectory(file) ? file : file.substr(file.rfind('/') + 1)),
                     ". --story adds a description.\n");
  }
  KeepSharedText(may_quote ? &found->run.record.result : nullptr, seed);
  return needed;
}

}  // namespace gyre
