#include "tools/pack/pack_writer.h"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <unistd.h>
#include <zstd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <memory>
#include <set>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/utf8.h"
#include "sim/host/host.h"
#include "tools/containers/images/byte_stream.h"
#include "tools/pack/pack_format.h"
#include "tools/run/pack_root.h"
#include "tools/run/version.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

// libarchive's own zstd filter writes no checksum before version 3.7.
class Compressor {
 public:
  explicit Compressor(int file) : file_(file) { ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_checksumFlag, 1); }

  // Returns false, with errno.
  bool Write(const void* data, size_t size, ZSTD_EndDirective mode) {
    ZSTD_inBuffer input = {data, size, 0};
    for (size_t left = 1; mode == ZSTD_e_end ? left > 0 : input.pos < input.size;) {
      ZSTD_outBuffer output = {buffer_.data(), buffer_.size(), 0};
      left = ZSTD_compressStream2(context_.get(), &output, &input, mode);
      errno = ENOSPC;  // a short write sets none
      if (ZSTD_isError(left) != 0 || write(file_, buffer_.data(), output.pos) != static_cast<ssize_t>(output.pos))
        return false;
    }
    return true;
  }

 private:
  const int file_;
  const std::unique_ptr<ZSTD_CCtx, size_t (*)(ZSTD_CCtx*)> context_{ZSTD_createCCtx(), ZSTD_freeCCtx};
  std::string buffer_ = std::string(ZSTD_CStreamOutSize(), '\0');
};

// Keeps the first error, and writes nothing after it.
class TarWriter {
 public:
  explicit TarWriter(int file) : compressor_(file) {
    archive_write_set_format_pax(archive_.get());
    archive_write_set_options(archive_.get(), "hdrcharset=BINARY");
    const auto write = [](struct archive*, void* writer, const void* data, size_t size) -> la_ssize_t {
      return static_cast<TarWriter*>(writer)->Compress(data, size, ZSTD_e_continue) ? static_cast<la_ssize_t>(size)
                                                                                    : -1;
    };
    archive_write_open(archive_.get(), this, nullptr, write, nullptr);
  }

  // Adds the directory, and its parents.
  void AddDirectory(const std::string& name) {
    if (name.empty() || names_.contains(name)) return;
    AddDirectory(fs::path(name).parent_path());
    AddHeader(name, StatusOf(S_IFDIR | 0755, 0), "");
  }

  void AddText(const std::string& name, const std::string& text) {
    AddDirectory(fs::path(name).parent_path());
    if (AddHeader(name, StatusOf(S_IFREG | 0644, text.size()), ""))
      archive_write_data(archive_.get(), text.data(), text.size());
  }

  // Copies as many bytes of a regular file as `status` says.
  void AddFile(const std::string& name, const std::string& path, const struct stat& status) {
    if (!AddHeader(name, status, S_ISLNK(status.st_mode) ? LinkTarget(path) : "")) return;
    if (!S_ISREG(status.st_mode) || status.st_size == 0) return;
    const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.valid()) return status_.Update(FileError("read", path, errno));
    FileStream bytes(file.get(), path);
    for (absl::StatusOr<std::string_view> piece = bytes.Next(); status_.ok(); piece = bytes.Next()) {
      status_.Update(piece.status());
      if (!piece.ok() || piece->empty()) break;
      archive_write_data(archive_.get(), piece->data(), piece->size());
    }
  }

  void AddBlank(const std::string& name, const struct stat& status, char byte) {
    if (!AddHeader(name, status, "")) return;
    const std::string block(1 << 16, byte);
    for (auto left = static_cast<size_t>(status.st_size); left > 0 && status_.ok();
         left -= std::min(left, block.size())) {
      archive_write_data(archive_.get(), block.data(), std::min(left, block.size()));
    }
  }

  // With the owners and hard links that an image needs.
  void AddTree(const std::string& name, const std::string& path) {
    struct stat status = {};
    if (lstat(path.c_str(), &status) != 0) return status_.Update(FileError("read", path, errno));
    if (S_ISREG(status.st_mode) && status.st_nlink > 1) {
      const auto [first, is_new] = first_names_.try_emplace(status.st_ino, name);
      if (!is_new) return static_cast<void>(AddHeader(name, StatusOf(status.st_mode, 0), first->second));
    }
    AddFile(name, path, status);
    if (!S_ISDIR(status.st_mode)) return;
    const absl::StatusOr<std::vector<std::string>> children = ListDirectory(path);
    status_.Update(children.status());
    for (size_t i = 0; status_.ok() && i < children->size(); ++i) {
      AddTree(Concat(name, "/", (*children)[i]), Concat(path, "/", (*children)[i]));
    }
  }

  absl::Status Finish() {
    archive_write_close(archive_.get());
    Compress(nullptr, 0, ZSTD_e_end);
    return status_;
  }

 private:
  static struct stat StatusOf(mode_t mode, size_t size) {
    struct stat status = {};
    status.st_mode = mode;
    status.st_size = static_cast<off_t>(size);
    return status;
  }

  bool Compress(const void* data, size_t size, ZSTD_EndDirective mode) {
    if (status_.ok() && !compressor_.Write(data, size, mode)) status_ = absl::UnavailableError(std::strerror(errno));
    return status_.ok();
  }

  // `link` is the target of a symbolic link, or for a regular file the first name of a hard link.
  bool AddHeader(const std::string& name, const struct stat& status, const std::string& link) {
    const uint64_t size = S_ISREG(status.st_mode) ? static_cast<uint64_t>(status.st_size) : 0;
    bytes_ += size;
    if (bytes_ > kMaxPackBytes || names_.size() >= kMaxPackEntries) {
      status_.Update(absl::OutOfRangeError(
          Concat("the run uses more than the limit of ", kMaxPackBytes >> 30, " GiB or ", kMaxPackEntries, " files")));
    }
    if (!status_.ok() || !names_.insert(name).second) return false;
    const std::unique_ptr<archive_entry, void (*)(archive_entry*)> entry(archive_entry_new(), archive_entry_free);
    archive_entry_copy_pathname(entry.get(), name.c_str());
    archive_entry_set_mode(entry.get(), status.st_mode);
    archive_entry_set_uid(entry.get(), status.st_uid);
    archive_entry_set_gid(entry.get(), status.st_gid);
    archive_entry_set_mtime(entry.get(), status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
    archive_entry_set_size(entry.get(), static_cast<int64_t>(size));
    if (!link.empty())
      (S_ISLNK(status.st_mode) ? archive_entry_copy_symlink : archive_entry_copy_hardlink)(entry.get(), link.c_str());
    if (archive_write_header(archive_.get(), entry.get()) < ARCHIVE_WARN) {
      status_.Update(absl::InternalError(Concat("cannot add ", name)));
    }
    return status_.ok();
  }

  Compressor compressor_;
  absl::Status status_;
  std::set<std::string> names_;
  std::map<ino_t, std::string> first_names_;
  uint64_t bytes_ = 0;
  const std::unique_ptr<struct archive, int (*)(struct archive*)> archive_{archive_write_new(), archive_write_free};
};

