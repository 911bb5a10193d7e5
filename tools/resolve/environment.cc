#include "tools/resolve/environment.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <string_view>

#include "sim/base/concat.h"
#include "sim/base/project.h"
#include "sim/host/host.h"
#include "tools/base/console.h"
#include "tools/secrets/detection.h"

namespace gyre {
namespace {

// Prefixes of environment variables that differ between terminals or CI jobs, or that point to services on this
// machine. Passing them on would make a seed behave differently in each place. A trailing "=" matches a whole name.
constexpr std::string_view kOfSession[] = {"_=",         "ACTIONS_",       "CI_",
                                           "COLORTERM=", "COLUMNS=",       "DBUS_",
                                           "DISPLAY=",   "GITHUB_",        "GNOME_",
                                           "GPG_TTY=",   "INVOCATION_ID=", "JOURNAL_STREAM=",
                                           "LINES=",     "LS_COLORS=",     "OLDPWD=",
                                           "RUNNER_",    "SHLVL=",         "SSH_",
                                           "STY=",       "SUDO_",          "SYSTEMD_EXEC_PID=",
                                           "TERM=",      "TERM_",          "TMPDIR=",
                                           "TMUX",       "VSCODE_",        "WAYLAND_",
                                           "WINDOWID=",  "XAUTHORITY=",    "XDG_RUNTIME_DIR=",
                                           "XDG_SEAT",   "XDG_SESSION_",   "XDG_VTNR="};

bool IsOfSession(std::string_view variable) {
  return std::any_of(std::begin(kOfSession), std::end(kOfSession),
                     [&](std::string_view beginning) { return variable.starts_with(beginning); });
}

// The caller's environment, without the variables of the session.
std::map<std::string, std::string> CallersVariables() {
  std::map<std::string, std::string> variables;
  for (char** each = environ; *each != nullptr; ++each) {
    const std::string_view variable = *each;
    if (variable.starts_with("GYRE_PROBES")) continue;  // sim/base/probe.h must not change a run
    const size_t equals = variable.find('=');
    if (equals == 0 || equals == std::string_view::npos || IsOfSession(variable)) continue;
    variables.emplace(variable.substr(0, equals), variable.substr(equals + 1));
  }
  return variables;
}

// `given` has the values of --env.
absl::StatusOr<Environment> WithGiven(std::map<std::string, std::string> variables,
                                      const std::vector<std::string>& given) {
  for (const std::string& each : given) {
    const size_t equals = each.find('=');
    const std::string name = each.substr(0, equals);
    if (name.empty()) {
      return absl::InvalidArgumentError(Concat("--env: '", EscapeForTerminal(each), "' has no name before '='."));
    }
    if (equals == std::string::npos && std::getenv(name.c_str()) == nullptr) {
      return absl::InvalidArgumentError(
          Concat("--env: ", EscapeForTerminal(name), " is not set in your environment; use --env NAME=VALUE."));
    }
    variables[name] = equals == std::string::npos ? CallersVariable(name.c_str()) : each.substr(equals + 1);
  }
  return Environment(variables.begin(), variables.end());
}

}  // namespace

std::string CallersVariable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

absl::StatusOr<Environment> NodeEnvironment(const std::vector<std::string>& given) {
  std::map<std::string, std::string> variables = {{kAssertionsVariable, kAssertionsFile},
                                                  {"HOME", kNodeDirectory},
                                                  {"LANG", "C.UTF-8"},
                                                  {"PATH", kNodePath},
                                                  {"TMPDIR", kNodeDirectory},
                                                  {"TZ", "UTC"},
                                                  {"USER", "node"}};
  // Programs may need it to start at all.
  if (std::getenv("LD_LIBRARY_PATH") != nullptr) variables["LD_LIBRARY_PATH"] = CallersVariable("LD_LIBRARY_PATH");
  return WithGiven(std::move(variables), given);
}

absl::StatusOr<Environment> CommandEnvironment(const std::vector<std::string>& given, const std::string& directory) {
  std::map<std::string, std::string> variables = CallersVariables();
  // Every replay would need all of them, whether or not the command reads them.
  std::erase_if(variables, [](const auto& variable) { return LooksSecret(variable.first, variable.second); });
  const Project project = Project::Around(directory);
  for (auto& [name, value] : variables) value = project.WithRealPaths(value);
  variables["PWD"] = directory;
  variables[kAssertionsVariable] = kAssertionsFile;
  // Otherwise `go test` would print a cached result and run nothing. Other Go commands ignore the flag.
  std::string& go_flags = variables["GOFLAGS"];
  go_flags.insert(0, go_flags.empty() ? "-count=1" : "-count=1 ");
  return WithGiven(std::move(variables), given);
}

std::vector<std::string> WithheldSecrets(const Environment& passed) {
  std::vector<std::string> names;
  for (const auto& [name, value] : CallersVariables()) {
    const auto is_this = [&name = name](const auto& variable) { return variable.first == name; };
    if (LooksSecret(name, value) && std::none_of(passed.begin(), passed.end(), is_this)) names.push_back(name);
  }
  return names;
}

}  // namespace gyre
