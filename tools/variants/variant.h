// Variant: the scenario of a saved failure with another seed, other times or other nodes. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "tools/search/aim.h"
#include "tools/store/saved_failure.h"

namespace gyre {

struct Variant {
  RunConfig config;
  // If either has an entry, the run needs a Follower.
  std::vector<Cue> cues = {};
  std::vector<AimedMessage> messages = {};

  bool needs_follower() const { return !cues.empty() || !messages.empty(); }
};

// Idle time before operations, by their index in the script. A wait also delays all later steps.
using Waits = std::map<size_t, Duration>;

class VariantMaker {
 public:
  // Both are borrowed. For a user's command, this makes a calibration run, as in PauseAimer.
  VariantMaker(const RunConfig* config, const SavedFailure* failure);

  // The same number always gives the same variant. Variant 0 keeps the seed, and only follows the cues.
  Variant Make(uint64_t number);
  // The same, but they share starts if that was asked for.
  std::vector<Variant> MakeAll(const std::vector<uint64_t>& numbers);
  void ShareStarts() { shares_starts_ = true; }
  // All later variants get these waits.
  void set_waits(Waits waits) { waits_ = std::move(waits); }

 private:
  Variant MakeWithoutWaits(uint64_t number);

  const RunConfig& config_;
  const SavedFailure& failure_;
  PauseAimer aimer_;
  Waits waits_;
  bool shares_starts_ = false;
};

}  // namespace gyre
