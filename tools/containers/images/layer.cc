// Whiteout files, as in the OCI image specification: an empty file .wh.NAME hides NAME in lower layers, and
// .wh..wh..opq hides everything that lower layers have in its directory. Other names that begin with .wh..wh. are
// metadata of an old file system.
#include "tools/containers/images/layer.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/owned_directory.h"
#include "sim/base/scoped_fd.h"
#include "tools/containers/images/archive_reader.h"
#include "tools/containers/images/sha256.h"

namespace gyre {
namespace {

constexpr char kHidden[] = ".wh.";
constexpr char kNote[] = ".wh..wh.";
constexpr char kOpaque[] = ".wh..wh..opq";

// Passes the bytes of another stream on, and digests them.
class DigestedStream final : public ByteStream {
 public:
  explicit DigestedStream(ByteStream& bytes) : bytes_(bytes) {}
  absl::StatusOr<std::string_view> Next() override {
    absl::StatusOr<std::string_view> piece = bytes_.Next();
    if (piece.ok()) sha256_.Add(*piece);
    return piece;
  }
  // The digest of all bytes, including any after the end of the archive.
  absl::StatusOr<std::string> Digest() {
    while (true) {
      const absl::StatusOr<std::string_view> piece = Next();
      if (!piece.ok()) return piece.status();
      if (piece->empty()) return sha256_.Digest();
    }
  }

