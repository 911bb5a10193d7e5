// Formats an unquoted scalar as Docker does. Docker's parser converts such a scalar to a number, accepting the
// notations of both YAML 1.1 and 1.2, and then prints the number.

#include <charconv>
#include <cmath>
#include <utility>

#include "absl/strings/str_replace.h"
#include "tools/containers/compose/yaml.h"

namespace gyre::compose {
namespace {

// Converts 0x1f, 0o17, 017, 0b11 or 1_000 to decimal. Empty if the text is not a 64-bit integer.
std::string FormatInteger(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  int base = 10;
  const std::pair<std::string_view, int> prefixes[] = {{"0x", 16}, {"0o", 8}, {"0b", 2}, {"0", 8}};
  for (const auto& [prefix, its_base] : prefixes) {
    if (!text.starts_with(prefix) || text.size() == prefix.size()) continue;
    text.remove_prefix(prefix.size());
    base = its_base;
    break;
  }
  uint64_t number = 0;
  const char* const end = text.data() + text.size();
  const std::from_chars_result read = std::from_chars(text.data(), end, number, base);
  if (text.empty() || read.ec != std::errc() || read.ptr != end) return "";
  return Concat(is_negative && number != 0 ? "-" : "", number);
}

// Converts 1.5, .5 or 1e3 to the shortest form that round-trips. Uses an exponent for a million or more, and below
// 0.0001. Empty if the text is not a number.
std::string FormatFloat(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  double number = 0;
  const std::from_chars_result read = std::from_chars(text.data(), text.data() + text.size(), number);
  if (read.ec != std::errc() || read.ptr != text.data() + text.size()) return "";
  char shown[32];
  const double size = std::fabs(number);
  const bool has_exponent = size != 0 && (size < 1e-4 || size >= 1e6);
  const auto format = has_exponent ? std::chars_format::scientific : std::chars_format::fixed;
  return std::string(shown, std::to_chars(shown, shown + sizeof shown, number, format).ptr);
}

}  // namespace

std::string ScalarText(const Yaml& value) {
  const std::string& text = value.text;
  if (!value.is_plain || text.empty()) return text;
  if (text == "True" || text == "TRUE") return "true";
  if (text == "False" || text == "FALSE") return "false";
  if (text.find_first_not_of("+-.0123456789_abcdefoxABCDEFOX") != std::string::npos || text[0] == '_') return text;
  const std::string digits = absl::StrReplaceAll(text, {{"_", ""}});
  if (std::string whole = FormatInteger(digits); !whole.empty()) return whole;
  const std::string real = FormatFloat(digits);
  return real.empty() ? text : real;
}

}  // namespace gyre::compose
