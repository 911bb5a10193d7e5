// RunMap: where the failure, the operations and the messages of a run are, as positions. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/host/debug/survey.h"
#include "tools/debug/replay_process.h"

namespace gyre::debug {

// An entry of the history: an invocation, or a completion.
struct HistoryPlace {
  auto Fields() { return std::tie(text, place); }

  std::string text;
  Place place;  // where a node receives the request, or writes the response; none if that never happens
};

struct RunMap {
  auto Fields() { return std::tie(index, history, failure, failure_text, digest, error); }

  // The last place of the node at or before `time`, or of any node.
  Place PlaceAt(int64_t time, std::optional<uint32_t> node) const;
  // The first place of a program, or of any program of the user's if `program` is empty.
  Place StartOf(const std::string& program) const;
  Place EndOf(const std::string& program) const;
  // The messages that the node got last before the segment. They all arrived at the same time.
  std::vector<const Delivery*> LastDeliveries(uint32_t node, uint64_t segment) const;
  // The thread's `count`-th segment before `segment`, or its first one if it has fewer. 0 if it has none.
  uint64_t EarlierSegment(const ThreadId& thread, uint64_t segment, uint64_t count) const;
  // The next failure or crash of the program, after `position`.
  Position NextFailure(const std::string& program, const Position& position) const;

  RunIndex index;
  std::vector<HistoryPlace> history;
  Place failure;
  std::string failure_text;  // describes the place: "where n1 responds to the read of c3"
  std::string digest;
  std::string error;
};

// Replays the run once, in a child process.
absl::StatusOr<RunMap> MakeRunMap(const RunConfig& config);

}  // namespace gyre::debug
