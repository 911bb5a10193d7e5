// StubPlan: everything that the stub needs, worked out by the caller. Plain values.
#pragma once

#include <linux/filter.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/host/files/mount_plan.h"
#include "sim/host/tracee/file_state.h"
#include "sim/host/tracee/processors.h"
#include "sim/host/tracee/resource_limits.h"
#include "sim/nodes/container.h"

namespace gyre {

// The files of a container (sim/host/start/image_files.h).
struct ImagePlan {
  // The files of a mount or of a shared volume, before any program has changed them.
  struct Content {
    enum class Form : uint8_t {
      kDirectory,  // in the container's root file system, with what the image has there
      kOverlay,    // over the directory `lower`
      kMemory,     // a tmpfs
      kCopy,       // of the file `lower`
      kText,       // a file that holds `text`
    };
    Form form = Form::kDirectory;
    std::string lower = {};
    std::string upper = {};  // the overlay's directory for changes
    std::string work = {};
    std::string options = {};  // of the overlay or the tmpfs
    std::string text = {};
    mode_t mode = 0;                      // kText
    std::optional<FileOwner> owner = {};  // none: files keep their owners
    bool is_writable = false;
    bool no_exec = false;                              // kMemory
    std::vector<std::string> python_directories = {};  // kOverlay (files/project_scan.h)
  };
  // A volume that other mounts show too. Its file descriptor is kFirstFree plus its index, if it has been made.
  struct Volume {
    Content content;
    std::string place;  // where the stub mounts it, in the hidden file system
    bool is_made = false;
  };
  struct Part {
    std::string target;
    bool read_only = false;
    bool is_directory = true;
    Content content = {};   // unless it is shared
    int volume = -1;        // the index of its shared volume,
    std::string path = {};  // and its absolute path in there
    bool is_fresh = false;  // it is a tmpfs or is inside a tmpfs, so each start mounts it again
    bool is_bound = false;  // it is stored in the root file system, and still needs a mount
  };
  std::string root;     // the image's files
  std::string options;  // of the overlay over them
  std::vector<Volume> volumes;
  std::vector<Part> parts;
  std::string directory;  // where programs start
  bool read_only = false;
  std::string shm_options;
  timespec file_time = {};                  // the modification time of kCopy and kText
  std::vector<ProcessorFile> cgroup_files;  // empty: the container has no cgroup
  std::string cgroup_options;
  std::vector<std::pair<std::string, std::string>> sysctls;  // path and value
  std::string_view init;  // the first program, which every container has at kInitInContainer
};

// It outlives the fork. Pointers borrow from the caller's strings.
struct StubPlan {
  MountPlan mounts;
  std::vector<MovedDirectory> moved;
  bool user_namespace = false;
  bool mount_namespace = false;
  bool pid_namespace = false;
  bool network_namespace = false;
  bool uts_namespace = false;
  std::string host_name;
  std::string domain_name = "(none)";  // as on a machine that has set none
  bool keeps_capabilities = false;
  bool shifted = false;
  bool has_fault_command = false;
  uint64_t memory_bytes = 0;
  ResourceLimits limits;
  rlimit stack = {};
  bool has_volume = false;        // the node's files already exist
  std::string node_directory;     // the node's own,
  std::string working_directory;  // where the program starts, unless it is a user command
  std::string last_pid;           // the pid before that of the program; empty: that of the stub
  std::string first_open_port;    // only root may listen below it; empty: no restriction
  std::string tmpfs_options;
  std::vector<ProcessorFile> processor_files;
  std::vector<ProcessorFile> interface_files;
  std::string uid_map;
  std::string gid_map;
  std::vector<std::string> hidden_directories;  // by private directory: its place in the hidden file system
  std::vector<std::string> index_copies;        // by index (CopyOfIndex)
  std::vector<std::string> upper_directories;   // by entry of mounts.through
  std::vector<std::string> work_directories;
  std::vector<std::string> overlay_options;
  std::string view_directory;      // where kViewLayer is mounted in the hidden file system
  std::optional<ImagePlan> image;  // instead of this machine's files
  const char* bin = nullptr;
  std::vector<char*> argv;  // ends in nullptr, as envp
  std::vector<char*> envp;
  const sock_filter* filter = nullptr;
  size_t filter_length = 0;
};

// The location of a container's root directory until pivot_root, and of the layers that store its changes.
inline constexpr char kImageRoot[] = "/proc/root";
inline constexpr char kImageUpper[] = "/proc/upper";
// Shared volumes follow the stub's other file descriptors.
inline constexpr int kMostSharedVolumes = 64;
inline constexpr char kImageWork[] = "/proc/work";
inline constexpr char kImageBase[] = "/proc/base";  // the root file system without the mounts in it
inline constexpr char kImageEmpty[] = "/proc/empty";

// Where the mount plan builds what the program sees, before /proc is mounted over it.
inline constexpr char kHiddenDirectory[] = "/proc";

}  // namespace gyre
