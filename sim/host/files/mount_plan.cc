#include "sim/host/files/mount_plan.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <iterator>
#include <map>
#include <string>
#include <string_view>
#include <system_error>
#include <tuple>

#include "absl/strings/str_split.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "sim/base/mounts.h"
#include "sim/base/project.h"
#include "sim/host/files/project_scan.h"
#include "sim/host/files/split_directory.h"
#include "sim/host/tracee/host_config.h"
#include "sim/nodes/program_words.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

using Shown = PrivateDirectory::Shown;
constexpr PrivateDirectory kPrivateDirectories[] = {
    {"/dev/shm", 01777, true, Shown::kAll},     {"/run", 0755, true, Shown::kNone},
    {"/tmp", 01777, true, Shown::kAll},         {"/var/cache", 0755, false, Shown::kNone},
    {"/var/lib", 0755, false, Shown::kFiles},   {"/var/log", 0755, false, Shown::kNone},
    {"/var/spool", 0755, false, Shown::kNone},  {"/var/tmp", 01777, false, Shown::kAll},
};
constexpr std::string_view kRuntimeFiles = "/run";
constexpr std::string_view kPackageFiles = "/var/lib";

constexpr std::string_view kIndexes[] = {
    "/etc/ld.so.cache",                                     // libraries: ld.so(8)
    "/usr/lib/gconv/gconv-modules.cache",                   // converters between character sets: iconvconfig(8)
    "/usr/lib/x86_64-linux-gnu/gconv/gconv-modules.cache",
    "/usr/lib64/gconv/gconv-modules.cache",
};
// The handler recognizes an index by the end of its name (arch/handler_code.cc).
static_assert(std::ranges::all_of(kIndexes, [](std::string_view path) { return path.ends_with(".cache"); }));

bool IsBelow(std::string_view path, std::string_view directory) {
  return path.size() > directory.size() && path.starts_with(directory) && path[directory.size()] == '/';
}

// overlayfs copies each directory on the way to a changed file, which fails for another user's directory.
bool OwnsAllBetween(const std::string& outer, fs::path inner) {
  for (struct stat status = {}; inner != outer; inner = inner.parent_path()) {
    if (stat(inner.c_str(), &status) != 0 || status.st_uid != geteuid() || status.st_gid != getegid()) return false;
  }
  return true;
}

// The entries of kPackageFiles, as they were before a user namespace hid their owners.
std::map<std::string, struct stat>& RememberedPackages() {
  static std::map<std::string, struct stat> entries;
  return entries;
}

class MountPlanner {
 public:
  MountPlanner() {
    for (const PrivateDirectory& directory : kPrivateDirectories) {
      std::error_code error;
      // A link, as /var/tmp -> /tmp, is left alone: what it points to is made private once.
      if (fs::canonical(directory.path, error) == directory.path && fs::is_directory(directory.path, error)) {
        plan_.private_directories.push_back(directory);
      }
    }
    for (std::string_view index : kIndexes) {
      std::error_code error;
      if (fs::is_regular_file(index, error)) plan_.indexes.emplace_back(index);
    }
  }

  // Makes what `path` names visible: the name itself and, if links are on the way, the place where they lead. An
  // argument may also say where the program is to keep its data.
  void ShowPath(const std::string& path, bool is_argument) {
    ShowEntry(fs::path(path).lexically_normal().string(), is_argument);
    std::error_code error;
    fs::path real = fs::canonical(path, error);
    if (!error) ShowEntry(real.string(), is_argument);
  }

  // Makes a directory of the project writable, in an existing overlay if possible. Returns that mount, or nullptr.
  MountThrough* CoverProject(const std::string& path, std::vector<ForeignFile> foreign_files = {}) {
    const std::string real = RealPathOf(path);
    MountThrough* mount = nullptr;
    for (MountThrough& each : plan_.through) {
      if (IsAtOrBelow(real, each.path) && (mount == nullptr || each.path > mount->path)) mount = &each;
    }
    const bool fits =
        mount != nullptr && mount->is_project &&
        (mount->path == real || mount->is_copy || (foreign_files.empty() && OwnsAllBetween(mount->path, real)));
    if (!fits && !Cover(path, MountThrough::How::kCopyOnWrite) && !CoverInParts(path)) return nullptr;
    if (!fits) mount = &plan_.through.back();
    mount->is_project = true;
    if (!foreign_files.empty() && !mount->is_copy) mount->foreign_files = std::move(foreign_files);
    return mount;
  }

