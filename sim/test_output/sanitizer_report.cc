// A report has a heading, stack traces and a summary:
//
//   ==7==ERROR: AddressSanitizer: heap-use-after-free on address 0x602000000010 at pc ...
//       #0 0x555555555228 in get /app/cache.c:12
//   SUMMARY: AddressSanitizer: heap-use-after-free /app/cache.c:12 in get
//
// UndefinedBehaviorSanitizer may print only one line:
//
//   cache.c:12:9: runtime error: signed integer overflow: 2147483647 + 1 cannot be represented in type 'int'
#include "sim/test_output/sanitizer_report.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/colors.h"
#include "sim/base/concat.h"
#include "sim/base/project.h"
#include "sim/test_output/runners.h"

namespace gyre {
namespace {

using test_output::Contains;
using test_output::ContainsAny;
using test_output::TextAfter;
using test_output::TextBefore;

constexpr std::string_view kSummary = "SUMMARY: ";
constexpr std::string_view kRuntimeError = ": runtime error: ";
constexpr std::string_view kToolSuffix = "Sanitizer: ";

struct SourcePlace {
  std::string_view file;
  std::string_view line;
  std::string_view function;

  std::string Text() const { return Concat(file.substr(file.rfind('/') + 1), ":", line); }
};

bool IsDecimal(std::string_view text) { return !text.empty() && std::ranges::all_of(text, test_output::IsDigit); }

// Reads "file:line" or "file:line:column".
std::optional<SourcePlace> ParseSourcePlace(std::string_view word) {
  const std::vector<absl::string_view> parts = absl::StrSplit(ToAbsl(word), ':');
  if (parts.size() < 2 || parts.size() > 3 || !IsDecimal(ToStd(parts[1]))) return std::nullopt;
  return SourcePlace{ToStd(parts[0]), ToStd(parts[1]), {}};
}

// Reads "#1 0x5555 in get(int) /app/cache.c:12:9" or "#1 get(int) /app/cache.c:12 (app+0x1228)".
std::optional<SourcePlace> ParseOwnFrame(std::string_view line) {
  line = test_output::Trimmed(line);
  if (!line.starts_with('#')) return std::nullopt;
  line = TextAfter(line, " ");
  if (line.starts_with("0x")) line = TextAfter(line, " in ");
  while (line.ends_with(')') && Contains(line, " (")) line = line.substr(0, line.rfind(" ("));
  // A path may have spaces, and so may the parameters of a function.
  const size_t space = Contains(line, " /") ? line.find(" /") : line.rfind(' ');
  if (space == std::string_view::npos) return std::nullopt;
  std::optional<SourcePlace> place = ParseSourcePlace(line.substr(space + 1));
  if (!place.has_value() || Project().IsDependency(place->file)) return std::nullopt;
  place->function = line.substr(0, space);
  return place;
}

// The first frame outside of libraries, for each stack trace that has one.
std::vector<SourcePlace> PlacesOfStacks(test_output::Lines lines) {
  const auto is_top = [](std::string_view line) { return test_output::Trimmed(line).starts_with("#0 "); };
  std::vector<SourcePlace> places;
  for (const test_output::Lines stack : test_output::Sections(lines, is_top)) {
    for (const std::string_view line : stack) {
      const std::optional<SourcePlace> place = ParseOwnFrame(line);
      if (!place.has_value()) continue;
      places.push_back(*place);
      break;
    }
  }
  return places;
}

std::string TextOfLines(test_output::Lines lines) {
  return {lines.front().data(), lines.back().data() + lines.back().size()};
}

// `lines` end with the summary.
std::optional<SanitizerReport> ReadUpToSummary(test_output::Lines lines) {
  const auto is_heading = [](std::string_view line) {
    return ContainsAny(TextBefore(line, kToolSuffix), {"ERROR: ", "WARNING: "}) && Contains(line, kToolSuffix);
  };
  const std::vector<test_output::Lines> reports = test_output::Sections(lines, is_heading);
  // A long report may have lost its heading.
  if (!reports.empty()) lines = reports.back();
  const std::string_view heading = reports.empty() ? lines.back() : lines.front();
  const std::string_view name = TextBefore(heading, kToolSuffix);
  std::string_view defect = TextAfter(heading, kToolSuffix);
  for (const std::string_view end : {" on ", " (", ": ", " /", " 0x"}) defect = TextBefore(defect, end);
  if (defect.starts_with("attempting ") || defect.starts_with("detected ")) defect = TextAfter(defect, " ");
  SanitizerReport report = {Concat(name.substr(name.rfind(' ') + 1), "Sanitizer"), test_output::MaskValues(defect), "",
                            "", TextOfLines(lines)};
  std::vector<SourcePlace> places = PlacesOfStacks(lines);
  if (places.empty()) return report;
  report.line = places[0].Text();
  if (defect == "data race" && places.size() > 1)
    places[0] = std::min(places[0], places[1], [](auto& a, auto& b) { return a.function < b.function; });
  report.function = places[0].function;
  return report;
}

// Interpreters of other languages print "runtime error" too.
std::optional<SanitizerReport> ReadRuntimeError(std::string_view line) {
  const std::string_view where = TextBefore(line, kRuntimeError);
  const std::optional<SourcePlace> place = ParseSourcePlace(where);
  if (!place.has_value() || std::ranges::count(where, ':') != 2) return std::nullopt;
  constexpr std::string_view kExtensions[] = {"C",  "c",   "c++", "cc",  "cpp", "cppm", "cu",  "cxx", "h",
                                              "hh", "hpp", "hxx", "inc", "inl", "ipp",  "tcc", "tpp"};
  if (std::ranges::count(kExtensions, place->file.substr(place->file.rfind('.') + 1)) == 0) return std::nullopt;
  const std::string_view defect = TextBefore(TextAfter(line, kRuntimeError), ": ");
  return SanitizerReport{"UndefinedBehaviorSanitizer", test_output::MaskValues(defect), place->Text(), "",
                         std::string(line)};
}

}  // namespace

bool MayEndSanitizerReport(std::string_view bytes) {
  return Contains(bytes, "runtime error: ") || (Contains(bytes, kSummary) && Contains(bytes, kToolSuffix));
}

std::optional<SanitizerReport> SanitizerReportIn(std::string_view log, size_t new_bytes) {
  const std::string plain = WithoutColors(log);
  const size_t old_bytes = WithoutColors(log.substr(0, log.size() - std::min(new_bytes, log.size()))).size();
  const std::vector<std::string_view> lines = test_output::SplitLines(plain);
  for (size_t i = 0; i < lines.size(); ++i) {
    const std::string_view line = lines[i];
    if (line.data() + line.size() <= plain.data() + old_bytes) continue;
    // The summary of a runtime error follows its line.
    if (Contains(TextAfter(line, kSummary), kToolSuffix) && Contains(line, kSummary) &&
        !Contains(line, ": undefined-behavior ")) {
      return ReadUpToSummary({lines.data(), i + 1});
    }
    if (!Contains(line, kRuntimeError)) continue;
    if (std::optional<SanitizerReport> report = ReadRuntimeError(line)) return report;
  }
  return std::nullopt;
}

}  // namespace gyre
