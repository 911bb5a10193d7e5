// SiteTables: the line tables and the sampled sites of the binaries that one node maps. One thread: the tracer.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "sim/host/source/line_table.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

class SiteTables {
 public:
  // Both are borrowed.
  SiteTables(NodeState* node, const OwnCode* own) : node_(*node), own_(*own) {}

  // Later forks of this process read each binary only once between them.
  static void ShareWithForks();

  // nullptr if the mapped file cannot have sites. A table lives as long as this process.
  const LineTable* LinesOf(const Process& process, const Mapping& mapping, bool needs_libraries);
  // A sample of the code that `lines` does not cover (sampled_sites.h). It lives as long as this object.
  const LineTable* SampleOf(const Process& process, const LineTable& lines, uint64_t round);

 private:
  NodeState& node_;
  const OwnCode& own_;
  std::map<std::pair<const LineTable*, uint64_t>, LineTable> samples_;  // by round; looked up only
};

}  // namespace gyre
