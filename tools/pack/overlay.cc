#include "tools/pack/overlay.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>

#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "tools/base/console.h"
#include "tools/containers/images/file_facts.h"
#include "tools/pack/open_pack.h"
#include "tools/run/pack_root.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> NamesIn(const std::string& directory) {
  return ListDirectory(directory).value_or(std::vector<std::string>());
}

// Files are hard links, so the copy takes little time and space.
absl::Status LinkTree(const std::string& from, const std::string& to) {
  struct stat status = {};
  if (lstat(from.c_str(), &status) != 0) return FileError("read", from, errno);
  if (!S_ISDIR(status.st_mode))
    return link(from.c_str(), to.c_str()) == 0 ? absl::OkStatus() : FileError("write", to, errno);
  if (mkdir(to.c_str(), 0700) != 0) return FileError("write", to, errno);
  for (const std::string& name : NamesIn(from)) {
    if (absl::Status linked = LinkTree(Concat(from, "/", name), Concat(to, "/", name)); !linked.ok()) return linked;
  }
  const FileFacts facts = {status.st_mode & ALLPERMS, status.st_uid, status.st_gid, status.st_mtim.tv_sec,
                           static_cast<uint32_t>(status.st_mtim.tv_nsec)};
  return ApplyFacts(facts, AT_FDCWD, to, false).status();
}

// Replaces `name` in the open directory. It never follows a symbolic link there, which could lead out of the pack.
absl::Status CopyOver(const std::string& from, int directory, const std::string& name) {
  std::error_code error;
  const std::string to = PathBelow(directory, name);
  const fs::file_status source = fs::symlink_status(from, error);
  const fs::file_status target = fs::symlink_status(to, error);
  if (fs::is_directory(source)) {
    // A fix may use a directory that the recorded run has not looked into. git's history is large, and is not the fix.
    if (name == ".git" && (!fs::is_directory(target) || fs::is_empty(to, error))) return absl::OkStatus();
    if (!fs::is_directory(target)) fs::remove(to, error);
    fs::create_directory(to, error);
    const ScopedFd inside(OpenBelow(directory, name, Links::kRefused));
    absl::Status status = inside.valid() ? absl::OkStatus() : FileError("copy", from, errno);
    for (const std::string& child : NamesIn(from)) {
      if (status.ok()) status = CopyOver(Concat(from, "/", child), inside.get(), child);
    }
    return status;
  }
  if (!fs::is_regular_file(source) && !fs::is_symlink(source)) return absl::OkStatus();
  // An unchanged file keeps its time, on which Python's cache depends.
  if (fs::is_regular_file(source) && fs::is_regular_file(target) &&
      DigestOfFile(from).value_or(Digest()).Hex() == DigestOfFile(to).value_or(Digest()).Hex()) {
    return absl::OkStatus();
  }
  fs::remove_all(to, error);
  fs::copy(from, to, fs::copy_options::copy_symlinks, error);
  return error ? FileError("copy", from, error.value()) : absl::OkStatus();
}

// A fix may delete a file. Build output and installed packages stay, because a fresh checkout lacks them too.
void RemoveDeletedFiles(const RunRecord& record, const std::string& project, int root) {
  const std::string recorded = record.origin.value_or(RunOrigin()).project + "/";
  for (const auto& [path, hash] : record.manifest) {
    if (!path.starts_with(recorded) || Project(record.origin->project).IsPackage(path)) continue;
    const std::string name = path.substr(recorded.size());
    if (Exists(Concat(project, "/", name))) continue;
    if (RunChild({"git", "-C", project, "check-ignore", "-q", "--", name}, kNullFd).status == 0) continue;
    const Place place = PlaceOf(path);
    unlinkat(ScopedFd(OpenBelow(root, place.directory, Links::kFollowed)).get(), place.name.c_str(), 0);
  }
}

