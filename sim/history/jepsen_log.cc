#include "sim/history/jepsen_log.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/base/utf8.h"
#include "sim/history/edn.h"
#include "sim/history/lines.h"
#include "sim/history/op_forms.h"

namespace gyre {
namespace {

constexpr std::string_view kLoggers[] = {"jepsen.util", "jepsen.print"};  // the second since 2026

bool IsLogGap(char c) { return c == ' ' || c == '\t' || c == ','; }
bool Mentions(std::string_view line, std::string_view part) { return line.find(part) != line.npos; }

// The line without colours and no-break spaces, which come with pasting; of --logging-json its logger and message.
std::string_view PlainLogLine(std::string_view line, std::string* buffer) {
  if (line.starts_with("{\"")) {
    const Json json = ParseJson(line).value_or(Json());
    const Json* logger = json.Find("logger_name");
    const Json* message = json.Find("message");
    if (logger == nullptr || message == nullptr || !logger->is_string() || !message->is_string()) return line;
    return *buffer = Concat(logger->AsString(), ": ", message->AsString());
  }
  if (!Mentions(line, "\x1b[") && !Mentions(line, "\u00a0")) return line;
  buffer->clear();
  for (size_t at = line.find("\x1b["); at != line.npos; at = line.find("\x1b[")) {
    buffer->append(line.substr(0, at));
    line.remove_prefix(std::min(line.find_first_not_of("0123456789;", at + 2), line.size() - 1) + 1);
  }
  absl::StrReplaceAll({{"\u00a0", " "}}, &buffer->append(line));
  return *buffer;
}

std::string_view TakeLogWord(std::string_view* text) {
  const auto begin = std::find_if_not(text->begin(), text->end(), IsLogGap);
  const auto end = std::find_if(begin, text->end(), IsLogGap);
  *text = std::string_view(end, text->end());
  return std::string_view(begin, end);
}

bool IsTypeWord(std::string_view word) {
  return word == ":invoke" || word == ":ok" || word == ":fail" || word == ":info";
}

// Whether the text is meant as an entry, be it a broken one.
bool BeginsAsEntry(std::string_view text) {
  const std::string_view process = TakeLogWord(&text), type = TakeLogWord(&text);
  if (process.find_first_not_of("0123456789") == process.npos) return type.starts_with(':');
  return IsTypeWord(type) && !process.ends_with(":type");
}

// The message of a line from a logger of entries; empty for other loggers.
std::string_view LoggedMessage(std::string_view line) {
  for (const std::string_view logger : kLoggers) {
    const size_t at = line.find(logger);
    if (at == line.npos) continue;
    line.remove_prefix(at + logger.size());
    if (line.starts_with(':')) line.remove_prefix(1);
    return line.substr(std::min(line.find_first_not_of(" \t-"), line.size()));
  }
  return "";
}

enum class LogLayout : uint8_t { kNone, kBare, kLogged };

// Bare lines count only where there are no others: the analysis at the end of a log repeats entries.
LogLayout LogLayoutOf(std::string_view text) {
  LogLayout layout = LogLayout::kNone;
  for (std::string buffer; !text.empty();) {
    const std::string_view line = PlainLogLine(TakeLine(&text), &buffer);
    if (BeginsAsEntry(LoggedMessage(line))) return LogLayout::kLogged;
    if (layout == LogLayout::kNone && BeginsAsEntry(line)) layout = LogLayout::kBare;
  }
  return layout;
}

// Takes off the quotes that a spreadsheet puts around a value with commas or quotes in it.
std::string WithoutCellQuotes(std::string_view text) {
  const bool is_cell = text.starts_with("\"[") || text.starts_with("\"{") || text.starts_with("\"#{");
  if (!is_cell && !text.starts_with("\"\"\"")) return std::string(text);
  const std::string_view cell = text.substr(0, text.find('\t'));
  if (Mentions(cell, "\\\"") || !(Mentions(cell, ",") || Mentions(cell, "\"\""))) return std::string(text);
  return absl::StrReplaceAll(ToAbsl(text.substr(1)), {{"\"\"", "\""}, {"\"", ""}});
}

Edn LoggedText(std::string_view text) { return Edn::Text(Edn::Kind::kString, text.substr(0, FirstInvalidUtf8(text))); }

// process :type :f value error. The error is printed for people, and the nemesis's value may be any object of Java.
absl::Status FillFromLog(std::string_view text, Op* op) {
  Edn map = Edn::Collection(Edn::Kind::kMap);
  map.items.reserve(10);
  for (const char* name : {"process", "type", "f"}) map.Add(name, ParseEdn(TakeLogWord(&text)).value_or(Edn()));
  while (!text.empty() && IsLogGap(text[0])) text.remove_prefix(1);
  if (text.empty()) return absl::InvalidArgumentError("an entry needs four fields: process, :type, :f and value");
  const std::string rest = WithoutCellQuotes(text);
  EdnReader reader(rest);
  Edn value;
  std::string_view error;
  if (reader.Next(&value).value_or(false)) {
    error = Trimmed(reader.rest().substr(reader.rest().starts_with(',') ? 1 : 0));
  } else if (map.Find("process")->is(Edn::Kind::kKeyword)) {
    value = LoggedText(rest);
  } else {
    return absl::InvalidArgumentError(
        Concat("the value ", Beginning(rest), " is not EDN; was the line cut off or wrapped?"));
  }
  const std::string& type = map.Find("type")->text;
  const bool is_error = value.is(Edn::Kind::kKeyword) && error.empty() && (type == "fail" || type == "info");
  map.Add(is_error ? "error" : "value", std::move(value));
  if (!error.empty()) map.Add("error", ParseEdn(error).value_or(LoggedText(error)));
  return FillFromEdn(map, op);
}

// Whether a line that is no entry has one inside, which must not be lost without a word.
bool HidesEntry(std::string_view line) {
  for (std::string_view before; !line.empty();) {
    const std::string_view word = TakeLogWord(&line);
    if (IsTypeWord(word) && (before.empty() || (before.back() >= '0' && before.back() <= '9'))) return true;
    before = word;
  }
  return false;
}

}  // namespace

bool IsJepsenLog(std::string_view text) { return LogLayoutOf(text) != LogLayout::kNone; }

absl::StatusOr<std::vector<LoggedRun>> ParseJepsenLog(std::string_view text) {
  const bool is_bare = LogLayoutOf(text) == LogLayout::kBare;
  std::vector<LoggedRun> runs(1);
  std::string buffer;
  for (size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = PlainLogLine(TakeLine(&text), &buffer);
    const std::string_view entry = is_bare ? line : LoggedMessage(line);
    if (!BeginsAsEntry(entry) && !HidesEntry(entry)) {
      const bool begins_run = Mentions(line, "jepsen.core") && Mentions(line, "Running test");
      if (begins_run && !runs.back().ops.empty()) runs.emplace_back().line = number;
      continue;
    }
    LoggedRun& run = runs.back();
    Op op = Following(run.ops);
    if (const absl::Status status = FillFromLog(entry, &op); !status.ok()) {
      return absl::InvalidArgumentError(Concat("line ", number, ": ", status.message()));
    }
    const bool was_refused = op.type == OpType::kFail && !op.error.is_null() && op.f == Atom("cas");
    run.like_porcupines = run.like_porcupines && Mentions(line, "jepsen.util - ") && !was_refused;
    run.ops.push_back(std::move(op));
  }
  if (runs.back().ops.empty()) runs.pop_back();
  if (runs.empty()) return absl::InvalidArgumentError("the log contains no history entries");
  return runs;
}

}  // namespace gyre
