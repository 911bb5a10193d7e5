#include "tools/containers/compose/project_files.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/check.h"
#include "sim/base/file.h"
#include "tools/containers/compose/fields.h"

namespace gyre::compose {
namespace {

// Replaces each directory by its compose file, and by its override file if it has one.
std::vector<std::string> ExpandDirectories(const std::vector<std::string>& files, Remarks* remarks) {
  constexpr std::string_view kUsual[] = {"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"};
  constexpr std::string_view kOver[] = {"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml",
                                        "docker-compose.override.yaml"};
  Texts found;
  for (const std::string& file : files) {
    if (!IsDirectory(file)) {
      found.push_back(file);
      continue;
    }
    const std::string folder = file == "." ? "" : file.ends_with('/') ? file : file + "/";
    const auto add_first = [&](const auto& names) {
      const auto exists = [&](std::string_view name) { return Exists(Concat(folder, name)); };
      const auto name = std::find_if(std::begin(names), std::end(names), exists);
      if (name != std::end(names)) found.push_back(Concat(folder, *name));
      return name != std::end(names);
    };
    if (!add_first(kUsual))
      remarks->Refuse({.file = file}, "there is no compose.yaml or docker-compose.yaml in this directory.");
    add_first(kOver);
  }
  return found;
}

// The paths in the variable `name`. Relative paths are resolved against `directory`.
Texts PathsIn(const Variables& variables, const std::string& name, const std::string& separator,
              const std::string& directory) {
  Texts paths = absl::StrSplit(variables.Find(name).value_or(""), separator, absl::SkipEmpty());
  for (std::string& path : paths) path = (std::filesystem::path(directory) / path).lexically_normal().string();
  return paths;
}

}  // namespace

std::string DirectoryOf(const std::string& file) {
  return std::filesystem::path(AbsolutePath(file)).parent_path().string();
}

void ReadDotEnv(const std::string& directory, Variables* scope, Remarks* remarks) {
  const std::string path = Concat(directory, "/.env");
  // A directory of this name is usually a virtual environment of Python.
  if (Exists(path) && !IsDirectory(path)) ReadVariables(path, ComposeVariable::Source::kDotEnv, scope, remarks);
}

std::vector<std::string> FindProjectFiles(const std::vector<std::string>& paths, Variables* outer, Variables* inner,
                                          Remarks* remarks) {
  CHECK(!paths.empty());
  const bool is_directory = paths.size() == 1 && IsDirectory(paths[0]);
  const std::string working_directory = is_directory ? paths[0] : ".";
  const Texts env_files = PathsIn(*outer, "COMPOSE_ENV_FILES", ",", working_directory);
  for (const std::string& file : env_files) ReadVariables(file, ComposeVariable::Source::kDotEnv, outer, remarks);
  bool is_disabled = false;
  const bool is_boolean = absl::SimpleAtob(outer->Find("COMPOSE_DISABLE_ENV_FILE").value_or(""), &is_disabled);
  const bool reads_dot_env = env_files.empty() && !(is_boolean && is_disabled);

  Texts files;
  if (is_directory) {
    if (reads_dot_env) ReadDotEnv(AbsolutePath(working_directory), outer, remarks);
    const std::string separator = outer->Find("COMPOSE_PATH_SEPARATOR").value_or("");
    files = PathsIn(*outer, "COMPOSE_FILE", separator.empty() ? ":" : separator, working_directory);
  }
  if (files.empty()) files = ExpandDirectories(paths, remarks);
  if (!remarks->ok()) return {};
  const std::string directory = DirectoryOf(files[0]);
  const bool is_read = is_directory && directory == AbsolutePath(working_directory);
  if (reads_dot_env && !is_read) ReadDotEnv(directory, inner, remarks);
  return files;
}

}  // namespace gyre::compose
