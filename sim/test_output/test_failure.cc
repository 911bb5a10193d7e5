// Each test framework has a reader, which looks for the heading of that framework's first failure report. A reader
// takes the test's name from the heading, and the assertion from the lines below it.
//
// A signature must be equal for two runs with the same bug, and differ for two assertions of one test. A message that
// the test's author wrote does both, once its numbers are masked. A generated message such as "assert 3 == 4" has
// nothing but values, so the source line takes its place where the framework prints one.
#include "sim/test_output/test_failure.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/types/span.h"
#include "sim/base/concat.h"
#include "sim/test_output/error_line.h"

namespace gyre {
namespace {

using OutputLines = absl::Span<const std::string_view>;
using FoundFailure = std::optional<TestFailure>;

constexpr size_t kMaxAssertionBytes = 300;
constexpr size_t kMaxMessageLines = 4;

std::string_view Trimmed(std::string_view line) { return ToStd(absl::StripAsciiWhitespace(ToAbsl(line))); }
bool Contains(std::string_view text, std::string_view part) { return text.find(part) != std::string_view::npos; }
bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool IsAlphanumeric(char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)); }
size_t IndentOf(std::string_view line) { return std::min(line.find_first_not_of(" \t"), line.size()); }

bool ContainsAny(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::any_of(parts.begin(), parts.end(), [&](std::string_view part) { return Contains(text, part); });
}

// Both return all of `text` if it has no `mark`.
std::string_view TextBefore(std::string_view text, std::string_view mark) { return text.substr(0, text.find(mark)); }
std::string_view TextAfter(std::string_view text, std::string_view mark) {
  return Contains(text, mark) ? text.substr(text.find(mark) + mark.size()) : text;
}

// The index of the first line from `from` on that matches; lines.size() if none does.
template <typename Predicate>
size_t FindLine(OutputLines lines, size_t from, Predicate matches) {
  while (from < lines.size() && !matches(lines[from])) ++from;
  return std::min(from, lines.size());
}
size_t FindPrefix(OutputLines lines, size_t from, std::string_view prefix) {
  return FindLine(lines, from, [&](std::string_view line) { return Trimmed(line).starts_with(prefix); });
}
std::string_view LineAt(OutputLines lines, size_t index) { return index < lines.size() ? Trimmed(lines[index]) : ""; }

std::string WithoutColors(std::string_view text) {
  std::string plain;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text.substr(i, 2) == "\x1b[") {
      i = std::min(text.find_first_not_of("0123456789;", i + 2), text.size());
    } else {
      plain.push_back(text[i]);
    }
  }
  return plain;
}

// Replaces each word that has a digit by "#", and a list of such words by a single "#". In a comparison, quoted
// strings and JUnit's <values> are values too.
std::string MaskValues(std::string_view text) {
  const bool compares = ContainsAny(text, {" == ", " != ", "!==", "xpected", "want ", "want: "});
  std::string masked;
  for (size_t begin = 0, end = 0; begin < text.size(); begin = end) {
    const char first = text[begin];
    end = begin + 1;
    while (IsAlphanumeric(first) && end < text.size() && IsAlphanumeric(text[end])) ++end;
    const std::string_view word = text.substr(begin, end - begin);
    bool is_value = std::any_of(word.begin(), word.end(), IsDigit);
    if (compares && Contains("\"'<", {&first, 1}) && (begin == 0 || !IsAlphanumeric(text[begin - 1]))) {
      const size_t close = text.find(first == '<' ? '>' : first, end);
      is_value = close != std::string_view::npos;
      if (is_value) end = close + 1;
    }
    if (!is_value) {
      masked += word;
      continue;
    }
    const size_t previous = masked.find_last_not_of(" ,.-");
    if (previous != std::string::npos && masked[previous] == '#') masked.resize(previous);
    masked.push_back('#');
  }
  return masked;
}

TestFailure WithMessage(std::string_view test, std::string_view message) {
  return {std::string(test), std::string(message), MaskValues(message)};
}

TestFailure WithSourceLine(std::string_view test, std::string_view source, std::string_view values) {
  return {std::string(test), values.empty() ? std::string(source) : Concat(source, " (", values, ")"),
          std::string(source)};
}

