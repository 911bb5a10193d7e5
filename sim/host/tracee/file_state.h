// The state behind the virtual numbers and times of a node's files. Plain data; files/private_files.h has the rules.
// Times are nanoseconds since 1970, and virtual unless noted.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "sim/base/scoped_fd.h"
#include "sim/host/clock/virtual_clock.h"

namespace gyre {

struct FileTimes {
  int64_t born = 0;                 // when a node first saw the file
  int64_t changed = 0;              // the last change of its content, as far as a node has looked
  int64_t written = kNever;         // a write since then
  int64_t status_changed = kNever;  // ctime, if the file has changed in this run
  int64_t real_change = kNever;     // the kernel's mtime that stands for `changed`, if gyre could not replace it
};

// Decides the modification time of a file from the user's project (files/project_files.h).
enum class FileRole : uint8_t { kUnknown, kSource, kBuildOutput, kInstalledModule, kData, kSharedMemory };

// A file whose inode number is virtual.
struct PrivateFile {
  uint64_t number = 0;
  FileTimes times;
  FileRole role = FileRole::kUnknown;
  bool is_machines = false;                                   // at the last look, no node had changed the file
  std::optional<int64_t> first_size;                          // that stat reports while `is_machines` holds
  std::optional<int64_t> listing_salt;                        // of the hash that orders a directory; 0: the plain order
  std::map<std::pair<int, int>, std::string> socket_options;  // that the kernel has not been given; by level and name
};

// Separates the timestamps that the kernel sets from virtual ones. All containers of a run use one FileClock, because
// they can share files.
struct FileClock {
  int64_t real_start = 0;                      // by the machine's clock: the kernel's timestamps are not earlier
  int64_t project_time = kNever;               // the modification time of the project's files; kNever: there are none
  absl::flat_hash_set<int64_t> virtual_times;  // that files were given, unless far in the future; looked up only
  // The times of files on shared volumes, by device and inode; looked up only.
  absl::flat_hash_map<std::pair<uint64_t, uint64_t>, FileTimes> shared_times;
};

struct FileOwner {
  uint32_t user = 0;
  uint32_t group = 0;

  bool operator==(const FileOwner& other) const = default;
};

// A mount of a volume that other mounts show too.
struct SharedMount {
  uint64_t device = 0;
  std::string target;                // absolute path in the container
  std::string path;                  // relative path of the mounted file or directory in the volume
  const ScopedFd* volume = nullptr;  // a writable mount of the whole volume; borrowed
};

// One struct linux_dirent64: its fixed part is inode, offset, length and type.
struct DirectoryEntry {
  uint64_t inode = 0;
  int64_t offset = 0;
  std::string rest;  // from the length on
};

// A directory as it was when a program began to read it (calls/listing.cc).
struct Listing {
  std::vector<DirectoryEntry> entries;  // sorted by name
  int64_t end = 0;                      // the kernel's file position after the last entry
};

}  // namespace gyre
