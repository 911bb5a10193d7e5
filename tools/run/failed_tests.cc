#include "tools/run/failed_tests.h"

#include <fnmatch.h>

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr size_t kMaxHeadingBytes = 1000;
constexpr size_t kMaxFailedTests = 1000;

struct FailureHeading {
  const char* pattern;      // of the line without its indentation, as in fnmatch(3)
  std::string_view before;  // the name follows this,
  std::string_view after;   // and ends here or with the line
};
constexpr FailureHeading kFailureHeadings[] = {
    {"--- FAIL: * (*", ": ", " ("},                      // go test
    {"@(FAILED|ERROR) *.py::*", " ", " - "},             // pytest
    {"@(FAIL|ERROR): test* (*.*)*", ": ", "\n"},         // unittest
    {"---- * stdout ----", " ", " stdout"},              // cargo test
    {"\\[  FAILED  ] * (* ms)", "] ", " "},              // GoogleTest
    {"[1-9]?([0-9])) *[! ](*)", " ", "\n"},              // JUnit 4
    {"JUnit @(Jupiter|Vintage):*", ":", "\n"},           // the console launcher of JUnit 5
    {"\\[ERROR] !(Tests run: *)<<< [EF]*!", "] ", " "},  // Maven
    {"[!>]* > * FAILED", "", " FAILED"},                 // Gradle
    {"not ok [1-9]* - !(* # *)", " - ", "\n"},           // TAP
    {"● * › *", " ", "\n"},                              // jest
};

}  // namespace

void FailedTests::Add(std::string_view output) {
  for (const char c : output) {
    if (c == '\n') {
      AddLine(std::exchange(line_, ""));
    } else if (line_.size() < kMaxHeadingBytes) {
      line_.push_back(c);
    }
  }
}

void FailedTests::AddLine(std::string_view line) {
  std::string name(absl::StripAsciiWhitespace(ToAbsl(line)));
  for (const FailureHeading& heading : kFailureHeadings) {
    if (fnmatch(heading.pattern, name.c_str(), FNM_EXTMATCH) != 0) continue;
    name.erase(0, name.find(heading.before) + heading.before.size());
    name.resize(std::min(name.size(), name.find(heading.after)));
    std::erase_if(names_, [&](const std::string& parent) { return name.starts_with(parent + "/"); });
    const bool is_new = std::find(names_.begin(), names_.end(), name) == names_.end();
    if (is_new && !name.empty() && names_.size() < kMaxFailedTests) names_.push_back(name);
    return;
  }
}

}  // namespace gyre
