// SmallWrites: applies Nagle's algorithm to the TCP connections within a node. One thread: the tracer.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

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
    std::optional<int64_t> sent;  // ns; the time of the segment that awaits its acknowledgement
    uint64_t held = 0;            // the bytes that were written after that segment
    bool is_delayed = false;      // the receiver delays its acknowledgements

    void Acknowledge();
    void AdvanceTo(int64_t now);
  };
  using Ports = std::pair<uint16_t, uint16_t>;  // of the sender and the receiver

  MachineDraws& draws_;
  std::map<Ports, Flow> flows_;
  bool has_held_ = false;
};

}  // namespace gyre
