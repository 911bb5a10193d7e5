#include "sim/base/text_file.h"

#include <algorithm>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/utf8.h"

namespace gyre {
namespace {

constexpr std::string_view kUtf8Mark = "\xef\xbb\xbf";
constexpr std::string_view kLittleMark = "\xff\xfe";
constexpr std::string_view kBigMark = "\xfe\xff";

// Binary formats that users mistake for text, by their magic bytes.
constexpr struct {
  std::string_view begin;
  const char* what;
} kBinaryFiles[] = {
    {"\x1f\x8b", "it is compressed with gzip; unpack it first"},
    {"\x28\xb5\x2f\xfd", "it is compressed with zstd; unpack it first"},
    {"BZh", "it is compressed with bzip2; unpack it first"},
    {"PK\x03\x04", "it is a ZIP archive or a workbook; unpack it, or save it as text"},
    {"\3757zXZ", "it is compressed with xz; unpack it first"},
};

// An unpaired surrogate becomes three bytes of invalid UTF-8, which the caller detects.
std::string FromUtf16(std::string_view bytes, bool is_little) {
  const auto unit = [&](size_t at) {
    const auto low = static_cast<uint8_t>(bytes[at + (is_little ? 0 : 1)]);
    const auto high = static_cast<uint8_t>(bytes[at + (is_little ? 1 : 0)]);
    return static_cast<uint32_t>(high << 8 | low);
  };
  std::string text;
  for (size_t at = 0; at + 1 < bytes.size(); at += 2) {
    uint32_t rune = unit(at);
    if (rune >= 0xd800 && rune < 0xdc00 && at + 3 < bytes.size() && unit(at + 2) >= 0xdc00 && unit(at + 2) < 0xe000) {
      rune = 0x10000 + ((rune - 0xd800) << 10) + (unit(at + 2) - 0xdc00);
      at += 2;
    }
    AppendUtf8(rune, &text);
  }
  return text;
}

// Input files begin with ASCII, so one of the first two bytes is zero in UTF-16, and neither is in UTF-8.
std::string ToUtf8(std::string bytes) {
  if (bytes.starts_with(kLittleMark)) return FromUtf16(std::string_view(bytes).substr(2), true);
  if (bytes.starts_with(kBigMark)) return FromUtf16(std::string_view(bytes).substr(2), false);
  if (bytes.size() > 1 && bytes[0] != 0 && bytes[1] == 0) return FromUtf16(bytes, true);
  if (bytes.size() > 1 && bytes[0] == 0 && bytes[1] != 0) return FromUtf16(bytes, false);
  return bytes;
}

}  // namespace

std::string NormalizeText(std::string bytes) {
  std::string text = ToUtf8(std::move(bytes));
  size_t size = std::min({text.find('\r'), text.find(kUtf8Mark), text.size()});
  for (size_t i = size; i < text.size(); ++i) {
    // Concatenated files have a byte-order mark before each part.
    if ((size == 0 || text[size - 1] == '\n') && text.compare(i, kUtf8Mark.size(), kUtf8Mark) == 0) {
      i += kUtf8Mark.size() - 1;
    } else if (text[i] != '\r') {
      text[size++] = text[i];
    } else if (text[i + 1] != '\n') {
      text[size++] = '\n';
    }
  }
  text.resize(size);
  return text;
}

absl::Status CheckText(std::string_view text) {
  const size_t wrong = std::min(FirstInvalidUtf8(text), text.find('\0'));
  if (wrong >= text.size()) return absl::OkStatus();
  for (const auto& [begin, what] : kBinaryFiles) {
    if (text.starts_with(begin)) return absl::InvalidArgumentError(what);
  }
  const auto line = 1 + std::count(text.begin(), text.begin() + static_cast<ptrdiff_t>(wrong), '\n');
  return absl::InvalidArgumentError(
      Concat("line ", line, " has a byte that is not valid UTF-8 text; save the file as UTF-8"));
}

absl::StatusOr<std::string> DecodeText(std::string bytes) {
  std::string text = NormalizeText(std::move(bytes));
  if (const absl::Status status = CheckText(text); !status.ok()) return status;
  return text;
}

absl::StatusOr<std::string> ReadTextFile(const std::string& path) {
  absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return text;
  text = DecodeText(*std::move(text));
  if (text.ok()) return text;
  return absl::InvalidArgumentError(Concat("cannot read ", path, ": ", text.status().message()));
}

}  // namespace gyre
