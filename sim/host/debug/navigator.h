// Navigator: moves one replay forward as a debugger in another process requests (requests.h). The whole simulation
// is paused between two requests. One thread: the tracer.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/host/debug/channel.h"
#include "sim/host/debug/execution.h"
#include "sim/host/debug/requests.h"
#include "sim/host/debug/trail.h"

namespace gyre::debug {

class Navigator final : public Execution {
 public:
  // Waits for the first request. The pointers are borrowed. A kRun ends soon after `*interrupted` becomes non-zero.
  // `now` returns the virtual time in ns. The process exits when the channel closes.
  Navigator(Channel* channel, const volatile int* interrupted, std::function<int64_t()> now);

  // Answers the current request, when the run is over.
  void ReportEnd(std::string result);

 private:
  struct WatchedValue {
    Watchpoint watchpoint;
    std::optional<uint64_t> value;  // nullopt: not readable so far
  };
  struct ProcessFacts {
    std::string program;
    std::optional<std::vector<uint64_t>> breakpoints;
  };

  bool BeginSegment() override;
  Needs NextNeeds() override;
  void OnBoundary(const Boundary& boundary) override;
  void EndSegment(std::optional<int> status) override;

  ProcessFacts& Facts();
  const std::vector<uint64_t>& Breakpoints();
  bool IsRequestedThread() const { return thread_id() == request_.thread; }
  bool IsTraced() const { return trail_.has_value() && has_passed_anchor_ && IsRequestedThread(); }
  bool WantsInterruption();
  bool HasStepped(const Boundary& boundary) const;
  std::optional<WatchedRange> HitWatchpoint(const Boundary& boundary);
  Stop StopHere(Stop::Reason reason) const;
  void NoteHit(Stop stop);

  // Replies, and serves requests until one of them moves the replay.
  void StandAt(Stop stop);
  void AwaitMove();
  void BeginMove();
  Reply Inspect(const Request& request);
  std::pair<NodeState*, Thread*> Find(const ThreadId& id, bool any_of_process) const;

  Channel& channel_;
  const volatile int* const interrupted_;
  const std::function<int64_t()> now_;
  std::map<ThreadId::Process, ProcessFacts> processes_;
  bool maps_code_ = false;  // the current segment begins with a call that may do so

  // The state of the current request.
  Request request_;
  Reply reply_;
  Follower target_;
  Follower anchor_;
  bool has_passed_anchor_ = false;
  std::optional<Trail> trail_;
  std::vector<WatchedValue> watched_;
  uint64_t step_start_ = 0;                         // the instruction pointer of the thread that steps
  size_t hit_moves_ = 0;                            // the last hit is a prefix of here(), until its segment ends
  std::map<pid_t, std::vector<Mapping>> mappings_;  // while the replay stands
};

}  // namespace gyre::debug
