#include "tools/run/worker_pool.h"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/host.h"
#include "tools/run/cores.h"

namespace gyre {
namespace {

// Seconds, of all finished workers.
double cpu_of_workers = 0;
double core_time_of_workers = 0;

// In the child: a Ctrl-C on the terminal is the parent's to handle, and the parent's end is ours too.
void SettleInChild(pid_t parent) {
  setpgid(0, 0);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) ::signal(signal, SIG_DFL);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);  // it ended before we could ask
}

double Seconds(const timeval& time) {
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
}

int WaitFor(pid_t pid, double* cpu_seconds = nullptr) {
  int status = 0;
  rusage usage{};
  while (wait4(pid, &status, 0, &usage) < 0 && errno == EINTR) {
  }
  if (cpu_seconds != nullptr) *cpu_seconds = Seconds(usage.ru_utime) + Seconds(usage.ru_stime);
  return status;
}

// The status of a child that is exiting, as of waitpid. Does not reap the child.
int PeekStatus(pid_t pid) {
  siginfo_t info{};
  while (waitid(P_PID, static_cast<id_t>(pid), &info, WEXITED | WNOWAIT) < 0 && errno == EINTR) {
  }
  return info.si_code == CLD_EXITED ? W_EXITCODE(info.si_status, 0) : info.si_status;
}

}  // namespace

double CpuShareOfWorkers() {
  constexpr double kMinSeconds = 0.5;
  return core_time_of_workers < kMinSeconds ? 1 : cpu_of_workers / core_time_of_workers;
}

size_t JobOptions::count() const { return jobs.value_or(AllowedCores().size()); }

WorkerPool::WorkerPool(size_t size, Work work) : size_(size), work_(std::move(work)) {
  CHECK(size > 0);
  Host::PrepareForForks();
}

WorkerPool::~WorkerPool() { KillAll(); }

int WorkerPool::FreeCore() const {
  // Of equal ones the core that we are on: several sweeps of one simulation at a time, which know nothing of each
  // other, are spread by the kernel, and would all be on the first core else.
  const int current = sched_getcpu();
  const auto load = [&](int core) {
    const auto here = [&](const Child& child) { return child.core == core; };
    return std::pair(std::count_if(running_.begin(), running_.end(), here), core != current);
  };
  const std::vector<int>& cores = AllowedCores();
  return *std::min_element(cores.begin(), cores.end(), [&](int a, int b) { return load(a) < load(b); });
}

absl::Status WorkerPool::Start(uint64_t job) {
  return Fork(job, [&](int pipe, int core) { WriteAll(pipe, Concat(work_(job, core), "\n")); });
}

absl::Status WorkerPool::StartBatch(const Batch& batch) {
  const absl::Status status = Fork(batch.jobs[0], [&](int pipe, int core) { RunBatch(batch, pipe, core); });
  if (!status.ok()) return status;
  running_.back().is_batch = true;
  running_.back().unreported = batch.jobs;
  return status;
}

// In the child. Sends "WAIT_STATUS LINE" for each job.
void WorkerPool::RunBatch(const Batch& batch, int pipe, int core) const {
  batch.prepare(core);
  WorkerPool single(1, [&](uint64_t job, int) { return work_(job, core); });
  for (const uint64_t job : batch.jobs) {
    if (job != batch.jobs[0] && batch.is_cancelled()) return;
    const absl::Status started = single.Start(job);
    CHECK_THAT(started.ok(), started.ToString());
    Ended ended;
    while (!single.WaitOne(&ended)) {
    }
    WriteAll(pipe, Concat(ended.wait_status, " ", ended.line, "\n"));
  }
}

bool WorkerPool::TakeFromBatch(Ended* ended) {
  for (Child& child : running_) {
    const size_t end = child.is_batch ? child.received.find('\n') : std::string::npos;
    if (end == std::string::npos) continue;
    const size_t begin = child.received.find(' ') + 1;
    *ended = {child.unreported.front(), std::atoi(child.received.c_str()), child.received.substr(begin, end - begin)};
    child.unreported.erase(child.unreported.begin());
    child.received.erase(0, end + 1);
    return true;
  }
  return false;
}

