#include "sim/host/files/project_scan.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <map>
#include <memory>
#include <string_view>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/input_watch.h"
#include "sim/base/project.h"
#include "sim/base/scoped_fd.h"

namespace gyre {
namespace {

constexpr char kPythonMark = 'p';
constexpr char kLinkMark = 'l';
constexpr char kCertificateMark = 'c';

std::map<std::string, unsigned char> TypesOfEntries(const std::string& path) {
  std::map<std::string, unsigned char> types;
  const std::unique_ptr<DIR, int (*)(DIR*)> directory(opendir(path.c_str()), closedir);
  while (const dirent* entry = directory == nullptr ? nullptr : readdir(directory.get())) {
    struct stat status = {};
    const bool is_asked = entry->d_type == DT_UNKNOWN &&
                          fstatat(dirfd(directory.get()), entry->d_name, &status, AT_SYMLINK_NOFOLLOW) == 0;
    types[entry->d_name] = is_asked ? IFTODT(status.st_mode) : entry->d_type;
  }
  types.erase(".");
  types.erase("..");
  return types;
}

// A mark, a path and a null character, for each result. Breadth first, so that the limit cuts off deep directories.
std::string EncodedScanOf(const std::string& root) {
  constexpr size_t kMaxEntries = 20'000;
  std::string found;
  std::vector<std::string> directories = {"."};
  size_t entries = 0;
  for (size_t i = 0; i < directories.size() && entries < kMaxEntries; ++i) {
    const std::string directory = directories[i];
    const std::string absolute = root + directory.substr(1);
    if (i > 0 && IsGenerated(root, absolute)) continue;
    bool has_python = false;
    for (const auto& [name, type] : TypesOfEntries(absolute)) {
      has_python = has_python || name.ends_with(".py") || name == kPythonCacheName;
      if (name == kPythonCacheName) continue;
      ++entries;
      if (type == DT_DIR) directories.push_back(Concat(directory, "/", name));
      if (type == DT_LNK) (found += kLinkMark).append(Concat(directory, "/", name)) += '\0';
      if (type != DT_DIR && IsCertificateName(name))
        (found += kCertificateMark).append(Concat(directory, "/", name)) += '\0';
    }
    if (has_python && !Project(root).IsInstalledModule(absolute + "/.py"))
      (found += kPythonMark).append(directory) += '\0';
  }
  return found;
}

// Creates the upper half of each directory on the path. False if the lower layer lacks one.
bool MakeUpperDirectories(const std::string& path, int lower, int upper) {
  std::array<char, PATH_MAX> prefix = {};
  if (path.size() >= prefix.size()) return false;
  for (size_t end = 2; end <= path.size(); ++end) {
    if (end < path.size() && path[end] != '/') continue;
    std::copy_n(path.begin(), end, prefix.begin());
    struct stat status = {};
    if (fstatat(lower, prefix.data(), &status, AT_SYMLINK_NOFOLLOW) != 0 || !S_ISDIR(status.st_mode)) return false;
    if (mkdirat(upper, prefix.data(), S_IRWXU) != 0) continue;
    (void)!fchownat(upper, prefix.data(), status.st_uid, status.st_gid, 0);  // fails for an id that is not mapped
    fchmodat(upper, prefix.data(), status.st_mode & ALLPERMS, 0);
  }
  return true;
}

// A time from before the run, so that the directories look unchanged (files/project_files.h).
void ResetTimes(const std::string& path, int upper) {
  constexpr std::array<timespec, 2> kYear2000 = {{{946'684'800, 0}, {946'684'800, 0}}};
  std::array<char, PATH_MAX> prefix = {};
  for (size_t end = 1; end <= path.size(); ++end) {
    if (end < path.size() && path[end] != '/') continue;
    std::copy_n(path.begin(), end, prefix.begin());
    utimensat(upper, prefix.data(), kYear2000.data(), 0);
  }
}

}  // namespace

bool IsStore(const std::string& directory) {
  // The beginning of the .gitignore that tools/store/store.cc writes.
  return ReadFile(directory + "/.gitignore").value_or("").starts_with("# Runs stored by gyre.");
}

bool IsGenerated(const std::string& project, const std::string& directory) {
  return directory.ends_with("/.git") || Project(project).IsInstalledModule(directory + "/.py") ||
         Exists(directory + "/CACHEDIR.TAG") || IsStore(directory);
}

bool IsCertificateName(std::string_view name) {
  constexpr std::string_view kEndings[] = {".cer", ".cert", ".crt", ".der", ".jks", ".pem"};
  return std::ranges::any_of(kEndings, [&](std::string_view ending) { return name.ends_with(ending); });
}

ProjectScan ScanProject(const std::string& directory) {
  const std::string encoded = FirstResultFor(directory, [&] { return EncodedScanOf(directory); });
  ProjectScan scan;
  for (const absl::string_view each : absl::StrSplit(encoded, '\0', absl::SkipEmpty())) {
    std::vector<std::string>& list = each[0] == kLinkMark     ? scan.links
                                     : each[0] == kPythonMark ? scan.python_directories
                                                              : scan.certificates;
    list.emplace_back(each.substr(1));
  }
  return scan;
}

void HidePythonCaches(const std::vector<std::string>& directories, int lower, const char* upper) {
  const ScopedFd top(directories.empty() ? -1 : open(upper, O_PATH | O_CLOEXEC));
  for (const std::string& path : directories) {
    if (!MakeUpperDirectories(path, lower, top.get())) continue;
    const ScopedFd directory(openat(top.get(), path.c_str(), O_PATH | O_CLOEXEC));
    mknodat(directory.get(), kPythonCacheName, S_IFCHR, 0);  // a whiteout
    ResetTimes(path, top.get());
  }
}

}  // namespace gyre
