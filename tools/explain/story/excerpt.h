// Selects the part of a journal that helps to debug a failure. A story's diagram shows only the messages that prove the
// anomaly, but the bug is often in a nearby message. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/explain/story/evidence.h"
#include "tools/explain/story/story.h"

namespace gyre {

struct ExcerptMessage {
  uint32_t number = 0;   // in the journal's index
  uint64_t repeats = 0;  // later messages that differ only in their ids
};

// Each list is sorted by time.
struct Excerpt {
  Instant from;
  Instant to;
  std::vector<ExcerptMessage> messages;
  std::vector<uint32_t> events;  // of the index: starts, deaths, findings
  std::vector<uint32_t> lines;   // of the evidence's log
};

// Selects messages that mention the story's keys or elements, rare and lost messages, and messages near its moments.
// Empty if there is no trace, or if the nodes exchange packets, whose contents are opaque.
Excerpt ExcerptOf(const Story& story, const Evidence& evidence);

}  // namespace gyre
