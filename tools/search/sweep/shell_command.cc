#include "tools/search/sweep/shell_command.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "tools/base/interrupt.h"

namespace gyre {

ShellResult RunShellCommand(const std::string& command) {
  constexpr int kPollMilliseconds = 500;  // between checks for Ctrl-C
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return {-1, ""};
  const pid_t pid = fork();
  if (pid == 0) {
    setpgid(0, 0);
    dup2(ends[1], STDOUT_FILENO);
    execl("/bin/sh", "sh", "-c", command.c_str(), static_cast<char*>(nullptr));
    _exit(127);
  }
  close(ends[1]);
  ShellResult ended;
  if (pid < 0) {
    close(ends[0]);
    return {-1, ""};
  }
  char buffer[4096];
  while (true) {
    pollfd ready{ends[0], POLLIN, 0};
    const int count = poll(&ready, 1, kPollMilliseconds);
    if (Interrupted()) kill(-pid, SIGTERM);
    if (count <= 0) continue;
    const ssize_t got = read(ends[0], buffer, sizeof buffer);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) break;
    ended.out.append(buffer, static_cast<size_t>(got));
  }
  close(ends[0]);
  int status = 0;
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  ended.status = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  return ended;
}

}  // namespace gyre
