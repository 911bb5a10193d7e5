// ResolvedTest: a TestSpec whose files have been read and whose setups have run. It gives the run of any seed. A drawn
// option has the same effect as a typed one. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/resolve/test_spec.h"
#include "tools/search/sweep/variation.h"

namespace gyre {

class ResolvedTest {
 public:
  // Does not run --prepare. Errors are one sentence.
  static absl::StatusOr<ResolvedTest> Of(const TestSpec& spec);

  const TestSpec& spec() const { return spec_; }
  // One sentence for each option that has no effect.
  const std::vector<std::string>& notes() const { return notes_; }
  // The part of a run that does not depend on its seed.
  const RunConfig& config() const { return config_; }
  void SetConfig(RunConfig config);
  const VariationOptions& variation() const { return variation_; }
  // Whether a varied seed draws anything. Otherwise it does the same as the plain seed.
  bool varies() const { return variation_.swarm || !ranges_.empty() || !choices_.empty(); }

  // Fails if an option rejects an end of its range of --vary.
  absl::Status CheckRanges() const;
  // The options that a varied seed draws. --swarm then turns some of them off.
  Settings DrawnAt(uint64_t seed) const;
  // REQUIRES: CheckRanges has passed, if the seed is a varied one.
  RunConfig At(Seed seed) const;
  // The faults that nobody asked for and that the varied seed draws, as they would be typed: "--p-loss 0.05".
  std::string UnaskedFaults(uint64_t seed) const;

 private:
  ResolvedTest() = default;
  DrawSeeds SeedsOf(uint64_t seed) const;
  absl::StatusOr<RunConfig> ConfigWith(const Settings& drawn) const;

  TestSpec spec_;
  std::vector<std::string> given_;
  std::vector<std::string> notes_;
  RunConfig config_;
  bool is_as_defined_ = true;  // SetConfig has changed no option
  VariationOptions variation_;
  std::vector<OptionRange> ranges_;
  std::vector<OptionChoice> choices_;
};

}  // namespace gyre
