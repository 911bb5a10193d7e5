#include "sim/test_output/test_list.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/colors.h"
#include "sim/base/concat.h"
#include "sim/test_output/runners.h"

namespace gyre {
namespace test_output {
namespace {

std::vector<std::string> WordsOfTestName(std::string_view name) {
  std::vector<std::string> words = absl::StrSplit(ToAbsl(name), absl::ByAnyChar(" #()./:>\\|"), absl::SkipEmpty());
  std::erase_if(words, [](const std::string& word) { return word == "py" || word == "›"; });
  return words;
}

// For the runners without reports. unittest prints the result on the `next` line if the test has a docstring.
void AddListedTest(std::string_view line, std::string_view next, TestList* list) {
  const auto add = [&](std::string_view name, bool is_skipped) {
    (is_skipped ? list->skipped : list->ran).emplace_back(name);
  };
  if (ContainsAny(line, {"--- PASS: ", "--- FAIL: ", "--- SKIP: "})) {  // Go
    add(TextBefore(TextAfter(TextAfter(line, "--- "), ": "), " ("), line.contains("--- SKIP: "));
  } else if (line.starts_with("test ") && line.contains(" ...")) {  // cargo
    add(TextBefore(TextBefore(line.substr(5), " ..."), " - should panic"), line.contains(" ... ignored"));
  } else if (line.starts_with("test") && TextAfter(line, " ").starts_with('(')) {  // unittest
    const std::string_view result = line.contains(" ...") ? line : next;
    add(TextBefore(line, ")"), result.contains(" ... skipped"));
    if (result.contains(" ... expected failure")) list->tolerated.emplace_back(TextBefore(line, ")"));
  } else if (line.contains("#test_") && line.contains(" = ")) {  // minitest
    add(TextBefore(line, " = "), line.ends_with("= S"));
  } else if ((line.starts_with("ok ") || line.starts_with("not ok ")) && line.contains(" - ")) {  // TAP
    add(TextBefore(TextAfter(line, " - "), " # "),
        ContainsAny(absl::AsciiStrToLower(ToAbsl(line)), {" # skip", " # todo"}));
  } else if (line.starts_with("✔ ") || line.starts_with("✖ ") || line.starts_with("﹣ ")) {  // node --test
    add(TextAfter(line.substr(0, line.rfind(" (")), " "), line.contains("ms) # "));
  } else if (line == "PASS" || line.starts_with("ok  \t")) {
    list->hides_skips = true;
  }
}

// pytest's JUnit XML omits reruns. Its progress lines have one character for each attempt, in the order of the report.
void AddPytestReruns(const std::vector<std::string_view>& lines, TestList* list) {
  if (std::ranges::none_of(
          lines, [](std::string_view line) { return line.contains(" passed") && line.contains(" rerun in "); }))
    return;
  std::vector<std::string> ran = list->ran;
  ran.erase(std::unique(ran.begin(), ran.end()), ran.end());
  std::vector<std::string> named, counted;
  size_t next = 0;
  for (const std::string_view line : lines) {
    if (line.contains("::") && line.contains(" RERUN") && !line.starts_with('['))
      named.emplace_back(TextBefore(line, " RERUN"));
    if (!line.ends_with("%]")) continue;
    const std::string_view marks = Trimmed(line.substr(0, line.rfind('[')));
    for (const char mark : marks.substr(marks.rfind(' ') + 1)) {
      if (mark == 'R' && next < ran.size()) counted.push_back(ran[next]);
      if (mark != 'R' && mark != 's') ++next;
    }
  }
  if (named.empty() && next == ran.size()) named = counted;
  if (named.empty()) named.emplace_back();
  list->tolerated.insert(list->tolerated.end(), named.begin(), named.end());
}

}  // namespace
}  // namespace test_output

bool TestList::HasRun(std::string_view test) const {
  const std::vector<std::string> wanted = test_output::WordsOfTestName(test);
  // A name without parameters stands for all parameters.
  const auto words_of = [&](std::string_view name) {
    return test_output::WordsOfTestName(test.contains("[") ? name : test_output::TextBefore(name, "["));
  };
  const auto is_exact = [&](const std::string& name) { return std::ranges::is_permutation(words_of(name), wanted); };
  // One of the two may lack a directory or a project.
  const auto ends_alike = [&](const std::string& name) {
    const std::vector<std::string> words = words_of(name);
    const ptrdiff_t size = std::min(std::ssize(words), std::ssize(wanted));
    return size > 1 && std::equal(words.end() - size, words.end(), wanted.end() - size);
  };
  return std::ranges::any_of(ran, is_exact) ||
         (std::ranges::any_of(ran, ends_alike) && std::ranges::none_of(skipped, ends_alike));
}

TestList ListTests(std::string_view output, const std::vector<std::string>& reports) {
  TestList list = test_output::ReadReports(reports).list;
  const std::string plain = WithoutColors(output);
  const std::vector<std::string_view> lines = test_output::SplitLines(plain);
  for (size_t i = 0; i < lines.size(); ++i) {
    test_output::AddListedTest(test_output::LineAt(lines, i), test_output::LineAt(lines, i + 1), &list);
  }
  const auto is_json = [](const std::string& report) { return report.starts_with('{'); };
  if (std::ranges::none_of(reports, is_json)) test_output::AddPytestReruns(lines, &list);
  list.hides_skips = list.hides_skips && list.empty();
  return list;
}

}  // namespace gyre
