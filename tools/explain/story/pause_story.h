// Why a user's command failed, in terms of threads that were late: the facts, their form in a stored run, and their
// words. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/host/host.h"
#include "tools/explain/story/story.h"

namespace gyre {

inline constexpr char kPausesFile[] = "pauses.json";

struct PauseCause {
  enum class Kind : uint8_t {
    kPauses,         // the run passes without them
    kRandomNumbers,  // it fails without any pause, and other seeds pass without any
    kPlainOrder,     // seeds pass only with pauses
    kAlways,         // no seed passed
  };
  Kind kind = Kind::kPauses;
  uint64_t seeds = 0;               // that were tried, for kAlways
  bool is_smallest = false;         // no pause can go, and none can be shorter
  std::vector<ThreadEvent> events;  // the pauses, and what threads did around them
};

Json ToJson(const PauseCause& cause);
// An error is a clause.
absl::StatusOr<PauseCause> PauseCauseFromJson(const Json& json);

// Files below `directory`, the command's, are named from there. Both texts are safe for a terminal.
std::string PauseSentence(const PauseCause& cause, const std::string& directory);
// A line for each of the few things that threads did: thread, line of source, function, deed. Indented.
std::string PauseTable(const PauseCause& cause, const std::string& directory);

// Makes the sentence the story's reason, and the table its moments.
void AddPauses(const PauseCause& cause, const std::string& directory, Story* story);

}  // namespace gyre
