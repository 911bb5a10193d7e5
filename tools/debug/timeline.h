// Timeline: the debugger's position in a run. It moves forward by continuing a replay, and backward by starting a new
// one. One thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/debug/replay_process.h"
#include "tools/debug/run_map.h"
#include "tools/debug/spare_replays.h"

namespace gyre::debug {

// A move that fails or is interrupted leaves the position unchanged. "Out of range" means that the timeline has no
// more instructions in that direction.
class Timeline {
 public:
  // `config` and `map` are borrowed. `digest` is the recorded one.
  Timeline(const RunConfig* config, const RunMap* map, std::string digest, Waiter wait)
      : map_(*map), wait_(std::move(wait)), spares_(config, std::move(digest)) {}

  const Stop& stop() const { return stop_; }

  absl::Status GoTo(const Position& position);
  // Goes to the entry point of the first process that runs the program, as in RunMap::StartOf.
  absl::Status GoToStart(const std::string& program);
  // `request` is a kRun without a target. At the end of the run, the error's message has the run's result.
  absl::Status RunForward(Request request);
  absl::Status RunBackward(const Conditions& conditions);
  absl::Status StepBackward(const ThreadId& thread, const Conditions& conditions);

  // Answers a request that does not move. The reply is empty if the position cannot be reached.
  Reply Inspect(Request request);

 private:
  // Sends a request that moves, to another replay if `start` is not ahead of the current one. The request
  // observes the run from `start` on.
  absl::StatusOr<Reply> Move(Request request, const Position& start);
  absl::Status Arrive(absl::StatusOr<Reply> reply);
  absl::Status RecordTrail(const ThreadId& thread, const Conditions& conditions);
  std::vector<Position> AnchorsBefore(const ThreadId& thread) const;

  const RunMap& map_;
  const Waiter wait_;
  SpareReplays spares_;
  bool is_slow_ = false;  // some move has taken noticeable time

  Stop stop_;
  std::unique_ptr<ReplayProcess> replay_;
  Position replay_position_;
  bool is_replay_here_ = false;  // otherwise it is at a later position

  // The instructions just before stop_, and how to record the ones before them.
  struct Recorded {
    ThreadId thread;
    std::vector<Watchpoint> watchpoints;
    std::vector<Stop> stops;
    Position retry;
    bool retry_enters_call = false;
    StackCopy stack;
  };
  std::optional<Recorded> trail_;
};

}  // namespace gyre::debug
