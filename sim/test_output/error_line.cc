#include "sim/test_output/error_line.h"

#include <algorithm>
#include <array>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

std::vector<absl::string_view> FilledLinesOf(std::string_view log) {
  return absl::StrSplit(ToAbsl(log), '\n', absl::SkipWhitespace());
}

bool IsIndented(absl::string_view line) { return line[0] == ' ' || line[0] == '\t'; }

bool IsStackFrame(absl::string_view line) {
  const absl::string_view text = absl::StripLeadingAsciiWhitespace(line);
  return IsIndented(line) && (absl::StartsWith(text, "at ") || absl::StartsWith(text, "from "));
}

// Lines that are not errors, although they are not indented.
bool IsRuntimeRemark(absl::string_view line) {
  return line == "}" || line == "stack backtrace:" || absl::StartsWith(line, "Node.js v") ||
         absl::StartsWith(line, "Emitted 'error' event") || absl::StartsWith(line, "(Use `node ") ||
         (absl::StartsWith(line, "note: ") && absl::StrContains(line, "RUST_BACKTRACE"));
}

bool HasSourceLocation(absl::string_view line) {
  return std::ranges::any_of(std::array{".c:", ".cc:", ".cpp:", ".cxx:", ".h:", ".hpp:"}, [&](absl::string_view end) {
    const size_t at = line.find(end);
    return at != line.npos && at + end.size() < line.size() && absl::ascii_isdigit(line[at + end.size()]);
  });
}

bool MentionsAssertion(absl::string_view line) {
  const std::string lower = absl::AsciiStrToLower(line);
  return absl::StrContains(lower, "assertion") || absl::StrContains(lower, "check failed");
}

}  // namespace

std::string_view LastLineOf(std::string_view log) {
  const std::vector<absl::string_view> lines = FilledLinesOf(log);
  return lines.empty() ? "" : ToStd(absl::StripAsciiWhitespace(lines.back()));
}

std::string_view ErrorLineOf(std::string_view log) {
  const std::vector<absl::string_view> lines = FilledLinesOf(log);
  if (lines.empty()) return "";
  // Go does not indent the names of functions in its traces.
  const bool is_go = IsIndented(lines.back()) && absl::StrContains(ToAbsl(log), "\ngoroutine ");
  const auto error = std::find_if(lines.rbegin(), lines.rend(), [&](absl::string_view line) {
    if (is_go) return absl::StartsWith(line, "panic: ") || absl::StartsWith(line, "fatal error: ");
    return !IsIndented(line) && !IsRuntimeRemark(line);
  });
  const bool has_trace = is_go || IsRuntimeRemark(lines.back()) || std::any_of(lines.rbegin(), error, IsStackFrame);
  return error != lines.rend() && has_trace ? ToStd(absl::StripAsciiWhitespace(*error)) : LastLineOf(log);
}

std::string AroundError(std::string_view log, size_t count) {
  std::vector<absl::string_view> lines = absl::StrSplit(ToAbsl(log), '\n');
  if (lines.size() <= count) return std::string(log);
  std::string_view error = FailedAssertionOf(log);
  if (error.empty()) error = ErrorLineOf(log);
  const auto before = error.empty() ? 0 : static_cast<size_t>(std::count(log.data(), error.data(), '\n'));
  const size_t first = std::min(before - std::min<size_t>(before, 1), lines.size() - count);
  if (first > 0) lines[first] = "...";
  if (first + count < lines.size()) lines[first + count - 1] = "...";
  return absl::StrJoin(lines.data() + first, lines.data() + first + count, "\n");
}

std::string TailWithError(std::string_view log, size_t size) {
  const size_t tail = log.size() - std::min(log.size(), size);
  // A container's init adds the last line.
  const std::string_view own = log.substr(0, log.rfind("gyre: the program ended"));
  const std::string_view error = ErrorLineOf(own);
  if (error == LastLineOf(own) || error.data() >= log.data() + tail) return std::string(log.substr(tail));
  const auto begin = static_cast<size_t>(error.data() - log.data());
  if (tail - begin <= size) return std::string(log.substr(begin));
  const std::string_view head = log.substr(begin, size);
  // The gap is indented, so that it counts as a part of the trace.
  return Concat(head.substr(0, head.rfind('\n')), "\n\t...", log.substr(std::min(log.find('\n', tail), log.size())));
}

bool EndsWithDefect(std::string_view log) {
  const std::string_view error = ErrorLineOf(log);
  return MentionsAssertion(ToAbsl(error)) || error.starts_with("panic: runtime error") ||
         error.starts_with("fatal error: ");
}

std::string_view FailedAssertionOf(std::string_view log) {
  if (ErrorLineOf(log) != LastLineOf(log)) return "";
  const std::vector<absl::string_view> lines = FilledLinesOf(log);
  for (size_t i = lines.size(); i-- > 0;) {
    if (HasSourceLocation(lines[i]) && (MentionsAssertion(lines[i]) || (i > 0 && MentionsAssertion(lines[i - 1])))) {
      return ToStd(absl::StripAsciiWhitespace(lines[i]));
    }
  }
  return "";
}

}  // namespace gyre
