#include "sim/host/tracee/machine_properties.h"

#include <charconv>
#include <initializer_list>

#include "sim/host/clock/virtual_clock.h"

namespace gyre {
namespace {

constexpr int64_t kDayLength = kSecond * 24 * 3600;

int64_t AnyOf(Draw& draw, std::initializer_list<int64_t> values) { return values.begin()[draw.Below(values.size())]; }

// Each of the `halvings` powers of two below `max` is equally likely.
int64_t LogUniform(Draw& draw, int64_t max, uint64_t halvings) {
  const int64_t top = max >> draw.Below(halvings);
  return draw.Between(top / 2, top);
}

// The time of day, in whole milliseconds. Three in four starts come shortly before a boundary.
int64_t DrawStartTime(Draw& draw) {
  const int64_t unit = AnyOf(draw, {kMillisecond, kSecond, 60 * kSecond, kDayLength});
  const int64_t left = draw.Below(3) == 0 ? kMillisecond : LogUniform(draw, 16 * kSecond, 14);
  const int64_t boundary = draw.Between(1, kDayLength / unit) * unit;
  return (boundary + kDayLength - left) % kDayLength / kMillisecond * kMillisecond;
}

int64_t DrawClockPhase(Draw& draw) {
  return draw.Below(2) == 0 ? draw.Between(1, kMillisecond - 1) : kMillisecond - LogUniform(draw, kMillisecond, 9);
}

// Distributions build their kernels with CONFIG_HZ of 250 or 1000. The last digits are the tick's phase in
// microseconds.
int64_t DrawCoarseTick(Draw& draw) {
  const int64_t tick = AnyOf(draw, {1, 4, 4}) * kMillisecond;
  return tick + draw.Between(0, tick / 1000 - 1);
}

int64_t DrawSalt(Draw& draw) { return draw.Between(1, INT32_MAX); }
int64_t DrawYes(Draw& /*draw*/) { return 1; }

constexpr MachineRow kMachineRows[] = {
    {"start-time", true, 1, kDayLength, DrawStartTime, "the command starts at {clock} UTC"},
    {"clock-phase", true, 1, kMillisecond - 1, DrawClockPhase, "the command starts {length} into a millisecond"},
    {"coarse-clock", true, 2, 10 * kMillisecond, DrawCoarseTick,
     "file times and coarse clocks advance only every {length}", true},
    {"addresses", true, 1, INT32_MAX, DrawSalt,
     "objects have other addresses, which reorders a set or map that is keyed by address", true},
    {"first-pid", true, 2, 4000, [](Draw& draw) { return draw.Between(3, 4000); }, "process ids begin at {number}"},
    {"cpus", true, 4, 64, [](Draw& draw) { return AnyOf(draw, {1, 4, 8}); }, "the number of CPUs is {number}"},
    {"ports", true, 2, INT32_MAX, DrawSalt, "free ports are not consecutive", true},
    {"listing", true, 2, INT32_MAX, DrawSalt, "a directory listing{at} has another order", true},
    {"port-reuse", false, 8, 1, DrawYes, "a bind to port 0{at} gets the port that was just freed"},
    {"inode-reuse", false, 2, 1, DrawYes, "a new file{at} gets the inode number of a deleted file"},
    {"wake-up", false, 2, 1, DrawYes, "the thread that is woken or started{at} runs before the caller continues"},
    {"millisecond", false, 2, 1, DrawYes, "a millisecond begins {between}"},
    {"fast-read", false, 8, 1, DrawYes, "the clock read{at} and the next read are less than a microsecond apart"},
    {"call-time", false, 6, 4000, [](Draw& draw) { return LogUniform(draw, 4000, 3); },
     "each system call takes {length}"},
    {"exec-time", false, 4, 4 * kMillisecond, [](Draw& draw) { return LogUniform(draw, 4 * kMillisecond, 4); },
     "loading a program{at} takes {length}"},
    {"exit-time", false, 3, 2 * kMillisecond, [](Draw& draw) { return LogUniform(draw, 2 * kMillisecond, 6); },
     "a process that exits or is killed{at} can be reaped only {length} later"},
    {"held-write", false, 2, 1, DrawYes,
     "a read{at} gets only the first of several small writes, because Nagle's algorithm holds back the others"},
};
static_assert(std::size(kMachineRows) == static_cast<size_t>(MachineProperty::kHeldWrite) + 1);

}  // namespace

absl::Span<const MachineRow> MachineRows() { return kMachineRows; }

uint64_t MachineKey(MachineProperty property, uint64_t use) { return static_cast<uint64_t>(property) << 56 | use >> 8; }

const MachineRow* MachineRowOfKey(std::string_view key) {
  size_t index = SIZE_MAX;
  if (key.size() > 2) std::from_chars(key.data(), key.data() + 2, index, 16);
  return index < std::size(kMachineRows) ? &kMachineRows[index] : nullptr;
}

}  // namespace gyre
