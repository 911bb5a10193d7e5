// ByteStream: bytes that come in pieces, from a file, a pipe, or a file within an archive. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace gyre {

class ByteStream {
 public:
  virtual ~ByteStream() = default;
  // The next piece, which is valid until the next call; empty at the end.
  virtual absl::StatusOr<std::string_view> Next() = 0;
  // Skips up to `size` bytes if that is cheaper than reading them. Returns the number of bytes skipped.
  virtual int64_t Skip(int64_t /*size*/) { return 0; }
};

// The bytes of a file, or of a pipe until all its writers have closed it.
class FileStream final : public ByteStream {
 public:
  // `fd` is borrowed; `name` is for error messages.
  FileStream(int fd, std::string name);
  absl::StatusOr<std::string_view> Next() override;
  int64_t Skip(int64_t size) override;
  uint64_t position() const { return position_; }
  int64_t size() const { return size_; }  // -1: not known

 private:
  const int fd_;
  const std::string name_;
  int64_t size_ = -1;
  uint64_t position_ = 0;
  std::string buffer_;
};

// Reads the rest of the stream. Returns OutOfRange if the rest is longer than `most` bytes.
absl::StatusOr<std::string> ReadText(ByteStream& stream, size_t most);

}  // namespace gyre
