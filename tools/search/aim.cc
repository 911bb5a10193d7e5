// A node can afford only a few long pauses. Chosen at random as it runs, they would all be spent on runtime startup, so
// a calibration run finds better places. Its scheduling points come in bursts, between which all threads sleep. A pause
// goes to one of these:
//
//   the end of a burst   A test that sleeps assumes that the work before the sleep is done.
//   a thread's turn      Each thread is as likely as any other, because a short-lived worker has few points.
//   a line               Each line is as likely as any other, which spreads the pauses over the tests of a suite.
//   a bytecode           Only while Python has several threads.
//
// Half of the pauses last just long enough for the next deadline to pass, so that a seed can afford more of them.
#include "tools/search/aim.h"

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tools/base/interrupt.h"
#include "tools/run/cores.h"
#include "tools/run/run.h"

namespace gyre {
namespace {

constexpr Duration kBetweenBursts = Milliseconds(2);
// The other pauses take the whole budget, divided by one of these.
constexpr int64_t kShares[] = {1, 1, 1, 2, 2, 4, 4, 8};
// A seed tries a few pauses, and one more for each of these intervals in the run.
constexpr uint64_t kMaxFirstTries = 6;
constexpr Duration kTimeForTry = Milliseconds(20);
constexpr uint64_t kMaxTries = 200;
// A burst's weight is its size squared, up to this size. Runtimes often wake up for just a few points.
constexpr uint64_t kLargeBurst = 32;

// Seeds that share an interpreter also share the random numbers that it has drawn, such as its hash seed. A program of
// the user starts anew for each seed.
constexpr uint64_t kSeedsPerInterpreter = 8;
constexpr uint64_t kSeedsPerBuild = 32;
// One in so many seeds pauses from the beginning, in case that the runner's start includes a part of a test.
constexpr uint64_t kSeedsPerWholeRun = 32;
// A shorter start costs less than its snapshot.
constexpr uint64_t kMinPointsToShare = 1000;

constexpr uint64_t kCalibrationSeed = 0;
constexpr int64_t kCalibratedHits = 16;  // of each line

using Burst = std::vector<PassedPoint>;
using TimedPause = std::pair<Instant, Pause>;  // with its time in the calibration run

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
    if (point.site != 0) by_site_[point.site].push_back(point);
    if (point.begins_turn) by_thread_[point.thread].push_back(point);
  }
  void EndBurst() {
    const uint64_t size = std::min<uint64_t>(burst_.size(), kLargeBurst);
    if (size > 0) bursts_.Add(std::exchange(burst_, {}), size * size);
  }
  size_t bursts() const { return bursts_.size(); }
  Instant begin() const { return bursts_.all()[0][0].time; }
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
  TimedPause Drawn(Duration longest, bool may_fit, Draw& draw) const {
    const uint64_t way = draw.Below(6);
    int64_t bytecodes = 0;
    const PassedPoint* point = nullptr;
    if (way < 2 && !by_thread_.empty()) {
      point = &DrawnFrom(by_thread_, draw);
    } else if (way == 2 && stretches_.size() > 0) {
      const auto& [start, count] = stretches_.Drawn(draw);
      point = &start;
      bytecodes = draw.Between(1, count);
    } else if (way < 4 && !by_site_.empty()) {
      point = &DrawnFrom(by_site_, draw);
    }
    const Duration share = longest / (may_fit ? kShares[draw.Below(std::size(kShares))] : 1);
    const bool fits = may_fit && draw.Below(2) == 0;
    const auto span_at = [&](const PassedPoint& at) {
      const Duration needed = SlackAt(at);
      return std::max<int64_t>(
          (fits && needed > Duration() ? std::min(needed + needed / 8 + kBetweenBursts, longest) : share).ns(), 1);
    };
    if (point != nullptr) return {point->time, PauseOf(*point, {span_at(*point), 0, 0, 0, bytecodes})};
    const Burst& burst = bursts_.Drawn(draw);
    const PassedPoint& late = burst[burst.size() - 1 - DrawSmall(draw, burst.size())];
    return {late.time,
            PauseOf(late, {span_at(late), draw.Between(0, 1), static_cast<int64_t>(DrawSmall(draw, 512)), 0, 0})};
  }

  RunnerProgress runner;  // at the end of the start that seeds share; no loads if they share none

 private:
  using Groups = std::map<uint64_t, std::vector<PassedPoint>>;

  static const PassedPoint& DrawnFrom(const Groups& groups, Draw& draw) {
    const auto& points = std::next(groups.begin(), static_cast<ptrdiff_t>(draw.Below(groups.size())))->second;
    return points[draw.Below(points.size())];
  }
  // The timers of an event loop are not deadlines while the loop runs, but the next burst shows the first of them.
  Duration SlackAt(const PassedPoint& point) const {
    const auto next =
        std::ranges::upper_bound(bursts_.all(), point.time, {}, [](const Burst& each) { return each[0].time; });
    return std::max(point.slack, next == bursts_.all().end() ? Duration() : (*next)[0].time - point.time);
  }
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
  Groups by_thread_;                                     // the beginnings of turns
  Groups by_site_;
  Burst burst_;
  Instant last_;
};

