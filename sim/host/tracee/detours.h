// Detours: how far the handler (calls/handled_calls.cc) has been put into one address space.
#pragma once

#include <cstdint>
#include <vector>

#include "absl/container/flat_hash_map.h"

namespace gyre {

struct Detours {
  // A page for detours that jumps can reach: there is one beside the libraries, and one beside the program.
  struct Island {
    uint64_t address = 0;
    uint64_t used = 0;  // bytes; it is mapped once there are any
  };

  bool has_handler = false;
  uint32_t stops = 0;                               // that the handler might have spared
  absl::flat_hash_map<uint64_t, uint32_t> stops_at;  // of them, by the address of the call; looked up only
  std::vector<Island> islands;
};

}  // namespace gyre
