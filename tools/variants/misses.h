// Detects the parts of a scenario that a run has missed. Such a run can pass although the bug is still there.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/run/run.h"

namespace gyre {

// The indexes of the saved operations that had succeeded, and are not among the ids in `successes`. In a long script,
// single operations fail at random. There, the first operation after a fault stands for all until the next fault.
std::set<size_t> MissedOperations(const RunConfig& config, const std::vector<uint64_t>& successes);

struct MissedRestart {
  std::string node;
  Instant at;
};

// A user's test may ignore connection errors, so its exit status does not show whether it reached a restarted node.
class RestartWatch {
 public:
  // Keeps an earlier listener. The watch must outlive the run.
  void Listen(RunSurroundings* surroundings);
  // A node that has refused connections since its first restart, and has accepted none.
  std::optional<MissedRestart> Missed() const;

 private:
  struct Node {
    std::string name;
    std::optional<Instant> restart;
    bool has_refused = false;
    bool has_accepted = false;
  };
  void Record(const JournalRecord& record);

  std::map<NodeId, Node> nodes_;
};

}  // namespace gyre
