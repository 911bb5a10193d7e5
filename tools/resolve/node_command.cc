// bash runs each command. The exception is a command that is only a program with literal arguments: gyre splits that
// one into the words that bash would pass, which saves a process and shows later stages the real program. The scanner
// below must therefore be right when it calls a word literal, and is free to give up on anything else.
#include "tools/resolve/node_command.h"

#include <glob.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/nodes/program_words.h"
#include "tools/base/console.h"
#include "tools/resolve/interpreter.h"
#include "tools/resolve/run_options.h"
#include "tools/run/serve.h"

namespace gyre {
namespace {

// Keywords and builtins, except for those that are also programs, such as `true`.
constexpr char kWordsOfBash[] =
    " ! . : [[ ]] alias bg bind break builtin caller case cd command compgen complete compopt continue coproc declare "
    "dirs disown do done elif else enable esac eval exec exit export fc fg fi for function getopts hash help history "
    "if in jobs let local logout mapfile popd pushd read readarray readonly return select set shift shopt source "
    "suspend then time times trap type typeset ulimit umask unalias unset until wait while { } ";

struct ScannedWord {
  size_t begin = 0;
  size_t end = 0;
  std::string text = {};  // without quotes
  bool is_literal = true;
};

struct FirstCommand {
  std::vector<ScannedWord> variables;
  std::vector<ScannedWord> words;
  size_t end = 0;  // at an operator, at the next command, or at the end of the line
};

bool IsOneOf(char c, std::string_view set) { return set.contains(c); }

// For a character outside of quotes. gyre's placeholders have braces too.
bool Expands(std::string_view line, size_t at, const ScannedWord& word) {
  const std::string_view rest = line.substr(at, line.find_first_of(" \t\n", at) - at);
  if (line[at] == '{') return rest.find_first_of(",'\"\\") != rest.npos || rest.find("..") != rest.npos;
  return IsOneOf(line[at], "*?[") || (line[at] == '~' && (at == word.begin || IsOneOf(line[at - 1], "=:")));
}

// Stops at an operator, and at an expansion that may have blanks or quotes of its own.
ScannedWord ScanWord(std::string_view line, size_t at) {
  ScannedWord word = {.begin = at};
  char quote = 0;
  for (; at < line.size() && (quote != 0 || !IsOneOf(line[at], " \t\n;&|<>()")); ++at) {
    const char c = line[at];
    const char next = at + 1 < line.size() ? line[at + 1] : '\0';
    if (c == quote || (quote == 0 && IsOneOf(c, "'\""))) {
      quote = quote == 0 ? c : '\0';
    } else if (c == '\\' && quote != '\'' && next != '\0' && (quote == 0 || IsOneOf(next, "\"$\\`\n"))) {
      if (line[++at] != '\n') word.text += next;
    } else {
      const bool substitutes = quote != '\'' && IsOneOf(c, "$`");
      if (substitutes || (quote == 0 && Expands(line, at, word))) word.is_literal = false;
      if (substitutes && (c == '`' || IsOneOf(next, "({['"))) break;
      word.text += c;
    }
  }
  word.is_literal = word.is_literal && quote == 0;
  word.end = at;
  return word;
}

FirstCommand ScanFirstCommand(std::string_view line) {
  FirstCommand command;
  bool has_ended = false;
  for (size_t& at = command.end; at < line.size();) {
    if (line[at] == '#') {
      at = std::min(line.find('\n', at), line.size());
    } else if (IsOneOf(line[at], " \t\n") || line.substr(at).starts_with("\\\n")) {
      has_ended = has_ended || (line[at] == '\n' && command.variables.size() + command.words.size() > 0);
      at += line[at] == '\\' ? 2 : 1;
    } else {
      const ScannedWord word = ScanWord(line, at);
      if (has_ended || word.end == at) break;
      const bool assigns = command.words.empty() && IsAssignment(line.substr(at, word.end - at));
      (assigns ? command.variables : command.words).push_back(word);
      at = word.end;
      if (at < line.size() && !IsOneOf(line[at], " \t\n")) break;
    }
  }
  return command;
}

bool NeedsBash(const FirstCommand& command, std::string_view line) {
  const auto is_literal = [](const ScannedWord& word) { return word.is_literal; };
  if (command.end < line.size() || !std::ranges::all_of(command.variables, is_literal)) return true;
  if (command.words.empty()) return false;
  const std::string& program = command.words[0].text;
  return !std::ranges::all_of(command.words, is_literal) || absl::StrContains(program, "+=") ||
         absl::StrContains(kWordsOfBash, Concat(" ", program, " "));
}

bool IsLocalFile(const std::string& word) {
  std::error_code ignored;
  return !word.starts_with('/') && std::filesystem::is_regular_file(word, ignored);
}

// Changes the words of the first command and their places in the line alike.
void MakeFilesAbsolute(LocalFiles local, const Words& copied, FirstCommand* command, std::string* line) {
  for (size_t i = command->words.size(); i-- > 0;) {
    ScannedWord& word = command->words[i];
    const bool may_be_file =
        i == 0 ? absl::StrContains(word.text, '/')
               : local == LocalFiles::kProgramAndArguments && std::ranges::count(copied, word.text) == 0;
    if (!may_be_file || !word.is_literal || !IsLocalFile(word.text)) continue;
    std::error_code ignored;
    word.text = std::filesystem::absolute(word.text, ignored).lexically_normal();
    line->replace(word.begin, word.end - word.begin, SingleQuoted(word.text));
  }
}

// The reason why the script cannot work, or an empty string. `rest` follows its first command.
std::string ProblemOfScript(const std::string& script, const std::string& rest) {
  if (rest.starts_with('-'))
    return Concat("a line begins with ", ShellWord(WordsOfScript(rest)[0]),
                  "; end the line before it with a backslash.");
  constexpr int kSyntaxError = 2;
  const ChildResult check =
      RunChild({kBash, "-c", R"(exec -a bash "$0" -O extglob -nc -- "$1" 2>&1)", kBash, script}, kNullFd);
  if (check.status == kSyntaxError) {
    const std::string error = check.out.substr(0, check.out.find('\n'));
    return Concat("bash cannot read the command: ", EscapeForTerminal(ToStd(absl::StripPrefix(error, "bash: -c: "))),
                  ".");
  }
  return "";
}

// A word of the script that names something in the current directory, or an empty string.
std::string LocalNameIn(const std::string& script, const FirstCommand& first) {
  for (const ScannedWord& word : first.words) {
    glob_t found = {};
    const bool matches = !word.is_literal && word.text[0] != '/' && glob(word.text.c_str(), 0, nullptr, &found) == 0;
    globfree(&found);
    if (matches) return word.text;
  }
  std::string before;
  for (const std::string& word : WordsOfScript(script)) {
    const bool is_local_directory = word != "." && word[0] != '/' && IsDirectory(word);
    if (before == "cd" ? is_local_directory : IsLocalFile(word) && !before.ends_with('>')) return word;
    before = word;
  }
  return "";
}

// Quotes a word for the scanner. The caller quotes the whole command for the shell.
std::string Quoted(const std::string& word) { return ShellWord(word) == word ? word : SingleQuoted(word); }

}  // namespace

bool IsAssignment(std::string_view word) {
  const std::string_view name = word.substr(0, word.find('='));
  return name.size() < word.size() && !name.empty() && !absl::ascii_isdigit(static_cast<unsigned char>(name[0])) &&
         std::all_of(
             name.begin(), name.end(),
             [](char c) { return c == '_' || absl::ascii_isalnum(static_cast<unsigned char>(c)); });
}

absl::StatusOr<NodeCommand> ParseNodeCommand(std::string_view option, const std::string& text, LocalFiles local,
                                             const Words& copied) {
  const size_t equals = text.find('=');
  if (equals == std::string::npos)
    return absl::InvalidArgumentError(Concat(option, " needs a node's name before the command, as in 'n0=COMMAND'."));
  std::string line = text.substr(equals + 1);
  FirstCommand first = ScanFirstCommand(line);
  const std::string first_word = first.words.empty() ? "" : first.words[0].text;
  NodeCommand command = {absl::StrSplit(text.substr(0, equals), ','), {}, {}, first_word, NeedsBash(first, line)};
  const std::string rest = line.substr(first.end);
  if (local != LocalFiles::kNone) MakeFilesAbsolute(local, copied, &first, &line);
  if (command.is_script) {
    const std::string missing = local != LocalFiles::kNone && copied.empty() ? LocalNameIn(line, first) : "";
    std::string problem = ProblemOfScript(line, rest);
    if (problem.empty() && !missing.empty())
      problem = Concat("the command runs in an empty directory, which lacks ", ShellWord(missing), ". ", kViewAdvice);
    if (!problem.empty()) return absl::InvalidArgumentError(Concat(option, ": ", problem));
    command.words = {kBash, "-c", line};
    return command;
  }
  for (const ScannedWord& word : first.variables) command.variables.push_back(word.text);
  for (const ScannedWord& word : first.words) command.words.push_back(word.text);
  if (!command.first_word.empty()) return command;
  return absl::InvalidArgumentError(Concat(option, ": '", EscapeForTerminal(text),
                                           "' names no program; write, for example, 'n3=./server --verbose'."));
}

absl::Status FindProgram(std::string_view option, Program* program, std::vector<std::string>* notes) {
  const absl::StatusOr<std::string> bin = ResolveBin(program->bin, option);
  if (!bin.ok()) return bin.status();
  program->bin = BehindShim(*bin, notes);
  program->interpreter = InterpreterOf(program->bin, notes);
  return absl::OkStatus();
}

std::string ShowNodeCommand(const std::vector<std::string>& nodes, const Program& program, const Environment& usual) {
  std::vector<std::string> words;
  for (const auto& variable : program.env) {
    if (std::find(usual.begin(), usual.end(), variable) != usual.end()) continue;
    words.push_back(Concat(variable.first, "=", Quoted(variable.second)));
  }
  if (words.empty() && program.is_script() && NeedsBash(ScanFirstCommand(program.args[1]), program.args[1]))
    return Concat(absl::StrJoin(nodes, ","), "=", program.args[1]);
  words.push_back(Quoted(program.bin));
  for (const std::string& arg : program.args) words.push_back(Quoted(arg));
  return Concat(absl::StrJoin(nodes, ","), "=", absl::StrJoin(words, " "));
}

}  // namespace gyre
