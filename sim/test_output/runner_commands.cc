// The output alone cannot prove that a suite is complete: `pytest && ./more-tests` prints the same as `pytest`. So the
// command must be the runner itself. The runner must then either count the tests that it collected, or get only
// options with which it is known to run everything.
#include "sim/test_output/runner_commands.h"

#include <algorithm>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/test_output/runners.h"

namespace gyre {
namespace {

using test_output::TextBefore;

struct RunnerCommand {
  std::string_view runner;
  std::string_view deselect;
  // The command must start with the first word of `call`, and have the others. Alternatives are separated by "|".
  std::string_view call = {};
  std::string_view in_binary = {};  // or its binary must contain this text
  // For a runner that does not count the tests that it collected: the options that do not stop it early.
  std::string_view harmless = {};
  // A configuration file may turn on fail-fast, or it is the default. This option overrides that.
  std::string_view required = {};
};

constexpr RunnerCommand kRunnerCommands[] = {
    {"cargo", "add `-- --skip NAME`", "cargo test", "",
     "--all --all-features --all-targets --bin --bins --doc --exact --features --frozen --include-ignored --lib "
     "--locked --no-default-features --nocapture --offline --package --quiet --release --skip --test --test-threads "
     "--tests --workspace -p -q",
     "--no-fail-fast"},
    {"Catch2", "add the filter '~NAME'", "", " host application.", "--durations --order --rng-seed --success -d -s"},
    {"ctest", "add -E NAME", "ctest"},
    {"go test", "add -skip NAME, or -test.skip NAME for a test binary", "go test", "test.failfast",
     "-count -cpu -json -mod -p -parallel -race -run -short -shuffle -skip -tags -timeout -v -vet"},
    {"GoogleTest", "add --gtest_filter=-NAME", "", "gtest_"},
    {"Gradle", "add excludeTestsMatching 'NAME' to the filter of the test task"},
    {"jest", "add -t '^(?!.*NAME)'", "jest"},
    {"JUnit 4", "mark it with @Ignore", "java org.junit.runner.JUnitCore", "", "-classpath -cp -ea"},
    {"JUnit 5", "mark it with @Disabled", "java org.junit.platform.console.ConsoleLauncher|junit-platform-console"},
    {"Maven", "add -Dtest='!CLASS#METHOD'"},
    {"minitest", "add --exclude NAME"},
    {"mocha", "add --grep NAME --invert", "mocha", "",
     "--exit --fgrep --grep --invert --recursive --reporter --require --timeout -f -g -i -r -R -t", "--no-bail"},
    {"node", "add --test-skip-pattern NAME", "node --test", "",
     "--test --test-concurrency --test-name-pattern --test-reporter --test-skip-pattern --test-timeout"},
    {"pytest", "add --deselect NAME", "pytest|py.test|pytest-3"},
    {"RSpec", "mark it with xit", "rspec", "", "--format --order --require --seed --tag -e -f -I -r -t",
     "--no-fail-fast"},
    {"unittest", "mark it with @unittest.skip", "unittest", "",
     "--buffer --locals --pattern --quiet --start-directory --top-level-directory --verbose -b -k -p -q -s -t -v"},
    {"vitest", "add -t '^(?!.*NAME)'", "vitest"},
};

using CommandWords = std::vector<std::string>;

CommandWords WordsOf(std::string_view text) { return absl::StrSplit(ToAbsl(text), ' ', absl::SkipEmpty()); }
bool Has(const CommandWords& words, std::string_view word) { return std::ranges::count(words, word) > 0; }

// The words of a shell line that is a single command without expansions. Otherwise, no words.
CommandWords WordsOfShellLine(std::string_view line) {
  return line.find_first_of("\n\"#$&'()*;<>?\\`|") == std::string_view::npos ? WordsOf(line) : CommandWords();
}

// Removes the programs that start exactly one command and exit with its status.
CommandWords WithoutLaunchers(CommandWords words, const std::string& npm_script) {
  for (bool has_script = false; !words.empty();) {
    const std::string name = words[0].substr(words[0].rfind('/') + 1);
    const std::string next = words.size() > 1 ? words[1] : "";
    if ((name == "sh" || name == "bash" || name == "dash") && next == "-c" && words.size() == 3) {
      words = WordsOfShellLine(words[2]);
    } else if (name == "npm" && !std::exchange(has_script, true)) {
      words = WordsOfShellLine(npm_script);
    } else if ((name.starts_with("python") && next == "-m") || (name == "bundle" && next == "exec")) {
      words.erase(words.begin(), words.begin() + 2);
    } else if (name.starts_with("python") && next.size() > 1 && next[0] == '-' &&
               next.find_first_not_of("BEIOSsu", 1) == std::string::npos) {
      words.erase(words.begin() + 1);
    } else if (name == "npx") {
      words.erase(words.begin());
    } else {
      words[0] = name;
      break;
    }
  }
  return words;
}

bool IsCallOf(const RunnerCommand& row, const CommandWords& words) {
  for (const absl::string_view call : absl::StrSplit(ToAbsl(row.call), '|', absl::SkipEmpty())) {
    const CommandWords wanted = WordsOf(ToStd(call));
    const auto is_given = [&](const std::string& word) { return Has(words, word); };
    if (!words.empty() && words[0] == wanted[0] && std::ranges::all_of(wanted, is_given)) return true;
  }
  return false;
}

// The first option that may stop the runner early, or an empty string.
std::string UnknownOption(const RunnerCommand& row, CommandWords words, const TestCommand& command) {
  for (const auto& [name, value] : command.env) {
    if (name != "GOFLAGS" || row.runner != "go test") continue;
    for (std::string& flag : WordsOf(value)) words.push_back(std::move(flag));
  }
  const CommandWords harmless = WordsOf(row.harmless);
  for (const std::string& word : words) {
    std::string option(TextBefore(word, "="));
    if (option.starts_with("-test.")) option.erase(1, 5);
    if (option.starts_with('-') && option != "--" && option != row.required && !Has(harmless, option)) return word;
  }
  return "";
}

const RunnerCommand* FindRunner(std::string_view runner) {
  const auto* const row = std::ranges::find(kRunnerCommands, runner, &RunnerCommand::runner);
  return row == std::end(kRunnerCommands) ? nullptr : row;
}

}  // namespace

std::string MissingProofOf(const TestResults& results, const TestCommand& command) {
  const RunnerCommand* const row = FindRunner(results.runner);
  if (row == nullptr || (row->call.empty() && row->in_binary.empty())) {
    return Concat(row == nullptr ? "the output" : row->runner, " does not show whether every test ran");
  }
  const std::string_view runner = row->runner;
  if (results.extent == SuiteExtent::kPart) return Concat(runner, " did not run all the tests that it collected");
  if (results.measures_coverage) return "the command may also have missed a coverage target";
  // npm runs the script "posttest" only after "test" has passed.
  const bool is_last_script = command.package_json.contains(Concat("\"", results.npm_name, "\"")) &&
                              !command.package_json.contains(Concat("\"post", results.npm_name, "\""));
  const CommandWords words = WithoutLaunchers(command.words, is_last_script ? results.npm_script : "");
  if (!IsCallOf(*row, words) && (row->in_binary.empty() || !command.binary_contains(row->in_binary))) {
    return Concat("the command may have more to run after ", runner);
  }
  if (results.extent == SuiteExtent::kAll) return "";
  if (row->harmless.empty()) return Concat(runner, " did not print how many tests it collected");
  if (!row->required.empty() && !Has(words, row->required)) {
    return Concat(runner, " may stop at the first failure without ", row->required);
  }
  const std::string option = UnknownOption(*row, words, command);
  return option.empty() ? "" : Concat(runner, " may stop early with ", option);
}

std::string_view HowToDeselect(std::string_view runner) {
  const RunnerCommand* const row = FindRunner(runner);
  return row == nullptr ? "skip it in the test runner" : row->deselect;
}

}  // namespace gyre
