// Arguments such as "*", "Outer$Inner" and "jdbc:h2:db;MODE=MySQL" need no quotes without a shell, so they do not count
// as shell syntax.
#include "tools/resolve/shell_line.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/resolve/node_command.h"

namespace gyre {
namespace {

// All processes of a node get SIGTERM. A shell runs a trap only after its foreground command has exited.
constexpr std::string_view kWaitOnSigterm = "trap \"wait; exit\" TERM; ";
constexpr std::string_view kShellWords[] = {".",      "[",      "case",  "cd",   "done",  "esac", "exec",
                                            "exit",   "export", "fi",    "for",  "if",    "set",  "trap",
                                            "ulimit", "umask",  "until", "wait", "while", "{",    "}"};

// The line with a "%" for each escaped character, and for each character within one of the `quotes`.
std::string Masked(std::string_view line, std::string_view quotes) {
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

bool HasOperator(const std::string& word) {
  const std::string_view rest = std::string_view(word).substr(word[0] == '1' || word[0] == '2' ? 1 : 0);
  return word.find("&&") != std::string::npos || word == "||" || word == "|" || word == "&" || word == "<" ||
         word.ends_with(';') || rest.starts_with('>');
}

bool HasExpansion(const std::string& masked, const Environment& env) {
  for (size_t at = masked.find('$'); at != std::string::npos; at = masked.find('$', at + 1)) {
    const bool has_brace = masked[at + 1] == '{';
    const size_t start = at + (has_brace ? 2 : 1);
    size_t end = start;
    while (masked[end] == '_' || absl::ascii_isalnum(static_cast<unsigned char>(masked[end]))) ++end;
    const std::string name = masked.substr(start, end - start);
    const bool is_set = name.starts_with("GYRE_") || name == "PWD" ||
                        std::ranges::count(env, name, &Environment::value_type::first) > 0;
    if (is_set || masked[at + 1] == '(' || (has_brace && masked.compare(end, 2, ":-") == 0)) return true;
  }
  return false;
}

// A subshell does not inherit traps.
std::string WithTraps(std::string line, const std::string& masked) {
  for (size_t i = masked.size(); i-- > 0;) {
    if (masked[i] == '(' && (i == 0 || masked[i - 1] == ' ') && masked[i + 1] != ')')
      line.insert(i + 1, kWaitOnSigterm);
  }
  return Concat(kWaitOnSigterm, line);
}

}  // namespace

std::optional<std::string> ShellScriptOf(std::string_view line, const Environment& env) {
  line = ToStd(absl::StripAsciiWhitespace(ToAbsl(line)));
  const auto words_of = [](std::string_view text) -> std::vector<absl::string_view> {
    return absl::StrSplit(ToAbsl(text), absl::ByAnyChar(" \t\n"), absl::SkipEmpty());
  };
  const auto is_shells = [](absl::string_view word) { return std::ranges::count(kShellWords, ToStd(word)) > 0; };
  const std::string masked = absl::StrReplaceAll(Masked(line, "'\""), {{">&", ">%"}});
  const std::vector<absl::string_view> words = words_of(masked);
  if (words.empty()) return std::nullopt;
  const auto starts_shell = [](absl::string_view program, absl::string_view options) {
    return ToStd(program).ends_with("sh") && options.front() == '-' && options.back() == 'c';
  };
  // The variables in `sh -c "..."` are for that shell.
  const bool names_shell = std::ranges::adjacent_find(words, starts_shell) != words.end();
  if (std::ranges::none_of(words, [](absl::string_view word) { return HasOperator(std::string(word)); }) &&
      !is_shells(words[0]) && !HasExpansion(names_shell ? masked : Masked(line, "'"), env)) {
    return std::nullopt;
  }
  const std::string_view last = std::string_view(masked).substr(masked.find_last_of(";&\n") + 1);
  const std::vector<absl::string_view> command = words_of(last);
  const auto program = std::ranges::find_if(command, [](absl::string_view word) { return !IsAssignment(ToStd(word)); });
  if (line.starts_with(kWaitOnSigterm) || (program != command.end() && *program == "exec")) return std::string(line);
  if (program == command.end() || is_shells(*program) || last.find_first_of("|()`") != std::string_view::npos)
    return WithTraps(std::string(line), masked);
  // With exec, the server's own signal and exit status are those of the node.
  return std::string(line).insert(static_cast<size_t>(program->data() - masked.data()), "exec ");
}

}  // namespace gyre
