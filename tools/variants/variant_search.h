// Looks for a saved failure in a changed program whose replay no longer shows it. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "tools/store/recorded.h"
#include "tools/variants/calibration.h"
#include "tools/variants/moved_pauses.h"

namespace gyre {

inline constexpr uint64_t kUnmeasuredVariants = 20;
inline constexpr uint64_t kMaxDefaultVariants = 100;

struct VariantSearch {
  // `number` is the position in the search, from 1. It is 0 for a moved pause.
  std::optional<VariantRun> same;       // has the saved failure
  std::optional<VariantRun> different;  // the first one that fails in another way
  std::optional<VariantRun> passing;    // the first one
  PauseSearch pauses;
  uint64_t tried = 0;
  uint64_t passed = 0;
  uint64_t unrepeated = 0;  // failed with a Follower, but not without
  bool is_strong = false;   // a program with the bug would almost certainly have failed
  Duration wait;            // the sum of the waits in the last round of variants
  std::string unreached;    // as in VariantRun, from the last round
  bool is_cut_short = false;
  absl::Status error;  // why a variant could not run
};

struct VariantSearchOptions {
  JobOptions pool;
  std::optional<uint64_t> count;  // nullopt: as many as the calibration calls for
  double wall_seconds = 0;        // of the replay
  Describer describe = nullptr;
  std::function<void(uint64_t runs)> progress = [](uint64_t) {};
};

// `config` is the replay of `recorded`. REQUIRES: recorded.failure.
VariantSearch SearchVariants(const Recorded& recorded, RunConfig config, const VariantSearchOptions& options);

// Whether a different failure of a variant shows that the program is wrong. A suite has other flaky tests, and a
// scenario of a few operations says nothing about availability.
bool IsDecisive(const VariantRun& different);

}  // namespace gyre
