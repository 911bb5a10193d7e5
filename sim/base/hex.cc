#include "sim/base/hex.h"

#include <charconv>
#include <cstdint>

namespace gyre {

std::optional<std::string> BytesOfHex(std::string_view hex) {
  std::string bytes;
  for (; hex.size() >= 2; hex.remove_prefix(2)) {
    const char* const first = &hex.front();
    uint8_t byte = 0;
    if (std::from_chars(first, first + 2, byte, 16).ptr != first + 2) break;
    bytes += static_cast<char>(byte);
  }
  return hex.empty() ? std::optional(bytes) : std::nullopt;
}

std::string PercentDecoded(std::string_view text) {
  std::string decoded;
  while (!text.empty()) {
    const std::string byte = text[0] == '%' ? BytesOfHex(text.substr(1, 2)).value_or("") : "";
    decoded += byte.empty() ? text[0] : byte[0];
    text.remove_prefix(byte.empty() ? 1 : 3);
  }
  return decoded;
}

}  // namespace gyre
