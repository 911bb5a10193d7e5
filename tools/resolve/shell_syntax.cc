#include "tools/resolve/shell_syntax.h"

#include <glob.h>

#include <algorithm>
#include <cstddef>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/resolve/node_command.h"

namespace gyre {
namespace {

constexpr std::string_view kBlanks = " \t\n";

bool IsNameCharacter(char c) { return c == '_' || absl::ascii_isalnum(static_cast<unsigned char>(c)); }

bool StartsWord(std::string_view masked, size_t at) { return at == 0 || kBlanks.find(masked[at - 1]) != kBlanks.npos; }

std::string_view WordAround(std::string_view text, std::string_view masked, size_t at) {
  const size_t begin = at == 0 ? 0 : masked.find_last_of(kBlanks, at - 1) + 1;
  return text.substr(begin, masked.find_first_of(kBlanks, at + 1) - begin);
}

bool StartsWordOrValue(std::string_view masked, size_t at) {
  const std::string_view word = WordAround(masked, masked, at);
  return StartsWord(masked, at) || (IsAssignment(word) && (masked[at - 1] == '=' || masked[at - 1] == ':'));
}

bool MatchesFile(std::string_view word) {
  const absl::StatusOr<NodeCommand> parsed = ParseNodeCommand("", Concat("=x ", word));
  glob_t matches = {};
  const bool has_match = parsed.ok() && glob(parsed->words.back().c_str(), 0, nullptr, &matches) == 0;
  globfree(&matches);
  return has_match;
}

// For a character outside of quotes.
bool IsPlainAt(std::string_view line, std::string_view masked, size_t at) {
  const char c = masked[at];
  if (IsNameCharacter(c) || !absl::ascii_isascii(static_cast<unsigned char>(c))) return true;
  if (c == '#') return !StartsWord(masked, at);
  // An option on the next line is no command.
  if (c == '\n') return masked.substr(std::min(masked.find_first_not_of(kBlanks, at), masked.size())).starts_with('-');
  if (c == '~') return !StartsWordOrValue(masked, at);
  if (c == '*' || c == '?' || c == '[') return !MatchesFile(WordAround(line, masked, at));
  // gyre's placeholders have braces too.
  const std::string_view braced = masked.substr(at, masked.find_first_of(" \t\n}", at) - at);
  if (c == '{' && !absl::StrContains(ToAbsl(braced), ',') && !absl::StrContains(ToAbsl(braced), "..")) return true;
  return std::string_view(" \t!\"$%'+,-./:=@]^}").find(c) != std::string_view::npos;
}

}  // namespace

std::string MaskQuoted(std::string_view line, std::string_view quotes) {
  std::string masked(line);
  char quote = 0;
  for (size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '\\' && quote != '\'' && i + 1 < line.size()) {
      masked[i] = masked[i + 1] = line[i + 1] == '\n' && quote == 0 ? ' ' : '%';
      ++i;
    } else if (line[i] == quote || (quote == 0 && (line[i] == '"' || line[i] == '\''))) {
      quote = quote == 0 ? line[i] : '\0';
    } else if (quote != 0 && quotes.find(quote) != std::string_view::npos) {
      masked[i] = '%';
    }
  }
  return masked;
}

std::string WithoutComments(std::string_view line) {
  std::string text(line);
  // A comment may have an apostrophe, so the quotes are found again after each one. A here-document has no comments.
  for (size_t at = 0; (at = text.find('#', at)) != std::string::npos;) {
    const std::string masked = MaskQuoted(text, "'\"");
    if (masked.find("<<") < at) break;
    const size_t before = at == 0 ? std::string::npos : text.find_last_not_of(" \t", at - 1);
    const size_t after = text.find_first_not_of(" \t", at + 1);
    const bool is_prose = after > at + 1 && after != std::string::npos && text[after] != '-';
    if (masked[at] == '#' && StartsWord(masked, at) &&
        (before == std::string::npos || text[before] == '\n' || is_prose)) {
      text.erase(at, text.find('\n', at) - at);
      // A line continuation before the last line would be left as a backslash.
      const bool is_last = text.find_first_not_of(kBlanks, at) == std::string::npos;
      if (is_last && before != std::string::npos && text.substr(0, before + 1).ends_with("\\\n"))
        text.resize(before - 1);
    } else {
      ++at;
    }
  }
  return std::string(absl::StripAsciiWhitespace(text));
}

