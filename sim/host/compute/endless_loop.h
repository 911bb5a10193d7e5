// A thread that waits for another one by looking at memory again and again, without a call. As one thread of a node
// runs at a time, it would look for ever. It is found by its state, which comes again and again, and is stopped in a
// state that does not depend on when it was looked for. If it also counts how often it looked, the count is moved on
// to one that follows from the run. A loop that changes more than that is made to give way when it would be given up
// otherwise, and the run is leaky. One thread: the tracer.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/host/arch/data_flow.h"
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
  // `is_undisturbed`: no signal is expected either. Such a thread nearly always computes, so it is looked at rarely.
  RunTime(const Thread& thread, bool looks_early, bool is_lone, bool is_undisturbed);

  bool IsToBeLookedAt();
  // Whether it has computed for so many ns.
  bool IsLongerThan(int64_t span) const;
  int64_t length() const { return Computed() - begin_; }  // ns
  // Whether the look that has begun then has taken long enough, with so many steps.
  bool IsLookOver(size_t steps) const;
  bool needs_spin_hint() const { return is_early_ && !looks_early_; }
  bool ignores_loops_with_calls() const { return is_early_ || is_lone_; }

 private:
  int64_t Computed() const;
  int64_t UserTime() const;

  static constexpr size_t kFewestSteps = 2000;
  static constexpr int64_t kFirstLook = 200'000'000;
  static constexpr int64_t kFirstUndisturbedLook = 500'000'000;
  static constexpr size_t kStepsOfEarlyLook = 64;
  static constexpr int64_t kFirstEarlyLook = 4'000'000;
  static constexpr int64_t kEarlyLookGrowth = 4;
  const pid_t process_;
  const bool is_lone_;
  const bool is_undisturbed_;
  const bool looks_early_;
  const size_t fewest_steps_;
  const bool was_in_loop_;
  bool is_early_ = false;
  const int64_t begin_;
  const int64_t user_begin_;  // -1: a look need not wait for time in user mode
  int64_t next_;          // after `begin_`
  int64_t look_end_ = 0;
};

enum class Found : uint8_t {
  kEndlessLoop,  // the thread is stopped in it
  kCountingLoop, // likewise, at a place that followed from real time
  kNothing,      // the thread runs on
  kStop,         // it had stopped by itself: `status` is as of waitpid(2)
};

struct SpinLoop {
  uint64_t id = 0;  // distinguishes the loops of a process; 0 for each loop that is not proved endless
  // The loop cannot end until one of these bytes changes. nullopt: any turn of another thread may matter.
  std::optional<std::vector<MemoryRange>> watched;
};

// Like waitpid(2) for the thread, which may fail with EINTR. A plain waitpid would block forever on a dying leader.
using WaitOnce = absl::FunctionRef<pid_t(int* status)>;

struct LoopSearch {
  Thread& thread;
  uint64_t turn;  // counts the node's turns
  WaitOnce wait;
  int* status;
  SpinLoop loop = {};  // the result
};

// A hardware breakpoint in the loop that a thread was in recently. It stops the thread as soon as it is back in that
// loop, while the watchdog would take several ms. It changes only how soon a loop is found.
class LoopBreakpoint {
 public:
  // Call it before the stopped thread is resumed with the ptrace request.
  void SetIfUseful(Thread& thread, int request);
  // REQUIRES: the thread is stopped or dead.
  void Remove();
  // Whether the stop comes from such a breakpoint, which may have been removed since.
  static bool IsHit(const Thread& thread, int status);
  // Checks whether the thread is in an endless loop again.
  Found OnHit(LoopSearch& search);
  // Resumes the thread after a hit that is not of interest.
  void Dismiss(const Thread& thread);

 private:
  pid_t tid_ = 0;  // 0: it is not set
  int request_ = 0;
  uint32_t hits_ = 0;
  uint64_t last_digest_ = 0;  // of the registers at the previous hit
};

// Looks what the running thread does, by single steps. With `must_give_way` the thread is taken to be in a loop that
// counts unless an endless one is found; and whenever it is in that loop later.
Found LookForEndlessLoop(LoopSearch& search, const RunTime& time, bool must_give_way, LoopBreakpoint& breakpoint);

// Whether the thread was interrupted for a look when it had just stopped by itself. Nothing is to be done then.
bool IsLateInterruption(int status);

// Holds a thread that was found in a loop until another one has had a turn, and may have changed what it looks at.
void HoldInLoop(NodeState& node, Thread& thread, const SpinLoop& loop);
// Holds a thread whose loop only a signal can end. If none comes by the deadline, the thread runs on.
void HoldUntilSignal(NodeState& node, Thread& thread, const SpinLoop& loop, Deadline deadline);
bool IsHeldUntilSignal(const Thread& thread);

// When the thread's process was first found in the endless loop in which the thread is held now, in ns of the node's
// time. nullopt if the thread is not held in a loop.
std::optional<int64_t> SpinningSince(const Thread& thread);

}  // namespace gyre
