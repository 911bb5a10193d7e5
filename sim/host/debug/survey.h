// Survey: replays a run once, and indexes its positions by time, message and process exit. One thread: the tracer.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/history/journal.h"
#include "sim/host/debug/execution.h"

namespace gyre::debug {

// A position and the thread that runs there.
struct Place {
  auto Fields() { return std::tie(position, thread, time); }
  bool exists() const { return position.segment != 0; }

  Position position = {};
  ThreadId thread = {};
  int64_t time = 0;  // virtual, in ns
};

// Consecutive segments of one thread in one step.
struct Stretch {
  uint64_t first = 0;
  uint64_t last = 0;
  bool is_fatal = false;  // the thread is gone after the last segment
  ThreadId thread;
  uint32_t program = 0;  // an index into RunIndex::programs
  int64_t time = 0;
};

// The delivery of a message, or of a packet with data.
struct Delivery {
  auto Fields() { return std::tie(id, from, to, time, next_segment, text, sent); }

  uint64_t id = 0;
  uint32_t from = 0;  // an index into RunIndex::endpoints; the nodes come first
  uint32_t to = 0;
  int64_t time = 0;
  uint64_t next_segment = 0;
  std::string text = {};  // the start of its content
  Place sent = {};        // just after the system call that wrote it; none if the sender is not a program
};

struct ProcessExit {
  auto Fields() { return std::tie(place, pid, parent_pid, has_failed, is_crash); }

  Place place = {};  // at the exit call, or at the fatal signal
  int pid = 0;       // as the node sees it
  int parent_pid = 0;
  bool has_failed = false;
  bool is_crash = false;
};

struct RunIndex {
  auto Fields() { return std::tie(endpoints, programs, stretches, deliveries, exits, last_writes); }

  std::vector<std::string> endpoints;
  std::vector<std::string> programs;  // as in ThreadInfo; the init of a container has an empty name
  std::vector<Stretch> stretches;
  std::vector<Delivery> deliveries;
  std::vector<ProcessExit> exits;
  std::vector<Place> last_writes;  // of each step that has written anything
};

class Survey final : public Execution {
 public:
  // `now` returns the virtual time in ns.
  explicit Survey(std::function<int64_t()> now) : now_(std::move(now)) {}

  // Must get each record of the running simulation's journal.
  void Record(const JournalRecord& record);
  RunIndex TakeIndex() { return std::move(index_); }

 private:
  // The bytes that a process has written to one file descriptor in the current step.
  struct Stream {
    std::string bytes;
    size_t matched = 0;                            // bytes that belong to earlier messages
    std::vector<std::pair<size_t, Place>> writes;  // the end of each write in `bytes`
  };
  struct NodeOutput {
    int64_t step = -1;
    std::map<std::pair<uint32_t, int>, Stream> streams;  // by address space and file descriptor
    Place last_write;
  };

  bool BeginSegment() override;
  Needs NextNeeds() override { return {.calls = true}; }
  void OnBoundary(const Boundary& boundary) override;
  void EndSegment(std::optional<int> status) override;

  Place PlaceHere() const { return {here(), thread_id(), now_()}; }
  void AddExit(Place place, bool has_failed, bool is_crash);
  Place FindWrite(uint32_t sender, std::string_view content, bool is_packet);

  const std::function<int64_t()> now_;
  RunIndex index_;
  std::map<ThreadId::Process, uint32_t> programs_;
  std::map<uint32_t, NodeOutput> outputs_;   // by node
  std::map<uint64_t, Delivery> in_flight_;   // by id
  std::map<pid_t, uint64_t> trapped_calls_;  // the registers no longer name a call that gyre has answered
  std::map<pid_t, Place> last_signals_;
};

}  // namespace gyre::debug
