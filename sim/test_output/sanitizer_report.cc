// A report has a heading, stack traces and a summary:
//
//   ==7==ERROR: AddressSanitizer: heap-use-after-free on address 0x602000000010 at pc ...
//       #0 0x555555555228 in get /app/cache.c:12
//   SUMMARY: AddressSanitizer: heap-use-after-free /app/cache.c:12 in get
//
// UndefinedBehaviorSanitizer may print only one line:
//
//   cache.c:12:9: runtime error: signed integer overflow: 2147483647 + 1 cannot be represented in type 'int'
//
// Its minimal runtime prints "ubsan: add-overflow by 0x555555555228".
//
// The option print_summary=0 omits the summary. Such a report ends with ThreadSanitizer's closing line, with the next
// heading, or with its thread.
#include "sim/test_output/sanitizer_report.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/colors.h"
#include "sim/base/concat.h"
#include "sim/base/project.h"
#include "sim/test_output/runners.h"

namespace gyre {
namespace {

using test_output::ContainsAny;
using test_output::TextAfter;
using test_output::TextBefore;

constexpr std::string_view kSummary = "SUMMARY: ";
constexpr std::string_view kRuntimeError = ": runtime error: ";
constexpr std::string_view kMinimalPrefix = "ubsan: ";
constexpr std::string_view kToolSuffix = "Sanitizer: ";
constexpr std::string_view kGoHeading = "WARNING: DATA RACE";
constexpr std::string_view kClosingLine = "==================";
constexpr size_t kMaxReportBytes = 64 << 10;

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
  while (line.ends_with(')') && line.contains(" (")) line = line.substr(0, line.rfind(" ("));
  // A path may have spaces, and so may the parameters of a function.
  const size_t space = line.contains(" /") ? line.find(" /") : line.rfind(' ');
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

bool IsHeading(std::string_view line) {
  return line == kGoHeading ||
         (line.contains(kToolSuffix) && ContainsAny(TextBefore(line, kToolSuffix), {"ERROR: ", "WARNING: "}));
}

// Go's runtime, which shares a file with its race detector, prints "panic: runtime error: ".
bool IsRuntimeError(std::string_view line) {
  if (!line.contains(kRuntimeError)) return false;
  const std::string_view where = TextBefore(line, kRuntimeError);
  return ParseSourcePlace(where).has_value() || where == "<unknown>" || where.ends_with(')');
}

SanitizerReport ReadWithStacks(std::string_view text) {
  const std::vector<std::string_view> lines = test_output::SplitLines(text);
  const std::string_view heading = lines.front();
  const std::string_view name = TextBefore(heading, kToolSuffix);
  std::string_view defect = TextAfter(heading, kToolSuffix);
  for (const std::string_view end : {" on ", " (", ": ", " /", " 0x"}) defect = TextBefore(defect, end);
  if (defect.starts_with("attempting ") || defect.starts_with("detected ")) defect = TextAfter(defect, " ");
  SanitizerReport report = {Concat(name.substr(name.rfind(' ') + 1), "Sanitizer"), test_output::MaskValues(defect), "",
                            "", std::string(text)};
  std::vector<SourcePlace> places = PlacesOfStacks(lines);
  if (places.empty()) return report;
  report.line = places[0].Text();
  if (defect == "data race" && places.size() > 1)
    places[0] = std::min(places[0], places[1], [](auto& a, auto& b) { return a.function < b.function; });
  report.function = places[0].function;
  return report;
}

SanitizerReport ReadRuntimeError(std::string_view line) {
  const std::optional<SourcePlace> place = ParseSourcePlace(TextBefore(line, kRuntimeError));
  const std::string_view defect = TextBefore(TextAfter(line, kRuntimeError), ": ");
  return {"UndefinedBehaviorSanitizer", test_output::MaskValues(defect), place.has_value() ? place->Text() : "", "",
          std::string(line)};
}

// The first two paragraphs are the two accesses.
SanitizerReport ReadGoRace(std::string_view text) {
  const size_t first = text.find("\n\n");
  const size_t end = first == std::string_view::npos ? first : text.find("\n\n", first + 2);
  return {"", "data race", "", "", std::string(text.substr(0, end))};
}

}  // namespace

void SanitizerStream::Add(std::string_view bytes, std::vector<std::string>* reports) {
  for (const char byte : bytes) {
    if (byte == '\n') {
      AddLine(WithoutColors(std::exchange(line_, "")), reports);
    } else if (line_.size() < kMaxReportBytes) {
      line_ += byte;
    }
  }
}

void SanitizerStream::AddLine(std::string_view line, std::vector<std::string>* reports) {
  if (IsRuntimeError(line) || IsMinimalReport(line)) {
    reports->emplace_back(line);
  } else if (IsHeading(line)) {
    End(reports);
    report_ = line;
  } else if (!report_.empty()) {
    if (report_.size() < kMaxReportBytes) report_ += Concat("\n", line);
    if (line.starts_with(kSummary) || line == kClosingLine) End(reports);
  }
}

void SanitizerStream::End(std::vector<std::string>* reports) {
  line_.clear();
  std::string report = std::exchange(report_, "");
  // A runtime also warns about its own setup, such as the memory layout. Such a warning has no stack trace.
  const bool is_error = TextBefore(report, "\n").contains("ERROR: ");
  if (is_error || IsGoRaceReport(report) || ContainsAny(report, {" #0 ", kSummary})) {
    reports->push_back(std::move(report));
  }
}

bool IsGoRaceReport(std::string_view text) { return text.starts_with(kGoHeading); }

bool IsMinimalReport(std::string_view text) { return text.starts_with(kMinimalPrefix); }

SanitizerReport ReadSanitizerReport(std::string_view text) {
  if (IsMinimalReport(text)) {
    const std::string_view defect = TextBefore(TextAfter(text, kMinimalPrefix), " by 0x");
    return {"UndefinedBehaviorSanitizer", std::string(defect), "", "", std::string(text)};
  }
  if (IsGoRaceReport(text)) return ReadGoRace(text);
  return IsRuntimeError(TextBefore(text, "\n")) ? ReadRuntimeError(text) : ReadWithStacks(text);
}

}  // namespace gyre
