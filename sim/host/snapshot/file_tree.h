// FileTree: the files that a node has changed in its private file systems, and the unlinked files that it still uses.
// A restore writes them over the file systems of a new sandbox.
#pragma once

#include <sys/stat.h>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/host/snapshot/byte_store.h"
#include "sim/host/snapshot/inside.h"
#include "sim/host/tracee/node_state.h"
#include "sim/host/tracee/renumbering.h"

namespace gyre::snapshot {

using NamesAndInodes = std::vector<std::pair<std::string, uint64_t>>;

struct SavedFile {
  std::string path;
  struct stat status = {};
  bool is_written = false;  // false: a new sandbox or another node provides the file, and only its numbers change
  StoredRanges content = {};
  std::string link_target = {};
  std::string first_name = {};  // for a hard link: the path of an earlier name
  std::vector<std::pair<std::string, std::string>> attributes = {};
  NamesAndInodes listing = {};
  // For a directory of the user's project: its names on this machine. Names that appear there later are not removed.
  std::optional<NamesAndInodes> lower_listing = {};
  int seals = 0;                // for a memfd
  bool is_only_mapped = false;  // no file descriptor refers to it, so its content is read from mappings
  std::set<uint64_t> read_pages = {};
};

// The state that all nodes of a snapshot add to.
struct SharedContent {
  ByteStore bytes;
  std::set<FileId> files = {};  // a file on a shared volume is saved by the first node that can write to it
};

class FileTree {
 public:
  FileTree(const NodeState& node, SharedContent& shared) : node_(node), shared_(shared) {}

  // `places` are the mount points of the node's private file systems.
  void Save(std::vector<std::string> places, const Inside& inside);
  // Empty if no saved name leads to the file.
  std::string PathOf(const FileId& id) const;
  // `file` is -1 if the file is only mapped. `path` is its last name.
  void SaveUnlinked(int file, const struct stat& status, const std::string& path, const Inside& inside);
  // nullptr if the file has a name.
  SavedFile* FindUnlinked(const FileId& id);

  void Write(const Inside& inside) const;
  // Returns an O_PATH file descriptor for each unlinked file.
  std::map<FileId, ScopedFd> CreateUnlinked(const Inside& inside) const;
  // Sets owners, modes, times and the order of listings. REQUIRES: no node creates another file.
  void Finish(Renumbering* numbers, const Inside& inside) const;

 private:
  struct Place {
    uint64_t device = 0;
    bool is_overlay = false;
    bool is_writable = false;
  };
  // `lower` is the path on this machine that the overlay shows at `path`; empty if that file cannot change.
  void Walk(const std::string& path, const std::string& lower, const Place& place, const Inside& inside);
  std::string LowerOf(const std::string& place) const;
  void Create(const SavedFile& file, const std::string& path, Attempt& attempt) const;
  void Fill(const SavedFile& file, int descriptor, Attempt& attempt) const;

  const NodeState& node_;
  SharedContent& shared_;
  std::vector<SavedFile> files_;  // each directory comes before its entries
  std::set<std::string> places_;
  std::map<FileId, std::string> paths_;
  std::map<FileId, SavedFile> unlinked_;
};

}  // namespace gyre::snapshot