ShellDifference FindShellDifference(std::string_view line) {
  const std::string masked = MaskQuoted(line, "'\"");
  const std::string expanded = MaskQuoted(line, "'");  // a shell expands within double quotes too
  for (size_t at = 0; at < line.size(); ++at) {
    const char next = at + 1 < line.size() ? line[at + 1] : ' ';
    const bool is_quoted = masked[at] != expanded[at];
    const bool expands = expanded[at] == '`' || (expanded[at] == '$' && kBlanks.find(next) == kBlanks.npos &&
                                                 !(is_quoted && (next == '"' || next == '\'')));
    // ParseNodeCommand keeps such a backslash within double quotes.
    const bool escapes = line[at] == '\\' && expanded[at] == '%' && (next == '$' || next == '`') &&
                         MaskQuoted(Concat(line.substr(0, at), "x"), "\"").back() == '%';
    if (!expands && !escapes && IsPlainAt(line, masked, at)) continue;
    const size_t in_word = std::min(masked.find_first_not_of(kBlanks, at), masked.size() - 1);
    ShellDifference difference = {std::string(WordAround(line, masked, in_word))};
    if (expanded[at] == '$') {
      const std::string_view rest = line.substr(at + (next == '{' ? 2 : 1));
      difference.variable.assign(rest.begin(), std::ranges::find_if_not(rest, IsNameCharacter));
    }
    const size_t begin = at == 0 ? 0 : masked.find_last_of(kBlanks, at - 1) + 1;
    difference.is_in_program = masked[at] != '\n' && !IsAssignment(difference.word) &&
                               !ParseNodeCommand("", Concat("=", line.substr(0, begin))).ok();
    return difference;
  }
  return {};
}

std::string FindBashWord(std::string_view script) {
  const std::string masked = MaskQuoted(script, "'\"");
  bool is_in_echo = false;
  for (size_t at = 0; (at = masked.find_first_not_of(" \t", at)) != std::string::npos;) {
    const size_t end = std::max(at + 1, std::min(masked.find_first_of(" \t\n;&|", at), masked.size()));
    const std::string_view word = script.substr(at, end - at);
    const absl::string_view bare = ToAbsl(std::string_view(masked).substr(at, end - at));
    const auto has = [&](std::string_view part) { return absl::StrContains(bare, ToAbsl(part)); };
    const size_t brace = masked.find('{', at);
    const bool has_list = brace < end && (brace == 0 || masked[brace - 1] != '$') && !IsPlainAt(script, masked, brace);
    // The echo of dash has no options but -n, and always reads backslashes.
    const bool is_for_echo = is_in_echo && (absl::StrContains(ToAbsl(word), '\\') || word == "-e" || word == "-ne");
    if (has_list || is_for_echo || bare == "==" || has("+=") || has("[^") || has("$'") || has("$[") || has("**") ||
        absl::StartsWith(bare, "((")) {
      return std::string(word);
    }
    is_in_echo = bare == "echo" || (is_in_echo && bare.find_first_of("\n;&|") != 0);
    at = end;
  }
  return "";
}

std::vector<std::string> InheritedVariables(std::string_view script) {
  const std::string masked = MaskQuoted(script, "'");
  std::vector<std::string> read;
  std::vector<std::string> others;
  for (auto at = masked.begin(); (at = std::find_if(at, masked.end(), IsNameCharacter)) != masked.end();) {
    const std::string_view before(masked.begin(), at);
    const auto end = std::find_if_not(at, masked.end(), IsNameCharacter);
    (before.ends_with('$') || before.ends_with("${") ? read : others).emplace_back(at, end);
    at = end;
  }
  std::erase_if(read, [&](const std::string& name) { return std::ranges::count(others, name) > 0; });
  return read;
}

std::string WithHomeDirectory(std::string_view line, const std::string& home) {
  const std::string masked = MaskQuoted(line, "'\"");
  std::string text(line);
  for (size_t at = masked.size(); at-- > 0;) {
    const bool is_alone = at + 1 == masked.size() || std::string_view("/ \t\n").find(masked[at + 1]) != line.npos;
    if (masked[at] == '~' && is_alone && StartsWordOrValue(masked, at))
      text.replace(at, 1, ShellWord(home) == home ? home : SingleQuoted(home));
  }
  return text;
}

}  // namespace gyre
