// Detours: the state of the fast path's installation (calls/handled_calls.cc) in one address space.
#pragma once

#include <cstdint>
#include <vector>

#include "absl/container/flat_hash_map.h"

namespace gyre {

struct Detours {
  // A page for detours, within jump range. One island is next to the libraries, and another next to the program.
  struct Island {
    uint64_t address = 0;
    uint64_t used = 0;  // bytes; the page is mapped on first use
  };

  bool has_handler = false;
  uint32_t stops = 0;                                // that the fast path might have avoided
  absl::flat_hash_map<uint64_t, uint32_t> stops_at;  // the same, by call address; looked up only
  std::vector<Island> islands;
  uint64_t call_instruction = 0;  // the address of a system call instruction in the vDSO
};

}  // namespace gyre
