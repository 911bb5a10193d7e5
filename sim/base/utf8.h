// Validates, encodes, measures and cuts UTF-8. Texts may be invalid. Pure functions, any thread. Sizes are in bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace gyre {

// The length of the UTF-8 sequence (1 to 4) that `text` begins with; 0 if it does not begin with one: overlong,
// a surrogate, above U+10FFFF, cut off, or empty.
size_t Utf8SequenceLength(std::string_view text);

// The offset of the first byte that is not part of UTF-8, or text.size() when all is.
size_t FirstInvalidUtf8(std::string_view text);

void AppendUtf8(uint32_t rune, std::string* out);
std::string Utf8Of(std::u16string_view units);

// The number of characters.
size_t WidthOf(std::string_view text);

// The longest prefix of at most `max_bytes` that does not split a character.
std::string_view Utf8Prefix(std::string_view text, size_t max_bytes);

// How many bytes at the start of `text` stand for themselves in a string literal of JSON or EDN: printable ASCII but
// '"' and '\\'. A quick look: it may stop early, at bytes that do too.
size_t PlainPrefix(std::string_view text);

}  // namespace gyre
