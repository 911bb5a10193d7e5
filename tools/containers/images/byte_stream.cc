#include "tools/containers/images/byte_stream.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre {

FileStream::FileStream(int fd, std::string name) : fd_(fd), name_(std::move(name)), buffer_(1 << 20, '\0') {
  struct stat status;
  if (fstat(fd, &status) == 0 && S_ISREG(status.st_mode)) size_ = status.st_size;
}

absl::StatusOr<std::string_view> FileStream::Next() {
  const ssize_t got = TEMP_FAILURE_RETRY(read(fd_, buffer_.data(), buffer_.size()));
  if (got < 0) return FileError("read", name_, errno);
  position_ += static_cast<uint64_t>(got);
  return std::string_view(buffer_.data(), static_cast<size_t>(got));
}

int64_t FileStream::Skip(int64_t size) {
  // Seeking past the end would hide that the file is truncated.
  const int64_t skipped = std::min(size, size_ - static_cast<int64_t>(position_));
  if (size_ < 0 || skipped <= 0 || lseek(fd_, skipped, SEEK_CUR) < 0) return 0;
  position_ += static_cast<uint64_t>(skipped);
  return skipped;
}

absl::StatusOr<std::string> ReadText(ByteStream& stream, size_t most) {
  std::string text;
  while (true) {
    const absl::StatusOr<std::string_view> piece = stream.Next();
    if (!piece.ok()) return piece.status();
    if (piece->empty()) return text;
    if (text.size() + piece->size() > most) {
      return absl::OutOfRangeError(Concat("it has a metadata file larger than ", most >> 20, " MiB"));
    }
    text.append(*piece);
  }
}

}  // namespace gyre
