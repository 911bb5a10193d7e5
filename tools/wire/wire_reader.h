// WireReader: reads the fields of a binary protocol from borrowed bytes. A read past the end returns zero or nothing,
// and clears ok(), so a decoder checks once after several reads. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace gyre {

class WireReader {
 public:
  explicit WireReader(std::string_view bytes) : bytes_(bytes) {}

  bool ok() const { return ok_; }
  bool has_more() const { return offset_ < bytes_.size(); }
  size_t offset() const { return offset_; }
  std::string_view rest() const { return bytes_.substr(offset_); }

  std::string_view Take(uint64_t size) {
    if (size > rest().size()) {
      ok_ = false;
      offset_ = bytes_.size();
      return {};
    }
    offset_ += size;
    return bytes_.substr(offset_ - size, size);
  }

  // Returns the bytes before the delimiter, and skips the delimiter.
  std::string_view Until(std::string_view delimiter) {
    const std::string_view taken = Take(rest().find(delimiter));
    Take(delimiter.size());
    return taken;
  }
  std::string_view CString() { return Until(std::string_view("\0", 1)); }

  // The size is in bytes, and at most 8.
  uint64_t BigEndian(size_t size) {
    uint64_t value = 0;
    for (const char byte : Take(size)) value = value << 8 | static_cast<uint8_t>(byte);
    return value;
  }
  uint64_t LittleEndian(size_t size) {
    const std::string_view bytes = Take(size);
    uint64_t value = 0;
    for (size_t i = bytes.size(); i-- > 0;) value = value << 8 | static_cast<uint8_t>(bytes[i]);
    return value;
  }
  uint8_t Byte() { return static_cast<uint8_t>(BigEndian(1)); }

 private:
  std::string_view bytes_;
  size_t offset_ = 0;
  bool ok_ = true;
};

}  // namespace gyre
