#include "tools/pack/open_pack.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <map>

#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/hex.h"
#include "sim/base/json.h"
#include "sim/host/host.h"
#include "tools/base/console.h"
#include "tools/containers/images/image_store.h"
#include "tools/containers/images/layer.h"
#include "tools/pack/pack_format.h"
#include "tools/run/pack_root.h"
#include "tools/store/run_record.h"
#include "tools/store/store.h"

namespace gyre {
namespace {

constexpr uint64_t kMaxHeaderBytes = 256 << 20;

std::string PacksDirectory() { return ImageStore::UsualDirectory() + "/packs"; }
std::string HeaderName() { return Concat(kPackHeaderPrefix, kPackFormat); }

// Accepts only the entries that gyre writes: each once, and directly inside a directory that came before it. So no
// path leads through a symbolic link.
class EntryChecker {
 public:
  explicit EntryChecker(uint64_t free_bytes) : free_bytes_(free_bytes) {}

  absl::Status Check(const ArchiveEntry& entry) {
    using Kind = ArchiveEntry::Kind;
    const std::string name(absl::StripSuffix(entry.name, "/"));
    if (kinds_.empty()) return CheckHeader(name, entry);
    if (entry.size > kMaxPackBytes - bytes_ || kinds_.size() >= kMaxPackEntries) {
      return absl::OutOfRangeError(
          Concat("it is larger than the limit of ", kMaxPackBytes >> 30, " GiB and ", kMaxPackEntries, " files"));
    }
    bytes_ += entry.size;
    if (bytes_ > free_bytes_)
      return absl::ResourceExhaustedError(Concat("there is no space for it in ", PacksDirectory()));
    const auto [parent, last] = PlaceOf(name);
    const bool is_placed = parent.empty()
                               ? (name == kRunInPack || name == kRootInPack) && entry.kind == Kind::kDirectory
                               : Has(parent, Kind::kDirectory) && !last.empty() && last != "." && last != "..";
    const bool is_in_root = name.starts_with(Concat(kRootInPack, "/"));
    const bool is_link_allowed = is_in_root && (entry.kind != Kind::kHardLink || Has(entry.link, Kind::kFile));
    const bool is_plain = entry.kind == Kind::kFile || entry.kind == Kind::kDirectory;
    if (is_placed && (is_plain || is_link_allowed) && kinds_.emplace(name, entry.kind).second) return absl::OkStatus();
    return absl::InvalidArgumentError(Concat("its entry ", entry.name, " points outside the pack"));
  }

  bool Has(const std::string& name, ArchiveEntry::Kind kind) const {
    const auto found = kinds_.find(name);
    return found != kinds_.end() && found->second == kind;
  }

 private:
  absl::Status CheckHeader(const std::string& name, const ArchiveEntry& entry) {
    if (!name.starts_with(kPackHeaderPrefix) || entry.kind != ArchiveEntry::Kind::kFile ||
        entry.size > kMaxHeaderBytes) {
      return absl::InvalidArgumentError("it is not a pack");
    }
    kinds_.emplace(name, entry.kind);
    if (name == HeaderName()) return absl::OkStatus();
    return absl::UnimplementedError(Concat("its format is ", name.substr(sizeof kPackHeaderPrefix - 1),
                                           ", but this version of gyre reads format ", kPackFormat));
  }

