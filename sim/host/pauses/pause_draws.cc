// No one way of being late finds all races, so each seed has a style, and rates of its own:
//
//   slow threads  only some threads pause, since two late threads often cancel out
//   woken first   besides, a thread mostly pauses right after it has started or woken another, as with idle cores
//   dense         threads pause many times in a short stretch of code, and so take turns within it
//
// Runs have from dozens to millions of points, and most of them repeat. So the chance of a point falls with the visits
// to its site: rarely run code has more than its share of races, as in Marino and others, "LiteRace" (PLDI 2009).
//
// Half of the far pauses count atomic instructions first. In a program whose data is guarded, every race lies between
// two of them: Musuvathi and others, "Finding and reproducing Heisenbugs in concurrent programs" (OSDI 2008).
#include "sim/host/pauses/pause_draws.h"

#include <algorithm>
#include <cmath>

namespace gyre {
namespace {

// Brief pauses outlast the short sleeps of runtimes, and no time-out of a program.
constexpr int64_t kShortestPause = 1'000;
constexpr int64_t kLongestBriefPause = 250'000;
// A thread that waits for the lock of Python's interpreter asks for it after 5 ms: sys.getswitchinterval().
constexpr int64_t kUntilLockIsAskedFor = 6'000'000;

constexpr uint64_t kDensePauses = 24;  // of a point
// Greatest distances, as powers of two.
constexpr uint64_t kBytecodeBits = 14;
constexpr uint64_t kFarStepBits = 11;
constexpr uint64_t kNearStepBits = 4;
constexpr uint64_t kAtomicBits = 5;

// From 1 to 2^bits, each power of two as likely as any other.
int64_t DrawDistance(Draw& draw, uint64_t bits) {
  const uint64_t top = uint64_t{1} << draw.Below(bits + 1);
  return static_cast<int64_t>(top - draw.Below((top + 1) / 2));
}

PauseDistance DrawPlace(const PausePoint& point, Draw& draw) {
  PauseDistance distance;
  if (point.may_go_far && draw.Below(2) == 0) distance.atomics = DrawDistance(draw, kAtomicBits);
  const bool is_far = point.may_go_far && distance.atomics == 0;
  if (draw.Below(3) != 0) distance.steps = DrawDistance(draw, is_far ? kFarStepBits : kNearStepBits);
  return distance;
}

}  // namespace

PauseDraws::PauseDraws(uint64_t seed, uint64_t node_key, bool has_long_pauses) : seed_(seed), node_key_(node_key) {
  constexpr Style kStyles[] = {Style::kSlowThreads, Style::kSlowThreads, Style::kSlowThreads,
                               Style::kWokenFirst,  Style::kWokenFirst,  Style::kDense};
  Draw draw(seed, "lateness", node_key);
  style_ = kStyles[draw.Below(std::size(kStyles))];
  threads_for_slow_ = 1 + draw.Below(3);
  visits_for_pause_ = uint64_t{1} << draw.Below(4);
  pauses_for_long_ = has_long_pauses ? uint64_t{1} << draw.Below(5) : 0;
  halvings_ = 1 + draw.Below(8);
}

uint64_t PauseDraws::pauses_of_point() const { return style_ == Style::kDense ? kDensePauses : 1; }

bool PauseDraws::IsLate(const PausePoint& point, Draw& draw) const {
  const bool is_slow =
      Draw(seed_, "slow", Key("thread").Add(node_key_).Add(point.thread).hash()).Below(threads_for_slow_) == 0;
  return draw.Below(static_cast<uint64_t>(std::sqrt(point.visit)) * visits_for_pause_) == 0 && is_slow;
}

int64_t PauseDraws::Span(const PausePoint& point, Draw& draw) const {
  const bool is_long = pauses_for_long_ != 0 && draw.Below(pauses_for_long_) == 0 && point.longest > kLongestBriefPause;
  if (!is_long) return draw.Between(kShortestPause, kLongestBriefPause);
  const int64_t top = point.longest >> draw.Below(halvings_);
  return draw.Between(top / 2, top);
}

DrawnPause PauseDraws::At(const PausePoint& point, uint64_t index, Draw& draw) const {
  if (style_ == Style::kDense && point.may_go_far) {
    // Threads that run the same code have the same stretches.
    Draw of_point(seed_, "stretch", Key("point").Add(node_key_).Add(point.site).Add(point.visit).hash());
    if (of_point.Below(uint64_t{1} + point.visit) != 0) return {};
    const int64_t stretch = int64_t{256} << of_point.Below(4);
    return {draw.Between(kShortestPause, kLongestBriefPause), {.steps = draw.Between(1, stretch)}};
  }
  if (index > 0) return {};
  const auto every = static_cast<uint64_t>(std::sqrt(point.visit / 4.0));
  if (style_ == Style::kWokenFirst && point.wakes && draw.Below(1 + every) == 0 && draw.Below(4) != 0) {
    // A woken Python thread needs the interpreter's lock, which the waker still holds.
    const bool gives_lock = point.has_bytecodes && draw.Below(2) == 0;
    return gives_lock ? DrawnPause{kUntilLockIsAskedFor, {.bytecodes = 1}}
                      : DrawnPause{Span(point, draw), {.steps = 1}};
  }
  if (!IsLate(point, draw)) return {};
  if (point.has_bytecodes && point.longest >= kUntilLockIsAskedFor && draw.Below(2) == 0) {
    return {kUntilLockIsAskedFor, {.bytecodes = DrawDistance(draw, kBytecodeBits)}};
  }
  const int64_t span = Span(point, draw);
  return {span, DrawPlace(point, draw), span > kLongestBriefPause && draw.Below(4) == 0};
}

}  // namespace gyre
