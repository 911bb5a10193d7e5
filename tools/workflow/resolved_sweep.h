// ResolvedSweep: the test of a sweep, with the seeds that it runs and the version that it compares with. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/resolve/old_version.h"
#include "tools/search/sweep/resolved_test.h"
#include "tools/search/sweep/sweep_options.h"

namespace gyre {

// The last seed of a sweep that has only a time budget.
inline constexpr uint64_t kLastOfEndlessSweep = 1'000'000'000;

struct ResolvedSweep {
  ResolvedTest test;
  SweepOptions options;           // `seeds` is set
  std::optional<OldVersion> old;  // of --against
  bool resumes = false;           // it starts where the last sweep of the same program ended
  std::vector<std::string> notes;
  bool stops_at_assumptions = true;  // they count for `options.stop_after`
};

// Runs --prepare, reads the test's files, and runs its setups. Errors are one sentence.
absl::StatusOr<ResolvedSweep> ResolveSweep(const TestSpec& spec, SweepOptions options);

}  // namespace gyre