  // Hides the bytecode caches of the project, and shows the files that it links to.
  void PrepareProject() {
    std::vector<std::string> links;
    for (MountThrough& mount : plan_.through) {
      if (!mount.is_project) continue;
      ProjectScan scan = ScanProject(mount.path);
      if (!mount.is_copy) mount.python_directories = std::move(scan.python_directories);
      for (const std::string& link : scan.links) links.push_back(mount.path + link.substr(1));
    }
    const size_t before = plan_.through.size();
    constexpr size_t kMaxLinkedMounts = 32;  // each start of a node pays for them
    for (const std::string& link : links) {
      if (plan_.through.size() < before + kMaxLinkedMounts) CoverTarget(link);
    }
  }

  void CoverProgram(const std::string& bin, const Project& project) {
    const std::string directory = fs::path(RealPathOf(bin)).parent_path();
    if (!CanBeProject(directory) || project.IsSystem(directory)) return;
    MountThrough* const mount = CoverProject(directory);
    if (mount != nullptr && mount->layer.empty()) mount->layer = "program";
  }

  void CoverView(const std::string& directory) {
    MountThrough* const mount =
        CanBeProject(directory) ? CoverProject(directory, FindForeignFiles(directory)) : nullptr;
    if (mount == nullptr) return;
    mount->layer = kViewLayer;
    plan_.view = mount->path;
  }

  // Shows the absolute paths in a list such as "/a:/b".
  void ShowList(const std::string& list) {
    for (const std::string& path : std::vector<std::string>(absl::StrSplit(list, ':'))) {
      if (path.starts_with("/")) ShowPath(path, true);
    }
  }

  // Lets the node change a directory of the user's, wherever it lies. False if it cannot.
  bool Cover(const std::string& path, MountThrough::How how) {
    std::error_code error;
    const std::string real = fs::canonical(path, error).string();
    if (error || real == "/" || !fs::is_directory(real, error) || HasMountBelow(real)) return false;
    ShowPath(path, false);
    Replace(real, how);
    return true;
  }

  // Whatever packages have put into the private directories. A directory that is not root's is a daemon's.
  void ShowPackages() {
    const bool is_pack = Exists(kPackMark);
    for (const DaemonDirectory& directory : RuntimeDirectories()) daemon_directories_[directory.path] = directory;
    for (const PrivateDirectory& directory : plan_.private_directories) {
      if (directory.shown == Shown::kAll || directory.path == kRuntimeFiles) continue;
      std::error_code error;
      for (const auto& entry : fs::directory_iterator(directory.path, error)) {
        const std::string path = entry.path().string();
        struct stat status;
        if (lstat(path.c_str(), &status) != 0 || IsShown(path)) continue;
        if (!is_pack && RememberedPackages().contains(path)) status = RememberedPackages()[path];
        const bool is_daemons = is_pack ? fs::is_empty(path, error) : status.st_uid != 0 || status.st_gid != 0;
        if (S_ISDIR(status.st_mode) && (is_daemons || directory.path != kPackageFiles)) {
          const mode_t mode = status.st_mode & 07777;
          daemon_directories_[path] = {path, mode, status.st_uid, status.st_gid};
        } else if (directory.path == kPackageFiles) {
          Add(path, status, MountThrough::How::kReadOnlyDirectory);
        }
      }
    }
  }

  MountPlan Finish() {
    auto by_path = [](const MountThrough& a, const MountThrough& b) { return a.path < b.path; };
    std::sort(plan_.through.begin(), plan_.through.end(), by_path);
    for (MountThrough& each : plan_.through) {
      if (each.layer.empty()) each.layer = DigestOf(each.path).Hex();
    }
    plan_.daemon_directories.clear();
    for (auto& [path, directory] : daemon_directories_) plan_.daemon_directories.push_back(std::move(directory));
    return std::move(plan_);
  }

