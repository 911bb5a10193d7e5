// Watchdog: the only use of wall time. While the tracer waits for a thread that runs longer than a moment, it is
// interrupted now and then, to drain an output that has filled its pipe and to end a step that never ends. A tracer
// that has much to do itself asks whether a moment has passed. Whatever it does happens at the same place in the run
// however often it is woken.
#pragma once

#include <atomic>
#include <cstdint>
#include <thread>

#include <pthread.h>
#include <sys/types.h>

namespace gyre {

class Watchdog {
 public:
  // Interrupts the constructing thread with SIGUSR2 (waitpid returns EINTR).
  Watchdog();
  ~Watchdog();
  Watchdog(const Watchdog&) = delete;
  Watchdog& operator=(const Watchdog&) = delete;

  // The tracer is about to wait, or has done so. When EndWait returns, no signal is under way. It would interrupt the
  // tracer's next system call, which may answer a node, and what the node does would follow from the wall clock.
  void BeginWait() { waits_.store(++count_ * 2 + 1, std::memory_order_release); }
  void EndWait() {
    waits_.store(count_ * 2);
    if (is_looking_.load() || signals_.load() != taken_) TakeSignal();
  }
  // Whether a moment has passed since this was last true.
  bool TakeMoment() { return moment_.load(std::memory_order_relaxed) && moment_.exchange(false); }

 private:
  void Loop();
  void TakeSignal();

  pthread_t tracer_;
  uint64_t count_ = 0;
  std::atomic<uint64_t> waits_{0};  // odd while waiting
  std::atomic<bool> is_looking_{false};  // at waits_, and sends a signal then or not
  std::atomic<uint64_t> signals_{0};     // sent
  uint64_t taken_ = 0;                   // of them
  std::atomic<bool> moment_{false};
  std::atomic<bool> stop_{false};
  std::thread thread_;
};

// How long a step may take by the wall clock, in ns. A machine that has other work to do may take long over a step
// that is soon done. So when `limit` is over the step is only if its process or the tracer has computed for half of
// it, or its thread sleeps; and in any case after six times the limit. One thread: the tracer.
class Patience {
 public:
  explicit Patience(int64_t limit);
  // Of the process and thread that run now.
  bool IsOver(pid_t process, pid_t thread);
  // Whether the step has taken so long that who waits for its end has noticed.
  bool IsTried() const;

 private:
  int64_t limit_;
  int64_t start_;
  pid_t process_ = 0;
  int64_t computed_before_ = 0;  // by that process when it was asked about first
  int64_t traced_before_ = 0;    // by the tracer, at the first question
};

// Both in ns, and for nothing that a node could notice: wall time, and the processor time of all threads of a process,
// which is 0 if it is not known.
int64_t WallNow();
int64_t ComputedBy(pid_t process);

}  // namespace gyre
