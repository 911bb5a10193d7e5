#include "tools/run/environment.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <string_view>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"
#include "sim/host/host.h"
#include "tools/terminal/console.h"

namespace gyre {
namespace {

// What root has on Debian. The caller's would differ by terminal and user, and tools that extend it would change what a
// seed does.
constexpr char kNodePath[] = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

// Beginnings of the names of variables that differ between two terminals or two jobs of CI, or that name services of
// the machine. With them a seed would do something else in each. "=" ends a name.
constexpr std::string_view kOfSession[] = {
    "_=", "ACTIONS_", "CI_", "COLORTERM=", "COLUMNS=", "DBUS_", "DISPLAY=", "GITHUB_", "GNOME_", "GPG_TTY=",
    "INVOCATION_ID=", "JOURNAL_STREAM=", "LINES=", "LS_COLORS=", "OLDPWD=", "RUNNER_", "SHLVL=", "SSH_", "STY=",
    "SUDO_", "SYSTEMD_EXEC_PID=", "TERM=", "TERM_", "TMPDIR=", "TMUX", "VSCODE_", "WAYLAND_", "WINDOWID=",
    "XAUTHORITY=", "XDG_RUNTIME_DIR=", "XDG_SEAT", "XDG_SESSION_", "XDG_VTNR="};
// Parts of the names of secrets. A stored run has all of its variables, and CI passes stores on.
constexpr std::string_view kOfSecret[] = {"AUTH", "COOKIE", "CREDENTIAL", "KEY", "PASS", "PRIVATE", "PWD_", "_PWD",
                                          "SECRET", "TOKEN"};

bool IsPassedOn(std::string_view variable) {
  const size_t equals = variable.find('=');
  if (equals == 0 || equals == std::string_view::npos) return false;
  const std::string name = absl::AsciiStrToUpper(ToAbsl(variable.substr(0, equals)));
  const size_t host = variable.find("://");
  const bool has_login = host != std::string_view::npos && variable.find('@', host) != std::string_view::npos;
  const auto begins = [&](std::string_view beginning) { return variable.starts_with(beginning); };
  const auto is_part = [&](std::string_view part) { return name.find(part) != std::string::npos; };
  return !has_login && std::none_of(std::begin(kOfSession), std::end(kOfSession), begins) &&
         std::none_of(std::begin(kOfSecret), std::end(kOfSecret), is_part);
}

// `given`: the texts of --env.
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
          Concat("--env: ", EscapeForTerminal(name), " is not set here; write --env NAME=VALUE."));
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
  std::map<std::string, std::string> variables = {
      {kAssertionsVariable, kAssertionsFile}, {"HOME", kNodeDirectory}, {"LANG", "C.UTF-8"}, {"PATH", kNodePath},
      {"TMPDIR", kNodeDirectory},             {"TZ", "UTC"},            {"USER", "node"}};
  // Programs may need it to start at all.
  if (std::getenv("LD_LIBRARY_PATH") != nullptr) variables["LD_LIBRARY_PATH"] = CallersVariable("LD_LIBRARY_PATH");
  return WithGiven(std::move(variables), given);
}

absl::StatusOr<Environment> CommandEnvironment(const std::vector<std::string>& given, const std::string& directory) {
  std::map<std::string, std::string> variables;
  for (char** each = environ; *each != nullptr; ++each) {
    const std::string_view variable = *each;
    const size_t equals = variable.find('=');
    if (IsPassedOn(variable)) variables.emplace(variable.substr(0, equals), variable.substr(equals + 1));
  }
  variables["PWD"] = directory;
  // `go test` would print the result that it has cached, and run nothing. Other commands of Go ignore the flag.
  std::string& go_flags = variables["GOFLAGS"];
  go_flags.insert(0, go_flags.empty() ? "-count=1" : "-count=1 ");
  return WithGiven(std::move(variables), given);
}

}  // namespace gyre
