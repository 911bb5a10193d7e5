#include "sim/host/clock/virtual_clock.h"

#include <algorithm>
#include <cerrno>
#include <utility>

namespace gyre {
namespace {

// What a clock read costs in the first 100 us of a start-up: thousands of reads, a few more or less with the length of
// the program's path, must not decide on which side of a millisecond its timers begin.
constexpr int64_t kCheapTick = 1;
constexpr int64_t kCheapSpan = 100'000;
// So many in a row are cheap at most: a program that does nothing else may be measuring how long it takes for ever
// more work, until the clock shows that.
constexpr int64_t kCheapReadsInRow = 8;
// After so many empty polls, one after another, each costs twice as much; and how often that doubles.
constexpr uint64_t kPollsOfOnePrice = 64;
constexpr uint64_t kMostDoublings = 6;
// The price of a call in a busy loop, and the most calls of one round that are paid for.
constexpr int64_t kBusyCall = 8 * kTick;
constexpr uint64_t kMostBusyCalls = 64;
// After so many empty polls what the program has written is taken for its answer: it asks for the next request.
constexpr uint64_t kPollsUntilDone = 16;
// How much longer each sleep of a monitor is than the one before, if nothing else has happened in the node; and the
// most that Go's monitor itself sleeps.
constexpr int64_t kMonitorGrowth = 4;
constexpr int64_t kLongestMonitorSleep = 10'000'000;

bool IsAmong(int64_t clocks, int clock) { return clock >= 0 && clock <= CLOCK_TAI && (clocks >> clock & 1) != 0; }

}  // namespace

int64_t FromTimespec(const timespec& time) {
  if (time.tv_sec > kNever / kSecond - 1) return kNever;
  return time.tv_sec * kSecond + time.tv_nsec;
}

timespec ToTimespec(int64_t ns) {
  const int64_t rest = (ns % kSecond + kSecond) % kSecond;  // not negative, before 1970 either
  return {(ns - rest) / kSecond, rest};
}

int64_t VirtualClock::Offset(int clock) const { return IsAmong(kWallClocks, clock) ? page->realtime : page->monotonic; }

int64_t VirtualClock::Resolution(int clock) const { return IsAmong(kCoarseClocks, clock) ? coarse_tick_ : 1; }

int64_t VirtualClock::Value(int clock) const {
  return Offset(clock) + now() - (now() + coarse_phase_) % Resolution(clock);
}

void VirtualClock::SetCoarseTick(int64_t tick, int64_t phase) {
  coarse_tick_ = tick;
  coarse_phase_ = phase;
  StopReadsOf(0);
}

void VirtualClock::StopReadsOf(int64_t clocks) {
  page->served = kPageClocks & ~clocks & ~(coarse_tick_ > 1 ? kCoarseClocks : 0);
}

int64_t VirtualClock::DeadlineAfter(int64_t duration) const {
  if (duration >= kNever - now()) return kNever;
  return now() + std::max<int64_t>(duration, 0);
}

Deadline VirtualClock::DeadlineAt(int clock, int64_t absolute) const {
  if (absolute == kNever) return {};
  const bool of_real_time = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
  return {absolute - Offset(clock), of_real_time};
}

Arming VirtualClock::Arm() {
  const int64_t lead = now() - step_start;
  return {armings_++, has_leads && lead <= free_time ? lead : 0};
}

// vdso_code.cc does the same.
int64_t ClockPage::ReadCost() const {
  constexpr uint32_t kMix = 0x61c88647;  // 2^32 times the golden ratio's distance from 1: neighbours fall far apart
  return tick + (static_cast<int64_t>(static_cast<uint32_t>(now) * kMix >> 22) & spread);
}

void VirtualClock::SetRate() {
  const int64_t cheap_end = starts_ ? std::min(cheap_until_, cheap_in_row_until_) : 0;
  const bool is_cheap = now() < cheap_end;
  page->tick = is_cheap ? kCheapTick : kTick + int64_t{read_delay_us} * 1000;
  page->spread = is_cheap ? 0 : kReadSpread;
  page->limit = !has_page || reads_to_stop_ > 0 ? INT64_MIN : is_cheap ? std::min(look_at, cheap_end) : look_at;
  page->limit = std::min({page->limit, turn_end, next_signal});
}

void VirtualClock::TickForRead() {
  SetRate();
  page->now += next_read_cost > 0 ? std::exchange(next_read_cost, 0) : page->ReadCost();
  ++page->reads;
  if (reads_to_stop_ > 0) --reads_to_stop_;
  SetRate();
}

void VirtualClock::NoteCall(int64_t at) {
  if (!starts_) return;
  cheap_in_row_until_ = at + kCheapReadsInRow;
  SetRate();
}

void VirtualClock::TickForEmptyPoll() {
  page->now += EmptyPollCost();
  CountEmptyPoll();
  if (empty_polls_ == kPollsUntilDone) look_at = now();
}

void VirtualClock::TickForBusyRound(uint64_t calls) {
  page->now += kBusyCall * static_cast<int64_t>(std::min(calls, kMostBusyCalls));
}

int64_t VirtualClock::EmptyPollCost() const {
  return kTick << std::min(empty_polls_ / kPollsOfOnePrice, kMostDoublings);
}

uint64_t VirtualClock::PlainEmptyPolls() const {
  if (empty_polls_ < kPollsUntilDone) return kPollsUntilDone - 1 - empty_polls_;
  return kPollsOfOnePrice - empty_polls_ % kPollsOfOnePrice;
}

void VirtualClock::CountEmptyPoll() {
  ++all_empty_polls_;
  ++empty_polls_;
}

int64_t VirtualClock::MonitorSleep(int64_t span, uint64_t calls) {
  const bool is_repeated = calls == monitor_call_ + 1;
  monitor_call_ = calls;
  monitor_sleep_ = is_repeated ? std::min(monitor_sleep_ * kMonitorGrowth, std::max(span, kLongestMonitorSleep)) : span;
  return monitor_sleep_;
}

void VirtualClock::StopReads(int64_t count) {
  reads_to_stop_ = std::max(reads_to_stop_, count);
  SetRate();
}

void VirtualClock::AddWork(int64_t span) {
  page->now += span;
  added_work += span;
  SetRate();
}

void VirtualClock::Start(int64_t now) {
  page->now = now;
  cheap_until_ = now + kCheapSpan;
  cheap_in_row_until_ = now + kCheapReadsInRow;
}

void VirtualClock::EndStart() {
  starts_ = false;
  SetRate();
}

bool IsKnownClock(int clock) { return clock <= CLOCK_BOOTTIME_ALARM || clock == CLOCK_TAI; }

int WhyNoTimer(int clock) {
  const bool only_read =
      clock == CLOCK_MONOTONIC_RAW || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_MONOTONIC_COARSE;
  return !IsKnownClock(clock) ? EINVAL : only_read ? EOPNOTSUPP : 0;
}

}  // namespace gyre
