#include "sim/host/source/source_map.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "sim/base/json.h"

namespace gyre {
namespace {

constexpr std::string_view kBase64Digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

// A bundle has several sources, whose lines would not belong to the script's file. Its map is not used.
std::string InlineMappings(std::u16string_view script) {
  const size_t comma = script.find(u',', script.rfind(u"//# sourceMappingURL=data:application/json"));
  if (comma == std::u16string_view::npos) return "";
  const std::u16string_view digits = script.substr(comma + 1, script.find(u'\n', comma) - comma - 1);
  std::string text;
  if (!absl::Base64Unescape(std::string(digits.begin(), digits.end()), &text)) return "";
  const Json map = ParseJson(text).value_or(Json());
  return map.ArrayField("sources").size() == 1 ? map.StringField("mappings") : "";
}

// Each digit has five bits and a continuation bit. The lowest bit of a number is its sign.
std::vector<int64_t> NumbersOfSegment(absl::string_view segment) {
  std::vector<int64_t> numbers;
  int64_t bits = 0;
  int shift = 0;
  for (const char letter : segment) {
    const size_t digit = kBase64Digits.find(letter);
    if (digit == std::string_view::npos || shift > 30) return {};
    bits |= static_cast<int64_t>(digit & 31) << shift;
    shift += 5;
    if (digit >= 32) continue;
    numbers.push_back((bits & 1) != 0 ? -(bits >> 1) : bits >> 1);
    bits = shift = 0;
  }
  return numbers;
}

}  // namespace

int64_t OriginalLineOf(std::u16string_view script, size_t position) {
  const std::u16string_view before = script.substr(0, position);
  const int64_t line = std::ranges::count(before, u'\n');
  const auto column = static_cast<int64_t>(position - (before.rfind(u'\n') + 1));
  const std::string mappings = InlineMappings(script);
  std::optional<int64_t> original;
  int64_t generated_line = 0;
  for (const absl::string_view group : absl::StrSplit(mappings, ';')) {
    int64_t generated_column = 0;
    bool is_first = true;
    for (const absl::string_view segment : absl::StrSplit(group, ',')) {
      // The differences of the generated column, the source, its line and its column.
      const std::vector<int64_t> numbers = NumbersOfSegment(segment);
      if (!numbers.empty()) generated_column += numbers[0];
      if (numbers.size() < 4) continue;
      if (generated_line == line && generated_column > column && !is_first) break;
      original = original.value_or(0) + numbers[2];
      is_first = false;
    }
    if (generated_line++ == line) break;
  }
  return 1 + original.value_or(line);
}

}  // namespace gyre
