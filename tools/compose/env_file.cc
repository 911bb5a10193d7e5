// The lines of .env and env_file, as Docker reads them: NAME=value, quotes over several lines, `export`, comments.

#include "absl/strings/ascii.h"
#include "sim/base/file.h"
#include "sim/base/text_file.h"
#include "tools/compose/variables.h"
#include "tools/terminal/console.h"

namespace gyre::compose {
namespace {

constexpr std::string_view kSpace = " \t\v\f";

absl::Status Wrong(int line, std::string_view what) {
  return absl::InvalidArgumentError(Concat("line ", line, ": ", what));
}

char Unescaped(char letter) {
  constexpr std::string_view kLetters = "abfnrtv";
  constexpr std::string_view kBytes = "\a\b\f\n\r\t\v";
  const size_t at = kLetters.find(letter);
  return at == std::string_view::npos ? letter : kBytes[at];
}

class EnvFile {
 public:
  EnvFile(std::string_view text, Variables variables) : text_(text), variables_(std::move(variables)) {}

  absl::StatusOr<Definitions> Read() {
    while (true) {
      Skip(" \t\v\f\n");
      if (text_.empty()) return std::move(read_);
      if (text_[0] == '#') {
        TakeLine();
        continue;
      }
      if (absl::Status status = Statement(); !status.ok()) return status;
    }
  }

 private:
  void Advance(size_t size) {
    for (const char c : text_.substr(0, size)) line_ += c == '\n';
    text_.remove_prefix(size);
  }
  void Skip(std::string_view letters) { Advance(std::min(text_.find_first_not_of(letters), text_.size())); }
  // Without its end, which stays.
  std::string_view TakeLine() {
    const std::string_view line = text_.substr(0, text_.find('\n'));
    text_.remove_prefix(line.size());
    return line;
  }

  absl::Status Statement() {
    constexpr std::string_view kExport = "export";
    if (text_.starts_with(kExport) && text_.size() > kExport.size() &&
        kSpace.find(text_[kExport.size()]) != std::string_view::npos) {
      Advance(kExport.size());
      Skip(kSpace);
    }
    const std::string_view line = text_.substr(0, text_.find('\n'));
    const size_t size = std::min(line.find_first_of("=:"), line.size());
    const std::string name(absl::StripTrailingAsciiWhitespace(ToAbsl(line.substr(0, size))));
    for (const char c : name) {
      const bool fits = absl::ascii_isalnum(static_cast<unsigned char>(c)) ||
                        std::string_view("_.-[]").find(c) != std::string_view::npos;
      if (!fits && static_cast<unsigned char>(c) < 0x80) {
        return Wrong(line_, Concat("\"", EscapeForTerminal(name), "\" is no name of a variable; write NAME=value."));
      }
    }
    if (name.empty()) return Wrong(line_, "there is no name before the value; write NAME=value.");
    Advance(std::min(size + 1, line.size()));
    if (size == line.size()) {
      if (const std::optional<std::string> value = variables_.Find(name)) Define(name, *value);
      return absl::OkStatus();
    }
    Skip(kSpace);
    absl::StatusOr<std::string> value = Value();
    if (!value.ok()) return value.status();
    Define(name, *std::move(value));
    return absl::OkStatus();
  }

  void Define(const std::string& name, const std::string& value) {
    variables_.Set(name, value);
    read_.emplace_back(name, value);
  }

  absl::StatusOr<std::string> Value() {
    if (text_.starts_with('"') || text_.starts_with('\'')) return Quoted(text_[0]);
    std::string_view line = TakeLine();
    if (line.starts_with('#')) line = "";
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
      } else if (quote == '"' && std::string_view("abfnrtv\\").find(next) != std::string_view::npos) {
        value += Unescaped(next);
      } else {
        value += {'\\', next};
      }
    }
    return Wrong(begin, "a quote does not close.");
  }

  absl::StatusOr<std::string> Expand(absl::string_view value, int line) const {
    std::vector<std::string> unset;
    absl::StatusOr<std::string> text = Interpolate(ToStd(value), variables_, &unset);
    return text.ok() ? text : Wrong(line, Concat(text.status().message(), "."));
  }

  std::string_view text_;
  Variables variables_;  // with those that the file has defined so far
  Definitions read_;
  int line_ = 1;
};

}  // namespace

absl::StatusOr<Definitions> ParseVariables(const std::string& text, const Variables& variables) {
  return EnvFile(text, variables).Read();
}

Definitions ReadVariables(const std::string& path, const Variables& variables, Remarks* remarks) {
  absl::StatusOr<std::string> text = ReadFile(path);
  if (text.ok()) text = DecodeText(*std::move(text));
  absl::StatusOr<Definitions> read = text.ok() ? ParseVariables(*text, variables) : text.status();
  if (read.ok()) return *std::move(read);
  remarks->Refuse({.file = path}, ToStd(read.status().message()));
  return {};
}

}  // namespace gyre::compose
