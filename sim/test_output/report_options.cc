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
  std::string_view options;      // "@" stands for the report
  std::string_view unless = {};  // arguments with which it runs no test, or writes the user's own report
  bool changes_output = false;
};

constexpr ReportingRunner kReportingRunners[] = {
    {"ctest", "--output-junit @", "--build-and-test --launch --output-junit --show-only -N -S"},
    {"jest", "--json --outputFile=@", "--json --listTests --outputFile --showConfig"},
    {"py.test pytest pytest-3", "--junitxml=@", "--co --collect-only --junit-xml --junitxml -pno:junitxml no:junitxml"},
    {"vitest", "--reporter=default --reporter=junit --outputFile.junit=@",
     "--outputFile --outputFile.junit --reporter bench init list"},
    {"_mocha mocha", "--reporter=xunit --reporter-option=output=@", "", true},
    {"rspec", "--format=json --out=@", "", true},
    {"unittest", "-v", "", true},
};

bool IsInList(std::string_view word, std::string_view list) {
  return !word.empty() && test_output::Contains(Concat(" ", list, " "), Concat(" ", word, " "));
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

}  // namespace

ReportOptionList ReportOptionsFor(const std::vector<std::string>& arguments, const std::string& report,
                                  bool may_change_output) {
  if (arguments.empty()) return {};
  const std::string_view name = ScriptNameOf(arguments);
  const auto end = static_cast<size_t>(std::find(arguments.begin() + 1, arguments.end(), "--") - arguments.begin());
  for (const ReportingRunner& runner : kReportingRunners) {
    if (!IsInList(name, runner.names) || (runner.changes_output && !may_change_output)) continue;
    const auto prevents = [&](const std::string& word) {
      return IsInList(test_output::TextBefore(word, "="), Concat(runner.unless, " --help --version -h"));
    };
    if (std::ranges::any_of(arguments, prevents)) return {};
    return {absl::StrSplit(absl::StrReplaceAll(ToAbsl(runner.options), {{"@", report}}), ' '), end};
  }
  if (!may_change_output) return {};
  if (name == "go" && arguments.size() > 1 && arguments[1] == "test") return {{"-v"}, 2};
  if (name.ends_with(".test")) return {{"-test.v"}, 1};
  // unittest.main() and minitest/autorun read the script's arguments.
  const bool is_test_script = test_output::Contains(name, "test") && (name.ends_with(".py") || name.ends_with(".rb"));
  return is_test_script ? ReportOptionList{{"-v"}, end} : ReportOptionList();
}

void RemoveReportNotices(std::string* output) {
  for (size_t at = 0; (at = output->find(FileNameOf(kReportPrefix), at)) != std::string::npos;) {
    const size_t begin = output->rfind('\n', at) + 1;
    const size_t end = std::min(output->find('\n', at), output->size() - 1) + 1;
    const bool is_notice = test_output::ContainsAny(std::string_view(*output).substr(begin, at - begin),
                                                    {"generated xml file: ", " written to"});
    if (is_notice) output->erase(begin, end - begin);
    at = is_notice ? begin : end;
  }
}

}  // namespace gyre
