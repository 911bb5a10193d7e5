// WorkerPool: child processes, one a simulation, several at a time, each on a core of its own. What a child finds comes
// back through a pipe as one JSON line; a child that dies by a CHECK costs its job and nothing else. One thread.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/base/option.h"

namespace gyre {

// The option of commands that run several simulations.
struct JobOptions {
  std::optional<uint64_t> jobs = Option(&jobs, {}, {.name = "jobs",
                                                    .takes = "N",
                                                    .help = "Parallel simulations (default: one per core)",
                                                    .letter = 'j',
                                                    .min = 1,
                                                    .max = 10'000});
  size_t count() const;  // never 0
};

// The CPU time of this process's finished workers, as a share of the time in which each could have had a core. It is 1
// until they have run for long enough to tell.
double CpuShareOfWorkers();

class WorkerPool {
 public:
  // What a child does: runs `job` on `core` and returns the line to send. It runs in the child only.
  using Work = std::function<std::string(uint64_t job, int core)>;

  // How a child ended.
  struct Ended {
    uint64_t job = 0;
    int wait_status = 0;  // as of waitpid
    std::string line;     // what it sent, without newline; empty when it died
  };

  // REQUIRES: size > 0.
  WorkerPool(size_t size, Work work);
  // Kills what still runs; the nodes of a killed child die with it.
  ~WorkerPool();
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;

  bool full() const { return running_.size() == size_; }
  bool idle() const { return running_.empty(); }
  // REQUIRES: !full().
  absl::Status Start(uint64_t job);
  // Jobs that share a preparation. One child prepares, and then forks for each job in turn. All count as one in full().
  struct Batch {
    std::vector<uint64_t> jobs;
    std::function<void(int core)> prepare;
    std::function<bool()> is_cancelled;  // asked before each job but the first; the remaining jobs are never reported
  };
  absl::Status StartBatch(const Batch& batch);
  // Waits for a job to end. False when a signal, the timeout or the end of a batch came first. REQUIRES: !idle().
  bool WaitOne(Ended* ended, std::optional<std::chrono::milliseconds> timeout = std::nullopt);
  // Children's process ids, for what they left behind.
  std::vector<pid_t> Running() const;
  // Kills all children and waits for them.
  void KillAll();

 private:
  struct Child {
    pid_t pid;
    int pipe;
    int core;
    uint64_t job;
    std::string received;
    bool is_batch = false;
    std::vector<uint64_t> unreported = {};  // jobs of a batch
    std::chrono::steady_clock::time_point begun = std::chrono::steady_clock::now();
    bool has_waited = false;  // for this process to read its result, so its lifetime says nothing about the machine
  };
  absl::Status Fork(uint64_t job, const std::function<void(int pipe, int core)>& run);
  bool TakeFromBatch(Ended* ended);
  void RunBatch(const Batch& batch, int pipe, int core) const;
  int FreeCore() const;

  const size_t size_;
  const Work work_;
  std::vector<Child> running_;
};

}  // namespace gyre
