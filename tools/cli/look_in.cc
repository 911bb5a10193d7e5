#include "tools/cli/look_in.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

constexpr size_t kProcessNameColumns = 100;
constexpr int kCannotExecute = 127;  // as in a shell

std::string ProcDirectory(const StandingProcess& process) { return Concat("/proc/", process.pid); }

std::string LinkTarget(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::read_symlink(path, ignored);
}

std::string ProcessName(const StandingProcess& process) {
  std::string words = ReadFile(Concat(ProcDirectory(process), "/cmdline")).value_or("");
  std::replace(words.begin(), words.end(), '\0', ' ');
  return Shortened(EscapeForTerminal(JoinedLines(words)), kProcessNameColumns);
}

[[noreturn]] void FailToEnter(const char* action) {
  std::fprintf(stderr, "gyre: --exec: cannot %s: %s.\n", action, std::strerror(errno));
  _exit(kCannotExecute);
}

int ExitStatusOfChild(pid_t child) {
  int status = 0;
  while (waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return kCannotExecute;
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

// Does what nsenter does. Runs in a child of gyre.
[[noreturn]] void EnterAndExecute(const std::string& proc, const std::string& command) {
  const std::vector<std::string> variables =
      absl::StrSplit(ReadFile(proc + "/environ").value_or(""), '\0', absl::SkipEmpty());
  std::vector<const char*> environment(variables.size() + 1);
  std::transform(variables.begin(), variables.end(), environment.begin(),
                 [](const auto& each) { return each.c_str(); });
  const auto open_in_proc = [&](const std::string& path) { return open((proc + path).c_str(), O_RDONLY | O_CLOEXEC); };
  const int root = open_in_proc("/root");
  const int directory = open_in_proc("/cwd");
  std::vector<int> namespaces;
  for (const std::string name : {"/ns/user", "/ns/ipc", "/ns/uts", "/ns/net", "/ns/pid", "/ns/mnt"}) {
    if (LinkTarget(proc + name) != LinkTarget("/proc/self" + name)) namespaces.push_back(open_in_proc(name));
  }
  for (const int fd : namespaces) {
    if (setns(fd, 0) != 0) FailToEnter("enter the node's namespaces");
  }
  if (!namespaces.empty() && (fchdir(root) != 0 || chroot(".") != 0)) FailToEnter("enter the node's root directory");
  if (fchdir(directory) != 0) FailToEnter("enter the node's working directory");
  // Only a new process is in the node's PID namespace.
  const pid_t shell = fork();
  if (shell < 0) FailToEnter("start a process");
  if (shell > 0) _exit(ExitStatusOfChild(shell));
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  std::signal(SIGPIPE, SIG_DFL);
  execle("/bin/sh", "sh", "-c", command.c_str(), nullptr, environment.data());
  FailToEnter("run /bin/sh in the node");
}

}  // namespace

std::string DescribeStoppedNodes(const std::vector<StandingProcess>& processes) {
  std::string text;
  for (size_t i = 0; i < processes.size(); ++i) {
    const StandingProcess& process = processes[i];
    const std::string proc = ProcDirectory(process);
    if (i == 0 || processes[i - 1].node != process.node) {
      text += Concat("\n", process.node, ": files in ", proc, "/root, working directory ", proc, "/cwd\n");
    }
    // A node has its own mounts, so gdb finds its program and libraries only through /proc.
    text += Concat("  ", ProcessName(process), "\n    ", process.node, "  process ", process.node_pid, ", ",
                   process.threads, process.threads == 1 ? " thread" : " threads", ":  gdb -iex 'set sysroot ", proc,
                   "/root' ", proc, "/exe -p ", process.pid, "\n");
  }
  return text;
}

absl::StatusOr<int> RunInStoppedNode(const std::vector<StandingProcess>& processes, const std::string& node,
                                     const std::string& command) {
  const auto first =
      std::find_if(processes.begin(), processes.end(), [&](const auto& each) { return each.node == node; });
  if (first == processes.end()) {
    return absl::FailedPreconditionError(
        Concat("--exec: ", node, " is not running at that time. Choose another time with --until."));
  }
  std::fflush(nullptr);
  const pid_t child = fork();
  if (child < 0) return FileError("start a command in", node, errno);
  if (child == 0) EnterAndExecute(ProcDirectory(*first), command);
  return ExitStatusOfChild(child);
}

}  // namespace gyre
