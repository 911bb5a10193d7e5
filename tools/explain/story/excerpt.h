// Excerpt: the part of a journal that a reader would pick out by hand to understand a failure. The picture of a story
// has only what proves it; the mistake is often in a message beside these. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/explain/story/evidence.h"
#include "tools/explain/story/story.h"

namespace gyre {

struct ExcerptMessage {
  uint32_t number = 0;   // in the journal's index
  uint64_t repeats = 0;  // later ones that differ only in their ids, and that it stands for
};

// Each list is in the order of time.
struct Excerpt {
  Instant from;
  Instant to;
  std::vector<ExcerptMessage> messages;
  std::vector<uint32_t> events;  // of the index: starts, deaths, findings
  std::vector<uint32_t> lines;   // of the evidence's log
};

// Messages that name the story's keys or elements, rare and lost ones, and those near its moments. Empty without an
// index, and for packets, which say too little.
Excerpt ExcerptOf(const Story& story, const Evidence& evidence);

}  // namespace gyre