// Joins the lines of a message, up to its stack trace or its diff.
std::string MessageAt(OutputLines lines, size_t from) {
  std::vector<std::string> parts;
  for (size_t i = from; i < lines.size() && parts.size() < kMaxMessageLines; ++i) {
    const std::string_view line = Trimmed(lines[i]);
    if (line.empty()) continue;
    const bool is_diff = line.starts_with("+ ") || line.starts_with("--- ") || Contains(line, " | ");
    if (line.starts_with("at ") || line.starts_with("code: ") || is_diff) break;
    parts.emplace_back(line);
    // Node.js and jest leave a blank line between the message and the values.
    const bool goes_on = line.ends_with(':') || line.starts_with("expect(") || !LineAt(lines, i + 1).empty();
    if (!goes_on) break;
  }
  return absl::StrJoin(parts, " ");
}

// `source` is the statement that raised the exception; it may be empty.
TestFailure OfPythonException(std::string_view test, std::string_view source, std::string_view exception) {
  const bool is_assertion = exception.starts_with("AssertionError") || exception.starts_with("assert ");
  const std::string_view message = exception == "AssertionError" ? "" : TextAfter(exception, "AssertionError: ");
  if (is_assertion && source.starts_with("assert ") && (message.empty() || message.starts_with("assert "))) {
    return WithSourceLine(test, source, TextAfter(message, "assert "));
  }
  // unittest puts the author's message after " : ".
  if (is_assertion && source.starts_with("self.assert") && !Contains(message, " : ")) {
    return WithSourceLine(test, source, message);
  }
  TestFailure failure = WithMessage(test, is_assertion && !message.empty() ? message : exception);
  if (is_assertion) failure.signature = MaskValues(TextAfter(failure.assertion, " : "));
  return failure;
}

// The exception that ends the last traceback in `lines`.
FoundFailure OfLastTraceback(std::string_view test, OutputLines lines) {
  size_t last = lines.size();
  for (size_t i = 0; i < lines.size(); ++i) last = lines[i].starts_with("Traceback (most recent call") ? i : last;
  const size_t exception = FindLine(lines, last + 1, [](std::string_view line) { return IndentOf(line) == 0; });
  if (exception == lines.size()) return std::nullopt;
  size_t frame = exception - 1;
  while (frame > last && !LineAt(lines, frame).starts_with("File \"")) --frame;
  return OfPythonException(test, frame + 1 < exception ? LineAt(lines, frame + 1) : "", Trimmed(lines[exception]));
}

FoundFailure ReadPytest(OutputLines lines) {
  const auto is_section = [](std::string_view line) {
    return line.starts_with("===") && ContainsAny(line, {"= FAILURES =", "= ERRORS ="});
  };
  const auto is_heading = [](std::string_view line) {
    return line.starts_with('_') && line.ends_with('_') && line.find_first_not_of("_ ") != std::string_view::npos;
  };
  const size_t heading = FindLine(lines, FindLine(lines, 0, is_section), is_heading);
  if (heading == lines.size()) {
    // With --tb=no there is only the summary.
    const size_t summary = FindLine(lines, 0, [](std::string_view line) {
      return line.starts_with("===") && Contains(line, " short test summary info ");
    });
    const std::string_view line = TextAfter(LineAt(lines, FindPrefix(lines, summary, "FAILED ")), "FAILED ");
    if (line.empty()) return std::nullopt;
    return OfPythonException(TextBefore(line, " - "), "", Contains(line, " - ") ? TextAfter(line, " - ") : "");
  }
  std::string_view test = TextAfter(lines[heading], "_ ");
  test = test.substr(0, test.rfind(" _"));
  const size_t end = FindLine(lines, heading + 1, [&](std::string_view line) {
    return is_heading(line) || line.starts_with("===") || (line.starts_with("---") && Contains(line, " Captured "));
  });
  // The last of several chained exceptions is the one that failed the test.
  const auto is_error = [&](size_t i) { return lines[i].starts_with("E "); };
  size_t error = end - 1;
  while (error > heading && !(is_error(error) && !is_error(error - 1))) --error;
  if (error == heading) {
    return OfLastTraceback(test, lines.subspan(heading, end - heading))
        .value_or(WithMessage(test, MessageAt(lines.subspan(0, end), heading + 1)));
  }
  // --tb=short has no ">" in front of the statement.
  size_t source = error - 1;
  while (source > heading && !lines[source].starts_with('>') && IndentOf(lines[source]) > 0) --source;
  const std::string_view statement = lines[source].starts_with('>') ? lines[source].substr(1) : lines[source + 1];
  return OfPythonException(test, Trimmed(statement), Trimmed(lines[error].substr(1)));
}

