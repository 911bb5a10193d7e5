// The properties in which Linux machines, or two runs on one machine, differ. A seed with pauses draws them
// (docs/internals/machine.md). Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/types/span.h"
#include "sim/base/rng.h"
#include "sim/host/tracee/thread_event.h"

namespace gyre {

// The kind of all these decisions. The value 0 is the plain machine.
inline constexpr std::string_view kMachineKind = "machine";

// The first byte of a decision's key. Stored runs have these numbers, so new properties go last.
enum class MachineProperty : uint8_t {
  kStartTime,
  kClockPhase,
  kCoarseClock,
  kAddresses,
  kFirstPid,
  kCpus,
  kPorts,
  kListing,
  kPortReuse,
  kInodeReuse,
  kWakeUp,
  kMillisecond,
  kFastRead,
  kCallTime,
  kExecTime,
  kExitTime,
  kHeldWrite,
};

struct MachineRow {
  std::string_view name;
  bool is_of_start;             // seeds that share a runner's start also share this property
  uint64_t seeds;               // one in so many seeds varies the property
  int64_t max;                  // of a decision's value
  int64_t (*draw)(Draw& draw);  // the value in such a seed
  // Follows "The test fails when". The report replaces {at}, {between}, {clock}, {length} and {number}.
  std::string_view sentence;
  // The servers of a cluster draw it too. Such a property keeps their wall clocks equal, and works with the fast path.
  bool is_for_servers = false;
};

// In the order of MachineProperty.
absl::Span<const MachineRow> MachineRows();
inline const MachineRow& RowOf(MachineProperty property) { return MachineRows()[static_cast<size_t>(property)]; }

// `use` names one use of the property, such as one directory or one clock read.
uint64_t MachineKey(MachineProperty property, uint64_t use);
// The row of a decision's hexadecimal key, or nullptr.
const MachineRow* MachineRowOfKey(std::string_view key);

// Options of `gyre run` can pin a property.
struct MachineChoice {
  bool keeps_date = false;  // only the fraction of the first second varies
  bool keeps_cpus = false;

  bool operator==(const MachineChoice& other) const = default;
};

// One use of a property that differs from the plain machine.
struct MachineEvent {
  std::string property;
  int64_t value = 0;  // for the start time, nanoseconds since 1970
  int64_t time = 0;   // ns of the node's time
  SourceLine line = {};
  SourceLine earlier = {};  // of the thread's previous read of the same clock
};

}  // namespace gyre
