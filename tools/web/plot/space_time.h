// The space-time (Lamport) diagram of a journal as SVG: a line for each node, client and service, time down, an arrow
// for each message, and for each packet between the sockets of nodes. One thread.
#pragma once

#include <cstddef>
#include <string>

#include "absl/status/statusor.h"
#include "sim/base/time.h"
#include "tools/explain/words/findings.h"

namespace gyre {

// Which messages are drawn; times are the journal's.
struct SpaceTimeOptions {
  Instant from;
  Instant to = Instant::Max();
  size_t messages = 2000;  // the first so many that are sent within the times
  Wording wording = {};
};

// A row is a record of the journal, so that bursts can be read and silence takes no room. Packets that repeat earlier
// ones in the picture, like heartbeats, are counted and not drawn. A torn journal is drawn up to there. Errors are the
// reader's for a file that is no journal.
absl::StatusOr<std::string> SpaceTime(const std::string& journal, const SpaceTimeOptions& options);

}  // namespace gyre
