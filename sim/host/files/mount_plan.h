// What a node sees of the caller's files, worked out before anything is forked. Plain values, one thread.
//
// The directories in which programs keep what changes (PrivateDirectories) are the node's own, and none of the
// machine's files is there: a daemon finds the directory that its package has made for it, with its owner, and empty.
// Exceptions are top-level entries that hold the program or, where that cannot be a daemon's data, a path named in its
// arguments; and what packages keep in /var/lib. The project and the program's directory are copy-on-write. All else
// is the caller's file system, read-only, and needs no mention here.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/types/span.h"
#include "sim/host/files/foreign_files.h"
#include "sim/host/files/runtime_directories.h"
#include "sim/host/tracee/relocation.h"
#include "sim/nodes/node_spec.h"

namespace gyre {

// A directory of which each node has its own, on its volume.
struct PrivateDirectory {
  // The machine's entries that a node finds there if its arguments name them. The program itself is always there.
  enum class Shown : uint8_t { kNone, kFiles, kAll };

  std::string_view path;
  mode_t mode = 0755;
  bool in_memory = false;  // a power failure leaves nothing of it, but for the node's working directory
  Shown shown = Shown::kNone;
};
absl::Span<const PrivateDirectory> PrivateDirectories();
// Call this before entering a user namespace. There, root's directories in /var/lib look like those of daemons.
void RememberPackageOwners();
// The inode limit of each tmpfs that a node can write to. The default would follow the machine's memory.
inline constexpr uint64_t kVolumeInodes = 1 << 20;
// Where it is on the volume: "var-lib".
std::string PlaceOnVolume(const PrivateDirectory& directory);

struct MountThrough {
  enum class How : uint8_t {
    kCopyOnWrite,   // a directory: overlayfs
    kEmpty,         // a directory: one on the volume covers it
    kReadOnlyDirectory,
    kReadOnlyFile,  // a regular file (or a socket, a device, ...): a bind mount
    kSymlink,       // made again; what it points to is an entry of its own
  };
  std::string path;  // absolute
  How how = How::kCopyOnWrite;
  std::string symlink_target;
  bool in_private_directory = false;  // its mount point has to be made
  std::vector<ForeignFile> foreign_files = {};
  bool is_project = false;  // its files have virtual times (project_files.h)
  std::string layer = {};   // names its directories on the volume, also after an upgrade
  bool is_copy = false;     // it has an empty lower layer, and only `foreign_files` (split_directory.h)
  std::vector<std::string> python_directories = {};  // project_scan.h
};

// The layer of ProjectView::directory. Its overlay is mounted on the volume, with this name, so it outlives a restart.
inline constexpr char kViewLayer[] = "view";
// The directory on the volume that has the node's changes.
inline std::string UpperOf(const std::string& layer) { return layer + "-upper"; }

struct MountPlan {
  std::string view;  // the path of kViewLayer; empty: there is none, or no overlay is possible
  // Those that exist on this machine and are directories of their own.
  std::vector<PrivateDirectory> private_directories;
  std::vector<DaemonDirectory> daemon_directories;  // sorted by path
  std::vector<MountThrough> through;  // sorted by path, without repetition
  std::vector<std::string> indexes;   // those that exist (IsIndex)
};

// Whether the file is an index of other files, such as the loader's list of libraries. All that its content decides is
// which of them a program opens. Installing a package makes it longer, and programs map it into memory, where the next
// mappings come to lie beside it; so a node sees a copy whose size is always the same.
bool IsIndex(std::string_view path);
// Where the node's mount namespace has that copy; "" if the file is no index. It is not mounted over the
// file, since Linux removes such a mount when the file is replaced.
std::string CopyOfIndex(std::string_view path);
// The directory of the copies. Every Linux has it, and it is empty.
inline constexpr char kIndexCopies[] = "/proc/tty/ldisc";

// In a container: a link to the /proc directory of its program, which sim/init keeps current.
inline constexpr char kProgramLink[] = "/dev/.gyre-program";

// Reads the file system, once for each program: nodes and their later starts find the same. Arguments name paths as
// "/a", "--x=/a" and "-Dx=/a:/b". `network`: the node is in the machine's network.
// A user's command also finds what its variables name, and can write to its directory and its home.
// The plan has the real paths of moved directories.
const MountPlan& PlanMounts(const Program& program, bool network = false,
                            const std::optional<UserCommand>& command = {}, const Relocation& relocation = {},
                            const ProjectView& project = {});

// Whether the environment variable names a directory without which a compiler fails, as GOCACHE does.
bool IsCacheVariable(std::string_view name);

// Exists while gyre runs in the root directory of a pack, where all files belong to the caller.
inline constexpr char kPackMark[] = "/run/gyre-pack";

}  // namespace gyre
