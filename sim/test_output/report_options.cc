#include "sim/test_output/report_options.h"

#include <algorithm>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/test_output/runners.h"

namespace gyre {
namespace {

// Lists are separated by spaces.
struct ReportingRunner {
  std::string_view names;
  std::string_view options;      // "@" stands for the report; empty: the runner gets a plugin
  std::string_view unless = {};  // arguments with which it runs no test, or writes the user's own report
  bool changes_output = false;
};

constexpr ReportingRunner kReportingRunners[] = {
    {"ctest", "--output-junit @", "--build-and-test --launch --output-junit --preset --show-only -N -S"},
    {"jest", "", "--listTests --showConfig"},
    {"py.test pytest pytest-3", "", "--co --collect-only"},
    {"vitest", "--reporter=junit --outputFile.junit=@", "--outputFile --outputFile.junit bench init list", true},
    {"_mocha mocha", "--reporter=xunit --reporter-option=output=@", "", true},
    {"rspec", "--format=json --out=@", "", true},
    {"unittest", "-v", "", true},
};

bool IsInList(std::string_view word, std::string_view list) {
  return !word.empty() && Concat(" ", list, " ").contains(Concat(" ", word, " "));
}

std::string_view FileNameOf(std::string_view path) { return path.substr(path.rfind('/') + 1); }

// For an interpreter, the name of its script or module.
std::string_view ScriptNameOf(const std::vector<std::string>& arguments) {
  const std::string_view program = FileNameOf(arguments[0]);
  if (!program.starts_with("python") && !program.starts_with("node") && !program.starts_with("ruby")) return program;
  for (size_t i = 1; i < arguments.size(); ++i) {
    if (arguments[i].starts_with('-') || IsInList(arguments[i - 1], "--import --require -W -X -r")) continue;
    const std::string_view script = FileNameOf(arguments[i]);
    return script.ends_with("js") ? script.substr(0, script.rfind('.')) : script;
  }
  return program;
}

// Python ignores PYTHONPATH with -E or -I.
bool CanLoadPythonPlugin(const std::vector<std::string>& arguments) {
  const std::string_view program = FileNameOf(arguments[0]);
  for (size_t i = 1; i < arguments.size() && (arguments[i].starts_with('-') || IsInList(arguments[i - 1], "-W -X"));
       ++i) {
    if (arguments[i].starts_with('-') && arguments[i].find_first_of("EI") != std::string::npos) return false;
  }
  return program.starts_with("python") && !program.starts_with("python2");
}

// The name of a plugin's directory marks it as a library, in which gyre does not pause.
ReporterSetup NodePluginRequest(const std::string& directory, std::string_view runner, std::string_view plugin) {
  const std::string path = Concat(directory, "/node_modules/gyre_", runner, "_reporter.js");
  return {{"--require=" + path}, 1, {}, path, plugin};
}

// These options end the process of a file by design, start none, or keep the plugin from its files.
bool IsNodeTestRunner(const std::vector<std::string>& arguments) {
  const auto prevents = [](const std::string& word) {
    return test_output::ContainsAny(word, {"force-exit", "isolation", "permission", "--watch"});
  };
  const auto script = std::find_if(arguments.begin() + 1, arguments.end(), [](const std::string& word) {
    return word == "--test" || word.ends_with("js") || word.ends_with(".ts");
  });
  return FileNameOf(arguments[0]).starts_with("node") && script != arguments.end() && *script == "--test" &&
         std::ranges::none_of(arguments, prevents);
}

std::optional<ReporterSetup> PluginRequest(const std::vector<std::string>& arguments, const std::string& directory) {
  if (FileNameOf(arguments[0]).starts_with("node")) return NodePluginRequest(directory, "jest", JestReporter());
  if (!CanLoadPythonPlugin(arguments)) return std::nullopt;
  const std::string packages = directory + "/site-packages";
  return ReporterSetup{.variables = {{"PYTHONPATH", packages, ':'}, {"PYTEST_PLUGINS", "gyre_pytest_reporter", ','}},
                       .plugin_path = packages + "/gyre_pytest_reporter.py",
                       .plugin = PytestReporter()};
}

}  // namespace

std::optional<ReporterSetup> ReporterSetupFor(const std::vector<std::string>& arguments, const std::string& directory,
                                              bool may_change_output) {
  if (arguments.empty()) return {};
  if (IsNodeTestRunner(arguments)) return NodePluginRequest(directory, "node", NodeReporter());
  const std::string_view name = ScriptNameOf(arguments);
  const auto end = static_cast<size_t>(std::find(arguments.begin() + 1, arguments.end(), "--") - arguments.begin());
  for (const ReportingRunner& runner : kReportingRunners) {
    if (!IsInList(name, runner.names) || (runner.changes_output && !may_change_output)) continue;
    const auto prevents = [&](const std::string& word) {
      return IsInList(test_output::TextBefore(word, "="), Concat(runner.unless, " --help --version -h"));
    };
    if (std::ranges::any_of(arguments, prevents)) return {};
    if (runner.options.empty()) return PluginRequest(arguments, directory);
    return ReporterSetup{
        absl::StrSplit(absl::StrReplaceAll(ToAbsl(runner.options), {{"@", directory + "/report"}}), ' '), end};
  }
  if (!may_change_output) return {};
  if (name == "go" && arguments.size() > 1 && arguments[1] == "test") return ReporterSetup{{"-v"}, 2};
  if (name.ends_with(".test")) return ReporterSetup{{"-test.v"}, 1};
  // unittest.main() and minitest/autorun read the script's arguments.
  const bool is_test_script = name.contains("test") && (name.ends_with(".py") || name.ends_with(".rb"));
  return is_test_script ? std::optional(ReporterSetup{{"-v"}, end}) : std::nullopt;
}

}  // namespace gyre
