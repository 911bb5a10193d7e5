#include "tools/commits/supervised_child.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>

#include "sim/base/file.h"
#include "sim/base/scoped_fd.h"
#include "tools/base/interrupt.h"
#include "tools/commits/git.h"

namespace gyre {
namespace {

// The child leads its own session. So a build cannot wait for the terminal, and one signal reaches all its processes.
void DetachChild(const ScopedFd& output) {
  setsid();
  struct sigaction action = {};
  action.sa_handler = [](int) { _exit(kill(0, SIGKILL) + 1); };  // process 1 of a namespace survives its own signal
  sigaction(SIGUSR2, &action, nullptr);
  prctl(PR_SET_PDEATHSIG, SIGUSR2);
  fcntl(output.get(), F_SETFL, O_APPEND);
  dup2(ScopedFd(open("/dev/null", O_RDONLY | O_CLOEXEC)).get(), STDIN_FILENO);
  dup2(output.get(), STDOUT_FILENO);
  dup2(output.get(), STDERR_FILENO);
}

}  // namespace

absl::StatusOr<ChildAnswer> RunSupervised(absl::FunctionRef<std::string()> step, RealDeadline deadline,
                                          unsigned long namespaces) {
  constexpr int kPollMilliseconds = 2;
  const auto must_stop = [&] { return Interrupted() || std::chrono::steady_clock::now() >= deadline; };
  const ScopedFd answer(memfd_create("answer", MFD_CLOEXEC));
  const ScopedFd output(memfd_create("output", MFD_CLOEXEC));
  std::fflush(nullptr);
  const pid_t child =
      namespaces == 0 ? fork() : static_cast<pid_t>(syscall(SYS_clone, namespaces | SIGCHLD, 0, 0, 0, 0));
  if (child < 0) return FileError("start", "a process", errno);
  if (child == 0) {
    DetachChild(output);
    const std::string text = step();
    _exit(write(answer.get(), text.data(), text.size()) == std::ssize(text) ? 0 : 1);
  }
  int status = -1;
  while (waitpid(child, &status, WNOHANG) == 0) {
    if (must_stop()) kill(child, SIGKILL);
    poll(nullptr, 0, kPollMilliseconds);
  }
  kill(-child, SIGKILL);
  if (status != 0 && must_stop()) return absl::CancelledError("");
  return ChildAnswer{status == 0 ? ContentOf(answer) : "", ContentOf(output)};
}

}  // namespace gyre
