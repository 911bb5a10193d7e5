// StubPlan: everything that the stub needs, worked out by the caller. Plain values.
#pragma once

#include <linux/filter.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/container.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/tracee/processors.h"

namespace gyre {

// The files of a container (sim/host/start/image_files.h).
struct ImagePlan {
  // A Mount whose source, if it has one, has been looked at.
  struct Part {
    Mount mount;
    bool is_directory = true;
    int shared = -1;           // its place among the volumes that others have, too,
    bool is_made = false;      // and whether it is there already
    std::string lower = {};    // the directory below an overlay
    bool is_fresh = false;     // it lies in a directory that each start finds empty
    std::string upper = {};    // kFiles: the place for changes, and
    std::string work = {};
    std::string options = {};  // of the overlay
  };
  std::string root;       // the image's files
  std::string options;    // of the overlay over them
  std::vector<Part> parts;
  std::string_view init;  // the first program, which every container has at kInitInContainer
};

// It outlives the fork. Pointers borrow from the caller's strings.
struct StubPlan {
  MountPlan mounts;
  bool user_namespace = false;
  bool mount_namespace = false;
  bool pid_namespace = false;
  bool network_namespace = false;
  bool uts_namespace = false;
  std::string host_name;
  bool shifted = false;
  uint64_t memory_bytes = 0;
  bool has_volume = false;  // the node's files are there already
  std::string node_directory;     // the node's own,
  std::string working_directory;  // in which the program begins, unless it is a user's command
  std::string first_open_port;    // below it only root may listen; empty: all may, everywhere
  std::string tmpfs_options;
  std::vector<ProcessorFile> processor_files;
  std::string uid_map;
  std::string gid_map;
  std::vector<std::string> hidden_directories;  // by private directory: its place in the hidden file system
  std::vector<std::string> index_copies;        // by index (CopyOfIndex)
  std::vector<std::string> upper_directories;   // by entry of mounts.through
  std::vector<std::string> work_directories;
  std::vector<std::string> overlay_options;
  std::optional<ImagePlan> image;  // instead of this machine's files
  const char* bin = nullptr;
  std::vector<char*> argv;  // ends in nullptr, as envp
  std::vector<char*> envp;
  const sock_filter* filter = nullptr;
  size_t filter_length = 0;
};

// Where a container's root directory lies until the stub moves into it, and the layers that take its changes.
inline constexpr char kImageRoot[] = "/proc/root";
inline constexpr char kImageUpper[] = "/proc/upper";
// Shared volumes follow the stub's other descriptors.
inline constexpr int kMostSharedVolumes = 64;
inline constexpr char kImageWork[] = "/proc/work";
inline constexpr char kImageEmpty[] = "/proc/empty";

// Where the mount plan builds what the program sees, before /proc is mounted over it.
inline constexpr char kHiddenDirectory[] = "/proc";

}  // namespace gyre