bool IsPlaceholder(const PackedFile& file) {
  return S_ISREG(file.status.st_mode) && file.content == PackedFile::Content::kNone && file.status.st_size > 0;
}

// Nodes find these directories in their /run, although no node reads the files that declare them.
std::string RuntimeDirectoriesFile() {
  std::string text;
  for (const DaemonDirectory& directory : RuntimeDirectories()) {
    absl::StrAppendFormat(&text, "d %s %o\n", directory.path, directory.mode);
  }
  return text;
}

}  // namespace

absl::Status WritePack(const PackParts& parts, int file) {
  TarWriter writer(file);
  Json::Object sizes;
  Json::Object sizes_by_hex;  // JSON cannot hold a name that is not UTF-8
  for (const auto& [path, packed] : parts.files) {
    if (!IsPlaceholder(packed)) continue;
    const bool is_utf8 = FirstInvalidUtf8(path) == path.size();
    (is_utf8 ? sizes : sizes_by_hex)
        .emplace_back(is_utf8 ? path : absl::BytesToHexString(path), int64_t{packed.status.st_size});
  }
  const Json header = Json::ObjectOf(
      {{"version", kVersion}, {"placeholders", std::move(sizes)}, {"placeholders-hex", std::move(sizes_by_hex)}});
  writer.AddText(Concat(kPackHeaderPrefix, kPackFormat), header.Dump() + "\n");
  for (const auto& [name, content] : parts.run) writer.AddText(Concat(kRunInPack, "/", name), content);
  writer.AddDirectory(kRootInPack);
  for (const auto& [path, packed] : parts.files) {
    struct stat status = packed.status;
    status.st_uid = status.st_gid = 0;
    status.st_mode &= ~static_cast<mode_t>(S_ISUID | S_ISGID);
    // The files belong to whoever unpacks them, and need the rights that the recording user had.
    if (S_ISDIR(status.st_mode)) status.st_mode |= S_IRWXU;
    if (packed.content == PackedFile::Content::kNone) status.st_size = 0;
    if (packed.content == PackedFile::Content::kBlank) {
      writer.AddBlank(Concat(kRootInPack, path), status, packed.blank_byte());
    } else {
      writer.AddFile(Concat(kRootInPack, path), path, status);
    }
  }
  for (const char* path : {"/dev", "/proc", "/sys", kPackMark, kImagesInPack})
    writer.AddDirectory(Concat(kRootInPack, path));
  writer.AddText(Concat(kRootInPack, "/usr/lib/tmpfiles.d/gyre.conf"), RuntimeDirectoriesFile());
  for (const auto& [digest, path] : parts.images) writer.AddTree(Concat(kRootInPack, ImageInPack(digest)), path);
  return writer.Finish();
}

}  // namespace gyre