 private:
  ByteStream& bytes_;
  Sha256 sha256_;
};

// Normalizes "./usr//bin/" to "usr/bin". An absolute path such as "/usr/bin" is relative to the image's root.
absl::StatusOr<std::string> Cleaned(const std::string& name) {
  std::string path;
  for (const absl::string_view part : absl::StrSplit(name, '/', absl::SkipEmpty())) {
    if (part == ".") continue;
    if (part == "..") return absl::InvalidArgumentError(Concat("a path in it points outside the image: ", name));
    absl::StrAppend(&path, path.empty() ? "" : "/", part);
  }
  return path;
}

class LayerWriter {
 public:
  explicit LayerWriter(Layer& layer)
      : layer_(layer), root_(open(layer.root.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
    layer_.directories[""] = std::nullopt;
  }

  absl::Status Put(const ArchiveEntry& entry, ByteStream& content) {
    const absl::StatusOr<std::string> path = Cleaned(entry.name);
    if (!path.ok()) return path.status();
    const FileFacts facts = {entry.mode, entry.user, entry.group, entry.seconds, entry.nanoseconds};
    if (path->empty()) {
      layer_.directories[""] = facts;
      return absl::OkStatus();
    }
    const Place place = PlaceOf(*path);
    // These would hide a directory's parent, or the directory itself.
    if (place.name == ".wh..." || place.name == ".wh.." || place.name == kHidden) {
      return absl::InvalidArgumentError(Concat("its whiteout file ", entry.name, " does not name a file"));
    }
    if (ApplyWhiteouts(place)) return absl::OkStatus();
    if (absl::Status status = Enter(place.directory); !status.ok()) return status;
    if (entry.kind == ArchiveEntry::Kind::kDirectory) return PutDirectory(place, facts);
    if (entry.kind == ArchiveEntry::Kind::kFile) return PutFile(place, facts, content);
    return PutOther(place, entry, facts);
  }

 private:
  // Records a whiteout. Returns true if the entry is not a real file.
  bool ApplyWhiteouts(const Place& place) {
    if (absl::StartsWith(place.directory, kNote) || absl::StrContains(place.directory, Concat("/", kNote))) return true;
    if (!absl::StartsWith(place.name, kHidden)) return false;
    if (place.name == kOpaque) {
      layer_.emptied.push_back(place.directory);
    } else if (!absl::StartsWith(place.name, kNote)) {
      layer_.removed.push_back(Place{place.directory, place.name.substr(std::strlen(kHidden))}.path());
    }
    return true;
  }

  // Makes `directory` the parent of the following files. Creates directories that the archive does not list.
  absl::Status Enter(const std::string& directory) {
    if (parent_.valid() && directory == entered_) return absl::OkStatus();
    int fd = OpenBelow(root_.get(), directory, Links::kFollowed);
    if (fd < 0 && errno == ENOENT) {
      const Place place = PlaceOf(directory);
      if (absl::Status status = Enter(place.directory); !status.ok()) return status;
      if (mkdirat(parent_.get(), place.name.c_str(), 0700) != 0) return Failure(directory);
      layer_.directories.try_emplace(directory);
      fd = OpenBelow(root_.get(), directory, Links::kFollowed);
    }
    if (fd < 0) return Failure(directory);
    parent_ = ScopedFd(fd);
    entered_ = directory;
    return absl::OkStatus();
  }

  absl::Status Failure(const std::string& path) const {
    if (errno == EEXIST || errno == ENOTDIR || errno == ELOOP) {
      return absl::InvalidArgumentError(Concat("a path in it points outside the image, through the link ", path));
    }
    return FileError("write", Concat(layer_.root, "/", path), errno);
  }

  // Removes the earlier version of an entry that appears twice.
  void Replace(const Place& place) {
    RemoveTree(PathBelow(parent_.get(), place.name));
    ForgetDirectory(place.path(), &layer_.directories);
  }

  absl::Status PutDirectory(const Place& place, const FileFacts& facts) {
    const std::string path = place.path();
    if (mkdirat(parent_.get(), place.name.c_str(), 0700) != 0) {
      if (errno != EEXIST) return Failure(path);
      if (!layer_.directories.contains(path)) {
        Replace(place);
        if (mkdirat(parent_.get(), place.name.c_str(), 0700) != 0) return Failure(path);
      }
    }
    layer_.directories[path] = facts;
    return absl::OkStatus();
  }

  absl::Status PutFile(const Place& place, const FileFacts& facts, ByteStream& content) {
    const auto create = [&] {
      return openat(parent_.get(), place.name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
    };
    ScopedFd file(create());
    if (!file.valid() && errno == EEXIST) {
      Replace(place);
      file = ScopedFd(create());
    }
    if (!file.valid()) return Failure(place.path());
    while (true) {
      const absl::StatusOr<std::string_view> piece = content.Next();
      if (!piece.ok()) return piece.status();
      if (piece->empty()) break;
      layer_.bytes += piece->size();
      if (WriteAll(file.get(), *piece) != 0) return Failure(place.path());
    }
    return Take(ApplyFacts(facts, file.get(), "", false));
  }

  absl::Status PutOther(const Place& place, const ArchiveEntry& entry, const FileFacts& facts) {
    if (entry.kind == ArchiveEntry::Kind::kOther) return absl::OkStatus();
    if (entry.kind == ArchiveEntry::Kind::kHardLink) return PutHardLink(place, entry.link);
    const bool is_link = entry.kind == ArchiveEntry::Kind::kSymbolicLink;
    const auto create = [&] {
      return is_link ? symlinkat(entry.link.c_str(), parent_.get(), place.name.c_str())
                     : mkfifoat(parent_.get(), place.name.c_str(), 0600);
    };
    int result = create();
    if (result != 0 && errno == EEXIST) {
      Replace(place);
      result = create();
    }
    if (result != 0) return Failure(place.path());
    return Take(ApplyFacts(facts, parent_.get(), place.name, is_link));
  }

  absl::Status PutHardLink(const Place& place, const std::string& link) {
    const absl::StatusOr<std::string> target = Cleaned(link);
    if (!target.ok()) return target.status();
    if (*target == place.path()) return absl::OkStatus();
    const Place there = PlaceOf(*target);
    const ScopedFd directory(OpenBelow(root_.get(), there.directory, Links::kFollowed));
    const auto create = [&] {
      return linkat(directory.get(), there.name.c_str(), parent_.get(), place.name.c_str(), 0);
    };
    int result = directory.valid() ? create() : -1;
    if (result != 0 && errno == EEXIST) {
      Replace(place);
      result = create();
    }
    if (result != 0 && errno != ENOENT) return Failure(place.path());
    if (result != 0) layer_.links.emplace_back(place.path(), *target);
    return absl::OkStatus();
  }

  absl::Status Take(const absl::StatusOr<bool>& owned) {
    if (!owned.ok()) return owned.status();
    layer_.owners_kept = layer_.owners_kept && *owned;
    return absl::OkStatus();
  }

  Layer& layer_;
  const ScopedFd root_;
  std::string entered_;  // the directory of `parent_`
  ScopedFd parent_;
};

}  // namespace

absl::StatusOr<Layer> UnpackLayer(ByteStream& archive, const std::string& root,
                                  const std::function<absl::Status(const ArchiveEntry&)>& check) {
  Layer layer;
  layer.root = root;
  ArchiveReader content(archive, ArchiveReader::Form::kContent);
  ArchiveEntry entry;
  if (const absl::StatusOr<bool> read = content.ReadEntry(&entry); !read.ok()) return read.status();
  DigestedStream bytes(content);
  ArchiveReader files(bytes, ArchiveReader::Form::kTar);
  LayerWriter writer(layer);
  while (true) {
    const absl::StatusOr<bool> read = files.ReadEntry(&entry);
    if (absl::IsInvalidArgument(read.status())) return absl::DataLossError("one of its layers is damaged");
    if (!read.ok()) return read.status();
    if (!*read) break;
    if (absl::Status status = check ? check(entry) : absl::OkStatus(); !status.ok()) return status;
    if (absl::Status status = writer.Put(entry, files); !status.ok()) return status;
  }
  absl::StatusOr<std::string> digest = bytes.Digest();
  if (!digest.ok()) return digest.status();
  layer.digest = *std::move(digest);
  return layer;
}

}  // namespace gyre
