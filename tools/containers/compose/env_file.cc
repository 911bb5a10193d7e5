// Parses .env and env_file as Docker does: NAME=value, multi-line quotes, `export` and comments.

#include "absl/strings/ascii.h"
#include "sim/base/utf8.h"
#include "tools/base/console.h"
#include "tools/containers/compose/project_limits.h"
#include "tools/containers/compose/variables.h"

namespace gyre::compose {
namespace {

constexpr std::string_view kSpace = " \t\v\f";

absl::Status Wrong(int line, std::string_view what) { return absl::InvalidArgumentError(Concat(line, ": ", what)); }

char Unescaped(char letter) {
  constexpr std::string_view kLetters = "abfnrtv";
  constexpr std::string_view kBytes = "\a\b\f\n\r\t\v";
  const size_t at = kLetters.find(letter);
  return at == std::string_view::npos ? letter : kBytes[at];
}

// The character that "0101" after a backslash stands for: a zero and three octal digits.
std::optional<char32_t> OctalEscape(std::string_view text) {
  if (text.size() < 4 || text[0] != '0') return std::nullopt;
  char32_t code = 0;
  for (const char digit : text.substr(1, 3)) {
    if (digit < '0' || digit > '7') return std::nullopt;
    code = code * 8 + static_cast<char32_t>(digit - '0');
  }
  return code <= 0xff ? std::optional(code) : std::nullopt;
}

class EnvFile {
 public:
  // Borrows all arguments.
  EnvFile(std::string_view text, const ComposeVariable& origin, Variables* scope)
      : text_(text), origin_(origin), scope_(scope) {}

  absl::StatusOr<Definitions> Read() {
    while (true) {
      Skip(" \t\v\f\n");
      if (text_.empty()) return std::move(read_);
      if (text_[0] == '#') {
        TakeLine();
        continue;
      }
      if (read_.size() == kMaxEntries) return Wrong(line_, "the file has more than 10,000 variables.");
      if (absl::Status status = Statement(); !status.ok()) return status;
    }
  }

 private:
  void Advance(size_t size) {
    for (const char c : text_.substr(0, size)) line_ += c == '\n';
    text_.remove_prefix(size);
  }
  void Skip(std::string_view letters) { Advance(std::min(text_.find_first_not_of(letters), text_.size())); }
  // Consumes the rest of the line, but not its newline.
  std::string_view TakeLine() {
    const std::string_view line = text_.substr(0, text_.find('\n'));
    text_.remove_prefix(line.size());
    return line;
  }

  absl::Status Statement() {
    constexpr std::string_view kExport = "export";
    if (text_.starts_with(kExport) && text_.size() > kExport.size() && kSpace.contains(text_[kExport.size()])) {
      Advance(kExport.size());
      Skip(kSpace);
    }
    const size_t size = std::min(text_.find_first_of("=:\n"), text_.size());
    const bool has_value = size < text_.size() && text_[size] != '\n';
    const std::string name(absl::StripTrailingAsciiWhitespace(ToAbsl(text_.substr(0, size))));
    for (const char c : name) {
      const bool fits = absl::ascii_isalnum(static_cast<unsigned char>(c)) || std::string_view("_.-[]").contains(c);
      if (!fits && static_cast<unsigned char>(c) < 0x80) {
        return Wrong(line_,
                     Concat("\"", EscapeForTerminal(name), "\" is not a valid variable name; write NAME=value."));
      }
    }
    if (name.empty()) return Wrong(line_, "there is no name before the value; write NAME=value.");
    Advance(has_value ? size + 1 : size);
    if (!has_value) {
      if (const std::optional<std::string> value = scope_->Find(name)) read_.emplace_back(name, *value);
      return absl::OkStatus();
    }
    Skip(kSpace);
    absl::StatusOr<std::string> value = Value();
    if (!value.ok()) return value.status();
    Define(name, *std::move(value));
    return absl::OkStatus();
  }

  void Define(const std::string& name, const std::string& value) {
    scope_->Define({.name = name, .value = value, .source = origin_.source, .file = origin_.file});
    read_.emplace_back(name, value);
  }

  absl::StatusOr<std::string> Value() {
    if (text_.starts_with('"') || text_.starts_with('\'')) return Quoted(text_[0]);
    std::string_view line = TakeLine();
    line = line.substr(0, line.find(" #"));
    return Expand(absl::StripTrailingAsciiWhitespace(ToAbsl(line)), line_);
  }

  absl::StatusOr<std::string> Quoted(char quote) {
    const int begin = line_;
    std::string value;
    for (size_t i = 1; i < text_.size(); ++i) {
      if (text_[i] == quote) {
        Advance(i + 1);
        return quote == '"' ? Expand(value, begin) : value;
      }
      if (text_[i] != '\\' || i + 1 == text_.size()) {
        value += text_[i];
        continue;
      }
      const char next = text_[++i];
      if (next == quote) {
        value += next;
      } else if (quote == '"' && next == '$') {
        value += "$$";
      } else if (quote == '"' && std::string_view("abfnrtv\\").contains(next)) {
        value += Unescaped(next);
      } else if (const std::optional<char32_t> code = quote == '"' ? OctalEscape(text_.substr(i)) : std::nullopt) {
        AppendUtf8(*code, &value);
        i += 3;
      } else {
        value += {'\\', next};
      }
    }
    return Wrong(begin, "a quote is not closed.");
  }

  absl::StatusOr<std::string> Expand(absl::string_view value, int line) const {
    std::vector<std::string> unset;
    absl::StatusOr<std::string> text = Interpolate(ToStd(value), *scope_, &unset);
    return text.ok() ? text : Wrong(line, Concat(text.status().message(), "."));
  }

  std::string_view text_;
  const ComposeVariable& origin_;
  Variables* const scope_;
  Definitions read_;
  int line_ = 1;
};

}  // namespace

absl::StatusOr<Definitions> ParseVariables(const std::string& text, const ComposeVariable& origin, Variables* scope) {
  return EnvFile(text, origin, scope).Read();
}

Definitions ReadVariables(const std::string& path, ComposeVariable::Source source, Variables* scope, Remarks* remarks) {
  const absl::StatusOr<std::string> text = ReadInput(path, scope->inputs());
  if (!text.ok()) {
    remarks->Refuse({.file = path}, Concat(text.status().message(), "."));
    return {};
  }
  absl::StatusOr<Definitions> read = ParseVariables(*text, {.source = source, .file = AbsolutePath(path)}, scope);
  if (read.ok()) return *std::move(read);
  remarks->Refuse(absl::InvalidArgumentError(Concat(path, ":", read.status().message())));
  return {};
}

}  // namespace gyre::compose
