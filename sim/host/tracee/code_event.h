// CodeEvent: the stack of a thread at a moment that a report may show. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/host/tracee/thread_event.h"

namespace gyre {

struct CodeFrame {
  enum class Owner : uint8_t { kUser, kLibrary, kRuntime };

  SourceLine line;          // without debug information, it has at most a function
  std::string binary = {};  // the file name; empty for Python and JavaScript
  Owner owner = Owner::kUser;
};

struct CodeEvent {
  enum class Kind : uint8_t {
    kCrash,
    kExit,  // with a status other than 0
    kSend,
    kWrite,       // a change or a sync of a file
    kCrashPoint,  // a fault prevented this write
    kEnd,         // a fault or the end of the run killed the thread
  };

  Kind kind = Kind::kCrash;
  std::string node;
  int64_t time = 0;  // ns of the node's own time, at the start of its step
  std::string program;
  std::string what;               // "SIGSEGV", "fsync(wal)", or the system call in which the thread waits
  std::vector<CodeFrame> frames;  // the innermost first
  uint64_t size = 0;              // of a send, in bytes; 0: unknown
};

}  // namespace gyre