  const uint64_t free_bytes_;
  uint64_t bytes_ = 0;
  std::map<std::string, ArchiveEntry::Kind> kinds_;
};

// A placeholder is stored empty, and becomes a sparse file of its original size.
absl::Status GrowPlaceholders(int directory, const EntryChecker& entries) {
  const absl::StatusOr<Json> header = ParseJson(ReadFile(PathBelow(directory, HeaderName())).value_or(""));
  const Json* sizes = header.ok() ? header->Find("placeholders") : nullptr;
  if (sizes == nullptr || !sizes->is_object()) return absl::DataLossError("its header is damaged");
  Json::Object all = sizes->AsObject();
  if (const Json* by_hex = header->Find("placeholders-hex"); by_hex != nullptr && by_hex->is_object()) {
    for (const auto& [hex, size] : by_hex->AsObject()) all.emplace_back(BytesOfHex(hex).value_or(""), size);
  }
  for (const auto& [path, size] : all) {
    const std::string name = Concat(kRootInPack, path);
    struct stat status = {};
    if (!size.is_int() || !entries.Has(name, ArchiveEntry::Kind::kFile) ||
        fstatat(directory, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) {
      return absl::DataLossError("its header is damaged");
    }
    const std::array<timespec, 2> times = {status.st_mtim, status.st_mtim};
    fchmodat(directory, name.c_str(), S_IRUSR | S_IWUSR, 0);
    (void)!truncate(PathBelow(directory, name).c_str(), size.AsInt());
    fchmodat(directory, name.c_str(), status.st_mode & ALLPERMS, 0);
    utimensat(directory, name.c_str(), times.data(), 0);
  }
  return absl::OkStatus();
}

absl::Status Unpack(const std::string& path, const std::string& directory) {
  const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return FileError("read", path, errno);
  const ScopedFd top(open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  struct statvfs space = {};
  EntryChecker entries(fstatvfs(top.get(), &space) == 0 ? space.f_bavail * space.f_frsize : UINT64_MAX);
  FileStream bytes(file.get(), path);
  const absl::StatusOr<Layer> layer =
      UnpackLayer(bytes, directory, [&](const ArchiveEntry& entry) { return entries.Check(entry); });
  if (absl::IsDataLoss(layer.status())) return absl::DataLossError("it is truncated or corrupt");
  if (!layer.ok()) return layer.status();
  const auto has_directory = [&](const char* name) {
    return entries.Has(Concat(kRootInPack, name), ArchiveEntry::Kind::kDirectory);
  };
  if (!entries.Has(Concat(kRunInPack, "/", kRunRecordFile), ArchiveEntry::Kind::kFile) ||
      !std::ranges::all_of(std::array{"/dev", "/proc", "/sys", kPackMark}, has_directory)) {
    return absl::DataLossError("it is incomplete");
  }
  if (absl::Status status = GrowPlaceholders(top.get(), entries); !status.ok()) return status;
  // A directory gets its mode and time after its content.
  for (auto each = layer->directories.rbegin(); each != layer->directories.rend(); ++each) {
    const auto& [name, facts] = *each;
    if (!facts.has_value() || !name.starts_with(kRootInPack)) continue;
    if (absl::Status status = ApplyFacts(*facts, top.get(), name, false).status(); !status.ok()) return status;
  }
  // As a store, for `gyre serve`.
  const std::filesystem::path run = directory + kRunOfPack;
  if (absl::Status status = MakeDirectories(run.parent_path()); !status.ok()) return status;
  if (renameat(top.get(), kRunInPack, AT_FDCWD, run.c_str()) != 0) return FileError("write", run.native(), errno);
  const std::filesystem::path store = run.parent_path().parent_path();
  const std::string latest = LatestIn(store);
  return symlink(run.lexically_relative(store).c_str(), latest.c_str()) == 0 ? absl::OkStatus()
                                                                             : FileError("create", latest, errno);
}

// Until this process exits, no other one removes the unpacked pack. False if it does not exist.
bool HoldPack(const std::string& place) {
  const int directory = open(place.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  flock(directory, LOCK_SH);
  return utimensat(AT_FDCWD, place.c_str(), nullptr, 0) == 0 || IsDirectory(place);
}

// Removes the packs that were used longest ago, except for those in use. A pack's file can restore it.
void TrimPacks() {
  constexpr int64_t kMaxUnpackedBytes = int64_t{4} << 30;
  std::multimap<std::filesystem::file_time_type, std::string, std::greater<>> by_use;
  for (const std::string& name : ListDirectory(PacksDirectory()).value_or(std::vector<std::string>())) {
    const std::string place = Concat(PacksDirectory(), "/", name);
    std::error_code ignored;
    if (!name.starts_with('.')) by_use.emplace(std::filesystem::last_write_time(place, ignored), place);
  }
  int64_t bytes = 0;
  for (const auto& [time, place] : by_use) {
    bytes += BytesBelow(place);
    const ScopedFd directory(open(place.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (bytes <= kMaxUnpackedBytes || flock(directory.get(), LOCK_EX | LOCK_NB) != 0) continue;
    // A removal that is interrupted must not leave a part under the pack's name.
    const absl::StatusOr<OwnedDirectory> trash = OwnedDirectory::Create(PacksDirectory(), ".partial-");
    if (trash.ok()) (void)!rename(place.c_str(), (trash->path() + "/pack").c_str());
  }
}

}  // namespace

bool IsPack(const std::string& path) {
  constexpr std::string_view kZstdMagic = "\x28\xb5\x2f\xfd";
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return false;
  const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  std::string start(kZstdMagic.size(), '\0');
  return (read(file.get(), start.data(), start.size()) > 0 && start == kZstdMagic) || path.ends_with(".pack");
}

absl::StatusOr<OwnedDirectory> CreatePackDirectory() {
  // Leftovers of a killed gyre may belong to subordinate ids.
  EnterUserNamespace();
  if (const absl::Status made = MakeDirectories(PacksDirectory()); !made.ok()) {
    return absl::Status(made.code(), Concat("A pack cannot be unpacked: ", made.message(),
                                            ". Set GYRE_IMAGES to a directory that you can write to."));
  }
  return OwnedDirectory::Create(PacksDirectory(), ".partial-");
}

absl::Status UnpackInto(const std::string& path, const std::string& directory) {
  absl::Status status = Unpack(path, directory);
  if (status.ok()) return status;
  const char* const advice = absl::IsUnimplemented(status)       ? "Update gyre."
                             : absl::IsResourceExhausted(status) ? "Free some space, or set GYRE_IMAGES."
                                                                 : "Copy it again, or make it again with `gyre pack`.";
  return absl::Status(status.code(),
                      EscapeForTerminal(Concat("Cannot open ", path, ": ", status.message(), ". ", advice)));
}

absl::StatusOr<std::string> OpenPack(const std::string& path) {
  const absl::StatusOr<Digest> digest = DigestOfFile(path);
  if (!digest.ok()) return digest.status();
  // With more ids, the files of images get other owners.
  const std::string place = Concat(PacksDirectory(), "/", digest->Hex(), "-", EnterUserNamespace().ids);
  if (HoldPack(place)) return place;
  absl::StatusOr<OwnedDirectory> directory = CreatePackDirectory();
  if (!directory.ok()) return directory.status();
  if (const absl::Status status = UnpackInto(path, directory->path()); !status.ok()) return status;
  // Another process may have been faster.
  if (const absl::Status moved = directory->MoveTo(place); !moved.ok() && !IsDirectory(place)) return moved;
  HoldPack(place);
  TrimPacks();
  return place;
}

}  // namespace gyre
