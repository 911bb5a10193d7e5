#include "sim/host/files/given_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <vector>

#include "sim/base/concat.h"
#include "sim/base/copy_file.h"
#include "sim/base/file.h"
#include "sim/base/owned_directory.h"
#include "sim/base/scoped_fd.h"
#include "sim/host/files/project_scan.h"
#include "sim/host/files/steady_files.h"

namespace gyre {
namespace {

// Returns an errno, or 0. Sockets and pipes are left out.
int CopyTree(NodeState& node, const std::string& from, const std::string& to) {
  struct stat status = {};
  if (stat(from.c_str(), &status) != 0) return errno;
  if (S_ISREG(status.st_mode)) {
    NoteOpened(node, from);
    return CopyContent(from, to, (status.st_mode & S_IXUSR) != 0 ? 0755 : 0644);
  }
  if (!S_ISDIR(status.st_mode)) return 0;
  if (mkdir(to.c_str(), 0755) != 0 || chmod(to.c_str(), 0755) != 0) return errno;
  absl::StatusOr<std::vector<std::string>> names = ListDirectory(from);
  if (!names.ok()) return EACCES;
  std::sort(names->begin(), names->end());
  for (const std::string& name : *names) {
    if (name == kPythonCacheName) continue;
    if (const int error = CopyTree(node, Concat(from, "/", name), Concat(to, "/", name)); error != 0) return error;
  }
  return 0;
}

struct ArchiveHeader {
  size_t mode;
  size_t path_bytes;
  size_t content_bytes;
};

// overlayfs marks a removed file with a character device.
constexpr mode_t kRemoved = S_IFCHR;

void AddEntry(mode_t mode, const std::string& path, const std::string& content, std::string* archive) {
  const ArchiveHeader header = {mode, path.size(), content.size()};
  archive->append(reinterpret_cast<const char*>(&header), sizeof header).append(path).append(content);
}

// Whether the directory has replaced one of the lower layer.
bool IsOpaque(const std::string& path) {
  return lgetxattr(path.c_str(), "user.overlay.opaque", nullptr, 0) > 0 ||
         lgetxattr(path.c_str(), "trusted.overlay.opaque", nullptr, 0) > 0;
}

std::string ContentForArchive(const std::string& path, mode_t mode) {
  return S_ISREG(mode) ? ReadFile(path).value_or("") : LinkTarget(path);
}

void AddToArchive(const std::string& directory, const std::string& target, std::string* archive) {
  for (const std::string& name : ListDirectory(directory).value_or(std::vector<std::string>())) {
    const std::string path = Concat(directory, "/", name);
    const std::string copy = Concat(target, "/", name);
    struct stat status = {};
    if (lstat(path.c_str(), &status) != 0) continue;
    if (S_ISDIR(status.st_mode) && IsOpaque(path)) AddEntry(kRemoved, copy, "", archive);
    AddEntry(status.st_mode, copy, ContentForArchive(path, status.st_mode), archive);
    if (S_ISDIR(status.st_mode)) AddToArchive(path, copy, archive);
  }
}

// Sets errno if it fails. Sockets and pipes are left out.
bool Create(const std::string& path, mode_t mode, std::string_view content) {
  struct stat old = {};
  const bool exists = lstat(path.c_str(), &old) == 0;
  if (S_ISDIR(old.st_mode) && S_ISDIR(mode)) return old.st_mode == mode || chmod(path.c_str(), mode & 0777) == 0;
  if (exists) RemoveTree(path);
  if (S_ISLNK(mode)) return symlink(std::string(content).c_str(), path.c_str()) == 0;
  if (S_ISDIR(mode)) return mkdir(path.c_str(), S_IRWXU) == 0 && chmod(path.c_str(), (mode & 0777) | S_IRWXU) == 0;
  if (!S_ISREG(mode)) return true;
  const ScopedFd file(open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  return file.valid() && WriteAll(file.get(), content) == 0 && fchmod(file.get(), mode & 0777) == 0;
}

}  // namespace

absl::Status ExtractArchive(std::string_view archive, const std::string& home, const std::string& view) {
  for (ArchiveHeader header = {}; !archive.empty(); archive.remove_prefix(header.content_bytes)) {
    std::memcpy(&header, archive.data(), sizeof header);
    const std::string path(archive.substr(sizeof header, header.path_bytes));
    archive.remove_prefix(sizeof header + header.path_bytes);
    const std::string file = (ArchivePart{path[0]} == ArchivePart::kHome ? home : view) + path.substr(1);
    if (Create(file, static_cast<mode_t>(header.mode), archive.substr(0, header.content_bytes))) continue;
    return absl::FailedPreconditionError(Concat("--setup: ", FileError("copy", path.substr(2), errno).message(), "."));
  }
  return absl::OkStatus();
}

// Each path begins with the letter of its part.
std::string ArchiveOf(const std::string& directory, ArchivePart part) {
  std::string archive;
  AddToArchive(directory, {static_cast<char>(part)}, &archive);
  return archive;
}

std::string ArchiveOfFile(const std::string& directory, const std::string& file, ArchivePart part) {
  const std::string path = directory + file;
  struct stat status = {};
  const mode_t mode = lstat(path.c_str(), &status) == 0 ? status.st_mode : kRemoved;
  std::string archive;
  AddEntry(mode, static_cast<char>(part) + file, ContentForArchive(path, mode), &archive);
  return archive;
}

void LinkEntries(const NodeState& node, const std::string& from, const std::string& to) {
  if (from.empty()) return;
  const std::string real = node.MachinePathOf(from);
  for (const std::string& name : ListDirectory(real).value_or(std::vector<std::string>())) {
    // Only mounts can show a directory at its recorded path.
    (void)!symlink(Concat(node.guard == nullptr ? from : real, "/", name).c_str(), Concat(to, "/", name).c_str());
  }
}

absl::Status CopyGivenFiles(NodeState& node, const std::string& directory) {
  for (const std::string& path : node.spec->files) {
    const std::string copy = Concat(directory, "/", path.substr(path.rfind('/') + 1));
    // The user's directory often has the original.
    const int error = Exists(copy) ? 0 : CopyTree(node, path, copy);
    if (error == 0) continue;
    return absl::FailedPreconditionError(Concat("--files: ", FileError("copy", path, error).message(),
                                                error == ENOSPC ? "; --max-files gives nodes more space." : "."));
  }
  return absl::OkStatus();
}

}  // namespace gyre