 private:
  void Replace(const std::string& path, MountThrough::How how) {
    const auto is_this = [&](const MountThrough& through) { return through.path == path; };
    const bool was_shown = std::erase_if(plan_.through, is_this) > 0;
    plan_.through.push_back({path, how, "", was_shown});
  }

  // As Cover, for a directory with a mount below it.
  bool CoverInParts(const std::string& path) {
    const std::string real = RealPathOf(path);
    if (!CanBeProject(real) || !IsDirectory(real)) return false;
    ShowPath(path, false);
    SplitDirectory split = SplitAtMounts(real);
    for (const std::string& file : split.read_only) Replace(file, MountThrough::How::kReadOnlyFile);
    for (const std::string& directory : split.overlaid) {
      Replace(directory, MountThrough::How::kCopyOnWrite);
      plan_.through.back().is_project = true;
    }
    Replace(real, MountThrough::How::kCopyOnWrite);
    plan_.through.back().is_copy = true;
    plan_.through.back().foreign_files = std::move(split.copied);
    return true;
  }

  // Lets a node change the data that a link of the project leads to. A link to a program needs no overlay.
  void CoverTarget(const fs::path& link) {
    const std::string real = RealPathOf(link);
    const auto has_it = [&](const MountThrough& mount) { return mount.is_project && IsAtOrBelow(real, mount.path); };
    struct stat status;
    if (stat(real.c_str(), &status) != 0 || std::ranges::any_of(plan_.through, has_it)) return;
    std::error_code ignored;
    ShowPath(link.parent_path() / fs::read_symlink(link, ignored), true);
    const bool is_data = S_ISDIR(status.st_mode) || (S_ISREG(status.st_mode) && (status.st_mode & S_IXUSR) == 0);
    const std::string directory = S_ISDIR(status.st_mode) ? real : fs::path(real).parent_path().string();
    if (!is_data || access(real.c_str(), W_OK) != 0 || !CanBeProject(directory)) return;
    if (Project().IsSystem(directory) || !Cover(directory, MountThrough::How::kCopyOnWrite)) return;
    plan_.through.back().is_project = S_ISDIR(status.st_mode);
  }

  void ShowEntry(const std::string& path, bool is_argument) {
    for (const PrivateDirectory& directory : plan_.private_directories) {
      if (!IsBelow(path, directory.path)) continue;
      std::error_code error;
      const bool shown = directory.shown == Shown::kAll ||
                         (directory.shown == Shown::kFiles && fs::is_regular_file(path, error));
      std::string entry = path.substr(0, path.find('/', directory.path.size() + 1));
      struct stat status;
      if ((is_argument && !shown) || IsBelow(path + "/", kNodeDirectory) || lstat(entry.c_str(), &status) != 0) return;
      return Add(entry, status, MountThrough::How::kCopyOnWrite);
    }
  }

  // An entry of a private directory; `how` is for a directory.
  void Add(const std::string& entry, const struct stat& status, MountThrough::How how) {
    if (IsShown(entry)) return;
    MountThrough through{entry, MountThrough::How::kReadOnlyFile, "", true};
    if (S_ISDIR(status.st_mode)) through.how = how;
    if (through.how == MountThrough::How::kCopyOnWrite && HasMountBelow(entry))
      through.how = MountThrough::How::kReadOnlyDirectory;
    if (S_ISLNK(status.st_mode)) {
      std::error_code error;
      through.how = MountThrough::How::kSymlink;
      through.symlink_target = fs::read_symlink(entry, error).string();
      if (error) return;
    }
    plan_.through.push_back(std::move(through));
  }

  bool IsShown(const std::string& path) const {
    return std::any_of(plan_.through.begin(), plan_.through.end(),
                       [&](const MountThrough& through) { return through.path == path; });
  }

  MountPlan plan_;
  std::map<std::string, DaemonDirectory> daemon_directories_;
};

// Jest keeps its compiled files in the temporary directory, under the user's id in base 36. Without them, each start
// takes about twice as long. Returns an empty path for another project, and for another user's directory.
std::string JestCacheOf(fs::path project, const decltype(Program::env)& env, uint32_t user) {
  for (; !Exists(project / "node_modules/jest"); project = project.parent_path()) {
    if (!project.has_relative_path()) return "";
  }
  const auto temporary = std::ranges::find_if(env, [](const auto& variable) { return variable.first == "TMPDIR"; });
  char id[8] = {};
  std::to_chars(id, std::end(id), user, 36);
  const std::string cache = absl::StrCat(temporary == env.end() ? "/tmp" : temporary->second, "/jest_", id);
  struct stat status;
  return lstat(cache.c_str(), &status) == 0 && status.st_uid == geteuid() ? cache : "";
}

}  // namespace