// The kernel looks for the interpreter of a script in the pack, which has only the programs that the run used.
absl::Status CheckInterpreterInPack(const std::string& bin, const std::string& pack) {
  std::ifstream file(bin);
  std::string interpreter;
  if (file.get() != '#' || file.get() != '!' || !(file >> interpreter)) return absl::OkStatus();
  const ScopedPackRoot root(pack);
  if (!root.status().ok() || Exists(interpreter)) return root.status();
  return absl::NotFoundError(Concat("The pack lacks ", EscapeForTerminal(interpreter), ", the interpreter of ",
                                    EscapeForTerminal(bin), ". Run `gyre save PACK FILE`, and replay FILE."));
}

}  // namespace

absl::StatusOr<OwnedDirectory> OverlayPack(const RunRecord& record, const std::string& project,
                                           const std::string& bin) {
  absl::StatusOr<OwnedDirectory> copy = CreatePackDirectory();
  if (!copy.ok()) return copy;
  absl::Status status = LinkTree(RootOfPack(record.config.pack), RootOfPack(copy->path()));
  const ScopedFd root(open(RootOfPack(copy->path()).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (status.ok() && !project.empty()) {
    const ScopedFd inside(OpenBelow(root.get(), record.origin.value_or(RunOrigin()).project, Links::kFollowed));
    if (!inside.valid()) return absl::NotFoundError("--project: this pack has no files of a project.");
    for (const std::string& name : NamesIn(project))
      status.Update(CopyOver(Concat(project, "/", name), inside.get(), name));
    RemoveDeletedFiles(record, project, root.get());
  }
  if (status.ok() && !bin.empty()) {
    const Place place = PlaceOf(record.config.program.bin);
    const ScopedFd inside(OpenBelow(root.get(), place.directory, Links::kFollowed));
    std::error_code ignored;
    const bool is_file = inside.valid() && !place.name.empty() && place.name != "." && place.name != "..";
    status = is_file ? CopyOver(fs::canonical(bin, ignored), inside.get(), place.name)
                     : absl::NotFoundError("--bin: this pack has no program to replace.");
  }
  if (status.ok() && !bin.empty() && record.config.program.interpreter.empty()) {
    status = CheckInterpreterInPack(bin, copy->path());
  }
  if (!status.ok()) return status;
  return copy;
}

absl::StatusOr<std::string> KeepOverlay(const std::string& pack, OwnedDirectory* overlay) {
  const std::string path = Concat(pack, overlay->path().substr(overlay->path().rfind('-')), ".overlay");
  if (absl::Status status = overlay->MoveTo(path); !status.ok()) return status;
  return path;
}

absl::Status RewriteInPack(const std::string& pack, const std::string& path, const PackedFile& file) {
  const std::string target = RootOfPack(pack) + path;
  const absl::StatusOr<std::string> content =
      file.content == PackedFile::Content::kBlank
          ? std::string(static_cast<size_t>(file.status.st_size), file.blank_byte())
          : ReadFile(path);
  if (!content.ok()) return content.status();
  // The file is written in place, so that its directory keeps its time.
  chmod(target.c_str(), S_IRUSR | S_IWUSR);
  if (!(std::ofstream(target, std::ios::binary) << *content << std::flush)) return FileError("write", target, errno);
  const std::array<timespec, 2> times = {file.status.st_mtim, file.status.st_mtim};
  chmod(target.c_str(), file.status.st_mode & ACCESSPERMS);
  utimensat(AT_FDCWD, target.c_str(), times.data(), 0);
  return absl::OkStatus();
}

std::vector<std::string> PlaceholdersReadBy(const RunRecord& run) {
  std::vector<std::string> paths;
  if (run.config.pack.empty()) return paths;
  const ScopedPackRoot root(run.config.pack);
  for (const auto& [path, hash] : run.manifest) {
    const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
    struct stat status = {};
    const bool has_size = fstat(file.get(), &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0;
    if (has_size && lseek(file.get(), 0, SEEK_DATA) < 0 && errno == ENXIO) paths.push_back(path);
  }
  return paths;
}

}  // namespace gyre
