// The requests of a debugger to a replay (navigator.h), and the replies. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "sim/host/debug/position.h"

namespace gyre::debug {

// A range of code in memory, or a breakpoint, whose range is one byte.
struct CodeRange {
  auto Fields() { return std::tie(start, end, offset, path); }
  bool operator==(const CodeRange& other) const = default;

  uint64_t start = 0;
  uint64_t end = 0;
  uint64_t offset = 0;  // in the file
  std::string path;     // empty: generated code
};

struct Watchpoint {
  bool operator==(const Watchpoint& other) const = default;

  WatchedRange range;
  ThreadId owner;  // any thread of the watched process
};

struct Conditions {
  auto Fields() { return std::tie(program, breakpoints, watchpoints); }

  std::string program;  // as in ThreadInfo; the breakpoints apply to every process that runs it
  std::vector<CodeRange> breakpoints;
  std::vector<Watchpoint> watchpoints;
};

// A copy of the top of a stack.
struct StackCopy {
  auto Fields() { return std::tie(address, bytes); }

  uint64_t address = 0;
  std::string bytes;
};

struct Request {
  enum class Kind : uint8_t {
    // These move forward. REQUIRES: `target` and `anchor` are in a later segment than the replay, or at its end.
    kGo,           // to `target`
    kRun,          // until a condition holds, `thread` has made its step, or `target` is reached, if there is one
    kFindLastHit,  // to `target`, noting the last position before it at which a condition held
    kTrail,        // to `target`, recording the last instructions that `thread` ran after `anchor`
    // These inspect the process of `thread`, or all processes.
    kRegisters,
    kMemory,
    kConstantMemory,  // fails for writable memory
    kStack,
    kImage,
    kThreads,
    kStacksAsText,
  };
  auto Fields() {
    return std::tie(kind, thread, conditions, target, steps, is_alone, first_segment, anchor, enters_call, stack,
                    address, size);
  }

  Kind kind = Kind::kGo;
  ThreadId thread = {};
  Conditions conditions = {};
  Position target = {};

  bool steps = false;
  bool is_alone = false;       // only `thread` may cause a stop
  uint64_t first_segment = 0;  // breakpoints are ignored before it
  Position anchor = {};
  bool enters_call = false;  // a call at `anchor` is known to lead to `target`
  StackCopy stack = {};      // of `thread` at `target`
  uint64_t address = 0;
  uint64_t size = 0;
};

struct Stop {
  enum class Reason : uint8_t { kArrived, kBreakpoint, kWatchpoint, kInterrupted, kRunEnded };
  auto Fields() { return std::tie(reason, position, thread, time, registers, watched, signal); }

  Reason reason = Reason::kArrived;
  Position position = {};
  ThreadId thread = {};
  int64_t time = 0;            // virtual, in ns
  std::string registers = {};  // as of ReadDescribedRegisters
  WatchedRange watched = {};   // with kWatchpoint
  int signal = 0;              // that the thread is about to receive
};

struct ThreadInfo {
  auto Fields() { return std::tie(id, node, name, program, pid, is_gyres); }

  ThreadId id;
  std::string node;
  std::string name;
  std::string program;    // the path of the executable, after the digest of its image if it has one
  int pid = 0;            // as the node sees it
  bool is_gyres = false;  // the init of a container
};

struct Library {
  auto Fields() { return std::tie(path, link_map, base, dynamic); }

  std::string path;
  uint64_t link_map = 0;
  uint64_t base = 0;
  uint64_t dynamic = 0;
};

// All that gdb needs to load the symbols of a process. Paths are the node's.
struct ProcessImage {
  auto Fields() { return std::tie(program, executable, root, auxiliary_vector, entry, loader, code, libraries); }

  std::string program;
  std::string executable;
  std::string root;  // the node's root directory, for as long as the replay stays at this position
  std::string auxiliary_vector;
  uint64_t entry = 0;
  std::string loader;  // the path of the dynamic loader; empty: none
  std::vector<CodeRange> code;
  std::vector<Library> libraries;
};

struct Reply {
  auto Fields() { return std::tie(stop, earlier, retry, retry_enters_call, is_lost, bytes, stack, threads, image); }

  Stop stop = {};
  // kFindLastHit: the hit, if any. kTrail: consecutive instructions, of which the last comes just before the target.
  std::vector<Stop> earlier = {};
  // kTrail: an anchor from which the instructions before `earlier` can be recorded, if one is known.
  Position retry = {};
  bool retry_enters_call = false;
  bool is_lost = false;    // the replay did not pass through the requested position
  std::string bytes = {};  // memory, registers or text; after kRunEnded, a sentence about the run's result
  StackCopy stack = {};
  std::vector<ThreadInfo> threads = {};
  ProcessImage image = {};
};

}  // namespace gyre::debug
