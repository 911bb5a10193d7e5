// SeedLimit: keeps a single seed from using up the time of a sweep. The limit is relative to the seeds that have
// finished, so it adapts to the system and to the machine. One thread.
#pragma once

#include <algorithm>

#include "sim/base/concat.h"
#include "tools/search/sweep/outcome.h"

namespace gyre {

class SeedLimit {
 public:
  void Add(double wall_seconds) {
    ++seeds_;
    total_seconds_ += wall_seconds;
  }
  bool IsExceeded(double wall_seconds) const {
    return seeds_ >= kMinSeeds && wall_seconds > std::max(kMinSeconds, kFactor * total_seconds_ / seeds_);
  }

  // Turns the result of a run that was stopped at the limit into an unknown verdict.
  static void MarkStopped(RunSummary* summary) {
    summary->valid = Validity::kUnknown;
    summary->reason = "too-slow";
    summary->failure = {summary->reason};
    summary->text = Concat("stopped after more than ", kFactor, " times the real time of an average seed");
  }

 private:
  static constexpr int kMinSeeds = 10;
  static constexpr int kFactor = 100;  // a long outage costs up to 16 runs, and a seed may run twice
  static constexpr double kMinSeconds = 60;

  double seeds_ = 0;
  double total_seconds_ = 0;
};

}  // namespace gyre
