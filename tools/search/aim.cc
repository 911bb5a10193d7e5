// A process can afford only a few long pauses. Chosen at random as it runs, they would all be spent on runtime startup,
// so a calibration run finds better places. Its scheduling points come in bursts, between which all threads sleep. A
// test that sleeps assumes that the work at the end of the previous burst is done, and the last burst ends with the
// test itself. So this code picks a burst, weighted by size, and then a point in it, favoring later points.
//
// If Python threads ran, a third of the pauses go to a uniformly chosen bytecode instead.
#include "tools/search/aim.h"

#include <algorithm>
#include <array>
#include <bit>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tools/base/interrupt.h"
#include "tools/run/cores.h"
#include "tools/run/run.h"

namespace gyre {
namespace {

constexpr Duration kBetweenBursts = Milliseconds(2);
// After the first few pauses, allow one pause per interval of this many times the pause's length.
constexpr int64_t kTimeForPause = 10;
constexpr uint64_t kFirstPauses = 4;
// A burst's weight is its size squared, up to this size. Runtimes often wake up for just a few points.
constexpr uint64_t kLargeBurst = 32;

constexpr uint64_t kCalibrationSeed = 0;
constexpr int64_t kCalibratedHits = 16;  // of each line

using Burst = std::vector<PassedPoint>;

// A set of items for weighted random choice.
template <typename Thing>
class Weighted {
 public:
  void Add(Thing thing, uint64_t weight) {
    things_.push_back(std::move(thing));
    sums_.push_back(weight + (sums_.empty() ? 0 : sums_.back()));
  }
  size_t size() const { return things_.size(); }
  const std::vector<Thing>& all() const { return things_; }
  // REQUIRES: size() > 0.
  const Thing& Drawn(Draw& draw) const {
    const auto found = std::upper_bound(sums_.begin(), sums_.end(), draw.Below(sums_.back()));
    return things_[static_cast<size_t>(found - sums_.begin())];
  }

 private:
  std::vector<Thing> things_;
  std::vector<uint64_t> sums_;
};

}  // namespace

// The places in a calibration run where a pause may matter.
class PauseTargets {
 public:
  void Add(const PassedPoint& point) {
    if (point.bytecodes > 0 && !burst_.empty()) {
      const int64_t count = std::min(point.bytecodes, kFarthestBytecode);
      stretches_.Add({burst_.back(), count}, static_cast<uint64_t>(count));
    }
    if (point.time - std::exchange(last_, point.time) >= kBetweenBursts) EndBurst();
    burst_.push_back(point);
  }
  void EndBurst() {
    const uint64_t size = std::min<uint64_t>(burst_.size(), kLargeBurst);
    if (size > 0) bursts_.Add(std::exchange(burst_, {}), size * size);
  }
  size_t bursts() const { return bursts_.size(); }
  Instant end() const { return last_; }

  // At most `count` pauses of single threads at the last points of the largest bursts before a wait, the last first.
  std::vector<Pause> AtEnds(Duration span, size_t count) const {
    constexpr size_t kMaxBursts = 2;
    std::vector<const Burst*> largest;
    for (size_t i = 0; i + 1 < bursts_.size(); ++i) largest.push_back(&bursts_.all()[i]);
    std::stable_sort(largest.begin(), largest.end(), [](auto* a, auto* b) { return a->size() > b->size(); });
    largest.resize(std::min(largest.size(), kMaxBursts));
    std::vector<Pause> pauses;
    for (size_t back = 1; back <= count / kMaxBursts; ++back) {
      for (const Burst* burst : largest) {
        if (back <= burst->size()) pauses.push_back(PauseOf((*burst)[burst->size() - back], {span.ns(), 0, 0, 0, 0}));
      }
    }
    return pauses;
  }

