// SharedVolumes: files that several mounts of a run share. Services pass files such as certificates to each other this
// way. Mounts share a named volume, or a path on this machine if one of them can write to it. A mount of a path below
// another mounted path shows a part of the outer mount. The first container that starts creates the volume, and the
// others mount it. One per host; one thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/host/tracee/node_state.h"
#include "sim/nodes/container.h"

namespace gyre {

inline constexpr char kSharedFileName[] = "file";

struct SharedVolume {
  Mount first;                     // the first mount of it, for its kind and its options
  std::string lower;               // the directory or file of this machine that it starts with; empty: it starts empty
  std::optional<FileOwner> owner;  // kFiles: of its files; none: they keep their owners
  int mount_count = 0;
  bool is_writable = false;
  bool is_file = false;  // the volume is a directory that holds a copy of `lower`, named kSharedFileName
  ScopedFd mount;        // invalid until a container has made it
};

// The place from which a mount of a container gets its files.
struct MountSource {
  SharedVolume* volume = nullptr;  // nullptr: no other mount shows them
  std::string path;                // relative to the volume; empty: all of it
  std::optional<FileOwner> owner;  // as in SharedVolume
};

class SharedVolumes {
 public:
  // REQUIRES: SourcesOf has not been called.
  void Add(const Container& container);
  // Adds a container after others have started. Its named volumes and mounted directories are always shared, because a
  // later container may mount them too.
  void AddLater(const Container& container);
  // One for each mount of a container that was added. The volumes live as long as this object.
  std::vector<MountSource> SourcesOf(const Container& container);
  // A path that leads to the files of the mount. Empty unless they are in a volume that a container has made.
  std::string PathOf(const Mount& mount) const;
  // The clock for the files of all containers; nullptr until the first one sets it.
  std::shared_ptr<FileClock>& file_clock() { return file_clock_; }
  // Unmounts all volumes. The next container that starts creates them again.
  void Unmount() {
    for (auto& [key, volume] : volumes_) volume.mount.Reset();
  }

 private:
  using Key = std::pair<Mount::Kind, std::string>;  // with a name or an absolute path

  // The volume of a mount, and the mount's path in it. The key has no name if the mount cannot be shared.
  std::pair<Key, std::string> Locate(const Mount& mount) const;
  void Group();

  std::vector<Container> containers_;
  std::map<std::string, uint64_t> devices_;  // of the mounted files and directories, by canonical path
  std::map<Key, SharedVolume> volumes_;
  bool is_grouped_ = false;
  std::shared_ptr<FileClock> file_clock_;
};

// The volumes of the sources, each once, in the order of their first mounts.
std::vector<SharedVolume*> VolumesOf(const std::vector<MountSource>& sources);
// Notes in the state of a started container which devices are shared, and which show the user's project.
void NoteMounts(NodeState& node, const std::vector<MountSource>& sources);
// When the node must be stepped again, because another container may release a lock or change a watched file without
// sending anything. kNever if the node waits for neither.
int64_t NextLookAtSharedFiles(const NodeState& node);

}  // namespace gyre
