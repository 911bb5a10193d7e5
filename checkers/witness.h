// Members of witnesses that several checkers write, so that all name operations alike.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/check_options.h"
#include "sim/base/json.h"
#include "sim/history/op.h"

namespace gyre {

// An entry of a history as Maelstrom prints it in results: {index, time, type, process, f, value, ...}, with
// type and f as keywords.
Json ToJson(const Op& op);

// The node that the operation's client talks to, or "" where the nodes are not known.
std::string_view NodeOf(const Op& op, const CheckOptions& options);

// The name of the process's client in messages, "c7", or "" where the clients are not known.
std::string ClientOf(ProcessId process, const CheckOptions& options);

// The positions of both halves: [4, 9], or [4].
Json Positions(const History& history, uint32_t i);

// The members of witnesses that name operations, in the order in which a reader wants them: a position, the positions
// of both halves, or a list of such. Members by other names are values, or name one of these again.
inline constexpr std::string_view kOperationMembers[] = {"op",        "add",      "known",  "last-present",
                                                         "last-look", "missed-by", "read",   "writer",
                                                         "ops",       "operations", "cycle", "premises",
                                                         "observed"};

struct NamedOperation {
  std::string_view member;  // of kOperationMembers
  int64_t position = 0;     // of one half, the invocation if the witness has both; perhaps of no history
};
// Each operation once.
std::vector<NamedOperation> OperationsOf(const Json& witness);

// A value in a sentence: its JSON, cut off where it is long, but not within a character.
std::string Quoted(const Json& value, size_t most_bytes = 200);

// Whether an operation ended since its key did not exist.
bool SaysAbsent(const Op& end);
// Whether one of the two is a string that spells the other.
bool ChangedToOrFromText(const Json& sent, const Json& received);
// Whether a node made a string of `sent`, or its JSON library another float64.
bool WasChanged(const Json& sent, const Json& received);

}  // namespace gyre
