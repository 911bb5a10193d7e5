// The seccomp program that each process of a node runs under: which of its calls stop, by the table (call_table.h).
#pragma once

#include <linux/filter.h>

#include <cstdint>
#include <vector>

namespace gyre {

struct FilterOptions {
  uint32_t watched_writes = 0;  // writes to descriptor n stop, for each bit n: a program that adds only that
  bool watch_memory = false;    // what may fail for lack of memory stops too
  bool virtual_pids = false;    // calls that take or return ids stop too: there is no pid namespace
  bool file_changes = false;    // calls that change or sync files stop too: faults strike them
  bool file_reads = false;      // the same of calls that read files
  bool closing = false;         // calls that close descriptors stop too (closing.h)
  bool owners = false;          // the node is a user's command: calls that name users and unsupported calls stop too
  bool is_container = false;  // calls that take a user id stop, to detect a machine with too few ids
  bool published = false;       // calls that return a socket's addresses stop too: the node sees published ports
};
std::vector<sock_filter> MakeFilter(const FilterOptions& options);
// Whether a command stops at this call if gyre does not support it, so that a report can name the call.
bool IsReported(uint64_t nr);
// The program under which every call stops; and whether a call would stop under the other.
std::vector<sock_filter> MakeTracingFilter();
bool IsWatched(uint64_t nr, const uint64_t* args, const FilterOptions& options);

}  // namespace gyre
