// PythonLines: samples which of the user's lines a Python thread runs after each pause point, so that other seeds can
// pause there. Sampling has no effect on the run. One thread: the tracer.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/host/source/source_finder.h"
#include "sim/host/tracee/node_state.h"
#include "sim/host/tracee/pause_points.h"

namespace gyre {

// Each `count` is the number of bytecodes that the thread's process has run.
class PythonLines {
 public:
  explicit PythonLines(const NodeState& node) : finder_(node.config->sources, ProjectOf(*node.spec)) {}

  // Starts to sample the thread, which is at a pause point.
  void Start(const Thread& thread, int64_t count);
  // Returns the samples since Start.
  std::vector<PassedLine> Stop();

  // The count at which the thread should stop for Sample, or kNever.
  int64_t NextSample(const Thread& thread) const;
  void Sample(const Thread& thread, int64_t count);

 private:
  void PlanSample(int64_t count);

  SourceFinder finder_;
  // In order of appearance, because a hash of the path would make a seed depend on the directory.
  std::map<std::pair<std::string, int64_t>, uint64_t> line_ids_;
  std::map<uint32_t, int64_t> samples_by_thread_;
  int64_t samples_ = 0;

  uint32_t thread_ = 0;
  int64_t start_ = 0;
  int64_t next_sample_ = kNever;
  std::vector<PassedLine> lines_;
};

}  // namespace gyre
