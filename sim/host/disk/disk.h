// Disk: what faults do to the files of a node, through all of its incarnations. One thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/base/json.h"
#include "sim/host/disk/change_log.h"
#include "sim/host/disk/power_failure.h"
#include "sim/host/tracee/host_config.h"
#include "sim/nodes/node.h"

namespace gyre {

// What a sync takes while the disk is slow.
inline constexpr int64_t kSlowSync = 200'000'000;

class Disk {
 public:
  // `index`: the node's place in the list.
  Disk(const HostConfig& config, uint32_t index) : config_(config), index_(index), log_(config.disk_model) {}

  ChangeLog& log() { return log_; }
  void Rebind(const Renumbering& numbers) {
    log_.Rebind(numbers);
    for (Listener& listener : unheard_) listener.pid = Renumbered(numbers.threads, listener.pid);
  }

  // The crash points of an incarnation begin anew, and so do the errors that it has met.
  void Restart() {
    CloseAll();
    crash_ = Crash();
    has_failed_ = false;
    unheard_.clear();
  }
  // No program of the node runs any more.
  void CloseAll() {
    for (const FilePtr& file : log_.EmptiedFiles()) log_.Close(file);
  }
  void CrashAt(const Crash& crash) { crash_ = crash; }
  bool loses_power() const { return crash_.loses_power; }
  // Counts a change or sync that is about to be made. True: the node ends before it.
  bool ReachesCrash(std::string change);
  const CrashSites& crash_sites() const { return crash_sites_; }

  void SetFault(DiskFault fault) { fault_ = fault; }
  DiskFault fault() const { return fault_; }
  // A call has got an error.
  void Failed() { has_failed_ = true; }
  // A file is not what the program wrote, or will not be after a power failure: for all incarnations to come.
  void Damaged() { is_damaged_ = true; }
  // Whether the program may end because of it, which is then no mistake of its own.
  bool has_struck() const { return has_failed_ || is_damaged_; }
  // Whether a fault that strikes once strikes now.
  bool Strikes(DiskFault fault);

  // A sync of a file has failed: all that have it open hear of it, each at its next sync.
  struct Listener {
    pid_t pid;
    int fd;
  };
  void TellAll(std::vector<Listener> listeners) { unheard_ = std::move(listeners); }
  bool has_listeners() const { return !unheard_.empty(); }
  // Whether the descriptor has yet to hear of it. From now on it has.
  bool Hears(pid_t pid, int fd);

  bool maps_read_only = false;  // the node has mapped a file shared that it may make writable (mprotect)

  // As CutPower of power_failure.h; `now` is in L.
  PowerLoss LosePower(int64_t now);

 private:
  const HostConfig& config_;
  const uint32_t index_;
  ChangeLog log_;
  Crash crash_;
  CrashSites crash_sites_;
  std::string last_change_;
  DiskFault fault_ = DiskFault::kNone;
  bool has_failed_ = false;
  bool is_damaged_ = false;
  std::vector<Listener> unheard_;
  uint64_t failures_ = 0;  // of power, so far
};

// Flips one bit of a file below the directory, chosen by `chance`. Returns where, as the facts of a finding; nothing if
// there is no file with content.
std::optional<Json> FlipBit(const std::string& directory, uint64_t chance);

}  // namespace gyre
