// ArchiveReader: the files of a tar archive, one after the other, however it is compressed (gzip, zstd, xz, bzip2 or
// not at all). Errors are clauses without a subject: "it is cut off". One thread.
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
  std::string link = {};  // of both kinds of links: where it leads
  uint32_t mode = 0;      // permissions with setuid, setgid and sticky bits
  uint32_t user = 0;
  uint32_t group = 0;
  int64_t seconds = 0;  // since 1970: when it was changed
  uint32_t nanoseconds = 0;
};

// As a stream it is the content of the entry that was read last.
class ArchiveReader final : public ByteStream {
 public:
  enum class Form : uint8_t {
    kTar,
    kContent,  // no archive: one entry with all bytes, uncompressed
  };
  // `bytes` is borrowed.
  ArchiveReader(ByteStream& bytes, Form form);
  ~ArchiveReader() override;
  ArchiveReader(const ArchiveReader&) = delete;
  ArchiveReader& operator=(const ArchiveReader&) = delete;

  // Reads the next entry into `*entry`. False: there is none. InvalidArgument: this is no such archive.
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
