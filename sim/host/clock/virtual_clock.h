// A node's time. L is its own time in nanoseconds (docs/internals/host.md); its clocks are L and an offset. Here is
// what a clock read, a yield and an empty poll cost, and how far L may run within a step. One thread: the tracer.
#pragma once

#include <time.h>

#include <cstdint>
#include <memory>

namespace gyre {

inline constexpr int64_t kNever = INT64_MAX;
inline constexpr int64_t kSecond = 1'000'000'000;
inline constexpr int64_t kMillisecond = kSecond / 1000;
// Sets of clocks, with bit n for the clock id n.
inline constexpr int64_t kPageClocks = 0x8f3;
inline constexpr int64_t kWallClocks = 0x921;
inline constexpr int64_t kCoarseClocks = 0x060;
// The unit of times(2) and of /proc.
inline constexpr int64_t kClockTick = kSecond / 100;
// 2030-01-01T00:00:00Z; and 1000 s, alike on all nodes.
inline constexpr int64_t kRealtimeStart = 1'893'456'000 * kSecond;
inline constexpr int64_t kMonotonicStart = 1000 * kSecond;
// The cost of a yield, and the least of a clock read. It is prime, so it divides no unit of time: a program that
// does both again and again until a millisecond begins at a certain place would otherwise wait for ever with half of
// the seeds.
inline constexpr int64_t kTick = 997;
// The most that a clock read costs beyond that, as bits from L. Since computing takes no time, a program that reads
// the clock twice, with ever more work between, until a microsecond has passed, would otherwise wait for ever (.NET
// measures itself so).
inline constexpr int64_t kReadSpread = 255;

// kNever when it overflows.
int64_t FromTimespec(const timespec& time);
timespec ToTimespec(int64_t ns);
// Whether the kernel accepts it as a timeout.
inline bool IsValidSpan(const timespec& time) {
  return time.tv_sec >= 0 && time.tv_nsec >= 0 && time.tv_nsec < kSecond;
}

// Each program of the node has a page in which its patched vDSO reads and advances L; while the program runs, the
// node's time is there. vdso_code.cc knows the offsets.
struct ClockPage {
  int64_t now = 0;
  int64_t tick = kTick;
  int64_t limit = 0;            // a read that would reach it makes the real call, which stops
  int64_t realtime = kRealtimeStart;
  int64_t monotonic = kMonotonicStart;
  int64_t reads = 0;
  int64_t processor = 0;        // that the running thread is on
  int64_t spread = kReadSpread;
  int64_t work_left = 1;        // counted operations until the running thread stops (compute/work_counter.h)
  int64_t served = kPageClocks;  // a read of any other clock makes the real call
  uint32_t trapped_reads = 0;   // ThreadWork::trapped_reads of the running thread (arch/counter_detour.h)

  // The time that the next read adds to `now`.
  int64_t ReadCost() const;
};

// The arming of a deadline.
struct Arming {
  uint64_t number = 0;  // order, among equal deadlines
  int64_t lead = 0;     // how far L was ahead of the step's instant then: that much before the deadline it is due
};

// When a wait ends, in L.
struct Deadline {
  Deadline(int64_t at = kNever, bool of_real_time = false)  // NOLINT: implicit
      : at(at), of_real_time(of_real_time) {}

  int64_t at;
  bool of_real_time;  // it is an instant of the real-time clock, and moves in L when that is set
};

class VirtualClock {
 public:
  int64_t now() const { return page->now; }
  // The clock's current value, and its offset from L. `clock` is an id as in clock_gettime(2), but not of a CPU clock.
  int64_t Value(int clock) const;
  int64_t Offset(int clock) const;
  int64_t Resolution(int clock) const;
  // The time that a changed file gets.
  int64_t FileTime() const { return Value(CLOCK_REALTIME_COARSE); }
  // Coarse clocks advance only when L plus `phase` is a multiple of `tick`.
  void SetCoarseTick(int64_t tick, int64_t phase);
  // Deadlines on L: `duration` from now, or when the clock shows `absolute`.
  int64_t DeadlineAfter(int64_t duration) const;
  Deadline DeadlineAt(int clock, int64_t absolute) const;
  Arming Arm();

