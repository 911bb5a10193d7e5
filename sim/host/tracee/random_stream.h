// RandomStream: the position of a group of processes in their random numbers. The processes of a node share one stream.
// A test command and its descendants have their own, so that removing one command does not change the others. One
// thread: the tracer.
#pragma once

#include <cstdint>

namespace gyre {

struct RandomStream {
  uint64_t key = 0;
  uint64_t getrandom_offset = 0;    // bytes
  uint64_t instruction_offset = 0;  // bytes of RDRAND and AT_RANDOM
  uint64_t files_opened = 0;        // /dev/urandom and /proc/sys/kernel/random/uuid
};

}  // namespace gyre