namespace {

// Empty if the run is leaky, because a seed must get the same pauses each time.
std::vector<PassedPoint> PointsOf(const RunConfig& config) {
  std::vector<PassedPoint> points;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.needs_manifest = false;
  surroundings.at_point = [&](const PassedPoint& point) { points.push_back(point); };
  AllowedCores();
  const absl::StatusOr<RunResult> result = Run(config, surroundings);
  Unpin();
  if (!result.ok() || result->grade != "exact") points.clear();
  return points;
}

// The points from the given load on.
PauseTargets TargetsOf(const std::vector<PassedPoint>& points, uint32_t loads) {
  PauseTargets targets;
  for (const PassedPoint& point : points) {
    if (point.runner.loads >= loads) targets.Add(point);
  }
  targets.EndBurst();
  return targets;
}

// Without a sign of a test whose timing matters, only new random numbers can make the command fail.
RunnerProgress StartToShare(const std::vector<PassedPoint>& points) {
  const RunnerProgress last = points.empty() ? RunnerProgress() : points.back().runner;
  const auto in_start = static_cast<uint64_t>(
      std::ranges::count_if(points, [&](const PassedPoint& point) { return point.runner.loads < last.loads; }));
  return last.sign != RunnerProgress::Sign::kNone && in_start >= kMinPointsToShare ? last : RunnerProgress();
}

// The budget decays as that of drawn pauses does.
bool IsWithinBudget(std::vector<TimedPause> pauses, Duration capacity) {
  std::ranges::stable_sort(pauses, {}, &TimedPause::first);
  int64_t spent = 0;
  Instant last;
  for (const auto& [time, pause] : pauses) {
    spent = pause[0].value + std::max<int64_t>(0, spent - (time - std::exchange(last, time)).ns() / kTimeForPause / 2);
    if (spent > capacity.ns()) return false;
  }
  return true;
}

}  // namespace

std::vector<Pause> LikelyPauses(const RunConfig& config, size_t count) {
  const PauseTargets targets = TargetsOf(PointsOf(config), 0);
  if (targets.bursts() == 0) return {};
  std::vector<Pause> pauses = targets.AtEnds(config.late, count / 3);
  Draw draw(config.seed, "aim", 1);
  while (pauses.size() < count) pauses.push_back(targets.Drawn(config.late, false, draw).second);
  // These pauses are for the same seed, which has their sites already. A site with more hits would change the run.
  for (Pause& pause : pauses) std::erase_if(pause, [](const Decision& each) { return each.kind == kAimedSiteKind; });
  return pauses;
}

bool PauseAimer::NeedsCalibration(uint64_t seed) const {
  return seed % (FitsSnapshot(config_) ? kSeedsPerWholeRun : 2) != 1 && config_.late > Duration();
}

uint64_t PauseAimer::seeds_per_start() const {
  if (targets_ == nullptr || targets_->runner.loads == 0) return 1;
  return targets_->runner.sign == RunnerProgress::Sign::kProgram ? kSeedsPerBuild : kSeedsPerInterpreter;
}

void PauseAimer::Calibrate() {
  if (targets_ != nullptr || config_.late == Duration()) return;
  RunConfig config = config_;
  config.seed = kCalibrationSeed;
  config.has_aimed_pauses = true;
  config.overrides = {{std::string(kPauseKind), "*", 0, 0}, {std::string(kAimedSiteKind), "*", kCalibratedHits, 0}};
  const std::vector<PassedPoint> points = PointsOf(config);
  const RunnerProgress runner = FitsSnapshot(config) ? StartToShare(points) : RunnerProgress();
  PauseTargets targets = TargetsOf(points, runner.loads);
  targets.runner = runner;
  targets_ = std::make_shared<PauseTargets>(std::move(targets));
}

RunConfig PauseAimer::ConfigOf(uint64_t seed) {
  RunConfig config = config_;
  config.seed = seed;
  if (!NeedsCalibration(seed)) return config;
  Calibrate();
  // Seed 1 has its own start, so the second seed of a block provides the shared one.
  if (targets_->runner.loads > 0)
    config.runner_start = {targets_->runner.loads, FirstOfBlock(seed, seeds_per_start()) + 1};
  // Most flaky tests of a suite have a sleep or a timeout, so a suite gets more aimed seeds.
  if (seed % (targets_->runner.loads > 0 ? 4 : 2) == 1 || targets_->bursts() == 0) return config;
  config.has_aimed_pauses = true;
  Draw draw(seed, "aim", 0);
  const auto for_length = static_cast<uint64_t>((targets_->end() - targets_->begin()).ns() / kTimeForTry.ns());
  std::vector<TimedPause> pauses;
  for (uint64_t tries = 1 + draw.Below(kMaxFirstTries) + std::min(for_length, kMaxTries); tries > 0; --tries) {
    pauses.push_back(targets_->Drawn(MaxAimedLate(config.late), true, draw));
    if (!IsWithinBudget(pauses, MaxAimedLate(config.late))) pauses.pop_back();
  }
  for (const auto& [time, pause] : pauses) config.overrides.insert(config.overrides.end(), pause.begin(), pause.end());
  return config;
}

}  // namespace gyre
