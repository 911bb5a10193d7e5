#include "sim/host/files/private_root.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/copy_file.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/host/tracee/copy_paths.h"

namespace gyre {

PrivateRoot::PrivateRoot(std::string directory, const std::vector<std::string>& empty,
                         const std::vector<std::string>& covered, const std::vector<std::string>& shown)
    : directory_(std::move(directory)), tops_(empty) {
  std::vector<std::string> linked;
  for (const std::string& top : empty) {
    for (const std::string& path : shown) {
      if (path != top && IsAtOrBelow(path, top)) linked.push_back(path.substr(0, path.find('/', top.size() + 1)));
    }
  }
  std::vector<std::string> outer_first = covered;
  std::ranges::sort(outer_first);
  for (const std::string& path : outer_first) {
    if (!Covers(path)) linked.push_back(tops_.emplace_back(path));
  }
  if (mkdir(directory_.c_str(), S_IRWXU) != 0) return;  // the node restarts
  for (const std::string& top : empty) MakeDirectories(directory_ + top).IgnoreError();
  for (const std::string& path : linked) {
    MakeDirectories(directory_ + path.substr(0, path.rfind('/'))).IgnoreError();
    if (Exists(path)) (void)!symlink(path.c_str(), (directory_ + path).c_str());
  }
}

bool PrivateRoot::Covers(const std::string& path) const {
  return !IsFileOfGyre(path) &&
         std::ranges::any_of(tops_, [&](const std::string& top) { return IsAtOrBelow(path, top); });
}

bool PrivateRoot::Has(const std::string& path) const { return path != directory_ && IsAtOrBelow(path, directory_); }

std::string PrivateRoot::ShownPathOf(const std::string& path) const {
  return Has(path) ? path.substr(directory_.size()) : path;
}

std::string PrivateRoot::Find(const std::string& parent, const std::string& name) const {
  const std::string path = ShownPathOf(Concat(parent == "/" ? "" : parent, "/", name));
  const bool is_private = Has(parent) || parent == directory_ || std::ranges::count(tops_, path) > 0;
  return is_private && !IsFileOfGyre(path) && !IsPlaceholder(path) ? directory_ + path : path;
}

bool PrivateRoot::IsPlaceholder(const std::string& path) const {
  std::error_code ignored;
  return std::filesystem::read_symlink(directory_ + path, ignored) == path;
}

bool PrivateRoot::HasPlaceholders(const std::string& path) const {
  const std::string own = directory_ + path;
  if (RealPathOf(own) != own) return RealPathOf(own) == path;
  return std::ranges::any_of(ListDirectory(own).value_or(std::vector<std::string>()),
                             [&](const std::string& name) { return HasPlaceholders(Concat(path, "/", name)); });
}

int PrivateRoot::MakeWritable(const std::string& path, bool copies, uint64_t max_bytes) const {
  for (size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1)) {
    if (const int error = ReplacePlaceholder(path.substr(0, end), max_bytes); error != 0) return error;
  }
  return copies ? ReplacePlaceholder(path, max_bytes) : 0;
}

int PrivateRoot::ReplacePlaceholder(const std::string& path, uint64_t max_bytes) const {
  struct stat status = {};
  if (!IsPlaceholder(path)) return 0;
  if (lstat(path.c_str(), &status) != 0) return errno;
  if (!S_ISDIR(status.st_mode) && !S_ISREG(status.st_mode) && !S_ISLNK(status.st_mode)) return EROFS;
  if (S_ISREG(status.st_mode) && static_cast<uint64_t>(status.st_size) > max_bytes) return ENOSPC;
  if (!S_ISLNK(status.st_mode) && access(path.c_str(), R_OK) != 0) return errno;
  const std::string own = directory_ + path;
  unlink(own.c_str());
  if (const int error = CopyEntry(path, status, own); error != 0 || !S_ISDIR(status.st_mode)) return error;
  for (const std::string& name : ListDirectory(path).value_or(std::vector<std::string>())) {
    if (symlink(Concat(path, "/", name).c_str(), Concat(own, "/", name).c_str()) != 0) return errno;
  }
  return 0;
}

}  // namespace gyre