FoundFailure ReadUnittest(OutputLines lines) {
  const auto is_rule = [](std::string_view line) { return line.starts_with("=========="); };
  for (size_t rule = FindLine(lines, 0, is_rule); rule < lines.size(); rule = FindLine(lines, rule + 1, is_rule)) {
    const std::string_view heading = LineAt(lines, rule + 1);
    if (!heading.starts_with("FAIL: ") && !heading.starts_with("ERROR: ")) continue;
    // "test_stock (shop.Shop.test_stock)"; before Python 3.11, "test_stock (shop.Shop)".
    const std::string_view method = TextBefore(TextAfter(heading, ": "), " (");
    const std::string_view place = TextBefore(TextAfter(heading, " ("), ")");
    const std::string test = place.ends_with(method) ? std::string(place) : Concat(place, ".", method);
    return OfLastTraceback(test, lines.subspan(rule, FindLine(lines, rule + 1, is_rule) - rule))
        .value_or(WithMessage(test, ""));
  }
  return std::nullopt;
}

// The last message in the log of one Go test. t.Log and t.Error print alike, and a failure is usually the last.
std::string LastGoMessage(OutputLines log) {
  std::string message;
  for (const std::string_view line : log) {
    const std::string_view text = Trimmed(line);
    if (Contains(TextBefore(text, " "), ".go:") && TextBefore(text, " ").ends_with(':')) {
      message = Contains(text, " ") ? TextAfter(text, " ") : "";
    } else if (text.starts_with("Error:") || text.starts_with("Messages:")) {  // testify
      message += Concat(message.empty() ? "" : " ", Trimmed(TextAfter(text, ":")));
    }
  }
  return message;
}

FoundFailure ReadGoTest(OutputLines lines) {
  constexpr std::string_view kFail = "--- FAIL: ";
  const auto name_at = [&](size_t i) { return TextBefore(TextAfter(LineAt(lines, i), kFail), " ("); };
  size_t heading = FindPrefix(lines, 0, kFail);
  if (heading == lines.size()) return std::nullopt;
  for (size_t next; (next = FindPrefix(lines, heading + 1, kFail)) < lines.size() &&
                    name_at(next).starts_with(Concat(name_at(heading), "/"));) {
    heading = next;
  }
  const std::string_view test = name_at(heading);
  const size_t end = FindLine(lines, heading + 1, [&](std::string_view line) {
    return IndentOf(line) <= IndentOf(lines[heading]) || Trimmed(line).starts_with("--- ");
  });
  if (LineAt(lines, end).starts_with("panic: ")) return WithMessage(test, TextBefore(lines[end], " [recovered"));
  std::vector<std::string_view> log(lines.begin() + heading + 1, lines.begin() + end);
  // With -v, the log comes first, in parts that begin with "=== RUN", "=== CONT" or "=== NAME".
  bool is_own = false;
  for (const std::string_view line : log.empty() ? lines.subspan(0, heading) : OutputLines()) {
    if (line.starts_with("=== ")) is_own = line.ends_with(Concat(" ", test));
    if (is_own) log.push_back(line);
  }
  return WithMessage(test, LastGoMessage(log));
}

FoundFailure ReadCargoTest(OutputLines lines) {
  const size_t heading = FindLine(
      lines, 0, [](std::string_view line) { return line.starts_with("---- ") && line.ends_with(" stdout ----"); });
  const auto is_panic = [](std::string_view line) {
    return Contains(line, " panicked at ") && Contains(line, "thread '");
  };
  // With --nocapture, the test is named by its thread.
  const size_t panic = FindLine(lines, heading < lines.size() ? heading : 0, is_panic);
  if (heading == lines.size() && (panic == lines.size() || FindPrefix(lines, 0, "test result: ") == lines.size())) {
    return std::nullopt;
  }
  const std::string_view test = heading < lines.size() ? TextBefore(lines[heading].substr(5), " stdout")
                                                       : TextBefore(TextAfter(lines[panic], "thread '"), "'");
  if (panic == lines.size()) return WithMessage(test, MessageAt(lines, heading + 1));
  // Before Rust 1.73, the message is on the same line.
  if (!lines[panic].ends_with(':'))
    return WithMessage(test, TextBefore(TextAfter(lines[panic], "panicked at '"), "', "));
  TestFailure failure = WithMessage(test, LineAt(lines, panic + 1));
  if (LineAt(lines, panic + 2).starts_with("left: ")) {
    failure.assertion += Concat(" (", LineAt(lines, panic + 2), ", ", LineAt(lines, panic + 3), ")");
  }
  return failure;
}

