// A node can afford only a few long pauses. Chosen at random as it runs, they would all be spent on runtime startup, so
// a calibration run finds better places. Its scheduling points come in bursts, between which all threads sleep. A pause
// goes to one of these:
//
//   the end of a burst   A test that sleeps assumes that the work before the sleep is done.
//   a thread's turn      Each thread is as likely as any other, because a short-lived worker has few points.
//   a line               Each line is as likely as any other, which spreads the pauses over the tests of a suite.
//   a bytecode           Only while Python has several threads.
//
// Each seed has one goal, because a single long pause would take the budget of dozens of short ones.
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
#include "tools/search/changes.h"
#include "tools/search/trials.h"

namespace gyre {
namespace {

constexpr Duration kBetweenBursts = Milliseconds(2);
// Long enough for a brief pause of another thread, and for a request for Python's lock.
constexpr Duration kToReorder = Milliseconds(6);
// A long pause takes the whole budget, divided by one of these.
constexpr int64_t kShares[] = {1, 1, 1, 2, 2, 4, 4, 8};
// A seed tries a few pauses, and one more for each of these intervals in the run.
constexpr uint64_t kMaxFirstTries = 6;
constexpr Duration kTimeForTry = Milliseconds(20);
constexpr uint64_t kMaxTries = 200;
// A burst's weight is its size squared, up to this size. Runtimes often wake up for just a few points.
constexpr uint64_t kLargeBurst = 32;

// Seeds that share a start also share its addresses, its start time and random numbers such as Python's hash seed. So a
// start serves only as many seeds as cost about twice as much as the start itself. Costs are counted in points.
constexpr uint64_t kMinSeedsPerStart = 4;
constexpr uint64_t kMaxSeedsPerStart = 32;
constexpr uint64_t kPointsOfRestore = 500;
// One in so many seeds pauses from the beginning, in case that the runner's start includes a part of a test.
constexpr uint64_t kSeedsPerWholeRun = 32;
// A shorter start costs less than its snapshot.
constexpr uint64_t kMinPointsToShare = 1000;

constexpr int64_t kCalibratedHits = 16;  // of each line

enum class Goal : uint8_t {
  kDeadlines,    // pauses that end just after a wait or a timeout; without those, as kOrders
  kOrders,       // many short pauses
  kMargins,      // a few long pauses, for a test that measures the elapsed time
  kPythonLines,  // GIL switches at the user's lines; replaces the goal of some seeds
};
// Goals rotate, so that a short search tries each. The length is odd, because odd seeds aim less often.
constexpr Goal kGoals[] = {Goal::kOrders, Goal::kMargins,   Goal::kDeadlines, Goal::kDeadlines,
                           Goal::kOrders, Goal::kDeadlines, Goal::kMargins};
constexpr uint64_t kSeedsPerPythonLines = 5;

using Burst = std::vector<PassedPoint>;
using TimedPause = std::pair<Instant, Pause>;  // with its time in the calibration run

// A set of items for weighted random choice.
template <typename Thing>
class Weighted {
 public:
  void Add(Thing thing, uint64_t weight) {
    things_.push_back(std::move(thing));
    sums_.push_back(this->weight() + weight);
  }
  size_t size() const { return things_.size(); }
  uint64_t weight() const { return sums_.empty() ? 0 : sums_.back(); }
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
  explicit PauseTargets(Duration longest) : longest_(longest) {}

