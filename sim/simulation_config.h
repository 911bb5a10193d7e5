// What a simulation is given beside its nodes and its workload, for all of its parts: what decides the run, and what
// the run borrows. Plain values.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json.h"
#include "sim/base/time.h"
#include "sim/faults/nemesis.h"
#include "sim/history/journal.h"
#include "sim/history/message.h"
#include "sim/net/decisions.h"
#include "sim/net/network.h"
#include "sim/node_spec.h"

namespace gyre {

struct SimulationConfig {
  uint64_t seed = 0;
  std::vector<std::string> nodes;              // names of the servers under test, in order
  std::vector<std::string> asked;              // those that the workload's clients ask; empty: all
  // Clients that are programs, then services. They get no init. Clients start with the main phase, and may end by
  // themselves; no fault befalls a service.
  std::vector<NodeSpec> others;
  uint32_t concurrency = 1;                    // client threads
  NetworkConfig network;
  uint64_t max_messages = 10'000'000;
  uint64_t max_events_at_one_instant = 1'000'000;
  size_t max_line_bytes = 16u << 20;
  Duration init_timeout = Seconds(10);
  // Time after the setup in which a program may still say that it is setting something up: the main phase begins when
  // one has reported that it is complete (sim/assertions.h), or after this time.
  Duration setup_report;
  Duration client_timeout = Seconds(600);      // after the workload's end, for clients that are programs to exit
  Duration recovery = Seconds(10);             // virtual pause before the final phase
  // By time; applied while the main phase lasts. All is healed before the final phase.
  std::vector<Fault> faults;
};

// A request of the workload's setup, sent by the harness to each named node after init; its reply must have
// type `expect`. All that wait for no other are sent at once; the setup ends when all are answered. A node whose init
// is among them gets none before.
struct SetupRequest {
  std::string node;
  Json body;
  std::string expect;
  std::vector<size_t> after = {};  // places in the setup of requests that must have been answered before
};

// Client operations' and messages' counts, as Maelstrom's net checker wants them.
struct NetCounts {
  uint64_t send = 0;
  uint64_t recv = 0;
  uint64_t messages = 0;  // distinct message ids seen
};
struct NetStats {
  NetCounts all, clients, servers;
};

// Called now and then (by event count, never by time) while the run goes on, for progress lines.
struct Progress {
  Instant now;
  uint64_t operations = 0;
  uint64_t messages = 0;
};

// What the simulation borrows; all must outlive the call. nullptr where optional.
struct SimulationHooks {
  JournalWriter* journal = nullptr;                    // required
  Decisions* decisions = nullptr;                      // required
  std::function<void(const Progress&)> progress;       // optional
  const volatile int* interrupted = nullptr;           // optional: non-zero ends the run
  // Optional: the run ends before its first event after `until`, when `at_until` has returned.
  Instant until = Instant::Max();
  std::function<void()> at_until;
  // Optional: a node's stderr and odd output, for node-logs.
  std::function<void(size_t node, Instant time, std::string_view bytes)> log;
  // Optional: each complete send and receive, for --log-net-send and --log-net-recv.
  std::function<void(bool send, Instant time, const Message& message, const Roster& roster)> net_log;
};

}  // namespace gyre
