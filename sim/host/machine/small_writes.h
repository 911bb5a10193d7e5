// SmallWrites: applies Nagle's algorithm to the TCP connections within a node. One thread: the tracer.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/host/machine/machine_draws.h"
#include "sim/host/tracee/call.h"

namespace gyre {

class SmallWrites {
 public:
  // `draws` is borrowed.
  explicit SmallWrites(MachineDraws* draws) : draws_(*draws) {}

  // Both ignore any other call.
  void NoteWrite(Call& call);
  // A result replaces the call's handler.
  std::optional<Outcome> ShortenRead(Call& call);

 private:
  // One direction of a connection.
  struct Flow {
    uint32_t writes = 0;
    bool is_answered = false;  // the receiver has written after it got data
  };
  using Ports = std::pair<uint16_t, uint16_t>;  // of the sender and the receiver

  MachineDraws& draws_;
  std::map<Ports, Flow> flows_;
  std::map<Ports, std::vector<uint64_t>> holdable_;  // the sizes of the latest writes that Linux could hold back
};

}  // namespace gyre
