// ArchiveReader: reads the files of a tar archive in order. Handles gzip, zstd, xz, bzip2 and uncompressed archives.
// Errors are clauses without a subject: "it is truncated or corrupt". One thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "tools/containers/images/byte_stream.h"

namespace gyre {

struct ArchiveEntry {
  enum class Kind : uint8_t { kFile, kDirectory, kSymbolicLink, kHardLink, kPipe, kOther };
  Kind kind = Kind::kFile;
  std::string name = {};  // as it is written: "./usr/bin/"
  std::string link = {};  // the target of a symbolic or hard link
  uint32_t mode = 0;      // permissions with setuid, setgid and sticky bits
  uint32_t user = 0;
  uint32_t group = 0;
  int64_t seconds = 0;  // modification time, since 1970
  uint32_t nanoseconds = 0;
  uint64_t size = 0;  // of a file, in bytes
};

// The ByteStream methods return the content of the current entry.
class ArchiveReader final : public ByteStream {
 public:
  enum class Form : uint8_t {
    kTar,
    kContent,  // not an archive: a single entry with all bytes, decompressed
  };
  // `bytes` is borrowed.
  ArchiveReader(ByteStream& bytes, Form form);
  ~ArchiveReader() override;
  ArchiveReader(const ArchiveReader&) = delete;
  ArchiveReader& operator=(const ArchiveReader&) = delete;

  // Reads the next entry into `*entry`. Returns false at the end, and InvalidArgument if the format is wrong.
  absl::StatusOr<bool> ReadEntry(ArchiveEntry* entry);
  absl::StatusOr<std::string_view> Next() override;

 private:
  struct Source;
  absl::Status Error() const;

  const std::unique_ptr<Source> source_;
  int64_t size_ = 0;       // of the entry
  int64_t position_ = 0;   // in the entry
  std::string_view held_;  // the piece that comes next, maybe after a hole
  int64_t held_at_ = 0;
};

}  // namespace gyre
