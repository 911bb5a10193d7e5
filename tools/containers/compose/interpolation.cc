#include "absl/strings/ascii.h"
#include "tools/base/console.h"
#include "tools/containers/compose/project_limits.h"
#include "tools/containers/compose/variables.h"

namespace gyre::compose {
namespace {

bool BeginsName(char c) { return c == '_' || absl::ascii_isalpha(static_cast<unsigned char>(c)); }
bool IsInName(char c) { return BeginsName(c) || absl::ascii_isdigit(static_cast<unsigned char>(c)); }

std::string_view TakeName(std::string_view* text) {
  size_t size = 0;
  while (size < text->size() && (size == 0 ? BeginsName((*text)[0]) : IsInName((*text)[size]))) ++size;
  const std::string_view name = text->substr(0, size);
  text->remove_prefix(size);
  return name;
}

// The offset of the brace that closes the opening brace just before `text`, or npos.
size_t SizeInBraces(std::string_view text) {
  int depth = 1;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '{') ++depth;
    if (text[i] == '}' && --depth == 0) return i;
  }
  return std::string_view::npos;
}

absl::Status Malformed(std::string_view from) {
  return absl::InvalidArgumentError(Concat("\"", EscapeForTerminal(Shortened(from, 20)),
                                           "\" is not a valid variable such as ${NAME} or ${NAME:-default}; for a "
                                           "literal dollar sign, write $$"));
}

class Interpolation {
 public:
  Interpolation(const Variables& variables, std::vector<std::string>* unset) : variables_(variables), unset_(unset) {}

  absl::StatusOr<std::string> Replace(std::string_view text) {
    std::string out;
    while (!text.empty()) {
      const size_t dollar = std::min(text.find('$'), text.size());
      out += text.substr(0, dollar);
      text.remove_prefix(dollar);
      if (text.starts_with("${")) {
        absl::StatusOr<std::string> value = Braced(&text);
        if (!value.ok()) return value;
        out += *value;
      } else if (!text.empty()) {
        out += AfterDollar(&text);
      }
      // Variables that are made of variables can double their size in each line.
      if (variables_.inputs()->variable_bytes > kMaxProjectBytes) {
        return absl::InvalidArgumentError("the variables expand to more than 32 MiB in all; put large values in files");
      }
    }
    return out;
  }

 private:
  // Handles $$, $NAME, and a dollar sign that is left for a shell, as in $(date) or $1.
  std::string AfterDollar(std::string_view* text) {
    text->remove_prefix(1);
    if (text->starts_with('$')) {
      text->remove_prefix(1);
      return "$";
    }
    const std::string name(TakeName(text));
    return name.empty() ? "$" : ValueOf(name);
  }

  absl::StatusOr<std::string> Braced(std::string_view* text) {
    const std::string_view from = *text;
    text->remove_prefix(2);
    const size_t size = SizeInBraces(*text);
    if (size == std::string_view::npos) return Malformed(from);
    std::string_view inside = text->substr(0, size);
    text->remove_prefix(size + 1);
    const std::string name(TakeName(&inside));
    if (name.empty()) return Malformed(from);
    if (inside.empty()) return ValueOf(name);
    const bool empty_counts = !inside.starts_with(':');
    if (!empty_counts) inside.remove_prefix(1);
    if (inside.empty()) return Malformed(from);
    const char kind = inside[0];
    inside.remove_prefix(1);

    const std::optional<std::string> value = variables_.Find(name);
    const bool is_set = value && (empty_counts || !value->empty());
    if (kind == '+') return is_set ? ReplaceNested(inside) : std::string();
    if (kind != '-' && kind != '?') return Malformed(from);
    if (is_set) return *value;
    absl::StatusOr<std::string> other = ReplaceNested(inside);
    if (kind == '-' || !other.ok()) return other;
    return absl::InvalidArgumentError(Concat("the variable ", name, " must have a value", other->empty() ? "" : ": ",
                                             EscapeForTerminal(*other), "; set it in the environment or in .env"));
  }

  absl::StatusOr<std::string> ReplaceNested(std::string_view text) {
    if (nesting_ == kMaxNesting) {
      return absl::InvalidArgumentError(Concat("variables are nested more than ", kMaxNesting, " deep; use fewer"));
    }
    ++nesting_;
    absl::StatusOr<std::string> replaced = Replace(text);
    --nesting_;
    return replaced;
  }

  std::string ValueOf(const std::string& name) {
    const std::optional<std::string> value = variables_.Find(name);
    if (!value) unset_->push_back(name);
    return value.value_or("");
  }

  const Variables& variables_;
  std::vector<std::string>* const unset_;
  size_t nesting_ = 0;
};

}  // namespace

absl::StatusOr<std::string> Interpolate(std::string_view text, const Variables& variables,
                                        std::vector<std::string>* unset) {
  return Interpolation(variables, unset).Replace(text);
}

void InterpolateAll(const Variables& variables, Yaml* document, std::vector<std::string>* unset, Remarks* remarks) {
  if (!remarks->ok()) return;
  if (document->is_text() && document->text.contains('$')) {
    absl::StatusOr<std::string> text = Interpolate(document->text, variables, unset);
    if (!text.ok()) {
      remarks->Refuse(document->place, Concat(text.status().message(), "."));
      return;
    }
    document->text = *std::move(text);
    document->is_plain = false;  // an interpolated value is a string, even if it looks like a number
  }
  for (Yaml& item : document->items) InterpolateAll(variables, &item, unset, remarks);
  for (Yaml::Member& member : document->members) InterpolateAll(variables, &member.value, unset, remarks);
}

}  // namespace gyre::compose
