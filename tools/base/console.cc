#include "tools/base/console.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/input_watch.h"
#include "sim/base/utf8.h"

namespace gyre {
namespace {

std::string Escape(std::string_view text, bool keep_lines) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const unsigned char c = static_cast<unsigned char>(text[0]);
    const size_t length = Utf8SequenceLength(text);
    if (length == 0) {
      absl::StrAppendFormat(&out, "\\x%02x", c);
      text.remove_prefix(1);
      continue;
    }
    if (keep_lines && (c == '\n' || c == '\t')) {
      out.push_back(text[0]);
    } else if (c == '\n') {
      out += "\\n";
    } else if (c == '\t') {
      out += "\\t";
    } else if (c == '\r') {
      out += "\\r";
    } else if (c < 0x20 || c == 0x7f) {
      absl::StrAppendFormat(&out, "\\x%02x", c);
    } else if (c == 0xc2 && static_cast<unsigned char>(text[1]) < 0xa0) {
      absl::StrAppendFormat(&out, "\\u%04x", static_cast<unsigned char>(text[1]));
    } else {
      out.append(text.substr(0, length));
    }
    text.remove_prefix(length);
  }
  return out;
}

}  // namespace

std::string WithoutWorkflowCommands(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  bool is_indentation = true;
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == ':' && is_indentation && text.substr(i, 2) == "::" && !text.substr(i).starts_with("::1")) {
      out += "\\u003a";
    } else if (c == '#' && text.substr(i, 3) == "##[") {
      out += "\\u0023";
    } else {
      out.push_back(c);
    }
    // The runner also trims Unicode's spaces, so any byte outside ASCII counts as one.
    is_indentation = c == '\n' || (is_indentation && !absl::ascii_isgraph(static_cast<unsigned char>(c)));
  }
  return out;
}

void Console::Print(std::string_view text) const { PrintLines(WrapProse(text, columns, isatty(fileno(out)) == 1)); }

void Console::PrintLines(std::string_view text) const { PrintRaw(WithoutWorkflowCommands(text)); }

void Console::PrintRaw(std::string_view text) const {
  std::fwrite(text.data(), 1, text.size(), out);
  std::fflush(out);
}

void Console::Complain(std::string_view sentence) const {
  // The changed file may have caused this error, and main reports that file.
  if (!ChangedInput().empty()) return;
  const std::string text = Concat("gyre: ", sentence, "\n");
  const std::string line = WithoutWorkflowCommands(error_columns == 0 ? text : WrapProse(text, error_columns));
  std::fwrite(line.data(), 1, line.size(), err);
  std::fflush(err);
}

std::string Painted(Paint paint, std::string_view text, bool colour) {
  // Of the 256 colours those that can be told apart on white and on black; in the order of Paint.
  constexpr const char* kCodes[] = {"1;38;5;199", "1", "1;38;5;208", "1;38;5;33"};
  if (!colour || text.empty()) return std::string(text);
  return Concat("\x1b[", kCodes[static_cast<size_t>(paint)], "m", text, "\x1b[0m");
}

std::string EscapeForTerminal(std::string_view text) { return Escape(text, false); }

std::string EscapeLines(std::string_view text) { return Escape(text, true); }

std::string ShellWord(std::string_view text) {
  constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789@%_+=:,./-";
  // zsh looks for the program x where a word is =x.
  if (!text.empty() && text[0] != '=' && text.find_first_not_of(kPlain) == std::string_view::npos) {
    return std::string(text);
  }
  if (EscapeForTerminal(text) == text) return SingleQuoted(text);
  std::string out = "$'";
  while (!text.empty()) {
    const std::string_view next = text.substr(0, std::max<size_t>(Utf8SequenceLength(text), 1));
    text.remove_prefix(next.size());
    if (EscapeForTerminal(next) == next) {
      out += Concat(next == "'" || next == "\\" ? "\\" : "", next);
    } else {
      for (const char c : next) absl::StrAppendFormat(&out, "\\%03o", static_cast<unsigned char>(c));
    }
  }
  return out + "'";
}

std::string SingleQuoted(std::string_view text) {
  std::string out = "'";
  for (const char c : text) {
    if (c == '\'') {
      out += "'\\''";
    } else {
      out.push_back(c);
    }
  }
  return out + "'";
}

std::string JoinedLines(std::string_view text) {
  std::string line;
  for (const absl::string_view each : absl::StrSplit(ToAbsl(text), '\n', absl::SkipWhitespace())) {
    absl::StrAppend(&line, line.empty() ? "" : " ", absl::StripAsciiWhitespace(each));
  }
  return line;
}

std::string Shortened(std::string_view text, size_t columns, std::string_view dots) {
  const size_t dots_width = WidthOf(dots);
  size_t bytes = 0;
  size_t count = 0;
  size_t cut = 0;  // where the dots go if it does not fit
  while (bytes < text.size()) {
    if (count + dots_width == columns) cut = bytes;
    if (count == columns) return Concat(text.substr(0, cut), dots);
    const size_t length = Utf8SequenceLength(text.substr(bytes));
    bytes += length == 0 ? 1 : length;
    ++count;
  }
  return std::string(text);
}

}  // namespace gyre
