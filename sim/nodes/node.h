// Node: anything that takes messages and sends messages in virtual time. Process nodes (sim/host), services and
// in-memory test nodes implement it. Values in, values out: a node never calls back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/types/span.h"
#include "sim/base/json.h"
#include "sim/base/time.h"
#include "sim/history/packet.h"
#include "sim/nodes/machine.h"

namespace gyre {

// How a node's life ended.
struct NodeDeath {
  bool by_signal = false;
  int code = 0;               // exit status or signal number
  bool by_request = false;    // killed by Kill, not by itself
  bool by_fault = false;      // at the point that CrashAt named
  bool disk_failed = false;   // it ended by itself, after a fault of its disk had struck it
};

// The work inside a step, for the run's budget (sim/loop/work_budget.h).
struct StepWork {
  uint64_t calls = 0;  // system calls
  Duration spin_time;  // by which polls, yields and clock reads advanced the node's clock
  std::string place;   // of a busy thread, in words; only now and then, because reading a stack is slow
};

struct StepResult {
  // The complete lines the node wrote, in order, without their newlines, exactly as written: validated by
  // the simulation, not here. All of them leave at `output_at`.
  std::vector<std::string> lines;
  // What its sockets sent to other nodes, in order. They leave with the lines.
  std::vector<Packet> packets;
  LocalInstant output_at;             // when the step ends: also the earliest instant of the next input
  // When the node wants to run again if nothing comes: its earliest deadline, or, if it was cut off by
  // `until`, the instant it had reached. Max() for never.
  LocalInstant wake_at = LocalInstant::Max();
  LocalInstant reached;               // the node's own time at the end of the step, which may be after output_at
  std::string log;                    // what it wrote to stderr, raw
  std::string assertions;             // what it wrote to the file of an SDK (assertions.h), raw
  std::vector<std::string> sanitizer_reports;  // the text of each, wherever the runtime wrote it
  std::vector<std::string> test_reports;    // with the death of a user's command: the JUnit XML files that it wrote
  std::vector<std::string> fault_requests;  // the arguments of each `gyre-fault` command that it ran
  bool ends_runner_start = false;           // the tests of a user's command begin in the next step
  StepWork work;
  std::optional<NodeDeath> death;
  std::vector<NodeFinding> findings;
  // The run cannot go on deterministically (the step's wall limit was reached): why, as the facts of a finding.
  std::optional<Json> stuck;
};

// How far a node has come with its input and output.
struct NodeProgress {
  uint64_t lines_read = 0;      // of its stdin
  uint64_t lines_unread = 0;
  LocalInstant last_read;       // when it read a line
  LocalInstant unread_since;    // from when on lines have been left unread, if there are any
  uint64_t empty_polls = 0;     // how often it asked for input, of any kind, and there was none
  bool sleeps = false;          // its first thread
  std::string spinning_thread;  // of a server, in a loop that only a signal could end, with no timer to send one
  bool listens = false;         // on a TCP port that other nodes can reach
  std::string unfinished_line;  // the beginning of what it wrote to stdout since its last newline
};

// A node's life is Start, Steps and a Kill, and then perhaps a Start again, as another incarnation. Nothing happens in
// it between two steps: who does not step it has paused it, and the next Step goes on at its `now`
// (sim/loop/servers.h).
class Node {
 public:
  virtual ~Node() = default;

  // Starts the program at `now`. It first runs in the first Step. An error is the user's or the machine's
  // (no such program); the program's own misbehaviour comes from Step.
  // REQUIRES: the first incarnation finds nothing; a later one comes after the end of the one before.
  virtual absl::Status Start(LocalInstant now, uint32_t incarnation, Files files) = 0;

  // Runs the node from `now` until it is quiescent or its own time reaches `until`. Each line of `inbox` has
  // no newline. REQUIRES: started, alive, now >= the last output_at.
  virtual StepResult Step(LocalInstant now, absl::Span<const std::string> inbox, LocalInstant until) = 0;

  // Packets have arrived: the node's kernel takes them, and returns what it answers at once (accept, refuse, reset,
  // took). This is the only way in for packets, and no step, as no program runs: a node that is busy or paused still
  // accepts connections and buffers data. A Step follows as soon as the node may make one. `now` may be before the
  // last output_at. REQUIRES: started, alive.
  // A node without sockets declines all.
  virtual std::vector<Packet> Receive(LocalInstant /*now*/, std::vector<Packet> packets) {
    std::vector<Packet> answers;
    for (const Packet& packet : packets) {
      if (Packet answer; Decline(packet, &answer)) answers.push_back(std::move(answer));
    }
    return answers;
  }

  // What it has done since it started. Nothing, if it has ended.
  virtual NodeProgress progress() const { return {}; }

  // Ends the node at once. Idempotent. Whatever it wrote since its last step is in the result, and as packets what its
  // kernel sends when it closes the sockets of a dead program: for each connection fin, or reset if there was unread
  // data. A node that dies in a step has them in that step's result. The simulation then answers for its machine.
  virtual StepResult Kill(LocalInstant now) = 0;

  // The target of faults. A wrapper returns the machine of the node that it wraps. A service returns nullptr, because
  // faults never target it.
  virtual Machine* machine() = 0;
};

}  // namespace gyre
