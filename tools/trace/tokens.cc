#include "tools/trace/tokens.h"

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

}  // namespace gyre
