// SpareReplays: replays that run ahead in the background and wait shortly before the debugger's position. A move
// backward then continues one of them, instead of starting at the beginning of the run. One thread.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>

#include "tools/debug/replay_process.h"

namespace gyre::debug {

class SpareReplays {
 public:
  // `config` is borrowed. `digest` is the recorded one.
  SpareReplays(const RunConfig* config, std::string digest);

  // Returns a replay that has not yet reached `segment`: a spare one if possible, otherwise a new one. Returns nullptr
  // if the user interrupts the wait.
  std::unique_ptr<ReplayProcess> TakeBefore(uint64_t segment, const Waiter& wait);
  // Call it when a replay stands at `segment`.
  void Refill(uint64_t segment);

 private:
  struct Spare {
    std::unique_ptr<ReplayProcess> replay;
    uint64_t segment = 0;
  };

  const RunConfig& config_;
  const std::string digest_;
  const int64_t available_bytes_;  // of memory, before the first replay
  int64_t replay_bytes_ = 0;       // an estimate
  std::deque<Spare> spares_;       // the oldest first
};

}  // namespace gyre::debug
