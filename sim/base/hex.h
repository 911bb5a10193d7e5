// Decodes hexadecimal text. Abseil's decoder has no signature that both its old and its new versions accept without a
// warning. Pure functions, any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace gyre {

// Returns nullopt unless the text consists of pairs of hexadecimal digits.
std::optional<std::string> BytesOfHex(std::string_view hex);

// Replaces each %XX with its byte. Any other percent sign stays.
std::string PercentDecoded(std::string_view text);

}  // namespace gyre
