// Renumbering: maps the kernel's numbers in a snapshot to those in a restored copy (snapshot/snapshot.h). Each class
// that keeps such numbers has a method Rebind.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

namespace gyre {

using FileId = std::pair<uint64_t, uint64_t>;  // device and inode

inline FileId FileIdOf(const struct stat& status) { return {status.st_dev, status.st_ino}; }

// With xino=on, overlayfs puts a lower layer's number into the high bits. Such an inode is the same in every mount.
inline bool IsLowerInode(uint64_t inode) { return inode >> 48 != 0; }

template <typename Key>
Key Renumbered(const std::map<Key, Key>& numbers, const Key& old) {
  const auto found = numbers.find(old);
  return found == numbers.end() ? old : found->second;
}

// Replaces the keys of a sorted map.
template <typename Key, typename Value>
void RenumberKeys(const std::map<Key, Key>& numbers, std::map<Key, Value>* map) {
  for (auto& [key, value] : std::exchange(*map, {})) map->emplace(Renumbered(numbers, key), std::move(value));
}

struct Renumbering {
  // Returns nullopt if the file was deleted before the snapshot. Its number may belong to another file now.
  std::optional<FileId> File(const FileId& old) const {
    if (const auto file = files.find(old); file != files.end()) return file->second;
    const auto device = devices.find(old.first);
    if (device == devices.end()) return old;
    return IsLowerInode(old.second) ? std::optional(FileId(device->second, old.second)) : std::nullopt;
  }

  std::map<pid_t, pid_t> threads;
  std::map<uint64_t, uint64_t> devices;  // of the file systems that the nodes' sandboxes mount
  std::map<FileId, FileId> files;        // as stat and getdents report them
  std::map<FileId, FileId> mapped;       // as /proc/PID/maps reports them, for shared mappings
  std::map<uint64_t, uint64_t> streams;  // inodes of pipes and sockets
  std::map<uint64_t, uint64_t> cookies;  // SO_COOKIE
};

}  // namespace gyre
