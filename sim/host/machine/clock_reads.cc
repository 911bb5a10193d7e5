// On the plain machine two reads are about a microsecond apart, whatever the work between them. Linux differs both
// ways:
//
//   - A millisecond can begin between any two reads. The clock then advances exactly to that boundary, so the decision
//     keeps its effect when a search removes earlier pauses.
//   - Two reads can return the same microsecond, but only with little work between them. Single steps prove that.
#include "sim/host/machine/clock_reads.h"

#include <cmath>

#include "sim/host/calls/time.h"
#include "sim/host/pauses/line_stops.h"
#include "sim/host/pauses/runner_start.h"

namespace gyre {
namespace {

// Runtimes read the monotonic clock all the time. They rarely read the others, and libuv's timers use a coarse clock.
constexpr int64_t kRareClocks = kWallClocks | kCoarseClocks;
// These bound the cost of a seed. A read can vary only if it makes a ptrace stop.
constexpr std::array<uint32_t, 2> kMaxWatchedReads = {2000, 5000};
constexpr uint32_t kMaxStackWalks = 400;
constexpr int kMaxFastReads = 12;

constexpr int32_t kMaxStepsOfFastRead = 1500;
constexpr int64_t kFastestRead = 20;  // ns
constexpr int64_t kInstructionsPerNanosecond = 8;

}  // namespace

bool ClockReads::IsWatched(bool is_rare) const {
  const size_t kind = is_rare ? 1 : 0;
  return counts_.reads[kind] < kMaxWatchedReads[kind] &&
         (draws_.Varies(MachineProperty::kMillisecond) || draws_.Varies(MachineProperty::kFastRead));
}

// Returns how many sampled reads came from this line of the user's code, or 0 for a read by other code. V8 times its
// compiler and its garbage collector below the user's frames.
uint32_t ClockReads::CountReadOfUser(const Thread& thread, bool is_rare) {
  if (!node_.runner->HasReadableStack(*thread.process)) return is_rare ? ++counts_.by_line[{}] : 0;
  if (!is_rare && thread.process->code_changes_unseen) return 0;
  const SourceLine line = ++counts_.stack_walks <= kMaxStackWalks ? draws_.LineOf(thread) : SourceLine();
  return line.file.empty() ? 0 : ++counts_.by_line[{line.file, line.number}];
}

void ClockReads::OnRead(Thread& thread, int clock) {
  const bool is_rare = (kRareClocks >> clock & 1) != 0;
  int32_t& steps = thread.work.steps_to_fast_read;
  if (steps > 0) node_.clock.next_read_cost = kFastestRead + (kMaxStepsOfFastRead - steps) / kInstructionsPerNanosecond;
  if (is_rare) steps = 0;
  if (!IsWatched(is_rare)) return;
  ++counts_.reads[is_rare ? 1 : 0];

  const auto kind = static_cast<uint64_t>(clock);
  const int64_t rest = kMillisecond - (node_.clock.Offset(clock) + node_.now()) % kMillisecond;
  const auto is_likely = [&](uint32_t use, int64_t, Draw& draw) {
    if (steps > 0 || draw.Below(is_rare ? 2 : 8) != 0) return false;
    // A loop must leave some of the budget to the lines after it.
    const uint32_t reads = CountReadOfUser(thread, is_rare);
    const double rarity = reads > 0 ? 1 + std::sqrt(reads / 8.0) : 2 * std::sqrt(use);
    return draw.Below(static_cast<uint64_t>(rarity)) == 0 && draws_.Spend(rest, reads > 0 ? 1 : 3);
  };
  const int64_t ticks = draws_.ChooseAt(thread, MachineProperty::kMillisecond, kind, is_likely);
  if (ticks != 0) node_.clock.AddWork(rest);
  if (draws_.is_watched()) {
    SourceLine& last = last_reads_[{thread.ordinal, clock}];
    draws_.Report(MachineProperty::kMillisecond, ticks, &thread, last);
    if (SourceLine line = draws_.LineOf(thread); !line.file.empty()) last = std::move(line);
  }

  if (!is_rare || node_.lines->HandlesTraps(*thread.process)) return;
  const auto is_affordable = [&](uint32_t, int64_t, Draw& draw) {
    return fast_reads_ < kMaxFastReads && draw.Below(2) == 0 && CountReadOfUser(thread, true) > 0;
  };
  if (draws_.ChooseAt(thread, MachineProperty::kFastRead, kind, is_affordable) == 0) return;
  ++fast_reads_;
  steps = kMaxStepsOfFastRead;
  draws_.Report(MachineProperty::kFastRead, 1, &thread);
}

void ClockReads::OnCall(const Call& call) {
  if (const uint32_t loads = node_.runner->progress().loads; loads != counts_.loads) counts_ = {.loads = loads};
  if (const std::optional<int> clock = ClockReadBy(call)) {
    OnRead(call.thread, *clock);
  } else {
    call.thread.work.steps_to_fast_read = 0;
  }
  node_.clock.StopReadsOf((IsWatched(true) ? kRareClocks : 0) | (IsWatched(false) ? ~kRareClocks : 0));
}

}  // namespace gyre
