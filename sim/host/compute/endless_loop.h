// A thread that waits for another one by looking at memory again and again, without a call. As one thread of a node
// runs at a time, it would look for ever. It is found by its state, which comes again and again, and is stopped in a
// state that does not depend on when it was looked for. If it also counts how often it looked, the count is moved on
// to one that follows from the run. A loop that changes more than that is made to give way when it would be given up
// otherwise, and the run is leaky. One thread: the tracer.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "absl/functional/function_ref.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// How long a thread has computed, and when it is time to look again: whenever that has doubled. A look takes a
// twentieth of it, but for the first ones. Wall time would not do: a look may interrupt a call within the kernel, which
// some calls notice, and on a busy machine a call may take long.
class RunTime {
 public:
  // A thread that was found in a loop before is looked at soon. A few short looks come before the first full one, and
  // find only short loops. Without `looks_early`, they need the thread to be near a PAUSE instruction.
  // `is_lone`: no other thread can change its memory, and it gets no short looks.
  RunTime(const Thread& thread, bool looks_early, bool is_lone);

  bool IsToBeLookedAt();
  // Whether it has computed for so many ns.
  bool IsLongerThan(int64_t span) const;
  // Whether the look that has begun then has taken long enough, with so many steps.
  bool IsLookOver(size_t steps) const;
  bool needs_spin_hint() const { return is_early_ && !looks_early_; }
  bool ignores_loops_with_calls() const { return is_early_ || is_lone_; }

 private:
  static constexpr size_t kFewestSteps = 2000;
  static constexpr int64_t kFirstLook = 200'000'000;
  static constexpr size_t kStepsOfEarlyLook = 64;
  static constexpr int64_t kFirstEarlyLook = 4'000'000;
  static constexpr int64_t kEarlyLookGrowth = 4;
  const pid_t process_;
  const bool is_lone_;
  const bool looks_early_;
  const size_t fewest_steps_;
  const bool was_in_loop_;
  bool is_early_ = false;
  const int64_t begin_;
  int64_t next_;          // after `begin_`
  int64_t look_end_ = 0;
};

enum class Found : uint8_t {
  kEndlessLoop,  // the thread is stopped in it
  kCountingLoop, // likewise, at a place that followed from real time
  kNothing,      // the thread runs on
  kStop,         // it had stopped by itself: `status` is as of waitpid(2)
};

// Like waitpid(2) for the thread, which may fail with EINTR. A plain waitpid would block forever on a dying leader.
using WaitOnce = absl::FunctionRef<pid_t(int* status)>;

// Looks what the running thread does, by single steps; `turn` counts the node's turns. With `must_give_way` the thread
// is taken to be in a loop that counts unless an endless one is found; and whenever it is in that loop later.
Found LookForEndlessLoop(Thread& thread, const RunTime& time, uint64_t turn, bool must_give_way, WaitOnce wait,
                         int* status);

// Whether the thread was interrupted for a look when it had just stopped by itself. Nothing is to be done then.
bool IsLateInterruption(int status);

// Holds a thread that was found in a loop until another one has had a turn, and may have changed what it looks at.
void HoldInLoop(NodeState& node, Thread& thread);
// Holds a thread whose loop only a signal can end. If none comes within `span` ns, the thread runs on.
void HoldUntilSignal(NodeState& node, Thread& thread, int64_t span);
bool IsHeldUntilSignal(const Thread& thread);

}  // namespace gyre
