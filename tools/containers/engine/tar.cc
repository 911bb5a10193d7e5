#include "tools/containers/engine/tar.h"

#include <archive.h>
#include <archive_entry.h>

#include <filesystem>
#include <memory>

#include "sim/base/concat.h"
#include "sim/init/runtime_line.h"

namespace gyre::docker {
namespace {

absl::StatusOr<std::string> PathInside(const char* name) {
  const std::filesystem::path path =
      std::filesystem::path(name == nullptr ? "" : name).relative_path().lexically_normal();
  std::string text = path.string();
  if (text == ".." || text.starts_with("../")) {
    return absl::InvalidArgumentError(Concat("the archive's entry \"", name, "\" is outside of the destination"));
  }
  if (text.ends_with('/')) text.pop_back();
  return text.empty() ? "." : text;
}

absl::StatusOr<CopiedFile> ReadEntry(archive* reader, archive_entry* entry) {
  const absl::StatusOr<std::string> path = PathInside(archive_entry_pathname(entry));
  if (!path.ok()) return path.status();
  CopiedFile file = {.mode = archive_entry_perm(entry),
                     .user = archive_entry_uid(entry),
                     .group = archive_entry_gid(entry),
                     .time = archive_entry_mtime(entry),
                     .path = *path};
  if (const char* const original = archive_entry_hardlink(entry)) {
    const absl::StatusOr<std::string> target = PathInside(original);
    if (!target.ok()) return target.status();
    file.type = 'h';
    file.data = *target;
  } else if (const char* const target = archive_entry_symlink(entry)) {
    file.type = 'l';
    file.data = target;
  } else if (archive_entry_filetype(entry) == AE_IFDIR) {
    file.type = 'd';
  } else if (archive_entry_filetype(entry) != AE_IFREG) {
    return absl::UnimplementedError(Concat("Devices and pipes cannot be copied: ", *path, "."));
  } else {
    file.data.resize(static_cast<size_t>(archive_entry_size(entry)));
    if (archive_read_data(reader, file.data.data(), file.data.size()) != std::ssize(file.data)) {
      return absl::InvalidArgumentError(Concat("the archive ends within \"", *path, "\""));
    }
  }
  return file;
}

}  // namespace

absl::Status ArchiveTooLarge() {
  return absl::ResourceExhaustedError(Concat("A copy can have at most ", kMaxArchiveBytes >> 20, " MiB and ",
                                             kMaxArchiveEntries,
                                             " files; put the files into the image, or mount them."));
}

absl::StatusOr<std::vector<CopiedFile>> ReadTar(const std::string& bytes) {
  const std::unique_ptr<archive, decltype(&archive_read_free)> reader(archive_read_new(), archive_read_free);
  for (const auto support :
       {archive_read_support_filter_bzip2, archive_read_support_filter_gzip, archive_read_support_filter_xz,
        archive_read_support_filter_zstd, archive_read_support_format_tar, archive_read_support_format_empty}) {
    support(reader.get());
  }
  std::vector<CopiedFile> files;
  uint64_t room = kMaxArchiveBytes;
  int result = archive_read_open_memory(reader.get(), bytes.data(), bytes.size());
  archive_entry* entry = nullptr;
  // libarchive warns of a name that is not in the locale's encoding, and returns its bytes.
  while (result >= ARCHIVE_WARN && (result = archive_read_next_header(reader.get(), &entry)) >= ARCHIVE_WARN) {
    if (result == ARCHIVE_EOF) return files;
    const auto size = static_cast<uint64_t>(archive_entry_size(entry));
    if (size > room || files.size() == kMaxArchiveEntries) return ArchiveTooLarge();
    room -= size;
    absl::StatusOr<CopiedFile> file = ReadEntry(reader.get(), entry);
    if (!file.ok()) return file.status();
    files.push_back(*std::move(file));
  }
  return absl::InvalidArgumentError("the body is not a valid tar archive");
}

std::string WriteTar(const std::vector<CopiedFile>& files) {
  std::string bytes;
  const std::unique_ptr<archive, decltype(&archive_write_free)> writer(archive_write_new(), archive_write_free);
  archive_write_set_format_gnutar(writer.get());  // it stores names as bytes, in any locale
  archive_write_set_bytes_in_last_block(writer.get(), 1);
  const auto append = [](archive* /*writer*/, void* text, const void* part, size_t size) {
    static_cast<std::string*>(text)->append(static_cast<const char*>(part), size);
    return static_cast<la_ssize_t>(size);
  };
  archive_write_open(writer.get(), &bytes, nullptr, append, nullptr);
  for (const CopiedFile& file : files) {
    const std::unique_ptr<archive_entry, decltype(&archive_entry_free)> entry(archive_entry_new(), archive_entry_free);
    archive_entry_set_pathname(entry.get(), file.path.c_str());
    archive_entry_set_filetype(entry.get(), file.type == 'd' ? AE_IFDIR : file.type == 'l' ? AE_IFLNK : AE_IFREG);
    archive_entry_set_perm(entry.get(), static_cast<mode_t>(file.mode));
    archive_entry_set_uid(entry.get(), file.user);
    archive_entry_set_gid(entry.get(), file.group);
    archive_entry_set_mtime(entry.get(), file.time, 0);
    archive_entry_set_size(entry.get(), file.type == 'f' ? std::ssize(file.data) : 0);
    if (file.type == 'l') archive_entry_set_symlink(entry.get(), file.data.c_str());
    archive_write_header(writer.get(), entry.get());
    if (file.type == 'f') archive_write_data(writer.get(), file.data.data(), file.data.size());
  }
  archive_write_close(writer.get());
  return bytes;
}

}  // namespace gyre::docker