  void Add(const PassedPoint& point) {
    if (point.bytecodes > 0 && !burst_.empty()) {
      const int64_t count = std::min(point.bytecodes, kFarthestBytecode);
      stretches_.Add({burst_.back(), count}, static_cast<uint64_t>(count));
      for (const PassedLine& line : point.python_lines) {
        by_python_line_[line.id].push_back({{burst_.back().key, burst_.back().time}, line.bytecodes});
      }
    }
    const Duration wait = point.time - std::exchange(last_, point.time);
    if (wait >= kBetweenBursts && !burst_.empty()) {
      if (wait < longest_) waits_.Add(bursts_.size(), static_cast<uint64_t>(wait.ns()));
      EndBurst();
    }
    burst_.push_back(point);
    if (point.site != 0) by_site_[point.site].push_back(point);
    if (point.slack >= kBetweenBursts) {
      std::vector<PassedPoint>& before = by_timeout_[point.time + point.slack];
      if (before.empty()) timeouts_.Add(point.time + point.slack, static_cast<uint64_t>(point.slack.ns()));
      before.push_back(point);
    }
    if (point.is_handoff) by_thread_[point.thread].push_back(point);
  }
  void EndBurst() {
    if (const uint64_t weight = WeightOf(burst_); weight > 0) bursts_.Add(std::exchange(burst_, {}), weight);
  }
  size_t bursts() const { return bursts_.size(); }
  size_t threads() const { return by_thread_.size(); }
  bool has_python_lines() const { return !by_python_line_.empty(); }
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
  TimedPause Drawn(Goal goal, Draw& draw) const {
    if (goal == Goal::kPythonLines) {
      const auto& [start, count] = DrawnFrom(by_python_line_, draw);
      return {start.time, PauseOf(start, {std::min(kToReorder, longest_).ns(), 0, 0, 0, count})};
    }
    if (goal == Goal::kDeadlines && timeouts_.size() > 0 && (waits_.size() == 0 || draw.Below(3) == 0)) {
      const Instant deadline = timeouts_.Drawn(draw);
      return Outlasting(deadline, by_timeout_.at(deadline), draw);
    }
    if (goal == Goal::kDeadlines && waits_.size() > 0) return BeforeWait(draw);
    if (goal != Goal::kMargins) return Drawn(std::min(kToReorder, longest_), draw);
    return Drawn(longest_ / kShares[draw.Below(std::size(kShares))], draw);
  }

  // REQUIRES: bursts() > 0.
  TimedPause Drawn(Duration length, Draw& draw) const {
    const int64_t span = std::max<int64_t>(length.ns(), 1);
    const uint64_t way = draw.Below(6);
    if (way < 2 && !by_thread_.empty()) {
      // After one step, the thread has made the call that wakes another thread.
      const PassedPoint& point = DrawnFrom(by_thread_, draw);
      return {point.time, PauseOf(point, {span, 0, draw.Between(0, 1), 0, 0})};
    }
    if (way == 2 && stretches_.size() > 0) {
      const auto& [start, count] = stretches_.Drawn(draw);
      return {start.time, PauseOf(start, {span, 0, 0, 0, draw.Between(1, count)})};
    }
    if (way < 4 && !by_site_.empty()) {
      const PassedPoint& point = DrawnFrom(by_site_, draw);
      return {point.time, PauseOf(point, {span, 0, 0, 0, 0})};
    }
    const Burst& burst = bursts_.Drawn(draw);
    const PassedPoint& late = burst[burst.size() - 1 - DrawSmall(draw, burst.size())];
    return {late.time, PauseOf(late, {span, draw.Between(0, 1), static_cast<int64_t>(DrawSmall(draw, 512)), 0, 0})};
  }

  RunnerProgress runner;  // at the end of the start that seeds share; no loads if they share none
  uint64_t seeds_per_start = 1;

 private:
  using Stretch = std::pair<PassedPoint, int64_t>;  // a point, and a number of bytecodes that followed it
  template <typename Place>
  using Groups = std::map<uint64_t, std::vector<Place>>;

