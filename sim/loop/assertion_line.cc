#include "sim/loop/assertion_line.h"

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "sim/base/utf8.h"

namespace gyre {
namespace {

constexpr std::string_view kUnknownCharacter = "\\ufffd";

// The UTF-16 unit of an escape "\uD83D" that the text begins with; -1 if it begins with none.
int UnitOfEscape(std::string_view text) {
  if (text.size() < 6 || !text.starts_with("\\u")) return -1;
  int unit = 0;
  for (const char c : text.substr(2, 4)) {
    if (!absl::ascii_isxdigit(static_cast<unsigned char>(c))) return -1;
    unit = unit * 16 + (c <= '9' ? c - '0' : (c | 0x20) - 'a' + 10);
  }
  return unit;
}

// Appends what the inside of a string begins with, and returns its size: a character, an escape or a bad byte.
size_t TakeFromString(std::string_view text, std::string* out) {
  size_t size = Utf8SequenceLength(text);
  if (text[0] == '\\') {
    const int unit = UnitOfEscape(text);
    const int next = UnitOfEscape(text.substr(std::min<size_t>(text.size(), 6)));
    const bool is_pair = unit >= 0xd800 && unit < 0xdc00 && next >= 0xdc00 && next < 0xe000;
    const bool is_half = unit >= 0xd800 && unit < 0xe000 && !is_pair;
    size = std::min<size_t>(text.size(), is_pair ? 12 : unit >= 0 ? 6 : 2);
    *out += is_half ? kUnknownCharacter : text.substr(0, size);
  } else if (size == 0) {
    size = 1;
    *out += kUnknownCharacter;
  } else if (absl::ascii_iscntrl(static_cast<unsigned char>(text[0]))) {
    *out += absl::StrFormat("\\u%04x", text[0]);
  } else {
    *out += text.substr(0, size);
  }
  return size;
}

// "NaN", "-Infinity", "inf", in any case.
bool IsNoNumber(std::string_view word) {
  if (word.starts_with('-') || word.starts_with('+')) word.remove_prefix(1);
  return absl::EqualsIgnoreCase(ToAbsl(word), "nan") || absl::EqualsIgnoreCase(ToAbsl(word), "inf") ||
         absl::EqualsIgnoreCase(ToAbsl(word), "infinity");
}

size_t WordLength(std::string_view text) {
  const auto ends = [](char c) { return !absl::ascii_isalnum(static_cast<unsigned char>(c)) && c != '-' && c != '+'; };
  return static_cast<size_t>(std::find_if(text.begin(), text.end(), ends) - text.begin());
}

// The object that the text begins with, as JSON. Whatever follows it is left out.
std::string Mended(std::string_view text) {
  std::string mended;
  bool in_string = false;
  size_t depth = 0;
  while (!text.empty()) {
    size_t size = 1;
    if (text[0] == '"') {
      in_string = !in_string;
      mended += '"';
    } else if (in_string) {
      size = TakeFromString(text, &mended);
    } else if (const size_t word = WordLength(text); word > 0) {
      size = word;
      const std::string_view quote = IsNoNumber(text.substr(0, word)) ? "\"" : "";
      mended += Concat(quote, text.substr(0, word), quote);
    } else {
      mended += text[0];
      if (text[0] == '{') ++depth;
      if (text[0] == '}' && --depth == 0) break;
    }
    text.remove_prefix(size);
  }
  return mended;
}

// From the beginning of the object that has the member; nothing if the mark is not its name.
std::optional<std::string_view> ObjectIn(std::string_view line) {
  const size_t mark = line.find(kAssertionMark);
  if (mark == std::string_view::npos || mark == 0) return std::nullopt;
  const size_t before = line.find_last_not_of(" \t", mark - 1);
  if (before == std::string_view::npos) return std::nullopt;
  if (line[before] == '{') return line.substr(before);
  const size_t first = line.find('{');
  return line[before] == ',' && first < before ? std::optional(line.substr(first)) : std::nullopt;
}

}  // namespace

bool IsGreetingOfSdk(std::string_view line) {
  return line.starts_with("Assertion output will be sent to: \"") ||  // Python
         line.starts_with("Failed to load libvoidstar at ");          // JavaScript
}

std::optional<absl::StatusOr<Json>> FindAssertion(std::string_view line) {
  const std::optional<std::string_view> object = ObjectIn(line);
  if (!object.has_value()) return std::nullopt;
  absl::StatusOr<Json> json = ParseJson(*object);
  if (!json.ok()) {
    absl::StatusOr<Json> mended = ParseJson(Mended(*object));
    if (!mended.ok()) return json.status();
    json = std::move(mended);
  }
  // Other members may be objects, too, and the mark may be in one of them.
  const Json* assertion = json->Find("antithesis_assert");
  if (assertion == nullptr) return absl::InvalidArgumentError("it is not a member of the line's object");
  return *assertion;
}

}  // namespace gyre