FoundFailure ReadJunit(OutputLines lines) {
  for (size_t i = 0; i < lines.size(); ++i) {
    const std::string_view line = Trimmed(lines[i]);
    const std::string_view next = LineAt(lines, i + 1);
    if (line.starts_with("There w") && Contains(line, " failure") && next.starts_with("1) ")) {  // JUnit 4
      return WithMessage(next.substr(3), LineAt(lines, i + 2));
    }
    if (line.starts_with("Failures (") && next.starts_with("JUnit ")) {  // the console launcher of JUnit 5
      return WithMessage(TextAfter(next, ":"), TextAfter(LineAt(lines, FindPrefix(lines, i, "=> ")), "=> "));
    }
    if (ContainsAny(line, {"<<< FAILURE!", "<<< ERROR!"}) && !Contains(line, "Tests run: ")) {  // Maven
      return WithMessage(Trimmed(TextBefore(TextBefore(TextAfter(line, "[ERROR] "), "Time elapsed"), " -- ")), next);
    }
    if (IndentOf(lines[i]) == 0 && !line.starts_with('>') && Contains(line, " > ") && line.ends_with(" FAILED")) {
      return WithMessage(TextBefore(line, " FAILED"), next);  // Gradle
    }
  }
  return std::nullopt;
}

// TAP, which node --test prints to a pipe before Node.js 23.
FoundFailure ReadTap(OutputLines lines) {
  const size_t heading = FindLine(lines, 0, [](std::string_view line) {
    return Trimmed(line).starts_with("not ok ") && Contains(line, " - ") &&
           !Contains(absl::AsciiStrToLower(ToAbsl(line)), " # todo");
  });
  if (heading == lines.size()) return std::nullopt;
  const std::string_view test = TextAfter(LineAt(lines, heading), " - ");
  if (LineAt(lines, heading + 1) != "---") return WithMessage(test, "");
  const OutputLines report = lines.subspan(0, FindPrefix(lines, heading, "..."));
  const size_t error = FindPrefix(report, heading, "error: ");
  const std::string_view value = TextAfter(LineAt(report, error), "error: ");
  if (value.starts_with('|')) return WithMessage(test, MessageAt(report, error + 1));
  return WithMessage(test, value.size() < 2 ? value : value.substr(1, value.size() - 2));
}

FoundFailure ReadNodeSpec(OutputLines lines) {
  const size_t heading = FindPrefix(lines, FindPrefix(lines, 0, "✖ failing tests:") + 1, "✖ ");
  if (heading == lines.size()) return std::nullopt;
  const std::string_view test = TextAfter(LineAt(lines, heading), " ");
  return WithMessage(test.substr(0, test.rfind(" (")), MessageAt(lines, heading + 1));
}

FoundFailure ReadJest(OutputLines lines) {
  const auto is_heading = [](std::string_view line) {
    return line.starts_with("  ● ") && !line.ends_with("● Console");
  };
  const size_t heading = FindLine(lines, 0, is_heading);
  if (heading == lines.size()) return std::nullopt;
  const std::string_view test = TextAfter(LineAt(lines, heading), " ");
  const OutputLines report = lines.subspan(0, FindLine(lines, heading + 1, is_heading));
  const std::string message = MessageAt(report, heading + 1);
  const std::string_view source = LineAt(report, FindPrefix(report, heading, "> "));
  if (!message.starts_with("expect(") || source.empty()) return WithMessage(test, message);
  const std::string values = MessageAt(report, FindPrefix(report, heading, "expect(") + 1);
  return WithSourceLine(test, Trimmed(TextAfter(source, "|")), values);
}

FoundFailure ReadMocha(OutputLines lines) {
  const size_t count =
      FindLine(lines, 0, [](std::string_view line) { return line.ends_with(" failing") && IsDigit(Trimmed(line)[0]); });
  size_t i = FindPrefix(lines, count, "1) ");
  if (i == lines.size()) return std::nullopt;
  // The title has a line for each enclosing describe(), and ends with a colon.
  std::string test(LineAt(lines, i).substr(3));
  while (!test.ends_with(':') && !LineAt(lines, i + 1).empty()) test += Concat(" ", LineAt(lines, ++i));
  if (test.ends_with(':')) test.pop_back();
  return WithMessage(test, MessageAt(lines, i + 1));
}

