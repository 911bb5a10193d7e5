#include "tools/base/program_name.h"

#include <cstdlib>
#include <filesystem>
#include <map>
#include <system_error>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

std::string program_name = "gyre";

std::map<std::string, std::string>& NamesOfRuns() {
  static auto* const names = new std::map<std::string, std::string>;
  return *names;
}

bool IsOnPath(const std::string& name) {
  const char* path = std::getenv("PATH");
  if (path == nullptr) return false;
  for (const absl::string_view directory : absl::StrSplit(path, ':')) {
    std::error_code error;
    const bool is_this = std::filesystem::equivalent(Concat(ToStd(directory), "/", name), "/proc/self/exe", error);
    if (!error && is_this) return true;
  }
  return false;
}

// `called`, or a shorter path to the same file if it goes up and down again: "build/gyre" for "tests/../build/gyre".
std::string WithoutDetour(const std::string& called) {
  if (called.find("..") == std::string::npos) return called;
  std::error_code error;
  std::string shortest = called;
  for (const std::string& path : {std::filesystem::path(called).lexically_normal().string(),
                                  std::filesystem::read_symlink("/proc/self/exe", error).string()}) {
    const std::string word = path.find('/') == std::string::npos ? Concat("./", path) : path;
    const bool is_this = std::filesystem::equivalent(word, "/proc/self/exe", error);
    if (!error && is_this && word.size() < shortest.size()) shortest = word;
  }
  return shortest;
}

}  // namespace

void SetProgramName(const std::string& called) {
  // The launcher of the npm package sets it. It must not reach the environment of a run.
  constexpr char kVariable[] = "GYRE_CALLED_AS";
  if (const char* command = std::getenv(kVariable)) {
    program_name = EscapeForTerminal(command);
    unsetenv(kVariable);
    return;
  }
  if (!called.empty() && !IsOnPath(program_name)) program_name = ShellWord(WithoutDetour(called));
}

const std::string& ProgramName() { return program_name; }

void SetNameOfRun(const std::string& directory, const std::string& name) { NamesOfRuns()[directory] = name; }

std::string RunWord(const std::string& directory) {
  const auto named = NamesOfRuns().find(directory);
  return ShellWord(named == NamesOfRuns().end() ? directory : named->second);
}

}  // namespace gyre
