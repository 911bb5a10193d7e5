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
    add(TextBefore(TextAfter(TextAfter(line, "--- "), ": "), " ("), Contains(line, "--- SKIP: "));
  } else if (line.starts_with("test ") && Contains(line, " ...")) {  // cargo
    add(TextBefore(TextBefore(line.substr(5), " ..."), " - should panic"), Contains(line, " ... ignored"));
  } else if (line.starts_with("test") && TextAfter(line, " ").starts_with('(')) {  // unittest
    add(TextBefore(line, ")"), Contains(Contains(line, " ...") ? line : next, " ... skipped"));
  } else if (Contains(line, "#test_") && Contains(line, " = ")) {  // minitest
    add(TextBefore(line, " = "), line.ends_with("= S"));
  } else if ((line.starts_with("ok ") || line.starts_with("not ok ")) && Contains(line, " - ")) {  // TAP
    add(TextBefore(TextAfter(line, " - "), " # "),
        ContainsAny(absl::AsciiStrToLower(ToAbsl(line)), {" # skip", " # todo"}));
  } else if (line.starts_with("✔ ") || line.starts_with("✖ ") || line.starts_with("﹣ ")) {  // node --test
    add(TextAfter(line.substr(0, line.rfind(" (")), " "), Contains(line, "ms) # "));
  } else if (line == "PASS" || line.starts_with("ok  \t")) {
    list->hides_skips = true;
  }
}

}  // namespace
}  // namespace test_output

bool TestList::HasRun(std::string_view test) const {
  const std::vector<std::string> wanted = test_output::WordsOfTestName(test);
  // A name without parameters stands for all parameters.
  const auto words_of = [&](std::string_view name) {
    return test_output::WordsOfTestName(test_output::Contains(test, "[") ? name : test_output::TextBefore(name, "["));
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
  list.hides_skips = list.hides_skips && list.empty();
  return list;
}

}  // namespace gyre
