#include "sim/base/utf8.h"

#include <utf8cpp/utf8/unchecked.h>

#include <algorithm>
#include <cstring>
#include <iterator>

namespace gyre {
namespace {

constexpr size_t kWord = sizeof(uint64_t);
constexpr uint64_t kOnes = 0x0101010101010101;

// Eight bytes at once. Never true wrongly; a borrow may make it false for plain bytes.
bool IsPlainWord(uint64_t word) {
  // A high bit is set where a byte is 0x80 or more, less than 0x20, or zero after the exclusive or.
  const uint64_t quotes = word ^ kOnes * '"';
  const uint64_t backslashes = word ^ kOnes * '\\';
  const uint64_t special = word | (word - kOnes * 0x20) | (quotes - kOnes) | (backslashes - kOnes);
  return (special & kOnes * 0x80) == 0;
}

// The bytes from there on, at most eight; spaces after them.
uint64_t WordAt(std::string_view text, size_t at) {
  uint64_t word = kOnes * ' ';
  std::memcpy(&word, text.data() + at, text.size() - at < kWord ? text.size() - at : kWord);
  return word;
}

// utfcpp counts and steps back only in valid text, and nodes write anything.
bool StartsCharacter(char byte) { return (byte & 0xc0) != 0x80; }

}  // namespace

size_t Utf8SequenceLength(std::string_view text) {
  for (size_t size = 1; size <= std::min<size_t>(text.size(), 4); ++size) {
    if (utf8::is_valid(text.begin(), text.begin() + size)) return size;
  }
  return 0;
}

size_t FirstInvalidUtf8(std::string_view text) {
  return static_cast<size_t>(utf8::find_invalid(text.begin(), text.end()) - text.begin());
}

void AppendUtf8(uint32_t rune, std::string* out) { utf8::unchecked::append(rune, std::back_inserter(*out)); }

std::string Utf8Of(std::u16string_view units) {
  // After the first half of a surrogate pair, utfcpp 3 reads the second half even beyond the end.
  while (!units.empty() && (units.back() & 0xfc00) == 0xd800) units.remove_suffix(1);
  std::string text;
  utf8::unchecked::utf16to8(units.begin(), units.end(), std::back_inserter(text));
  return text;
}

size_t WidthOf(std::string_view text) { return static_cast<size_t>(std::ranges::count_if(text, StartsCharacter)); }

std::string_view Utf8Prefix(std::string_view text, size_t max_bytes) {
  while (max_bytes > 0 && max_bytes < text.size() && !StartsCharacter(text[max_bytes])) --max_bytes;
  return text.substr(0, max_bytes);
}

size_t PlainPrefix(std::string_view text) {
  size_t size = 0;
  while (size + kWord <= text.size() && IsPlainWord(WordAt(text, size))) size += kWord;
  return size < text.size() && IsPlainWord(WordAt(text, size)) ? text.size() : size;
}

}  // namespace gyre
