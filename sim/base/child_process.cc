#include "sim/base/child_process.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <utility>

#include "sim/base/scoped_fd.h"

namespace gyre {
namespace {

std::vector<char*> NullTerminated(std::vector<std::string>& words) {
  std::vector<char*> pointers(words.size() + 1);
  for (size_t i = 0; i < words.size(); ++i) pointers[i] = words[i].data();
  return pointers;
}

[[noreturn]] void ExecChild(std::vector<std::string>& words, ChildOptions& options) {
  if (options.before_exec) options.before_exec();
  prctl(PR_SET_PDEATHSIG, options.orphan_signal);
  if (options.has_own_group) setpgid(0, 0);
  // The sources move out of the way first, because one may have the number of another's target.
  const auto count = static_cast<int>(options.fds.size());
  for (int& fd : options.fds) {
    fd = fcntl(fd == kNullFd ? open("/dev/null", O_RDWR | O_CLOEXEC) : fd, F_DUPFD_CLOEXEC, count);
  }
  for (int target = 0; const int fd : options.fds) dup2(fd, target++);  // does nothing for kInheritedFd
  const char* const program = words[0].c_str();
  if (options.directory.empty() || chdir(options.directory.c_str()) == 0) {
    const std::vector<char*> argv = NullTerminated(words);
    options.environment.has_value() ? execve(program, argv.data(), NullTerminated(*options.environment).data())
                                    : execvp(program, argv.data());
  }
  const char* const why = errno == ENOEXEC ? "a script must start with a #! line" : std::strerror(errno);
  dprintf(2, "cannot run %s%s%s: %s\n", program, options.directory.empty() ? "" : " in ", options.directory.c_str(),
          why);
  _exit(kCannotRun);
}

}  // namespace

pid_t StartChild(std::vector<std::string> words, ChildOptions options) {
  const pid_t child = fork();
  if (child == 0) ExecChild(words, options);
  if (child > 0 && options.has_own_group) setpgid(child, child);  // the child may not have run yet
  return child;
}

int WaitForChild(pid_t child) {
  int status = -1;
  while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

ChildResult RunChild(std::vector<std::string> words, int stderr_fd, bool (*is_cancelled)()) {
  constexpr int kPollMilliseconds = 500;
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return {};
  const ScopedFd output(ends[0]);
  const pid_t child = StartChild(std::move(words),
                                 {.fds = {kInheritedFd, ends[1], stderr_fd}, .has_own_group = is_cancelled != nullptr});
  close(ends[1]);
  std::string out;
  for (char buffer[4096]; child > 0;) {
    pollfd ready{output.get(), POLLIN, 0};
    const int count = poll(&ready, 1, kPollMilliseconds);
    if (is_cancelled != nullptr && is_cancelled()) kill(-child, SIGTERM);
    if (count <= 0) continue;
    const ssize_t got = read(output.get(), buffer, sizeof buffer);
    if (got <= 0) break;
    out.append(buffer, static_cast<size_t>(got));
  }
  return {WaitForChild(child), std::move(out)};
}

}  // namespace gyre
