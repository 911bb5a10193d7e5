// CrashTour: chooses the crash sites of one entry of the plan. The sites of all kinds of operation and of periodic
// saves get a turn, however rare they are. A random moment would almost always hit the most frequent write.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/faults/fault_scheduler.h"

namespace gyre {

class CrashTour {
 public:
  // Counts the sites that nodes have reached since the last call, unless the system is still starting or recovering:
  // a node does not return to the sites of its start.
  void Observe(const SystemView& view, bool is_steady);

  // A tour with `only_new` waits for sites that the load so far has not reached.
  void Begin(const std::string& node, bool only_new);
  // A site that this tour has not had. Returns nullopt if none has been seen yet.
  std::optional<std::string> Next(Draw& draw);

 private:
  struct Visits {
    uint64_t all = 0;
    uint64_t steady = 0;
  };

  std::map<std::string, std::map<std::string, Visits>> sites_;  // by node
  std::string node_;
  std::set<std::string> done_;
};

}  // namespace gyre
