// ThreadEvent: what a thread did around a pause, and at which line of its source. Plain values.
#pragma once

#include <cstdint>
#include <string>

namespace gyre {

struct SourceLine {
  std::string file = {};  // as the program names it; empty: unknown
  int64_t number = 0;
  std::string function = {};

  bool operator==(const SourceLine& other) const = default;
};

struct ThreadEvent {
  enum class Kind : uint8_t {
    kLate,        // stands still for `span`
    kStalls,      // so does its whole process
    kRuns,
    kWakes,       // from a sleep of `span`
    kTimesOut,    // in a wait of `span`
    kWantsLock,   // has waited so long for the lock of Python's interpreter that it asks for it
    kEnds,        // the last of its process
  };
  bool is_pause() const { return kind == Kind::kLate || kind == Kind::kStalls; }

  Kind kind = Kind::kRuns;
  int64_t time = 0;  // ns of its node's time
  int64_t span = 0;  // ns
  uint32_t thread = 0;  // counted from 0, in the order of births in its node
  std::string name;     // of the thread: that of its program, unless it has set one
  SourceLine line;      // the innermost one of the program's own code, where it has any
  std::string call;     // the system call that it is about to make; empty: none
};

}  // namespace gyre
