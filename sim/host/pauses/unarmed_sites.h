// UnarmedSites: the places in one address space that a later window of the schedule `brief` may arm. A server has
// thousands, and a window wakes only a few. A copy describes a forked child. One thread: the tracer.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "sim/host/pauses/pause_windows.h"

namespace gyre {

class UnarmedSites {
 public:
  void Add(uint64_t site, uint64_t address);
  // Removes the addresses whose site may have become armed since the last call, or all of them. Returns them sorted.
  std::vector<uint64_t> Take(const PauseWindows& windows, bool takes_all);

 private:
  absl::flat_hash_map<uint64_t, std::vector<uint64_t>> addresses_;  // by site
  std::optional<size_t> seen_;                                      // of PauseWindows::woken
};

}  // namespace gyre
