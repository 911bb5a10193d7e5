// Names in archives are bytes. libarchive converts names to the locale's character set, and may change them by
// composing accents. gyre always runs in the "C" locale, where libarchive warns that it cannot convert a name and
// returns the raw bytes. These warnings are ignored.
#include "tools/containers/images/archive_reader.h"

#include <archive.h>
#include <archive_entry.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "sim/base/check.h"

namespace gyre {

struct ArchiveReader::Source {
  ByteStream* bytes = nullptr;
  struct archive* archive = nullptr;
  absl::Status failure;  // of `bytes`
};

namespace {

constexpr char kZeros[1 << 16] = {};  // of holes in files

ArchiveEntry::Kind KindOf(struct archive_entry* entry) {
  if (archive_entry_hardlink(entry) != nullptr) return ArchiveEntry::Kind::kHardLink;
  switch (archive_entry_filetype(entry)) {
    case AE_IFREG:
      return ArchiveEntry::Kind::kFile;
    case AE_IFDIR:
      return ArchiveEntry::Kind::kDirectory;
    case AE_IFLNK:
      return ArchiveEntry::Kind::kSymbolicLink;
    case AE_IFIFO:
      return ArchiveEntry::Kind::kPipe;
    default:
      return ArchiveEntry::Kind::kOther;
  }
}

std::string TextOf(const char* text) { return text == nullptr ? std::string() : std::string(text); }

}  // namespace

ArchiveReader::ArchiveReader(ByteStream& bytes, Form form) : source_(std::make_unique<Source>()) {
  source_->bytes = &bytes;
  source_->archive = archive_read_new();
  struct archive* const archive = source_->archive;
  CHECK(archive != nullptr);
  archive_read_support_filter_bzip2(archive);
  archive_read_support_filter_gzip(archive);
  archive_read_support_filter_xz(archive);
  archive_read_support_filter_zstd(archive);
  if (form == Form::kTar) {
    archive_read_support_format_tar(archive);
  } else {
    archive_read_support_format_raw(archive);
    archive_read_support_format_empty(archive);
  }
  const auto read = [](struct archive* reader, void* data, const void** piece) -> la_ssize_t {
    Source& source = *static_cast<Source*>(data);
    const absl::StatusOr<std::string_view> next = source.bytes->Next();
    if (!next.ok()) {
      source.failure = next.status();
      archive_set_error(reader, EIO, "%s", "read error");
      return -1;
    }
    *piece = next->data();
    return static_cast<la_ssize_t>(next->size());
  };
  const auto skip = [](struct archive*, void* data, la_int64_t size) -> la_int64_t {
    return static_cast<Source*>(data)->bytes->Skip(size);
  };
  // An error here is reported again when the first entry is read.
  archive_read_open2(archive, source_.get(), nullptr, read, skip, nullptr);
}

ArchiveReader::~ArchiveReader() { archive_read_free(source_->archive); }

absl::Status ArchiveReader::Error() const {
  if (!source_->failure.ok()) return source_->failure;
  // libarchive knows the format once it has read an entry.
  if (archive_format(source_->archive) == 0) return absl::InvalidArgumentError("it is not an archive");
  return absl::DataLossError("it is truncated or corrupt");
}

absl::StatusOr<bool> ArchiveReader::ReadEntry(ArchiveEntry* entry) {
  struct archive_entry* read = nullptr;
  const int result = archive_read_next_header(source_->archive, &read);
  if (result == ARCHIVE_EOF) return false;
  if (result != ARCHIVE_OK && result != ARCHIVE_WARN) return Error();
  entry->kind = KindOf(read);
  entry->name = TextOf(archive_entry_pathname(read));
  entry->link =
      TextOf(entry->kind == ArchiveEntry::Kind::kHardLink ? archive_entry_hardlink(read) : archive_entry_symlink(read));
  entry->mode = archive_entry_perm(read);
  entry->user = static_cast<uint32_t>(archive_entry_uid(read));
  entry->group = static_cast<uint32_t>(archive_entry_gid(read));
  entry->seconds = archive_entry_mtime(read);
  entry->nanoseconds = static_cast<uint32_t>(archive_entry_mtime_nsec(read));
  size_ = entry->kind == ArchiveEntry::Kind::kFile ? archive_entry_size(read) : 0;
  entry->size = static_cast<uint64_t>(size_);
  position_ = 0;
  held_ = {};
  held_at_ = 0;
  return true;
}

absl::StatusOr<std::string_view> ArchiveReader::Next() {
  while (held_.empty() && position_ >= held_at_) {
    const void* data = nullptr;
    size_t size = 0;
    la_int64_t offset = 0;
    const int result = archive_read_data_block(source_->archive, &data, &size, &offset);
    if (result != ARCHIVE_OK && result != ARCHIVE_WARN && result != ARCHIVE_EOF) return Error();
    if (result == ARCHIVE_EOF) offset = size_;  // where the last hole ends
    held_ = std::string_view(static_cast<const char*>(data), size);
    held_at_ = offset;
    if (result == ARCHIVE_EOF) break;
  }
  std::string_view piece;
  if (position_ < held_at_) {
    piece = std::string_view(kZeros, static_cast<size_t>(std::min<int64_t>(held_at_ - position_, sizeof kZeros)));
  } else {
    piece = std::exchange(held_, {});
  }
  position_ += static_cast<int64_t>(piece.size());
  return piece;
}

}  // namespace gyre
