#include "tools/explain/digest_comparison.h"

#include <algorithm>
#include <map>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"
#include "tools/explain/comparison.h"
#include "tools/resolve/stack.h"
#include "tools/run/pack_root.h"
#include "tools/store/seed_inputs.h"

namespace gyre {
namespace {

constexpr size_t kChangedShown = 5;

// The inputs of the recorded run that differ now: files, images, the configuration of services, and secrets.
std::vector<std::string> ChangedInputs(const RunRecord& recorded, const RunRecord& again) {
  std::vector<std::string> changed = ChangesOfStack(recorded.config, again.config);
  const std::map<std::string, std::string> hashes(again.manifest.begin(), again.manifest.end());
  const ScopedPackRoot root(again.config.pack);
  for (const auto& [path, hash] : recorded.manifest) {
    const auto now = hashes.find(path);
    if (now == hashes.end() ? !Exists(path) : now->second != hash) changed.push_back(path);
  }
  for (const Secret& secret : recorded.config.secrets) {
    const auto is_same = [&](const Secret& now) { return now.name == secret.name && now.checksum == secret.checksum; };
    if (std::none_of(again.config.secrets.begin(), again.config.secrets.end(), is_same)) {
      changed.push_back(Concat("the environment variable ", secret.name));
    }
  }
  const std::string& definition = recorded.config.found_by.definition;
  if (!definition.empty() && definition != again.config.found_by.definition)
    changed.emplace_back("the test in gyre.toml");
  if (recorded.is_edited) changed.emplace_back("the scenario in the seed file");
  return changed;
}

std::string Named(const std::vector<std::string>& changed) {
  std::string text;
  for (size_t i = 0; i < std::min(changed.size(), kChangedShown); ++i) {
    text += Concat("Changed since the run was recorded: ", EscapeForTerminal(changed[i]), "\n");
  }
  if (changed.size() > kChangedShown) text += Concat("And ", changed.size() - kChangedShown, " more.\n");
  return text;
}

bool HasOtherInputs(const RunRecord& recorded, const RunRecord& again) {
  return !recorded.other_inputs.empty() && recorded.other_inputs != HashOfOtherInputs(again, recorded);
}

// Another interpreter, or a new .pth file of Python, changes a run although no recorded file has changed.
std::vector<std::string> NewInputs(const RunRecord& recorded, const RunRecord& again) {
  std::vector<std::string> inputs;
  if (HasOtherInputs(recorded, again)) return {"an environment variable, or a file that is installed or new"};
  if (recorded.manifest.empty() || !recorded.other_inputs.empty()) return inputs;
  const std::map<std::string, std::string> known(recorded.manifest.begin(), recorded.manifest.end());
  for (const Program* program : ProgramsOf(again.config)) {
    if (program->interpreter.empty() || known.contains(program->interpreter[0])) continue;
    return {Concat("the interpreter, which is now ", program->interpreter[0])};
  }
  const ScopedPackRoot root(again.config.pack);
  for (const auto& [path, hash] : again.manifest) {
    if (!known.contains(path) && !IsDirectory(path)) inputs.push_back(Concat(path, ", which only the replay read"));
  }
  return inputs;
}

std::vector<std::string> ChangedListings(const RunRecord& recorded, const RunRecord& again) {
  std::vector<std::string> changed;
  for (const auto& [path, hash] : recorded.listings) {
    const auto now = again.listings.find(path);
    if (now == again.listings.end() || now->second == hash) continue;
    changed.push_back(Concat("the names in ", again.config.relocation.ToReal(again.config.project), path.substr(1),
                             ", which a node listed"));
  }
  return changed;
}

// At the same depth, another path changes only what a program prints, such as the directory of its build.
bool IsChangedByMove(const RunRecord& recorded, const RunRecord& again) {
  if (recorded.project_depth > 0 && recorded.project_depth != ProjectDepthOf(again.config)) return true;
  return !recorded.project_checksum.empty() && recorded.project_checksum != ProjectChecksumOf(again.config) &&
         recorded.result.failure.anomaly == again.result.failure.anomaly;
}

std::string OtherMachine(const RunRecord& recorded, const RunRecord& again) {
  if (!recorded.origin.has_value() || !again.origin.has_value()) return "";
  const auto described = [](const RunOrigin& origin) {
    return EscapeForTerminal(Concat("Linux ", origin.kernel, " on ", origin.cpu));
  };
  if (described(*recorded.origin) == described(*again.origin)) return "";
  return Concat("The run was recorded with ", described(*recorded.origin), ". This machine has ",
                described(*again.origin), ".\n");
}

// Whether programs have other arguments, or are others' where nodes have their own.
bool HaveOtherWords(const RunConfig& recorded, const RunConfig& again) {
  const auto is_same = [](const Program* a, const Program* b) { return a->bin == b->bin && a->args == b->args; };
  std::vector<const Program*> before = ProgramsOf(recorded), after = ProgramsOf(again);
  // The program of --bin is identified by its digest, not by its path.
  std::erase(before, &recorded.program);
  std::erase(after, &again.program);
  return again.program.args != recorded.program.args ||
         !std::equal(before.begin(), before.end(), after.begin(), after.end(), is_same);
}

}  // namespace

DigestComparison CompareDigests(const RunRecord& recorded, const std::string& recorded_directory,
                                const RunRecord& again, const std::string& again_directory, bool forced) {
  DigestComparison digests;
  digests.changed = ChangedInputs(recorded, again);
  digests.text = Named(digests.changed);
  digests.has_edits = !digests.changed.empty() || again.program != recorded.program ||
                      (recorded.rules == again.rules && HasOtherInputs(recorded, again));
  if (recorded.rules != again.rules) {
    digests.reproduction = Reproduction::kOtherRules;
    digests.text += Concat(kOtherRules, ": digests are not compared, so only the verdict counts.\n");
    return digests;
  }
  const Comparison comparison =
      Compare(ComparedIn("recorded", recorded, recorded_directory), ComparedIn("replayed", again, again_directory));
  if (comparison.comparable && !forced && !(comparison.digest_equal && comparison.calls_equal)) {
    // A changed program reads other files anyway.
    const bool is_same_command = again.program == recorded.program && !HaveOtherWords(recorded.config, again.config);
    if (digests.changed.empty() && is_same_command) digests.changed = NewInputs(recorded, again);
    if (digests.changed.empty() && is_same_command && !comparison.digest_equal)
      digests.changed = ChangedListings(recorded, again);
    if (digests.changed.empty() && is_same_command && !comparison.digest_equal && IsChangedByMove(recorded, again))
      digests.changed = {"the path of the project's directory"};
    digests.text = Named(digests.changed);
  }
  if (!comparison.comparable) {
    digests.reproduction = Reproduction::kIncomparable;
    digests.text += comparison.text;
  } else if (comparison.digest_equal && comparison.calls_equal) {
    digests.reproduction = Reproduction::kReproduced;
    digests.text += Concat("Reproduced: digest ", recorded.result.digest, "\n");
  } else if (forced || again.program != recorded.program || HaveOtherWords(recorded.config, again.config) ||
             !digests.changed.empty()) {
    digests.reproduction = Reproduction::kChanged;
    digests.has_edits = true;
    digests.text += "The program or its decisions have changed: digests are not compared, so only "
                      "the verdict counts.\n";
  } else if (comparison.digest_equal) {
    digests.reproduction = Reproduction::kOtherCalls;
    digests.text += Concat("Reproduced, with different system calls (a failure with --strict).\n", comparison.text);
  } else {
    digests.reproduction = Reproduction::kNotReproduced;
    digests.text += Concat("NOT REPRODUCED\n", comparison.text, OtherMachine(recorded, again));
  }
  return digests;
}

}  // namespace gyre
