// The new command is the old one with the runner's own filter in place of any earlier filter. All other options stay,
// because the failure may depend on them. The command must therefore be the runner itself, or a launcher that passes
// its arguments on.
#include "sim/test_output/single_test.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/colors.h"
#include "sim/base/concat.h"
#include "sim/test_output/runners.h"

namespace gyre::test_output {
namespace {

using Arguments = std::vector<std::string>;

struct RunnerCall {
  std::string program;  // without its directory
  Arguments arguments;
  std::string test;
  const TestResults* results = nullptr;
  Lines output;
};

// `list` is separated by spaces.
bool IsOneOf(std::string_view word, std::string_view list) {
  return !word.contains(" ") && !word.empty() && Concat(" ", list, " ").contains(Concat(" ", word, " "));
}

bool HasOption(const Arguments& arguments, std::string_view options) {
  return std::ranges::any_of(arguments, [&](const auto& word) { return IsOneOf(TextBefore(word, "="), options); });
}

// Removes the options, each of which takes a value.
Arguments WithoutOptions(const Arguments& arguments, std::string_view options) {
  Arguments kept;
  for (size_t i = 0; i < arguments.size(); ++i) {
    if (IsOneOf(arguments[i], options)) {
      ++i;
    } else if (!IsOneOf(TextBefore(arguments[i], "="), options)) {
      kept.push_back(arguments[i]);
    }
  }
  return kept;
}

Arguments Joined(Arguments first, const Arguments& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

// A regular expression for exactly this text, in the syntax of Go, JavaScript and CMake.
std::string QuotedForRegex(std::string_view text) {
  std::string quoted;
  for (const char c : text)
    quoted += Concat(std::string_view("$()*+.?[\\]^{|}").contains(c) ? "\\" : "", std::string(1, c));
  return quoted;
}
std::string WholeMatchOf(std::string_view text) { return Concat("^", QuotedForRegex(text), "$"); }

// Paths add up, so the old ones must go. A word after an unknown option may be a path or the option's value.
Arguments SelectInPytest(const RunnerCall& call) {
  constexpr std::string_view kFlags = "--disable-warnings --exitfirst --quiet --strict-markers --verbose";
  constexpr std::string_view kWithValue =
      "--color --deselect --durations --ignore --junitxml --maxfail --tb --timeout -W -c -k -m -n -o -p -r";
  if (!call.test.contains("::")) return {};
  Arguments kept;
  std::string_view option;
  for (const std::string& word : call.arguments) {
    const bool is_complete = option.contains("=") || IsOneOf(option, kFlags) || option.starts_with("-r") ||
                             option.find_first_not_of("lqsvx", 1) == std::string_view::npos;
    if (word.starts_with('-') || IsOneOf(option, kWithValue)) {
      kept.push_back(word);
    } else if (!is_complete) {
      return {};
    }
    option = word.starts_with('-') ? std::string_view(word) : "";
  }
  return Joined(kept, {call.test});
}

// "test_stock (shop.Shop.test_stock)"; before Python 3.11, "test_stock (shop.Shop)". Only a pattern with a wildcard has
// to match the end of the name.
Arguments SelectInUnittest(const RunnerCall& call) {
  const std::string_view method = TextBefore(call.test, " (");
  const std::string_view place = TextBefore(TextAfter(call.test, " ("), ")");
  if (!method.starts_with("test") || place.contains("._FailedTest")) return {};
  const std::string pattern = Concat("*", place, place.ends_with(Concat(".", method)) ? "" : Concat(".", method));
  return Joined(WithoutOptions(call.arguments, "-k"), {"-k", pattern});
}

// Go matches each level of subtests by itself.
Arguments SelectInGo(const RunnerCall& call) {
  const std::string pattern = absl::StrReplaceAll(WholeMatchOf(call.test), {{"/", "$/^"}});
  const Arguments kept = WithoutOptions(call.arguments, "-run --run -test.run --test.run");
  if (call.program != "go") return Joined({"-test.run", pattern}, kept);
  return HasOption(kept, "test") && !HasOption(kept, "-args --") ? Joined(kept, {"-run", pattern}) : Arguments();
}

// An earlier filter is a part of a name, and matches nothing with --exact. The name of a doctest has spaces.
Arguments SelectInCargo(const RunnerCall& call) {
  const bool is_cargo = call.program == "cargo";
  if (call.test.contains(" ") || HasOption(call.arguments, "--exact")) return {};
  if (is_cargo && !HasOption(call.arguments, "test")) return {};
  const bool needs_separator = is_cargo && !HasOption(call.arguments, "--");
  return Joined(needs_separator ? Joined(call.arguments, {"--"}) : call.arguments, {"--exact", call.test});
}

Arguments SelectInGoogleTest(const RunnerCall& call) {
  return Joined(WithoutOptions(call.arguments, "--gtest_filter"), {Concat("--gtest_filter=", call.test)});
}

// A test that an inner runner reports is named "OUTER: INNER".
Arguments SelectInCtest(const RunnerCall& call) {
  if (HasOption(call.arguments, "--build-and-test --rerun-failed --tests-information --union -I -S -U")) return {};
  const auto is_outer = [&](const TestFailure& each) { return each.id.empty() && each.test == call.test; };
  const bool is_whole = std::ranges::any_of(call.results->failures, is_outer);
  return Joined(WithoutOptions(call.arguments, "--tests-regex -R"),
                {"-R", WholeMatchOf(is_whole ? call.test : TextBefore(call.test, ": "))});
}

Arguments SelectInJest(const RunnerCall& call) {
  if (call.test == "Test suite failed to run") return {};
  return Joined(WithoutOptions(call.arguments, "--testNamePattern -t"),
                {"-t", WholeMatchOf(absl::StrReplaceAll(call.test, {{" › ", " "}}))});
}

// "a.test.js > shop > known". The name that vitest matches may start with a space, and has the ">" since version
// 5. Files add up, so the file is only added to a command that names none.
Arguments SelectInVitest(const RunnerCall& call) {
  if (!call.test.contains(" > ")) return {};
  const std::string name = absl::StrReplaceAll(QuotedForRegex(TextAfter(call.test, " > ")), {{" > ", " (> )?"}});
  const std::string file(TextBefore(call.test, " > "));
  const Arguments kept = WithoutOptions(call.arguments, "--testNamePattern -t");
  const auto may_be_file = [](const std::string& word) { return word != "run" && !word.starts_with('-'); };
  const bool adds_file = !file.contains(" ") && std::ranges::none_of(kept, may_be_file);
  return Joined(Joined(kept, {"-t", Concat("^ ?", name, "$")}), adds_file ? Arguments{file} : Arguments());
}

Arguments SelectInMocha(const RunnerCall& call) {
  if (call.test.contains("\" hook") || HasOption(call.arguments, "--invert -i")) return {};
  return Joined(WithoutOptions(call.arguments, "--fgrep --grep -f -g"), {"--grep", WholeMatchOf(call.test)});
}

// A subtest runs only if the tests around it match too. Their results follow its own, with less indentation. A suite
// always runs, but only TAP says which results are suites.
Arguments SelectInNode(const RunnerCall& call) {
  Arguments names;
  size_t indent = SIZE_MAX;
  for (size_t i = 0; i < call.output.size() && indent > 0; ++i) {
    const std::string_view line = LineAt(call.output, i);
    const bool is_tap = line.starts_with("not ok ");
    if ((!is_tap && !line.starts_with("✖ ")) || IndentOf(call.output[i]) >= indent) continue;
    const std::string_view name = is_tap ? TextAfter(line, " - ") : TextAfter(line.substr(0, line.rfind(" (")), " ");
    if (names.empty() && name != call.test) continue;
    indent = IndentOf(call.output[i]);
    const Lines report = call.output.subspan(0, FindPrefix(call.output, i, "..."));
    const bool is_suite = is_tap && FindPrefix(report, i, "type: 'suite'") < report.size();
    if (names.empty() || !is_suite) names.push_back(QuotedForRegex(name));
  }
  Arguments kept = WithoutOptions(call.arguments, "--test-name-pattern");
  const auto test = std::ranges::find(kept, "--test");
  // TAP escapes some characters, and a file that fails outside its tests is named by its path.
  if (names.empty() || test == kept.end() || call.test.contains("\\") || call.test.ends_with("js")) return {};
  kept.insert(test + 1, Concat("--test-name-pattern=^(", absl::StrJoin(names, "|"), ")$"));
  return kept;
}

// "shop.ShopTest.total(int, long)[2]"; before Surefire 3, "total(shop.ShopTest)". In a later phase than `test`, the
// failure may be Failsafe's, which has another filter.
Arguments SelectInMaven(const RunnerCall& call) {
  const std::string_view name = std::string_view(call.test).substr(0, call.test.find_first_of("([{"));
  const size_t dot = name.rfind('.');
  const std::string_view method = name.substr(dot + 1);
  const std::string_view owner =
      dot == std::string_view::npos ? TextBefore(TextAfter(call.test, "("), ")") : name.substr(0, dot);
  const bool is_method = !method.empty() && method[0] >= 'a' && method[0] <= 'z' && owner.contains("Test");
  if (!is_method || name.contains(" ") || !HasOption(call.arguments, "surefire:test test")) return {};
  return Joined(WithoutOptions(call.arguments, "-Dtest"),
                {Concat("-Dtest=", owner, "#", method), "-Dsurefire.failIfNoSpecifiedTests=false"});
}

struct TestSelector {
  std::string_view runner;  // as in TestResults
  std::string_view programs;
  std::string_view in_file;  // any other program is the runner if its file contains this text
  Arguments (*select)(const RunnerCall& call);
  // CountTestsThatRan if only the failed test ran. nullopt: the output may not count the tests.
  std::optional<int64_t> count_alone = 0;
};

constexpr TestSelector kTestSelectors[] = {
    {"cargo", "cargo", "RUST_TEST_THREADS", SelectInCargo},
    {"ctest", "ctest", "", SelectInCtest, 1},
    {"go test", "go", "test.failfast", SelectInGo, std::nullopt},
    {"GoogleTest", "", "GTEST_SHARD_INDEX", SelectInGoogleTest},
    {"jest", "jest", "", SelectInJest},
    {"Maven", "mvn mvnw", "", SelectInMaven, std::nullopt},
    {"mocha", "mocha", "", SelectInMocha},
    {"node", "node", "", SelectInNode},
    {"pytest", "py.test pytest pytest-3", "", SelectInPytest},
    {"unittest", "unittest", "unittest.main()", SelectInUnittest, 1},
    {"vitest", "vitest", "", SelectInVitest},
};

std::string ProgramNameOf(const std::string& word) { return word.substr(word.rfind('/') + 1); }

// Whether the word belongs to a launcher that passes the remaining words on.
bool IsOfLauncher(const std::string& word) {
  const bool is_python_option = word.starts_with('-') && word.find_first_not_of("BEIOSmsu", 1) == std::string::npos;
  const bool is_variable = !word.starts_with('-') && word.contains("=");
  return is_python_option || is_variable || ProgramNameOf(word).starts_with("python") ||
         IsOneOf(ProgramNameOf(word), "cross-env env npx poetry run uv");
}

Arguments WithSelection(const TestSelector& selector, const Arguments& words, RunnerCall call, CommandFileReader read) {
  const auto program = std::ranges::find_if_not(words, IsOfLauncher);
  if (program == words.end()) return {};
  call.program = ProgramNameOf(*program);
  call.arguments.assign(program + 1, words.end());
  if (!IsOneOf(call.program, selector.programs)) {
    // A shell script may mention the runner without passing its arguments on.
    const std::string file = selector.in_file.empty() ? "" : read(*program);
    if (!(file.starts_with("\177ELF") || program->ends_with(".py")) || !file.contains(selector.in_file)) return {};
  }
  const Arguments arguments = selector.select(call);
  return arguments.empty() ? arguments : Joined({words.begin(), program + 1}, arguments);
}

// npm appends the words after "--" to its script, and echoes the result. The script's own words cannot be changed.
Arguments WithSelectionInNpm(const TestSelector& selector, const Arguments& words, const RunnerCall& call,
                             CommandFileReader read) {
  const std::string& line = call.results->npm_script;
  if (line.find_first_of("#&;<>`|") != std::string::npos) return {};
  const Arguments script = absl::StrSplit(line, ' ', absl::SkipEmpty());
  const Arguments longer = WithSelection(selector, script, call, read);
  if (longer.size() <= script.size() || !std::equal(script.begin(), script.end(), longer.begin())) return {};
  return Joined(HasOption(words, "--") ? words : Joined(words, {"--"}),
                {longer.begin() + std::ssize(script), longer.end()});
}

Arguments SelectTest(const Arguments& words, std::string_view output, const std::string& test, CommandFileReader read) {
  const TestResults results = ReadTestResults(output);
  const auto* const selector = std::ranges::find(kTestSelectors, results.runner, &TestSelector::runner);
  const auto names_test = [&](const std::string& word) { return TextAfter(word, "=") == test; };
  // A long name is cut off with dots.
  if (selector == std::end(kTestSelectors) || test.ends_with("...") || std::ranges::any_of(words, names_test))
    return {};
  const std::string plain = WithoutColors(output);
  const std::vector<std::string_view> lines = SplitLines(plain);
  if (results.failures.size() == 1 && CountTestsThatRan(lines).value_or(0) == selector->count_alone) return {};
  const RunnerCall call = {"", {}, test, &results, lines};
  const Arguments single = ProgramNameOf(words[0]) == "npm" ? WithSelectionInNpm(*selector, words, call, read)
                                                            : WithSelection(*selector, words, call, read);
  return single == words ? Arguments() : single;
}

}  // namespace
}  // namespace gyre::test_output

namespace gyre {

std::vector<std::string> CommandOfSingleTest(const std::vector<std::string>& words, std::string_view output,
                                             const std::string& test, CommandFileReader read) {
  return test_output::SelectTest(words, output, test, read);
}

}  // namespace gyre