  // REQUIRES: bursts() > 0.
  Pause Drawn(Duration longest, Draw& draw) const {
    if (stretches_.size() > 0 && draw.Below(3) == 0) {
      const auto& [point, count] = stretches_.Drawn(draw);
      return PauseOf(point, {longest.ns(), 0, 0, 0, draw.Between(1, count)});
    }
    const Burst& burst = bursts_.Drawn(draw);
    const PassedPoint& point = burst[burst.size() - 1 - DrawSmall(draw, burst.size())];
    const int64_t span = draw.Below(4) != 0 ? longest.ns() : longest.ns() >> draw.Below(6);
    return PauseOf(point, {span, draw.Between(0, 1), static_cast<int64_t>(DrawSmall(draw, 512)), 0, 0});
  }

 private:
  // A log-uniform random number in [0, bound).
  static uint64_t DrawSmall(Draw& draw, uint64_t bound) {
    return draw.Below(std::min(bound, uint64_t{2} << draw.Below(static_cast<uint64_t>(std::bit_width(bound)))));
  }
  // `values` are in the order of kPauseKinds.
  static Pause PauseOf(const PassedPoint& point, const std::array<int64_t, std::size(kPauseKinds)>& values) {
    Pause pause;
    for (size_t i = 0; i < values.size(); ++i) {
      pause.push_back({std::string(kPauseKinds[i]), absl::StrFormat("%016x", point.key), values[i], 0});
    }
    if (point.site != 0) {
      pause.push_back({std::string(kAimedSiteKind), absl::StrFormat("%016x", point.site), kCalibratedHits, 0});
    }
    return pause;
  }

  Weighted<Burst> bursts_;
  Weighted<std::pair<PassedPoint, int64_t>> stretches_;  // a point, and how many bytecodes followed it
  Burst burst_;
  Instant last_;
};

namespace {

// Has no bursts if the run is leaky, because a seed must get the same pauses each time.
PauseTargets TargetsOf(const RunConfig& config) {
  PauseTargets targets;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.needs_manifest = false;
  surroundings.at_point = [&](const PassedPoint& point) { targets.Add(point); };
  AllowedCores();
  const absl::StatusOr<RunResult> result = Run(config, surroundings);
  Unpin();
  targets.EndBurst();
  return result.ok() && result->grade == "exact" ? std::move(targets) : PauseTargets();
}

}  // namespace

std::vector<Pause> LikelyPauses(const RunConfig& config, size_t count) {
  const PauseTargets targets = TargetsOf(config);
  if (targets.bursts() == 0) return {};
  std::vector<Pause> pauses = targets.AtEnds(config.late, count / 3);
  Draw draw(config.seed, "aim", 1);
  while (pauses.size() < count) pauses.push_back(targets.Drawn(config.late, draw));
  // These pauses are for the same seed, which has their sites already. A site with more hits would change the run.
  for (Pause& pause : pauses) std::erase_if(pause, [](const Decision& each) { return each.kind == kAimedSiteKind; });
  return pauses;
}

bool PauseAimer::NeedsCalibration(uint64_t seed) const { return seed % 2 == 0 && config_.late > Duration(); }

void PauseAimer::Calibrate() {
  if (targets_ != nullptr || config_.late == Duration()) return;
  RunConfig config = config_;
  config.seed = kCalibrationSeed;
  config.has_aimed_pauses = true;
  config.overrides = {{std::string(kPauseKind), "*", 0, 0}, {std::string(kAimedSiteKind), "*", kCalibratedHits, 0}};
  targets_ = std::make_shared<PauseTargets>(TargetsOf(config));
}

RunConfig PauseAimer::ConfigOf(uint64_t seed) {
  RunConfig config = config_;
  config.seed = seed;
  if (!NeedsCalibration(seed)) return config;
  Calibrate();
  if (targets_->bursts() == 0 || config.late.ns() == 0) return config;
  config.has_aimed_pauses = true;
  const auto for_length = static_cast<size_t>(targets_->end().ns() / kTimeForPause / config.late.ns());
  const size_t count = 1 + Draw(seed, "aim", 1).Below(kFirstPauses) + std::min(for_length, targets_->bursts());
  Draw draw(seed, "aim", 0);
  for (size_t i = 0; i < count; ++i) {
    const Pause pause = targets_->Drawn(config.late, draw);
    config.overrides.insert(config.overrides.end(), pause.begin(), pause.end());
  }
  return config;
}

}  // namespace gyre
