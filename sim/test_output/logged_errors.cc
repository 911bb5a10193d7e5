// A message may have any number of lines, with any indentation. So each reader searches for the parts of a report, and
// does not count lines. In Java and JavaScript the frames follow the message, and the error has all of its lines.
// Elsewhere other output may follow the message directly, and the error has only its first line of text.
#include "sim/test_output/logged_errors.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/project.h"
#include "sim/test_output/runners.h"

namespace gyre {
namespace {

using test_output::ContainsAny;
using test_output::IndentOf;
using test_output::IsDigit;
using test_output::LineAt;
using test_output::Lines;
using test_output::TextAfter;
using test_output::TextBefore;
using test_output::Trimmed;

constexpr std::string_view kTraceback = "Traceback (most recent call last):";
constexpr std::string_view kGroupTraceback = "  + Exception Group Traceback (most recent call last):";
constexpr std::string_view kUncaught = "Exception in thread ";  // Python and Java
constexpr std::string_view kJavaDeath = "Exception in thread \"";
constexpr std::string_view kJavaCause = "Caused by: ";
constexpr std::string_view kPanicked = " panicked at ";
constexpr std::string_view kRubyDeath = " terminated with exception";
constexpr std::string_view kRunningGoroutine = " [running]:";
constexpr std::string_view kLostTask = "Task exception was never retrieved";
constexpr size_t kMaxLinesOfError = 200;

// `location` is "FILE:LINE", and anything may follow.
std::optional<LoggedPlace> OwnPlaceAt(std::string_view location, std::string_view function) {
  size_t colon = 0;
  while (colon + 1 < location.size() && (location[colon] != ':' || !IsDigit(location[colon + 1]))) ++colon;
  if (colon + 1 >= location.size()) return std::nullopt;
  const std::string_view path = location.substr(0, colon);
  if (Project().IsDependency(path) || path.starts_with("node:") || path.starts_with('<')) return std::nullopt;
  return LoggedPlace{std::string(path.substr(path.rfind('/') + 1)),
                     std::strtol(std::string(location.substr(colon + 1)).c_str(), nullptr, 10), std::string(function)};
}

bool IsPanic(std::string_view line) { return line.starts_with("thread '") && line.contains(kPanicked); }
bool IsRubyDeath(std::string_view line) { return line.starts_with("#<Thread:") && line.contains(kRubyDeath); }
bool IsTraceback(std::string_view line) { return line == kTraceback || line == kGroupTraceback; }

// The messages of Jackson have a line " at [Source: ...]".
bool IsAtFrame(std::string_view line) {
  return IndentOf(line) > 0 && Trimmed(line).starts_with("at ") && !Trimmed(line).starts_with("at [");
}

// "java.io.IOException: ...", "TypeError: ..."
bool NamesException(std::string_view line) {
  const std::string_view name = TextBefore(line, ":");
  return !name.contains(" ") && (name.ends_with("Exception") || name.ends_with("Error"));
}

bool BeginsReport(std::string_view line) {
  return AnnouncesThreadDeath(line) || IsTraceback(line) || line.contains(kLostTask) ||
         line.ends_with(kRunningGoroutine);
}

// Both return the nearest matching line after or before `at`, unless another report begins in between.
std::optional<size_t> FindAfter(Lines lines, size_t at, test_output::LineTest matches) {
  for (size_t i = at + 1; i < std::min(lines.size(), at + kMaxLinesOfError) && !BeginsReport(lines[i]); ++i) {
    if (matches(lines[i])) return i;
  }
  return std::nullopt;
}

std::optional<size_t> FindBefore(Lines lines, size_t at, test_output::LineTest matches) {
  for (size_t i = at; i-- > at - std::min(at, kMaxLinesOfError);) {
    if (matches(lines[i])) return i;
    if (BeginsReport(lines[i])) break;
  }
  return std::nullopt;
}

std::string_view TextAfterLine(Lines lines, size_t at) {
  const std::optional<size_t> next = FindAfter(lines, at, [](std::string_view line) { return !Trimmed(line).empty(); });
  return next.has_value() ? LineAt(lines, *next) : "";
}

std::string Joined(std::string_view first, std::string_view second) {
  return std::string(Trimmed(Concat(first, " ", second)));
}

// Each reader gets the index of the line by which it was chosen, and advances that index to the last line that it used.

LoggedError ReadTraceback(Lines lines, size_t* at) {
  const std::optional<size_t> death = FindBefore(lines, *at, [](std::string_view line) {
    return (line.starts_with(kUncaught) && !line.starts_with(kJavaDeath)) || line.contains(kLostTask);
  });
  LoggedError found = {.error = "", .ends_thread = death.has_value()};
  const size_t margin = lines[*at] == kGroupTraceback ? 4 : 0;  // "  | "
  while (*at + 1 < lines.size()) {
    std::string_view line = lines[++*at];
    line.remove_prefix(std::min(margin, line.size()));
    if (IndentOf(line) == 0) {
      found.error = Joined(line, Trimmed(line).ends_with(':') ? TextAfterLine(lines, *at) : "");
      break;
    }
    const std::string_view frame = Trimmed(line);
    if (!frame.starts_with("File \"")) continue;
    const std::string location = Concat(TextBefore(frame.substr(6), "\""), ":", TextAfter(frame, "\", line "));
    found.place = OwnPlaceAt(location, TextAfter(frame, ", in ")).value_or(found.place);
  }
  // A chain of exceptions ends with the one that was not caught.
  const std::optional<size_t> link = FindAfter(lines, *at, [](std::string_view line) {
    return line.starts_with("During handling of the above exception") || line.starts_with("The above exception was");
  });
  if (!link.has_value() || *link + 2 >= lines.size() || !IsTraceback(lines[*link + 2])) return found;
  *at = *link + 2;
  LoggedError last = ReadTraceback(lines, at);
  last.ends_thread = found.ends_thread;
  return last;
}

// Before 1.73, Rust printed the message in quotes before the place. Now the message begins on the next line.
LoggedError ReadPanic(Lines lines, size_t* at) {
  const std::string_view rest = TextAfter(lines[*at], kPanicked);
  if (!rest.starts_with('\'')) {
    return {std::string(TextAfterLine(lines, *at)), OwnPlaceAt(rest, "").value_or(LoggedPlace()), true};
  }
  const auto is_last = [](std::string_view line) { return line.contains("', ") && line.contains(".rs:"); };
  std::string_view message = rest.size() > 1 ? rest.substr(1) : TextAfterLine(lines, *at);
  if (is_last(message)) message = message.substr(0, message.rfind("', "));
  if (!is_last(rest)) *at = FindAfter(lines, *at, is_last).value_or(*at);
  const std::string_view place = is_last(lines[*at]) ? lines[*at].substr(lines[*at].rfind("', ") + 3) : "";
  return {std::string(message), OwnPlaceAt(place, "").value_or(LoggedPlace()), true};
}

// "app.rb:12:in 'work': no key (KeyError)". The class follows the first line of the message, even an empty one.
LoggedError ReadRubyDeath(Lines lines, size_t* at) {
  const std::string_view line = LineAt(lines, ++*at);
  const std::string_view error = TextAfter(line, "': ");
  return {Joined(error.starts_with(" (") ? TextAfterLine(lines, *at) : "", Trimmed(error)),
          OwnPlaceAt(line, "").value_or(LoggedPlace()), true};
}

// The program itself logs a recovered panic, in its own words. They usually mention the panic.
std::string MessageBeforeGoroutine(Lines lines, size_t at) {
  constexpr size_t kMaxLines = 10;
  const auto mentions_panic = [](std::string_view line) {
    return !line.starts_with("panic(") && !line.starts_with('\t') && ContainsAny(line, {"panic", "Panic", "ecovered"});
  };
  const std::string_view same_line = Trimmed(TextBefore(lines[at], "goroutine "));
  const std::optional<size_t> first = mentions_panic(same_line) ? std::nullopt : FindBefore(lines, at, mentions_panic);
  if (first.has_value() && at - *first <= kMaxLines) {
    return Joined(lines[*first], LineAt(lines, *first).ends_with(':') ? TextAfterLine(lines, *first) : "");
  }
  const std::string_view before = at == 0 ? "" : LineAt(lines, at - (at > 1 && lines[at - 1].empty() ? 2 : 1));
  return std::string(same_line.empty() ? before : same_line);
}

// Each frame has a line for its function and one for its place. The frames before `panic` only report it.
LoggedError ReadGoroutineTrace(Lines lines, size_t* at) {
  LoggedError found = {MessageBeforeGoroutine(lines, *at)};
  for (; *at + 2 < lines.size() && lines[*at + 2].starts_with('\t'); *at += 2) {
    const std::string_view function = lines[*at + 1].substr(0, lines[*at + 1].rfind('('));
    if (function == "panic") found.place = {};
    if (!found.place.file.empty() || function == "panic" || function.starts_with("runtime")) continue;
    const std::string_view name = TextAfter(function.substr(function.rfind('/') + 1), ".");
    found.place = OwnPlaceAt(LineAt(lines, *at + 2), name).value_or(LoggedPlace());
  }
  return found;
}

// The first frame of the Java or JavaScript error that begins at this line.
std::optional<size_t> FirstFrameOf(Lines lines, size_t at) {
  if (lines[at].starts_with(kJavaDeath)) return FindAfter(lines, at, IsAtFrame);
  if (IndentOf(lines[at]) > 0 || at + 1 == lines.size()) return std::nullopt;
  if (IsAtFrame(lines[at + 1])) return at + 1;
  if (!NamesException(TextAfter(lines[at], kJavaCause))) return std::nullopt;
  const std::optional<size_t> next =
      FindAfter(lines, at, [](std::string_view line) { return IsAtFrame(line) || NamesException(line); });
  return next.has_value() && IsAtFrame(lines[*next]) ? next : std::nullopt;
}

// An exception may have no frames, such as an OutOfMemoryError.
LoggedError ReadAtFrames(Lines lines, size_t* at, std::optional<size_t> first_frame) {
  const bool is_uncaught = lines[*at].starts_with(kJavaDeath);
  LoggedError found = {std::string(is_uncaught ? TextAfter(lines[*at], "\" ") : lines[*at]), {}, is_uncaught};
  while (*at + 1 < first_frame.value_or(0)) found.error = Joined(found.error, LineAt(lines, ++*at));
  for (; *at + 1 < lines.size() && IsAtFrame(lines[*at + 1]); ++*at) {
    if (found.place.file.empty()) found.place = PlaceOfFrame(lines[*at + 1]).value_or(LoggedPlace());
  }
  return found;
}

std::optional<LoggedError> ReadErrorAt(Lines lines, size_t* at) {
  const std::string_view line = lines[*at];
  if (IsTraceback(line)) return ReadTraceback(lines, at);
  if (IsPanic(line)) return ReadPanic(lines, at);
  if (IsRubyDeath(line)) return ReadRubyDeath(lines, at);
  if (line.ends_with(kRunningGoroutine)) return ReadGoroutineTrace(lines, at);
  const std::optional<size_t> first_frame = FirstFrameOf(lines, *at);
  if (!first_frame.has_value() && !line.starts_with(kJavaDeath)) return std::nullopt;
  LoggedError error = ReadAtFrames(lines, at, first_frame);
  return line.starts_with(kJavaCause) ? std::nullopt : std::optional(std::move(error));
}

}  // namespace

bool AnnouncesThreadDeath(std::string_view line) {
  return line.starts_with(kUncaught) || IsPanic(line) || IsRubyDeath(line);
}

bool MayLogError(std::string_view log) {
  return ContainsAny(
      log, {kTraceback, kUncaught, kPanicked, kRubyDeath, kRunningGoroutine, kLostTask, "\n    at ", "\n\tat "});
}

std::vector<LoggedError> LoggedErrorsIn(std::string_view log) {
  const std::vector<std::string_view> lines = test_output::SplitLines(log);
  std::vector<LoggedError> errors;
  for (size_t at = 0; at < lines.size(); ++at) {
    if (std::optional<LoggedError> error = ReadErrorAt(lines, &at)) errors.push_back(*std::move(error));
  }
  return errors;
}

// Java has "at shop.Cart.add(Cart.java:12)". JavaScript has "at add (/cart.js:12:3)", or only the place.
std::optional<LoggedPlace> PlaceOfFrame(std::string_view line) {
  if (!IsAtFrame(line)) return std::nullopt;
  const std::string_view frame = Trimmed(line).substr(3);
  const size_t open = frame.find('(');
  if (open == std::string_view::npos) return OwnPlaceAt(frame, "");
  const std::string_view function = Trimmed(frame.substr(0, open));
  for (const std::string_view runtime : {"java.", "javax.", "jdk.", "sun.", "com.sun."}) {
    if (function.starts_with(runtime)) return std::nullopt;
  }
  return OwnPlaceAt(frame.substr(open + 1), function.substr(function.rfind('.') + 1));
}

}  // namespace gyre
