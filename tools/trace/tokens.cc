#include "tools/trace/tokens.h"

#include <algorithm>

#include "absl/strings/ascii.h"

namespace gyre {

std::vector<std::string_view> TokensOf(std::string_view text) {
  const auto at = [&](size_t i) { return static_cast<unsigned char>(i < text.size() ? text[i] : ' '); };
  const auto is_letter = [&](size_t i) { return absl::ascii_isalnum(at(i)) || at(i) == '_' || at(i) >= 0x80; };
  const auto is_joint = [&](size_t i) {
    if (at(i) == '-') return is_letter(i + 1);
    return (at(i) == '.' || at(i) == ':') && absl::ascii_isdigit(at(i - 1)) && absl::ascii_isdigit(at(i + 1));
  };
  std::vector<std::string_view> tokens;
  for (size_t i = 0; i < text.size(); ++i) {
    if (!is_letter(i)) continue;
    const size_t begin = i;
    while (is_letter(i) || is_joint(i)) ++i;
    tokens.push_back(text.substr(begin, i - begin));
  }
  return tokens;
}

std::string ShapeOfText(std::string_view text, size_t words) {
  std::string shape;
  for (const std::string_view token : TokensOf(text)) {
    if (HasDigit(token)) continue;
    if (words-- == 0) break;
    shape.append(token).push_back(' ');
  }
  return shape;
}

std::string WithShortIds(std::string_view text) {
  constexpr size_t kLongId = 28;
  constexpr size_t kKeptAtStart = 6;
  constexpr size_t kKeptAtEnd = 10;
  std::string result;
  const char* copied = text.data();
  for (const std::string_view token : TokensOf(text)) {
    const auto digits = std::ranges::count_if(token, [](char c) { return c >= '0' && c <= '9'; });
    if (token.size() < kLongId || 3 * digits < std::ssize(token)) continue;
    result.append(copied, token.data() + kKeptAtStart).append("..");
    copied = token.data() + token.size() - kKeptAtEnd;
  }
  return result.append(copied, text.data() + text.size());
}

}  // namespace gyre
