#include "sim/host/files/project_copy.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>
#include <vector>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/copy_file.h"
#include "sim/base/file.h"
#include "sim/base/owned_directory.h"
#include "sim/base/project.h"
#include "sim/base/time.h"
#include "sim/host/files/given_files.h"
#include "sim/host/files/project_scan.h"
#include "sim/host/tracee/copy_paths.h"
#include "sim/host/tracee/host_config.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

struct PlannedFile {
  std::string path;  // in the project, as in "/a/b"
  struct stat status;
  std::string link = {};  // not empty: the copy is a symbolic link with this target
};

std::vector<std::string> NamesIn(const std::string& directory) {
  return ListDirectory(directory).value_or(std::vector<std::string>());
}

// Lists the files first, so that a project that is too large fails before anything is written.
class CopyPlanner {
 public:
  CopyPlanner(const std::string& root, const NodeSpec& spec, const Relocation& relocation)
      : project_(RealPathOf(root)),
        start_(RealPathOf(relocation.ToReal(StartDirectoryOf(spec)))),
        bytes_left_(static_cast<int64_t>(spec.limits.file_bytes)) {
    for (const std::string& path : spec.command.has_value() ? spec.command->hidden : spec.project.hidden) {
      hidden_.push_back(RealPathOf(relocation.ToReal(path)));
    }
    if (!project_.root().empty()) AddEntries("", true);
  }

  bool fits() const { return bytes_left_ >= 0; }
  const std::vector<PlannedFile>& files() const { return files_; }

 private:
  // Sockets, pipes and devices are left out.
  void AddEntries(const std::string& directory, bool may_share) {
    constexpr int64_t kBlockBytes = 4096;
    for (const std::string& name : NamesIn(project_.root() + directory)) {
      PlannedFile file = {Concat(directory, "/", name), {}};
      const std::string real = project_.root() + file.path;
      if (!fits() || name == kPythonCacheName || lstat(real.c_str(), &file.status) != 0) continue;
      const mode_t mode = file.status.st_mode;
      if (!S_ISREG(mode) && !S_ISDIR(mode) && !S_ISLNK(mode)) continue;
      const bool is_needed = IsAtOrBelow(start_, real);
      const bool is_hidden = !is_needed && std::ranges::count(hidden_, real) > 0;
      // Tools write their caches to directories such as node_modules/.vite.
      const bool is_cache = directory.ends_with("/node_modules") && name.starts_with('.') && name != ".pnpm";
      if (S_ISLNK(mode)) {
        file.link = TargetInCopy(real);
      } else if (access(real.c_str(), R_OK) != 0 ||
                 (S_ISDIR(mode) && may_share && !is_needed && !is_hidden && !is_cache && IsShared(real, name))) {
        file.link = real;
      }
      const bool is_copied = file.link.empty();
      bytes_left_ -= std::max<int64_t>(is_copied && S_ISREG(mode) ? file.status.st_size : 0, kBlockBytes);
      files_.push_back(file);
      if (is_copied && S_ISDIR(mode) && !is_hidden) AddEntries(file.path, may_share && !is_cache);
    }
  }

  // Node.js packages are shared one by one, because those of a workspace are links to the user's own files.
  bool IsShared(const std::string& directory, const std::string& name) const {
    if (name == "node_modules" || name.starts_with('@')) return false;
    return name == ".git" || project_.IsDependency(directory) || IsStore(directory);
  }

  // A link into the project leads into the copy. Any other link keeps its meaning.
  std::string TargetInCopy(const fs::path& link) const {
    std::error_code ignored;
    const fs::path target = fs::read_symlink(link, ignored);
    const fs::path written = link.parent_path() / target;
    const fs::path from_root = link.parent_path().lexically_relative(project_.root()) / target;
    if (target.is_relative() && !IsAtOrBelow(from_root.lexically_normal().native(), "..")) return target;
    const fs::path real = fs::weakly_canonical(written, ignored);
    return project_.Contains(real.native()) ? real.lexically_relative(link.parent_path()) : written;
  }

  const Project project_;
  const std::string start_;
  std::vector<std::string> hidden_;
  int64_t bytes_left_;
  std::vector<PlannedFile> files_;  // a directory precedes its entries
};

// Returns an errno, or 0. Build tools and Python's caches depend on the modification times.
int MakePlannedFile(const PlannedFile& file, const std::string& from, const std::string& to) {
  const mode_t mode = file.status.st_mode & 0777;
  if (!file.link.empty()) return symlink(file.link.c_str(), to.c_str()) == 0 ? 0 : errno;
  if (S_ISDIR(file.status.st_mode)) {
    return mkdir(to.c_str(), S_IRWXU) == 0 && chmod(to.c_str(), mode | S_IRWXU) == 0 ? 0 : errno;
  }
  if (const int error = CopyContent(from, to, mode); error != 0) return error;
  const timespec times[2] = {file.status.st_mtim, file.status.st_mtim};
  return utimensat(AT_FDCWD, to.c_str(), times, 0) == 0 ? 0 : errno;
}

