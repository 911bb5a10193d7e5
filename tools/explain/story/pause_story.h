// Why a user's command failed, in terms of threads that were paused, in words.
// Pure functions, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/host/host.h"
#include "tools/explain/story/story.h"

namespace gyre {

// Both texts are safe for a terminal.
std::string PauseSentence(const PauseCause& cause);
// A line for each of the few things that threads did: thread, line of source, function, deed. Indented.
std::string PauseTable(const PauseCause& cause);

// Makes the sentence the story's reason, and the table its moments.
void AddPauses(const PauseCause& cause, Story* story);

}  // namespace gyre