absl::Span<const PrivateDirectory> PrivateDirectories() { return kPrivateDirectories; }

void RememberPackageOwners() {
  for (const std::string& name : ListDirectory(std::string(kPackageFiles)).value_or(std::vector<std::string>())) {
    const std::string path = absl::StrCat(std::string(kPackageFiles), "/", name);
    lstat(path.c_str(), &RememberedPackages()[path]);
  }
}

std::string PlaceOnVolume(const PrivateDirectory& directory) {
  std::string place(directory.path.substr(1));
  std::replace(place.begin(), place.end(), '/', '-');
  return place;
}

std::string CopyOfIndex(std::string_view path) {
  const auto* found = std::find(std::begin(kIndexes), std::end(kIndexes), path);
  return found == std::end(kIndexes) ? "" : absl::StrCat(kIndexCopies, "/", found - std::begin(kIndexes));
}

bool IsCacheVariable(std::string_view name) { return name.find("CACHE") != std::string_view::npos; }

bool IsIndex(std::string_view path) { return !CopyOfIndex(path).empty(); }

const MountPlan& PlanMounts(const Program& program, bool network, const std::optional<UserCommand>& command,
                            const Relocation& relocation, const ProjectView& view) {
  const auto [bin, args, env, interpreter] = relocation.ToReal(program);
  using Strings = std::vector<std::string>;
  using Key = std::tuple<std::string, Strings, Strings, bool, std::string, Strings, ProjectView, uint64_t>;
  static std::map<Key, MountPlan> plans;
  const std::string directory = command.has_value() ? relocation.ToReal(command->directory) : "";
  const std::vector<std::string> hidden = command.has_value() ? command->hidden : view.hidden;
  const auto [plan, is_new] =
      plans.try_emplace(Key(bin, args, interpreter, network, directory, hidden, view, RootInode()));
  if (!is_new) return plan->second;
  MountPlanner planner;
  if (network) planner.ShowPath("/etc/resolv.conf", false);  // often a link into /run
  planner.ShowPath(bin, false);
  if (!interpreter.empty()) planner.ShowPath(interpreter[0], false);
  for (const std::string& arg : program.is_script() ? WordsOfScript(args[1]) : args) {
    size_t value = arg.find('=') + 1;  // 0 without one: the argument itself
    for (const std::string& list : {arg, arg.substr(value)}) {
      if (list.starts_with("/")) planner.ShowList(list);
    }
  }
  if (command.has_value()) {
    for (const auto& [name, value] : env) {
      planner.ShowList(value);
      const bool is_written = name == "HOME" || IsCacheVariable(name) || name == "CARGO_TARGET_DIR";
      if (!is_written || !value.starts_with('/') || planner.Cover(value, MountThrough::How::kCopyOnWrite)) continue;
      planner.Cover(value + "/.cache", MountThrough::How::kCopyOnWrite);
    }
    planner.Cover(JestCacheOf(directory, env, relocation.ShownUser()), MountThrough::How::kCopyOnWrite);
  }
  const Project project(relocation.ToReal(view.root));
  if (CanBeProject(project.root())) planner.CoverProject(project.root());
  const std::string start = relocation.ToReal(view.directory);
  if (!start.empty() || program.is_script()) {
    for (const auto& [name, value] : env) planner.ShowList(value);
  }
  if (!start.empty()) planner.CoverView(start);
  if (command.has_value()) {
    planner.CoverProject(directory, FindForeignFiles(directory));
  } else if (!Project(start).Contains(RealPathOf(bin)) || !CanBeProject(start)) {
    planner.CoverProgram(bin, project);
  }
  planner.PrepareProject();
  for (const std::string& path : hidden) planner.Cover(relocation.ToReal(path), MountThrough::How::kEmpty);
  planner.ShowPackages();
  return plan->second = planner.Finish();
}

}  // namespace gyre
