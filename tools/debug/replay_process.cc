#include "tools/debug/replay_process.h"

#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/host/debug/navigator.h"
#include "tools/run/cores.h"
#include "tools/run/run.h"
#include "tools/run/summary.h"

namespace gyre::debug {
namespace {

std::string ResultSentence(const RunConfig& config, const absl::StatusOr<RunResult>& result,
                           const std::string& digest) {
  if (!result.ok()) return Concat("The replay failed: ", result.status().message());
  const RunSummary summary = Summarize(config, *result);
  const std::string start = Concat("The run has ended as ", ToString(summary.valid));
  if (summary.digest.empty()) return start + ", without a digest.";
  return Concat(start, ". Digest ", summary.digest,
                summary.digest == digest ? ", as recorded." : Concat(" DIFFERS from ", digest, "."));
}

}  // namespace

ReplayProcess::ReplayProcess(const std::function<void(Channel*, const volatile int*)>& main) {
  std::array<int, 2> ends = {-1, -1};
  void* const shared = mmap(nullptr, sizeof(int), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  CHECK(shared != MAP_FAILED);
  interrupted_ = static_cast<volatile int*>(shared);
  socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data());
  channel_.emplace(ScopedFd(ends[0]));
  Channel other((ScopedFd(ends[1])));
  (void)std::fflush(nullptr);
  pid_ = fork();
  if (pid_ != 0) return;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  setsid();  // Ctrl-C in the terminal is for gdb
  channel_.reset();
  main(&other, interrupted_);
  _exit(0);
}

ReplayProcess::~ReplayProcess() {
  if (pid_ > 0 && kill(pid_, SIGKILL) == 0) waitpid(pid_, nullptr, 0);
  munmap(const_cast<int*>(interrupted_), sizeof(int));
}

std::unique_ptr<ReplayProcess> ReplayProcess::Start(const RunConfig& config, const std::string& digest) {
  // Several replays may run at once, and each is pinned to its core.
  static size_t started = 0;
  const int core = AllowedCores()[started++ % AllowedCores().size()];
  return std::make_unique<ReplayProcess>([&](Channel* channel, const volatile int* interrupted) {
    Navigator navigator(channel, interrupted, [] { return CurrentVirtualTime().ns(); });
    RunSurroundings surroundings;
    surroundings.needs_manifest = false;
    surroundings.core = core;
    surroundings.driver = &navigator;
    navigator.ReportEnd(ResultSentence(config, Run(config, surroundings), digest));
  });
}

std::optional<Reply> ReplayProcess::Ask(Request request, const Waiter& wait) {
  Send(std::move(request));
  return Await(wait);
}

void ReplayProcess::Send(Request request) {
  kind_ = request.kind;
  *interrupted_ = 0;
  channel_->Send(std::move(request));
}

std::optional<Reply> ReplayProcess::Await(const Waiter& wait) {
  while (kind_ <= Request::Kind::kTrail && !wait(channel_->fd())) {
    // A second interruption gives up on a replay that does not stop.
    if (kind_ != Request::Kind::kRun || *interrupted_ != 0) return std::nullopt;
    *interrupted_ = 1;
  }
  Reply reply;
  return channel_->Receive(&reply) ? std::optional(std::move(reply)) : std::nullopt;
}

}  // namespace gyre::debug
