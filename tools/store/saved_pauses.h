// SavedPause: a pause at one of the user's lines, described so that it can be found again after an edit.
#pragma once

#include <cstdint>
#include <string>

#include "sim/host/tracee/thread_event.h"

namespace gyre {

inline constexpr size_t kMaxSavedPauses = 64;

struct SavedPause {
  std::string key;  // of its decision
  SourceLine line;
  std::string text;    // of the line
  uint64_t actor = 0;  // as in LineVisit
  uint64_t visit = 0;
  int64_t span = 0;  // ns
};

}  // namespace gyre
