// Execution: runs each segment (position.h) with breakpoints, watchpoints and single steps that the scheduler never
// sees. A subclass says what it needs, and is called between instructions. One thread: the tracer.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/host/debug/position.h"
#include "sim/host/threads/thread_driver.h"

namespace gyre::debug {

ThreadId IdOf(const NodeState& node, const Thread& thread);

// The boundaries at which the running thread must stop next.
struct Needs {
  bool steps = false;
  bool calls = false;  // after each system call
  std::vector<uint64_t> breaks = {};
  std::vector<WatchedRange> watches = {};  // at most kWatchRegisters, without repetition
};

// A stop between two instructions. Any boundary may come, and not only those that were needed.
struct Boundary {
  Registers regs = {};
  std::array<uint8_t, 16> code = {};  // at the instruction pointer
  bool is_start = false;              // of the segment
  bool is_step = false;
  bool follows_call = false;
  // The program's instruction at the instruction pointer runs next in this segment. False inside a system call, and
  // where gyre has a breakpoint of its own.
  bool is_arrival = false;
  std::vector<WatchedRange> accessed = {};
};

// Follower: recognizes a position by the boundaries of its segment.
class Follower {
 public:
  explicit Follower(Position target = {}) : target_(std::move(target)) {}

  const Position& target() const { return target_; }
  void AddNeeds(uint64_t segment, Needs* needs) const;
  // Returns true if the boundary is the target.
  bool Reaches(uint64_t segment, const Boundary& boundary);

 private:
  Position target_;
  size_t next_ = 0;     // the index of the current move
  uint64_t count_ = 0;  // of its steps or calls so far
};

class Execution : public ThreadDriver {
 public:
  bool Run(const Resumption& resumption, int* status) final;

 protected:
  // Returns false if the segment needs no boundaries.
  virtual bool BeginSegment() = 0;
  virtual Needs NextNeeds() = 0;
  virtual void OnBoundary(const Boundary& boundary) = 0;
  // `status` is as of waitpid(2); nullopt if the thread did not stop by itself.
  virtual void EndSegment(std::optional<int> status) = 0;

  const Position& here() const { return here_; }
  NodeState& node() const { return resumption_->node; }
  Thread& thread() const { return resumption_->thread; }
  const ThreadId& thread_id() const { return id_; }

 private:
  enum class Event : uint8_t { kHidden, kBoundary, kBoundaryAndEnd, kEnd };

  bool RunSegment(bool is_observed, int* status);
  int RequestFor(const Needs& needs) const;
  bool RunOnce(int request, int signal, const Needs& needs, int* status);
  Event Classify(int request, const Needs& needs, int status);
  Event ClassifyTrap(int request, const Needs& needs);
  void ReadStart();
  void ReadBoundary();
  void SetWatches(const std::vector<WatchedRange>& watches);

  const Resumption* resumption_ = nullptr;
  ThreadId id_;
  Position here_;
  Boundary last_;
  bool is_in_call_ = false;
  std::vector<uint64_t> inserted_;  // during the last resumption
  std::map<pid_t, std::pair<ThreadId, std::vector<WatchedRange>>> watches_;
};

}  // namespace gyre::debug