FoundFailure ReadMinitest(OutputLines lines) {
  for (size_t i = 0; i + 1 < lines.size(); ++i) {
    const std::string_view heading = TextAfter(Trimmed(lines[i]), "1) ");  // Rails leaves the number out
    std::string_view test = TextBefore(Trimmed(lines[i + 1]), " [");
    if ((heading != "Failure:" && heading != "Error:") || !Contains(test, "#test_")) continue;
    if (test.ends_with(':')) test.remove_suffix(1);
    return WithMessage(test, heading == "Error:" ? std::string(LineAt(lines, i + 2)) : MessageAt(lines, i + 2));
  }
  return std::nullopt;
}

// Whether the line says only that something failed: "FAIL", "2 tests failed", "make: *** [test] Error 1".
bool IsSummary(std::string_view line) {
  constexpr std::string_view kWords[] = {"aborted", "build",  "code",   "done",   "error",   "errors",
                                         "exit",    "exited", "fail",   "failed", "failure", "failures",
                                         "in",      "of",     "passed", "s",      "skipped", "some",
                                         "status",  "test",   "tests",  "total",  "with"};
  if (line.starts_with("FAIL\t") || line.starts_with("npm ") ||
      (line.starts_with("make") && Contains(line, ": *** "))) {
    return true;
  }
  std::string letters = absl::AsciiStrToLower(ToAbsl(line));
  std::replace_if(
      letters.begin(), letters.end(), [](char c) { return absl::ascii_isascii(c) && (c < 'a' || c > 'z'); }, ' ');
  const std::vector<std::string> words = absl::StrSplit(letters, ' ', absl::SkipEmpty());
  return std::all_of(words.begin(), words.end(), [&](const std::string& word) {
    return std::find(std::begin(kWords), std::end(kWords), word) != std::end(kWords);
  });
}

TestFailure ReadScript(OutputLines lines) {
  while (!lines.empty() && IsSummary(lines.back())) lines.remove_suffix(1);
  if (lines.empty()) return {};
  const std::string_view error = ErrorLineOf({lines.front().data(), lines.back().data() + lines.back().size()});
  const FoundFailure python = OfLastTraceback("", lines);
  return python.has_value() && error.starts_with("AssertionError") ? *python : WithMessage("", error);
}

// Cuts between two UTF-8 characters.
void Truncate(std::string* text) {
  if (text->size() <= kMaxAssertionBytes) return;
  size_t size = kMaxAssertionBytes;
  while (size > 0 && (static_cast<unsigned char>((*text)[size]) & 0xc0) == 0x80) --size;
  text->replace(size, std::string::npos, "...");
}

}  // namespace

TestFailure FindTestFailure(std::string_view output) {
  constexpr FoundFailure (*kReaders[])(OutputLines) = {ReadPytest, ReadUnittest, ReadGoTest,   ReadCargoTest,
                                                       ReadJunit,  ReadTap,      ReadNodeSpec, ReadJest,
                                                       ReadMocha,  ReadMinitest};
  const std::string plain = WithoutColors(output);
  std::vector<std::string_view> lines;
  for (const absl::string_view line : absl::StrSplit(plain, '\n')) {
    lines.push_back(ToStd(line).substr(0, absl::StripTrailingAsciiWhitespace(line).size()));
  }
  FoundFailure found;
  for (const auto read : kReaders) {
    if (!found.has_value()) found = read(lines);
  }
  TestFailure failure = found.has_value() ? *std::move(found) : ReadScript(lines);
  for (std::string* text : {&failure.test, &failure.assertion, &failure.signature}) Truncate(text);
  return failure;
}

Json ToJson(const TestFailure& failure) {
  if (failure.test.empty() && failure.assertion.empty()) return {};
  const std::string test = Concat(failure.test, failure.test.empty() || failure.assertion.empty() ? "" : ": ");
  return Json::ObjectOf({{"headline", test + failure.assertion}, {"identity", test + failure.signature}});
}

std::string FailureField(const Json& facts, std::string_view field) {
  const Json* failure = facts.Find("failure");
  const Json* value = failure == nullptr ? nullptr : failure->Find(field);
  return value != nullptr && value->is_string() ? value->AsString() : "";
}

}  // namespace gyre
