// Arguments such as "*", "Outer$Inner" and "jdbc:h2:db;MODE=MySQL" have always worked without quotes, so they alone do
// not give a command a shell.
#include "tools/resolve/shell_line.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/node_command.h"

namespace gyre {
namespace {

// All processes of a node get SIGTERM. A shell runs a trap only after its foreground command has exited.
constexpr std::string_view kWaitOnSigterm = "trap \"wait; exit\" TERM; ";
constexpr std::string_view kShellWords[] = {".",      "[",      "case",  "cd",   "done",  "esac", "exec",
                                            "exit",   "export", "fi",    "for",  "if",    "set",  "trap",
                                            "ulimit", "umask",  "until", "wait", "while", "{",    "}"};
// dash, which is /bin/sh on Debian, rejects these or gives them another meaning.
constexpr std::string_view kBashWords[] = {"[[", "declare", "pipefail", "pushd", "shopt", "source"};
constexpr std::string_view kBashOperators[] = {" &>", " |& ", " <<<", " <(", " >("};
constexpr char kBash[] = "/bin/bash";

std::vector<absl::string_view> BlankSeparated(std::string_view text) {
  return absl::StrSplit(ToAbsl(text), absl::ByAnyChar(" \t\n"), absl::SkipEmpty());
}

bool IsShellWord(absl::string_view word) { return std::ranges::count(kShellWords, ToStd(word)) > 0; }

// The program or keyword that a command begins with; empty if it has only assignments.
std::string_view FirstWordOf(std::string_view command) {
  const std::vector<absl::string_view> words = BlankSeparated(command);
  const auto first = std::ranges::find_if(words, [](absl::string_view word) { return !IsAssignment(ToStd(word)); });
  return first == words.end() ? command.substr(command.size()) : ToStd(*first);
}

bool NeedsBash(const std::string& masked) {
  const auto has = [&](std::string_view part) { return masked.find(part) != std::string::npos; };
  const std::vector<absl::string_view> commands = absl::StrSplit(masked, absl::ByAnyChar(";&|(\n"));
  return std::ranges::any_of(kBashOperators, has) || std::ranges::any_of(commands, [&](absl::string_view command) {
           const std::string_view first = FirstWordOf(ToStd(command));
           return std::ranges::count(kBashWords, first == "set" ? ToStd(BlankSeparated(ToStd(command)).back()) : first);
         });
}

// The arguments of one command may also be on several lines.
bool HasSeveralCommands(const std::string& masked) {
  const std::vector<absl::string_view> lines = absl::StrSplit(masked, '\n', absl::SkipWhitespace());
  return lines.size() > 1 && std::all_of(lines.begin() + 1, lines.end(), [](absl::string_view line) {
           const std::string first(FirstWordOf(ToStd(line)));
           return IsShellWord(first) || (!first.empty() && (first.find('/') != first.npos || !Exists(first)) &&
                                         ResolveProgram(first, CallersVariable("PATH"), ".").ok());
         });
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

std::string MaskedCommand(std::string_view line) {
  return absl::StrReplaceAll(MaskQuoted(line, "'\""), {{">&", ">%"}});
}

bool NeedsShell(std::string_view line, const Environment& env) {
  const std::string masked = MaskedCommand(line);
  const std::vector<absl::string_view> words = BlankSeparated(masked);
  if (words.empty()) return false;
  const auto starts_shell = [](absl::string_view program, absl::string_view options) {
    return ToStd(program).ends_with("sh") && options.front() == '-' && options.back() == 'c';
  };
  // The variables in `sh -c "..."` are for that shell.
  const bool names_shell = std::ranges::adjacent_find(words, starts_shell) != words.end();
  return std::ranges::any_of(words, [](absl::string_view word) { return HasOperator(std::string(word)); }) ||
         IsShellWord(words[0]) || HasExpansion(names_shell ? masked : MaskQuoted(line, "'"), env);
}

// Compares a line that gyre's shell runs with the same line in a terminal.
ShellDifference DifferenceOfScript(const std::string& line, const Environment& env, bool has_bash) {
  using Kind = ShellDifference::Kind;
  constexpr std::string_view kBashVariables[] = {"BASHPID", "EUID", "HOSTNAME", "OSTYPE", "RANDOM", "SECONDS", "UID"};
  if (const std::string word = FindBashWord(line); !has_bash && !word.empty())
    return {.word = word, .kind = Kind::kOtherShell};
  const auto home = std::ranges::find(env, "HOME", &Environment::value_type::first);
  if (home != env.end() && home->second != CallersVariable("HOME") && WithHomeDirectory(line, "/") != line)
    return {.word = "~", .kind = Kind::kOtherHome};
  for (const std::string& name : InheritedVariables(line)) {
    if (name == "PWD" || name.starts_with("GYRE_") ||
        std::ranges::count(env, name, &Environment::value_type::first) > 0)
      continue;
    if (std::ranges::count(kBashVariables, name) > 0) {
      if (!has_bash) return {.word = "$" + name, .kind = Kind::kOtherShell};
    } else if (!env.empty() && !CallersVariable(name.c_str()).empty()) {
      return {.word = name, .kind = Kind::kEmptyVariable};
    }
  }
  return {};
}

}  // namespace

ShellReading ReadShellLine(std::string_view line, const Environment& env, bool prefers_shell) {
  ShellReading reading = {WithoutComments(line)};
  const std::string masked = MaskedCommand(reading.line);
  const char* const bash = Exists(kBash) ? kBash : kSystemShell;
  const bool needs_bash = NeedsBash(masked);
  const bool needs_shell = NeedsShell(reading.line, env);
  reading.difference =
      needs_shell ? DifferenceOfScript(reading.line, env, needs_bash) : FindShellDifference(reading.line);
  if (needs_shell && (!prefers_shell || reading.difference.word.empty())) {
    reading.shell = needs_bash ? bash : kSystemShell;
    return reading;
  }
  const bool is_file = !reading.difference.word.empty() && Exists(reading.difference.word);
  if (!needs_bash && !HasSeveralCommands(masked) && !prefers_shell && (!reading.difference.is_in_program || is_file))
    return reading;
  // A server has another home directory.
  reading = {WithHomeDirectory(reading.line, CallersVariable("HOME"))};
  if (!needs_shell && !needs_bash && FindShellDifference(reading.line).word.empty()) return reading;
  return {reading.line, bash, DifferenceOfScript(reading.line, env, true)};
}

std::string NoteOfDifference(std::string_view option, const ShellDifference& difference) {
  const std::string word = EscapeForTerminal(difference.word);
  switch (difference.kind) {
    case ShellDifference::Kind::kOtherShell:
      return Concat(option, ": the command runs in /bin/sh, which may read ", word,
                    " differently from bash. To use bash, write bash -c '...'.");
    case ShellDifference::Kind::kOtherHome:
      return Concat(option, ": ~ is the node's home directory, unlike in your shell. To use yours, add --env HOME.");
    case ShellDifference::Kind::kEmptyVariable:
      return Concat(option, ": $", word, " is not set for the node, unlike in your shell. To pass it, add --env ", word,
                    ".");
    case ShellDifference::Kind::kLiteral:
      break;
  }
  const bool needs_variable = !difference.variable.empty() && option != "--client";
  return Concat(option, ": the program gets ", word, " as it is, unlike in a shell. To expand it, ",
                needs_variable ? Concat("add --env ", difference.variable) : "write bash -c '...'",
                ". To keep it, put it in single quotes.");
}

std::string ServerScriptOf(std::string_view line) {
  const std::string masked = absl::StrReplaceAll(MaskedCommand(line), {{" &>", " %>"}});
  const std::string_view last = std::string_view(masked).substr(masked.find_last_of(";&\n") + 1);
  const std::string_view program = FirstWordOf(last);
  if (line.starts_with(kWaitOnSigterm) || program == "exec") return std::string(line);
  if (program.empty() || IsShellWord(ToAbsl(program)) || std::ranges::count(kBashWords, program) > 0 ||
      last.find_first_of("|()`") != std::string_view::npos) {
    return WithTraps(std::string(line), masked);
  }
  // With exec, the server's own signal and exit status are those of the node.
  return std::string(line).insert(static_cast<size_t>(program.data() - masked.data()), "exec ");
}

}  // namespace gyre