absl::Status WorkerPool::Fork(uint64_t job, const std::function<void(int pipe, int core)>& run) {
  CHECK(!full());
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) {
    return absl::ResourceExhaustedError(Concat("cannot create a pipe to a simulation: ", std::strerror(errno)));
  }
  const int core = FreeCore();
  const pid_t parent = getpid();
  std::fflush(nullptr);  // or the child would have our unwritten lines too
  const pid_t pid = fork();
  if (pid < 0) {
    const int why = errno;
    close(ends[0]);
    close(ends[1]);
    return absl::ResourceExhaustedError(Concat("cannot start a process for a simulation: ", std::strerror(why)));
  }
  if (pid == 0) {
    SettleInChild(parent);
    close(ends[0]);
    run(ends[1], core);
    _exit(0);  // exit handlers and stream buffers belong to the parent
  }
  close(ends[1]);
  running_.push_back({pid, ends[0], core, job, ""});
  return absl::OkStatus();
}

bool WorkerPool::WaitOne(Ended* ended, std::optional<std::chrono::milliseconds> timeout) {
  CHECK(!idle());
  for (Child& child : running_) {
    pollfd unread = {child.pipe, POLLIN, 0};
    child.has_waited = child.has_waited || (!child.is_batch && poll(&unread, 1, 0) > 0);
  }
  while (!TakeFromBatch(ended)) {
    std::vector<pollfd> polled;
    for (const Child& child : running_) polled.push_back({child.pipe, POLLIN, 0});
    if (const int ready = poll(polled.data(), polled.size(), timeout ? static_cast<int>(timeout->count()) : -1);
        ready <= 0) {
      CHECK_THAT(ready == 0 || errno == EINTR, std::strerror(errno));
      return false;
    }
    for (size_t i = 0; i < polled.size(); ++i) {
      if (polled[i].revents == 0) continue;
      Child& child = running_[i];
      char bytes[4096];
      const ssize_t count = read(child.pipe, bytes, sizeof bytes);
      if (count < 0 && errno == EINTR) continue;
      if (count > 0) {
        child.received.append(bytes, static_cast<size_t>(count));
        continue;
      }
      // A batch that died fails its remaining jobs, one in each call. It is reaped after the last of them.
      if (const int status = child.unreported.empty() ? 0 : PeekStatus(child.pid); status != 0) {
        child.received = Concat(status, " \n");
        break;
      }
      const bool is_batch = child.is_batch;
      close(child.pipe);
      ended->job = child.job;
      double cpu_seconds = 0;  // of the worker and its nodes
      ended->wait_status = WaitFor(child.pid, &cpu_seconds);
      ended->line = child.received.substr(0, child.received.find('\n'));
      // With more jobs than cores, the workers keep each other waiting.
      const double cores = std::min(1.0, static_cast<double>(AllowedCores().size()) / static_cast<double>(size_));
      const std::chrono::duration<double> lifetime = std::chrono::steady_clock::now() - child.begun;
      core_time_of_workers += child.has_waited ? 0 : cores * lifetime.count();
      cpu_of_workers += child.has_waited ? 0 : cpu_seconds;
      running_.erase(running_.begin() + static_cast<std::ptrdiff_t>(i));
      return !is_batch;
    }
  }
  return true;
}

std::vector<pid_t> WorkerPool::Running() const {
  std::vector<pid_t> pids;
  for (const Child& child : running_) pids.push_back(child.pid);
  return pids;
}

void WorkerPool::KillAll() {
  for (const Child& child : running_) {
    kill(child.pid, SIGKILL);
    WaitFor(child.pid);
    close(child.pipe);
  }
  running_.clear();
}

}  // namespace gyre
