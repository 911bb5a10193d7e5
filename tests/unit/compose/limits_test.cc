// An oversized project gets an error that names the limit.

#include <doctest/doctest.h>

#include <string>

#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/compose/project.h"

namespace gyre::compose_limits_test {
namespace {

struct Row {
  std::string text;
  std::string expected;
};

constexpr std::string_view kService = "services:\n  a: {image: app}\n";

// `pattern` once for each number from 1 to `count`. THIS stands for the number, PREV and NEXT for its neighbors.
std::string Repeat(const std::string& pattern, int count) {
  std::string text;
  for (int i = 1; i <= count; ++i) {
    text += absl::StrReplaceAll(pattern, {{"THIS", Concat(i)}, {"PREV", Concat(i - 1)}, {"NEXT", Concat(i + 1)}});
  }
  return text;
}

// The error without its place, or the nodes.
std::string Sentence(const compose_test::Project& project, const std::string& text) {
  const std::string told = project.Told(text);
  const size_t end = told.find(": ");
  return end == std::string::npos ? told : told.substr(end + 2);
}

TEST_CASE("the limits of a file") {
  const compose_test::Project project;
  const std::string aliases = Repeat("x-THIS: &aTHIS [*aPREV, *aPREV, *aPREV, *aPREV, *aPREV, *aPREV, *aPREV]\n", 9);
  const std::string too_deep = "@maps-lists-nested-more";
  const Row rows[] = {
      {"x-0: &a0 x\n" + aliases, "@more-values-those-aliases"},
      {"x-0: &a0 " + std::string(100000, 'x') + "\n" + aliases, "@more-mib-text-aliases"},
      {"x-a:\n" + Repeat("  kTHIS: v\n", 10000), "a\n"},
      {"x-a:\n" + Repeat("  kTHIS: v\n", 10001), "@map-list-more-entries"},
      {"x-a: " + Repeat("[", 63) + Repeat("]", 63) + "\n", "a\n"},
      {"x-a: " + Repeat("[", 64) + Repeat("]", 64) + "\n", too_deep},
      {"x-0: &a0 x\n" + Repeat("x-THIS: &aTHIS [*aPREV]\n", 64), too_deep},
      {"x-a: " + Repeat("${GYRE_N:-", 64) + Repeat("}", 64) + "\n", "a\n"},
      {"x-a: " + Repeat("${GYRE_N:-", 5000) + Repeat("}", 5000) + "\n", "@variables-nested-more-deep"},
      {"include: [/dev/zero]\n", "@file-more-mib"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.text.substr(0, 60));
    CHECK(Sentence(project, Concat(row.text, kService)) == Golden(row.expected));
  }
}

TEST_CASE("the limits of variables") {
  const compose_test::Project project;
  project.Write(".env", "GYRE_0=xx\n" + Repeat("GYRE_THIS=${GYRE_PREV}${GYRE_PREV}\n", 40));
  CHECK(Sentence(project, std::string(kService)) == Golden("@line-variables-expand-more"));
  project.Write(".env", Repeat("GYRE_THIS=1\n", 10001));
  CHECK(Sentence(project, std::string(kService)) == Golden("@line-file-more-variables"));
}

TEST_CASE("the limits of a project") {
  const compose_test::Project project;
  for (int i = 1; i <= 70; ++i) {
    project.Write(Concat("deep", i), Concat("include: [deep", i + 1, "]"));
    project.Write(Concat("wide", i), i < 30 ? Concat("include: [wide", i + 1, ", wide", i + 1, "]") : "");
  }
  const std::string large = Concat("services:\n  a: {image: app, command: ", std::string(1 << 20, 'x'), "}\n");
  const Row rows[] = {
      {"include: [deep1]", "@include-nested-more-deep"},
      {"include: [wide1]", "@include-extends-files-documents"},
      {"services:\n" + Repeat("  sTHIS: {extends: sNEXT}\n", 70), "@extends-nested-more-deep"},
      {large + Repeat("  sTHIS: {extends: a}\n", 40), "@include-extends-values-mib-text"},
      {"services:\n" + Repeat("  sTHIS: {image: app, scale: 501}\n", 2), "@project-more-containers"},
      {"services:\n  a: {image: app, ports: [" + Repeat("1-65535:1-65535, ", 16) + "]}", "@port-ranges-more-ports"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.text.substr(0, 60));
    CHECK(Sentence(project, row.text) == Golden(row.expected));
  }
}

}  // namespace
}  // namespace gyre::compose_limits_test