// Links the other entries of each directory above the copy, so that a path such as ../lib still leads to its file.
void LinkNeighbors(const std::string& place, fs::path shown, fs::path real) {
  while (shown.has_relative_path() && real.has_relative_path()) {
    shown = shown.parent_path();
    real = real.parent_path();
    for (const std::string& name : NamesIn(real)) {
      (void)!symlink((real / name).c_str(), Concat(place, (shown / name).native()).c_str());
    }
  }
}

bool IsAsCopied(const struct stat& copied, const struct stat& now) {
  if (copied.st_mode != now.st_mode) return false;
  return S_ISDIR(now.st_mode) || (copied.st_ino == now.st_ino && copied.st_size == now.st_size &&
                                  FromTimespec(copied.st_mtim) == FromTimespec(now.st_mtim));
}

}  // namespace

const std::string& StartDirectoryOf(const NodeSpec& spec) {
  return spec.command.has_value() ? spec.command->directory : spec.project.directory;
}

std::string DirectoryToCopy(const NodeSpec& spec) {
  const std::string& start = StartDirectoryOf(spec);
  if (spec.container.has_value() || !CanBeProject(start)) return "";
  return CanBeProject(spec.project.root) && IsAtOrBelow(start, spec.project.root) ? spec.project.root : start;
}

absl::StatusOr<ProjectCopy> ProjectCopy::Create(const NodeSpec& spec, const Relocation& relocation,
                                                const std::string& node_directory) {
  ProjectCopy copy;
  copy.original_ = DirectoryToCopy(spec);
  CHECK(!copy.original_.empty());
  copy.path_ = PlaceOfCopy(node_directory) + copy.original_;
  const std::string root = relocation.ToReal(copy.original_);
  const CopyPlanner plan(root, spec, relocation);
  if (!plan.fits()) {
    return absl::FailedPreconditionError(Concat("without namespaces, each node needs a copy of ", root,
                                                ", which has more than ", spec.limits.file_bytes >> 20,
                                                " MiB; allow namespaces (see gyre doctor), or raise --max-files."));
  }
  RemoveTree(PlaceOfCopy(node_directory));
  if (const absl::Status made = MakeDirectories(copy.path_); !made.ok()) return made;
  // The directory is in /tmp, and the original may be closed to other users.
  chmod(PlaceOfCopy(node_directory).c_str(), S_IRWXU);
  LinkNeighbors(PlaceOfCopy(node_directory), copy.original_, root);
  for (const PlannedFile& file : plan.files()) {
    const std::string to = copy.path_ + file.path;
    const int error = MakePlannedFile(file, root + file.path, to);
    if (error == ENOENT) continue;  // it was removed meanwhile
    if (error != 0) {
      return absl::FailedPreconditionError(Concat(FileError("copy", root + file.path, error).message(),
                                                  "; without namespaces, each node needs a copy in ", kNodeDirectory,
                                                  " (see gyre doctor)."));
    }
    const size_t slash = file.path.rfind('/');
    lstat(to.c_str(), &copy.copied_[file.path.substr(0, slash)][file.path.substr(slash + 1)]);
  }
  return copy;
}

std::string ProjectCopy::Changes() const {
  std::string archive;
  AddChanges("", &archive);
  return archive;
}

// A change follows the entries of all directories above it, so extracting it never follows a symbolic link.
void ProjectCopy::AddChanges(const std::string& directory, std::string* archive) const {
  const auto found = copied_.find(directory);
  std::map<std::string, struct stat> missing;
  if (found != copied_.end()) missing = found->second;
  for (const std::string& name : NamesIn(path_ + directory)) {
    const std::string file = Concat(directory, "/", name);
    struct stat status = {};
    if (lstat((path_ + file).c_str(), &status) != 0) continue;
    const auto copied = missing.extract(name);
    const bool is_changed = copied.empty() || !IsAsCopied(copied.mapped(), status);
    std::string inside;
    if (S_ISDIR(status.st_mode)) AddChanges(file, &inside);
    if (is_changed || !inside.empty()) *archive += ArchiveOfFile(path_, file, ArchivePart::kView) + inside;
  }
  for (const auto& [name, status] : missing) {
    *archive += ArchiveOfFile(path_, Concat(directory, "/", name), ArchivePart::kView);
  }
}

}  // namespace gyre
