#include "tools/resolve/node_command.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

// Returns false for an unterminated quote.
bool SplitWords(std::string_view text, std::vector<std::string>* words) {
  bool in_word = false;
  char quote = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quote != '\'' && text.substr(i).starts_with("\\\n")) {
      ++i;
      continue;
    }
    if (quote == 0 && absl::ascii_isspace(static_cast<unsigned char>(c))) {
      in_word = false;
      continue;
    }
    if (!in_word) words->emplace_back();
    in_word = true;
    const bool escapes = c == '\\' && i + 1 < text.size() &&
                         (quote == 0 || (quote == '"' && (text[i + 1] == '"' || text[i + 1] == '\\')));
    if (escapes) {
      words->back() += text[++i];
    } else if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '"' || c == '\'')) {
      quote = c;
    } else {
      words->back() += c;
    }
  }
  return quote == 0;
}

// Quotes a word for SplitWords. The caller quotes the whole command for the shell.
std::string Quoted(const std::string& word) { return ShellWord(word) == word ? word : SingleQuoted(word); }

}  // namespace

bool IsAssignment(std::string_view word) {
  const std::string_view name = word.substr(0, word.find('='));
  return name.size() < word.size() && !name.empty() && !absl::ascii_isdigit(static_cast<unsigned char>(name[0])) &&
         std::all_of(
             name.begin(), name.end(),
             [](char c) { return c == '_' || absl::ascii_isalnum(static_cast<unsigned char>(c)); });
}

absl::StatusOr<NodeCommand> ParseNodeCommand(std::string_view option, const std::string& text) {
  const size_t equals = std::min(text.find('='), text.size());
  NodeCommand command;
  command.nodes = absl::StrSplit(text.substr(0, equals), ',');
  if (!SplitWords(std::string_view(text).substr(std::min(equals + 1, text.size())), &command.words)) {
    return absl::InvalidArgumentError(Concat(option, ": unterminated quote in ", EscapeForTerminal(text), "."));
  }
  const auto program = std::find_if_not(command.words.begin(), command.words.end(), IsAssignment);
  command.variables.assign(command.words.begin(), program);
  command.words.erase(command.words.begin(), program);
  if (!command.words.empty() && !command.words[0].empty()) return command;
  return absl::InvalidArgumentError(Concat(option, ": '", EscapeForTerminal(text),
                                           "' names no program; write, for example, 'n3=./server --verbose'."));
}

std::string ShowNodeCommand(const std::vector<std::string>& nodes, const Program& program, const Environment& usual) {
  std::vector<std::string> words;
  for (const auto& variable : program.env) {
    if (std::find(usual.begin(), usual.end(), variable) != usual.end()) continue;
    words.push_back(Concat(variable.first, "=", Quoted(variable.second)));
  }
  words.push_back(Quoted(program.bin));
  for (const std::string& arg : program.args) words.push_back(Quoted(arg));
  return Concat(absl::StrJoin(nodes, ","), "=", absl::StrJoin(words, " "));
}

}  // namespace gyre
