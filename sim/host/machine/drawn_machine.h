// DrawnMachine: gives a node the machine that its seed draws (docs/internals/machine.md). NodeState owns it.
// One thread: the tracer.
#pragma once

#include <map>
#include <optional>

#include "sim/host/machine/clock_reads.h"
#include "sim/host/machine/machine_draws.h"
#include "sim/host/machine/reuse.h"
#include "sim/host/machine/small_writes.h"

namespace gyre {

// How far into its first second the clock of a command without a drawn machine begins, in ns.
int64_t PhaseOfClock(uint64_t seed);

class DrawnMachine {
 public:
  // The properties that the sandbox needs. 0 means the plain value.
  struct Start {
    int64_t time_after_date = 0;  // ns
    int first_pid = 0;
    uint32_t cpus = 0;
  };

  // Takes the decisions that hold from the start. `node` is borrowed, and has no process yet.
  explicit DrawnMachine(NodeState* node);

  const Start& start() const { return start_; }
  // Whether the call is a clock read that stops only for the machine. Such a stop is not a point for pauses.
  bool IsExtraStop(const Call& call) const;
  // Returns true if the thread waits before its call. The call is then dispatched again.
  bool DelaysCall(Call& call);
  // Prepares the call for its handler. A result replaces the handler.
  std::optional<Outcome> BeforeCall(Call& call);
  // The same for a call that was held, and may now go on.
  std::optional<Outcome> BeforeRetry(Call& call) { return small_writes_.ShortenRead(call); }

  // Whether the scheduler must detect each wake-up at once, and not at the end of the turn.
  bool watches_wake_ups() const { return node_.live_threads > 1 && draws_.Varies(MachineProperty::kWakeUp); }
  // The thread's last system call has made another thread runnable. Returns true if that ends the thread's turn.
  bool RunsWokenFirst(Thread& thread);

 private:
  int64_t ChooseAndReport(MachineProperty property, bool may_draw = true);
  int64_t ChooseStartTime();
  void ChooseOrder(const Call& call);
  void ChargeCall(const Call& call);

  NodeState& node_;
  MachineDraws draws_{&node_};
  ClockReads reads_{&node_, &draws_};
  NumberReuse reuse_{&draws_};
  SmallWrites small_writes_{&draws_};
  Start start_;
  std::map<uint32_t, uint64_t> directories_;  // by load, the number that were first listed after it
  std::optional<int64_t> call_time_;          // ns; chosen when the tests begin
};

}  // namespace gyre
