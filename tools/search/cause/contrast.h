// Contrast: ranks the facts of a failing run by comparing it with other failing and passing runs. Pure functions, any
// thread.
#pragma once

#include <optional>
#include <vector>

#include "tools/search/cause/cause.h"
#include "tools/search/cause/facts.h"

namespace gyre {

// A run that was made for comparison.
struct Peer {
  enum class Group : uint8_t {
    kOtherSeed,
    kMild,     // another seed, with few faults and a reliable network
    kNearest,  // the failing run up to `branch`, and new random numbers from there on
  };
  Group group = Group::kOtherSeed;
  Instant branch;
  bool fails = false;          // in the same way; false means that it passes
  std::vector<Tally> tallies;  // the result of TalliesFor
};

// The tallies of `other` for each trait that `failing` shows, in order.
std::vector<Tally> TalliesFor(const RunFacts& failing, const RunFacts& other);

// The step from passing to failing that fits the nearest runs best, if there is a clear one.
std::optional<TurningPoint> TurningPointOf(const std::vector<Peer>& peers);

struct Suspect {
  const Pattern* pattern = nullptr;
  Fact fact;
  double score = 0;          // roughly the bits of evidence
  Share passing;             // peers with the trait
  Share failing;             // the same, and the failing run itself
  bool stands_out = false;   // the peers alone make the trait remarkable
  bool tells_apart = false;  // weaker: failing peers show the trait clearly more often
  bool is_close = false;     // it belongs to an operation that shows the failure, or lies at the turning point

  // Whether an experiment is the only evidence for the suspect.
  bool is_plain() const { return !is_close && !tells_apart && pattern->proof != Pattern::Proof::kDirect; }
};

// The facts that score high enough to be reported if an experiment confirms them, best first.
std::vector<Suspect> Suspects(const RunFacts& failing, const std::vector<Peer>& peers);

}  // namespace gyre
