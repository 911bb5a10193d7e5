#include "tools/containers/compose/command_words.h"

#include "absl/strings/ascii.h"

namespace gyre::compose {
namespace {

constexpr std::string_view kOperators = ";&|<>";

char Escaped(char c) { return c == 't' ? '\t' : c == 'n' ? '\n' : c; }

}  // namespace

CommandWords SplitCommand(std::string_view text) {
  CommandWords command;
  bool in_word = false;
  char quote = 0;
  const auto word = [&]() -> std::string& {
    if (!in_word) command.words.emplace_back();
    in_word = true;
    return command.words.back();
  };
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '\\' && quote != '\'' && i + 1 < text.size()) {
      word() += Escaped(text[++i]);
    } else if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '"' || c == '\'')) {
      word();
      quote = c;
    } else if (quote == 0 && absl::ascii_isspace(static_cast<unsigned char>(c))) {
      in_word = false;
    } else if (quote == 0 && kOperators.contains(c)) {
      // In 2>&1 the number belongs to the operator.
      const bool has_number =
          c == '>' && in_word && !word().empty() && word().find_first_not_of("0123456789") == std::string::npos;
      command.rest = (has_number ? word() : "") + std::string(text.substr(i));
      if (has_number) command.words.pop_back();
      break;
    } else {
      word() += c;
    }
  }
  command.is_closed = quote == 0;
  return command;
}

}  // namespace gyre::compose
