#include "tools/resolve/printed_command.h"

#include <filesystem>
#include <utility>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/project.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/resolve/node_command.h"
#include "tools/resolve/provenance.h"
#include "tools/secrets/masking.h"

namespace gyre {
namespace {

std::string PathFrom(const std::string& directory, const std::string& path) {
  const std::string relative = std::filesystem::path(path).lexically_relative(directory);
  return relative == "." || IsAtOrBelow(relative, "..") ? relative : "./" + relative;
}

// No word of a command contains a NUL byte.
std::string ReferenceTo(const std::string& variable) { return '\0' + variable + '\0'; }

}  // namespace

PrintedCommand::PrintedCommand(const RunConfig& config, std::string directory)
    : secrets_(config.secrets), relocation_(config.relocation), directory_(std::move(directory)) {
  const std::string here = RealPathOf(".");
  const Provenance& typed = config.provenance;
  const bool has_typed_path = !typed.faults_file.empty() || !typed.upgrade_from.empty();
  if (directory_.empty()) directory_ = WorkingDirectoryOf(config);
  if (directory_.empty() && (has_typed_path || !config.pack.empty())) directory_ = config.found_by.directory;
  if (directory_.empty()) directory_ = here;
  root_ = Project(config.project).Contains(directory_) ? config.project : directory_;
  // The directory of a pack is on another machine.
  if (directory_ != here && config.pack.empty()) {
    const bool is_near = Project(root_).Contains(here) || Project(here).Contains(directory_);
    change_ = is_near ? PathFrom(here, directory_) : directory_;
  }
  for (const std::string& variable : config.input_variables) {
    if (const size_t equals = variable.find('='); equals != std::string::npos)
      variables_ += Concat(EscapeForTerminal(variable.substr(0, equals + 1)), Quoted(variable.substr(equals + 1)), " ");
  }
  for (const Secret& secret : secrets_) {
    if (!typed.compose.empty() && secret.file.empty() && secret.inherited_size == 0)
      variables_ += EscapeForTerminal(Concat(secret.name, "=\"${", secret.name, ":?}\" "));
  }
}

PrintedCommand& PrintedCommand::AddGyre(std::string_view subcommand) {
  const std::string& name = ProgramName();
  const size_t slash = name.find('/');
  const bool is_relative = slash != std::string::npos && slash != name.find_first_not_of("$'");
  // A replay has the recorded variables.
  words_ += Concat(" ", subcommand.starts_with("replay") ? "" : variables_,
                   is_relative && !change_.empty() ? "\"$OLDPWD\"/" : "", name, " ", subcommand);
  return *this;
}

PrintedCommand& PrintedCommand::Add(const std::vector<std::string>& words) {
  for (const std::string& word : words) words_ += Concat(" ", Quoted(word));
  return *this;
}

std::string PrintedCommand::Relative(const std::string& path) const {
  return Project(root_).Contains(path) ? PathFrom(directory_, path) : path;
}

std::string PrintedCommand::Text() const {
  return change_.empty() ? words_.substr(1) : Concat("(cd ", ShellWord(change_), " &&", words_, ")");
}

std::string PrintedCommand::Quoted(const std::string& word) const {
  std::vector<std::pair<std::string, std::string>> references;
  for (const Secret& secret : secrets_) {
    references.emplace_back(PlaceholderOf(secret), ReferenceTo(secret.name));
    if (secret.value.size() >= kMinSearchedSecretBytes) references.emplace_back(secret.value, ReferenceTo(secret.name));
  }
  std::string marked = relocation_.ToReal(absl::StrReplaceAll(word, references));
  const std::string here = ReferenceTo("PWD");
  const Relocation from_here = {{{directory_, here}, {root_, Concat(here, "/", PathFrom(directory_, root_))}}};
  if (CanBeProject(root_)) marked = from_here.ToReal(marked);
  const std::vector<std::string> parts = absl::StrSplit(marked, '\0');
  std::string quoted;
  for (size_t i = 0; i < parts.size(); ++i) {
    if (i % 2 == 1) {
      // The name may come from a file.
      quoted += IsAssignment(parts[i] + "=") ? Concat("\"$", parts[i], "\"") : ShellWord(parts[i]);
    } else if (!parts[i].empty() || parts.size() == 1) {
      quoted += ShellWord(parts[i]);
    }
  }
  return quoted;
}

}  // namespace gyre
