#include "tools/containers/engine/bind_sources.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/open_in_root.h"
#include "sim/base/scoped_fd.h"

namespace gyre::docker {
namespace {

namespace fs = std::filesystem;

constexpr size_t kMaxMountedFiles = 500'000;
constexpr uint64_t kMaxCopiedBytes = uint64_t{1} << 30;

std::string VersionOfFile(const struct stat& status) {
  std::string access = Concat(status.st_mode, " ", status.st_uid, ":", status.st_gid);
  if (S_ISDIR(status.st_mode)) return access;
  return Concat(access, " ", status.st_size, " ", status.st_mtim.tv_sec, ".", status.st_mtim.tv_nsec);
}

std::map<std::string, std::string> ListTree(const std::string& top) {
  std::map<std::string, std::string> listing;
  struct stat status{};
  if (stat(top.c_str(), &status) != 0) return listing;
  listing[""] = VersionOfFile(status);
  std::error_code error;
  for (fs::recursive_directory_iterator at(top, fs::directory_options::skip_permission_denied, error), end;
       !error && at != end && listing.size() <= kMaxMountedFiles; at.increment(error)) {
    if (lstat(at->path().c_str(), &status) == 0)
      listing[at->path().string().substr(top.size())] = VersionOfFile(status);
  }
  return listing;
}

// A new directory's mode depends on the umask.
void CopyOwnerAndMode(const std::string& from, const std::string& to) {
  struct stat status{};
  if (stat(from.c_str(), &status) != 0) return;
  if (chown(to.c_str(), status.st_uid, status.st_gid) != 0) {
    // The user namespace lacks the id, so the copy belongs to root.
  }
  chmod(to.c_str(), status.st_mode & 07777);
}

}  // namespace

std::vector<std::string> WrittenFiles(const std::string& before, const std::string& after) {
  const std::map<std::string, std::string> old = ListTree(before);
  std::vector<std::string> written;
  for (const auto& [suffix, version] : ListTree(after)) {
    const auto same = old.find(suffix);
    if ((same == old.end() || same->second != version) && !IsDirectory(after + suffix)) written.push_back(suffix);
  }
  return written;
}

BindSources::~BindSources() {
  std::error_code ignored;
  if (!directory_.empty()) fs::remove_all(directory_, ignored);
}

absl::StatusOr<std::string> BindSources::Find(const std::string& path) {
  if (path.ends_with("/docker.sock")) {
    return absl::UnimplementedError("A container cannot mount Docker's socket; remove that mount.");
  }
  const ScopedFd root(open(host_->RootOfFirstNode().c_str(), O_PATH | O_CLOEXEC));
  const ScopedFd file(OpenInRoot(root.get(), path.c_str(), O_PATH | O_CLOEXEC));
  struct stat status{};
  if (!file.valid() || fstat(file.get(), &status) != 0) return absl::NotFoundError(path);
  const auto is_below = [&](const char* top) { return Concat(path, "/").starts_with(top); };
  if ((!S_ISDIR(status.st_mode) && !S_ISREG(status.st_mode)) || path == "/" || is_below("/proc/") ||
      is_below("/sys/") || path == "/dev") {
    return absl::UnimplementedError(
        Concat("A container can mount only ordinary files and directories, not ", path, "."));
  }
  const std::string seen = Concat("/proc/self/fd/", file.get());
  const TreeListing listing = ListTree(seen);
  if (listing.size() > kMaxMountedFiles) {
    return absl::ResourceExhaustedError(
        Concat(path, " has more than ", kMaxMountedFiles, " files; mount a smaller directory."));
  }
  const std::string real = relocation_.ToReal(path);
  const TreeListing real_listing = ListTree(real);
  if (real_listing == listing) return real;
  for (const auto& [suffix, version] : real_listing) {
    const auto same = listing.find(suffix);
    if (same != listing.end() && same->second == version) copied_files_.insert(real + suffix);
  }
  std::string& copy = copies_[{path, listing}];
  if (!copy.empty()) return copy;
  absl::StatusOr<std::string> made = Copy(seen, listing);
  if (!made.ok()) return absl::ResourceExhaustedError(Concat("Cannot mount ", path, ": ", made.status().message()));
  return copy = *made;
}

absl::StatusOr<std::string> BindSources::Copy(const std::string& source, const TreeListing& listing) {
  std::error_code error;
  if (directory_.empty()) {
    std::string name = fs::canonical(fs::temp_directory_path(error), error) / "gyre-mounts-XXXXXX";
    if (mkdtemp(name.data()) == nullptr) return FileError("create", name, errno);
    directory_ = name;
    unwatched_.emplace(name);
  }
  const std::string copy = Concat(directory_, "/", copies_.size());
  uint64_t bytes = 0;
  for (const auto& [suffix, version] : listing) {
    const std::string from = source + suffix;
    const fs::file_status status = suffix.empty() ? fs::status(from, error) : fs::symlink_status(from, error);
    if (fs::is_regular_file(status)) bytes += fs::file_size(from, error);
    if (bytes > kMaxCopiedBytes) return absl::ResourceExhaustedError("the test has changed it, and it has over 1 GiB.");
    if (fs::is_directory(status)) fs::create_directory(copy + suffix, from, error);
    if (fs::is_symlink(status)) fs::copy_symlink(from, copy + suffix, error);
    if (fs::is_regular_file(status)) fs::copy_file(from, copy + suffix, error);
    if (error) return FileError("create", copy + suffix, error.value());
    if (!fs::is_symlink(status)) CopyOwnerAndMode(from, copy + suffix);
  }
  return copy;
}

}  // namespace gyre::docker
