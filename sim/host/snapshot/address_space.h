// AddressSpace: the mappings of one process, and the pages that differ from their files. A restore copies the pages and
// never maps the snapshot, because MADV_DONTNEED must still give zeros.
#pragma once

#include <sys/prctl.h>

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/host/snapshot/open_files.h"
#include "sim/host/snapshot/remote_calls.h"
#include "sim/host/snapshot/shared_segments.h"

namespace gyre::snapshot {

// The file descriptors that every process has during a restore. All are above those of the program.
struct LentFiles {
  size_t Of(FileIndex file) const { return first + file; }

  size_t first = 0;
  size_t store = 0;     // of the ByteStore
  size_t last_pid = 0;  // /proc/sys/kernel/ns_last_pid
};

// Unmaps all of a new process but the work area, and moves its vDSO out of the way.
void EmptyAddressSpace(pid_t pid, CallBatch* batch);

class AddressSpace {
 public:
  // REQUIRES: the work area is not mapped.
  void ReadLayout(pid_t pid, OpenFiles& files, Attempt& attempt);
  // REQUIRES: the files are saved, and the work area is mapped.
  void SavePages(pid_t pid, RemoteThread& leader, FileTree& tree, SharedSegments& segments, ByteStore& bytes,
                 Attempt& attempt);

  // REQUIRES: the process descends from one that ran EmptyAddressSpace.
  void Restore(pid_t pid, const LentFiles& lent, const ByteStore& bytes, Renumbering* numbers, Attempt& attempt) const;
  std::optional<FileIndex> FileAt(uint64_t address) const;

 private:
  struct Region : Mapping {
    std::set<std::string> flags = {};  // VmFlags of smaps
    uint64_t protection_key = 0;
    bool has_own_pages = false;
    bool has_swapped_pages = false;
    std::optional<FileIndex> file = {};
    StoredRanges pages = {};
    std::vector<uint64_t> guard_pages = {};

    uint64_t size() const { return end - start; }
  };
  class PageReader;
  void AskProtectionKeys(RemoteThread& leader, Attempt& attempt);
  static void Map(const Region& region, const LentFiles& lent, CallBatch* batch);

  std::vector<Region> regions_;
  std::set<uint64_t> protection_keys_;  // from pkey_alloc; V8 has one
  prctl_mm_map bounds_ = {};
  std::string auxiliary_vector_;
  FileIndex program_ = 0;
};

}  // namespace gyre::snapshot