  template <typename Place>
  static const Place& DrawnFrom(const Groups<Place>& groups, Draw& draw) {
    const auto& points = std::next(groups.begin(), static_cast<ptrdiff_t>(draw.Below(groups.size())))->second;
    return points[draw.Below(points.size())];
  }
  // A long wait is likelier to be a sleep or a timeout of the test. Other timers may interrupt that wait, so the work
  // that it waits for is in one of the last few bursts.
  TimedPause BeforeWait(Draw& draw) const {
    const size_t last = waits_.Drawn(draw);
    const Instant deadline = bursts_.all()[last + 1][0].time;
    const uint64_t max_weight = 2 * kLargeBurst * kLargeBurst >> draw.Below(4);
    Weighted<const Burst*> recent;
    for (size_t i = last + 1; i-- > 0 && recent.weight() < max_weight;) {
      if (deadline - bursts_.all()[i].back().time >= longest_) break;
      recent.Add(&bursts_.all()[i], WeightOf(bursts_.all()[i]));
    }
    return Outlasting(deadline, *recent.Drawn(draw), draw);
  }
  // A pause of any thread of `points`. A pause at one of the thread's first points delays all its work. At one of its
  // last points, the timer has certainly been started.
  TimedPause Outlasting(Instant deadline, const std::vector<PassedPoint>& points, Draw& draw) const {
    std::map<uint32_t, std::vector<const PassedPoint*>> by_thread;
    for (const PassedPoint& point : points) by_thread[point.thread].push_back(&point);
    const auto& own = std::next(by_thread.begin(), static_cast<ptrdiff_t>(draw.Below(by_thread.size())))->second;
    const uint64_t from_edge = DrawSmall(draw, own.size());
    const PassedPoint& point = *own[draw.Below(2) == 0 ? from_edge : own.size() - 1 - from_edge];
    const Duration needed = deadline - point.time;
    const int64_t span = std::min(needed + needed / 8 + kBetweenBursts, longest_).ns();
    return {point.time, PauseOf(point, {span, draw.Below(4) == 0 ? 1 : 0, 0, 0, 0})};
  }
  static uint64_t WeightOf(const Burst& burst) {
    const uint64_t size = std::min<uint64_t>(burst.size(), kLargeBurst);
    return size * size;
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

  Duration longest_;
  Weighted<Burst> bursts_;
  Weighted<size_t> waits_;  // shorter than longest_; each is the index of the burst before it
  Weighted<Stretch> stretches_;
  Groups<PassedPoint> by_thread_;  // its handoffs
  Groups<PassedPoint> by_site_;
  Groups<Stretch> by_python_line_;
  Weighted<Instant> timeouts_;  // that were pending at a point, whether or not they expired
  std::map<Instant, std::vector<PassedPoint>> by_timeout_;
  Burst burst_;
  Instant last_;
};

namespace {

// Empty if the run is leaky, because a seed must get the same pauses each time.
std::vector<PassedPoint> PointsOf(const RunConfig& config, Trials* trials = nullptr) {
  std::vector<PassedPoint> points;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.needs_manifest = false;
  surroundings.at_point = [&](const PassedPoint& point) { points.push_back(point); };
  if (trials != nullptr) {
    const Trial* trial = trials->RunHere(config, surroundings);
    if (trial == nullptr || trial->summary.grade != "exact") points.clear();
    return points;
  }
  AllowedCores();
  const absl::StatusOr<RunResult> result = Run(config, surroundings);
  Unpin();
  if (!result.ok() || result->grade != "exact") points.clear();
  return points;
}

// The points from the given load on.
PauseTargets TargetsOf(const std::vector<PassedPoint>& points, uint32_t loads, Duration longest) {
  PauseTargets targets(longest);
  for (const PassedPoint& point : points) {
    if (point.runner.loads >= loads) targets.Add(point);
  }
  targets.EndBurst();
  return targets;
}

// REQUIRES: `points` is not empty.
uint64_t SeedsPerStart(const std::vector<PassedPoint>& points) {
  const auto is_in_start = [&](const PassedPoint& point) { return point.runner.loads < points.back().runner.loads; };
  const auto start = static_cast<uint64_t>(std::ranges::count_if(points, is_in_start));
  if (start < kMinPointsToShare) return 1;
  const uint64_t seed = points.size() - start + kPointsOfRestore;
  return std::clamp(std::bit_ceil(2 * start / seed), kMinSeedsPerStart, kMaxSeedsPerStart);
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
  const PauseTargets targets = TargetsOf(PointsOf(config), 0, config.late);
  if (targets.bursts() == 0) return {};
  std::vector<Pause> pauses = targets.AtEnds(config.late, count / 3);
  Draw draw(config.seed, "aim", 1);
  while (pauses.size() < count) pauses.push_back(targets.Drawn(config.late, draw).second);
  // These pauses are for the same seed, which has their sites already. A site with more hits would change the run.
  for (Pause& pause : pauses) std::erase_if(pause, [](const Decision& each) { return each.kind == kAimedSiteKind; });
  return pauses;
}

void PauseAimer::ChangeCommand(uint64_t seed, RunConfig command) {
  earlier_ = std::make_shared<PauseAimer>(std::exchange(*this, PauseAimer(std::move(command))));
  first_seed_ = seed;
}

RunConfig PauseAimer::CommandOf(uint64_t seed) const {
  RunConfig config = seed < first_seed_ ? earlier_->config_ : config_;
  config.seed = seed;
  return config;
}

bool PauseAimer::NeedsCalibration(uint64_t seed) const {
  return seed % (FitsSnapshot(config_) ? kSeedsPerWholeRun : 2) != 1 && config_.late > Duration();
}

uint64_t PauseAimer::seeds_per_start() const { return targets_ == nullptr ? 1 : targets_->seeds_per_start; }

void PauseAimer::Calibrate(Trials* trials) {
  if (targets_ != nullptr || config_.late == Duration()) return;
  const std::vector<PassedPoint> points = PointsOf(PauseAimer(config_).ConfigOf(kCalibrationSeed), trials);
  const uint64_t seeds = FitsSnapshot(config_) && !points.empty() ? SeedsPerStart(points) : 1;
  const RunnerProgress runner = seeds > 1 ? points.back().runner : RunnerProgress();
  PauseTargets targets = TargetsOf(points, runner.loads, MaxAimedLate(config_.late));
  targets.runner = runner;
  targets.seeds_per_start = seeds;
  targets_ = std::make_shared<PauseTargets>(std::move(targets));
}

RunConfig PauseAimer::ConfigOf(uint64_t seed) {
  if (seed < first_seed_) return earlier_->ConfigOf(seed);
  RunConfig config = CommandOf(seed);
  if (seed == kCalibrationSeed && config.late > Duration()) {
    config.has_aimed_pauses = true;
    config.overrides = {{std::string(kPauseKind), "*", 0, 0}, {std::string(kAimedSiteKind), "*", kCalibratedHits, 0}};
    return WithMachine(config, {});
  }
  if (!NeedsCalibration(seed)) return config;
  Calibrate();
  // Without a thread, a socket or a wait, nothing shows whether tests ran before the last load.
  if (targets_->runner.sign == RunnerProgress::Sign::kNone && seed % seeds_per_start() == 1) return config;
  // Seed 1 has its own start, so the second seed of a block provides the shared one.
  if (targets_->runner.loads > 0)
    config.runner_start = {targets_->runner.loads, FirstOfBlock(seed, seeds_per_start()) + 1};
  // Most flaky tests of a suite have a sleep or a timeout, so a suite gets more aimed seeds.
  if (seed % (targets_->runner.loads > 0 ? 4 : 2) == 1 || targets_->bursts() == 0) return config;
  config.has_aimed_pauses = true;
  Draw draw(seed, "aim", 0);
  const bool aims_at_python = targets_->has_python_lines() && seed % kSeedsPerPythonLines == 0;
  const Goal goal = aims_at_python ? Goal::kPythonLines : kGoals[seed % std::size(kGoals)];
  if (aims_at_python) {
    // A count of bytecodes leads to its line only if the threads get there as in the calibration run.
    config.overrides.push_back({std::string(kPauseKind), "*", 0, 0});
    config = WithMachine(config, {});
  }
  auto more_tries = static_cast<uint64_t>((targets_->end() - targets_->begin()).ns() / kTimeForTry.ns());
  if (goal == Goal::kOrders && targets_->runner.loads > 0) more_tries += targets_->threads();
  std::vector<TimedPause> pauses;
  for (uint64_t tries = 1 + draw.Below(kMaxFirstTries) + std::min(more_tries, kMaxTries); tries > 0; --tries) {
    pauses.push_back(targets_->Drawn(goal, draw));
    if (!IsWithinBudget(pauses, MaxAimedLate(config.late))) pauses.pop_back();
  }
  for (const auto& [time, pause] : pauses) config.overrides.insert(config.overrides.end(), pause.begin(), pause.end());
  return config;
}

}  // namespace gyre