  // L moves on for a yield, for a read of a clock that makes a call, and for a poll without result.
  void Tick() { page->now += kTick; }
  void TickForRead();
  void TickForEmptyPoll();
  // A thread that has polled so often without blocking in between is in a busy loop, such as one around a descriptor
  // that stays ready. Each further poll then pays for the calls of its round, which bounds the stops of a second.
  static constexpr uint64_t kPollsUntilBusy = 1024;
  void TickForBusyRound(uint64_t calls);
  // For empty polls that move L in the page themselves: what the next one costs, how many in a row cost that and
  // have no other effect, and one that was made.
  int64_t EmptyPollCost() const;
  uint64_t PlainEmptyPolls() const;
  void CountEmptyPoll();
  // The program got something to do: empty polls are cheap again.
  void EndEmptyPolls() { empty_polls_ = 0; }
  // All since the start.
  uint64_t empty_polls() const { return all_empty_polls_; }
  // How long a brief sleep of a runtime's monitor thread lasts. `calls`: how many digested calls the node has
  // made, which shows whether anything else has happened since the monitor slept last.
  int64_t MonitorSleep(int64_t span, uint64_t calls);
  // The next reads, so many at least, make calls, which stop.
  void StopReads(int64_t count);
  // All reads of this set of clocks stop, until the next call of this function.
  void StopReadsOf(int64_t clocks);
  bool IsReadWithinLimit() const { return now() + page->ReadCost() < page->limit; }
  // L moves by work that was counted.
  void AddWork(int64_t span);

  // At a start: reads are cheap for a while, until the program first asks for stdin, unless it makes many of them
  // between two other calls.
  void Start(int64_t now);
  void NoteCall(int64_t at);
  void EndStart();
  bool starts() const { return starts_; }
  bool may_be_cheap() const { return starts_ && now() < cheap_until_; }
  // Sets in the page what a read costs now, and up to where the page may serve reads.
  void SetRate();

  std::shared_ptr<ClockPage> page = std::make_shared<ClockPage>();  // that of the process that ran last
  int64_t step_start = 0;         // the instant of the present step
  int64_t until = kNever;         // where it ends
  int64_t look_at = kNever;       // where a node that still runs is asked for its output, which ends the step too
  int64_t silent_until = 0;       // where it was last asked and had written nothing
  int64_t free_time = 0;          // how far L may run ahead in it and nothing waits for it
  int64_t turn_end = kNever;      // where the running thread gives way to others, if it reads clocks until then
  int64_t next_signal = kNever;   // the earliest deadline of a timer that sends a signal
  bool has_leads = true;          // a deadline may be due before L comes to it (Arming::lead)
  int64_t added_work = 0;         // the sum of AddWork
  int64_t spin_time = 0;          // the sum of StepWork::spin_time
  int64_t next_read_cost = 0;     // of the read that has stopped; 0: the usual cost
  bool has_page = true;           // reads are served from the page
  int32_t read_delay_us = 0;      // added to the cost of each read (Machine::DelayClockReads)

 private:
  int64_t coarse_tick_ = 1;
  int64_t coarse_phase_ = 0;
  int64_t reads_to_stop_ = 0;
  int64_t cheap_until_ = 0;
  int64_t cheap_in_row_until_ = 0;
  bool starts_ = true;
  uint64_t empty_polls_ = 0;      // one after another
  uint64_t all_empty_polls_ = 0;
  uint64_t armings_ = 0;
  uint64_t monitor_call_ = 0;     // the monitor's last sleep, which was this long
  int64_t monitor_sleep_ = 0;
};

// Whether clock_gettime(2) knows the id, if it is not negative.
bool IsKnownClock(int clock);
// The errno of a timer or a sleep on that clock; 0: it has them.
int WhyNoTimer(int clock);

}  // namespace gyre
