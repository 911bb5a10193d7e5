#include "tools/cli/asked_test.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/program_name.h"
#include "tools/base/test_file.h"
#include "tools/workflow/named_tests.h"

namespace gyre {
namespace {

std::string ListOf(const std::vector<TestSpec>& tests) {
  size_t width = 0;
  for (const TestSpec& test : tests) width = std::max(width, ShellWord(test.origin.test).size());
  std::string text = Concat("The tests of ", kTestFile, ":\n\n");
  for (const TestSpec& test : tests) {
    absl::StrAppendFormat(&text, "  %-*s ", width, ShellWord(test.origin.test));
    for (const std::string& word : test.ToWords()) text += Concat(" ", ShellWord(word));
    text += "\n";
  }
  return Concat(text, "\nRun one: ", ProgramName(), " ", tests[0].command, " ", ShellWord(tests[0].origin.test), "\n");
}

}  // namespace

std::optional<TestSpec> AskedTest(std::string_view command, const OtherWords& typed, const Console& console) {
  if (typed.typed.empty() && !Exists(kTestFile)) {
    const std::string above = AdviceOfDirectoryAbove();
    console.Complain(Concat(
        "This directory has no ", kTestFile, "; ",
        above.empty() ? "`gyre new python workload` writes one for a server, and `gyre new broadcast ./node` for a "
                        "Maelstrom node. Or name a program with --service, --compose or --bin."
                      : above));
    return std::nullopt;
  }
  const absl::StatusOr<TestSpec> spec = SpecOf(command, typed);
  if (spec.ok()) return *spec;
  if (const auto tests = typed.typed.empty() ? NamedTests(command) : spec.status(); tests.ok()) {
    console.Print(ListOf(*tests));
  } else {
    console.Complain(spec.status());
  }
  return std::nullopt;
}

}  // namespace gyre
