#include "tools/cli/look_in.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/host.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"

namespace gyre {
namespace {

constexpr size_t kProcessNameColumns = 100;
constexpr int kCannotExecute = 127;  // as in a shell

std::string ProcDirectory(const StandingProcess& process) { return Concat("/proc/", process.pid); }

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

// Lets a command resolve the names of the nodes. The node itself does not see these mounts.
void MountHosts(const std::string& hosts) {
  if (hosts.empty() || unshare(CLONE_NEWNS) != 0 || mount("hosts", "/dev", "tmpfs", 0, nullptr) != 0) return;
  if (WriteFileAtomically("/dev/hosts", hosts).ok()) mount("/dev/hosts", "/etc/hosts", nullptr, MS_BIND, nullptr);
  umount2("/dev", MNT_DETACH);
}

// Does what nsenter does. Runs in a child of gyre.
[[noreturn]] void EnterAndExecute(const StandingProcess& process, const std::string& command) {
  const std::string proc = ProcDirectory(process);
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
  if (!namespaces.empty()) MountHosts(process.hosts);
  // Only a new process is in the node's PID namespace.
  const pid_t shell = fork();
  if (shell < 0) FailToEnter("start a process");
  if (shell > 0) _exit(ExitStatusOfChild(shell));
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  std::signal(SIGPIPE, SIG_DFL);
  const char* const program = process.is_in_container ? kContainerShell : kBash;
  execle(program, program, "-c", command.c_str(), nullptr, environment.data());
  FailToEnter(Concat("run ", program, " in the node").c_str());
}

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
                   Counted(process.threads, "thread"), ":  gdb -iex 'set sysroot ", proc, "/root' ", proc, "/exe -p ",
                   process.pid, "\n");
  }
  return text;
}

absl::StatusOr<LinePrint> ParsePrint(const std::string& text) {
  const size_t equals = text.find('=');
  const size_t colon = text.rfind(':', equals);
  LinePrint print;
  if (equals == std::string::npos || colon == std::string::npos || colon == 0 || equals + 1 == text.size() ||
      !absl::SimpleAtoi(text.substr(colon + 1, equals - colon - 1), &print.line) || print.line < 1) {
    return absl::InvalidArgumentError(
        Concat("--print: '", EscapeForTerminal(text),
               "' is not FILE:LINE=EXPRESSION. For example: --print 'node.py:42=self.term'."));
  }
  print.file = std::filesystem::path(text.substr(0, colon)).lexically_normal();
  print.expression = text.substr(equals + 1);
  return print;
}

}  // namespace

absl::Status LookIn::Check(const RunConfig& config) {
  for (const std::string& text : options_.print) {
    absl::StatusOr<LinePrint> print = ParsePrint(text);
    if (!print.ok()) return print.status();
    print->file = config.relocation.ToShown(print->file);
    prints_.push_back(*std::move(print));
  }
  has_printed_.resize(prints_.size());
  if (!prints_.empty() && config.seeds_per_start > 1) {
    return absl::InvalidArgumentError("--print does not work in a run with --seeds-per-start.");
  }
  if (options_.stacks && (!options_.until.has_value() || !options_.exec.empty())) {
    return absl::InvalidArgumentError("--stacks needs a time, and no --exec. For example: --until 2.5 --stacks.");
  }
  if (options_.exec.empty() && !options_.live) return absl::OkStatus();
  if (!options_.until.has_value() || options_.exec.find('=') == std::string::npos) {
    return absl::InvalidArgumentError("--exec needs a time and a node. For example: --until 2.5 --exec 'n0=ls -l'.");
  }
  return CheckIsNode("--exec", ExecNode(), NodeNames(config.nodes));
}

void LookIn::AddTo(RunSurroundings* surroundings, const std::function<void()>& before_printing) {
  surroundings->prints = prints_;
  surroundings->printed = [=, this](const std::string& node, const LinePrint& print, const std::string& value) {
    before_printing();
    for (size_t i = 0; i < prints_.size(); ++i) {
      if (prints_[i].file == print.file && prints_[i].line == print.line) has_printed_[i] = true;
    }
    console_.PrintLines(EscapeForTerminal(Concat(ToString(CurrentVirtualTime()), " ", node, " ", print.file, ":",
                                                 print.line, ": ", print.expression, " = ", value)) +
                        "\n");
  };
  if (!options_.until.has_value()) return;
  surroundings->until = Instant() + *options_.until;
  surroundings->at_until = [=, this](Host& host) {
    before_printing();
    AtUntil(host);
  };
  if (!options_.live) return;
  surroundings->live_node = ExecNode();
  surroundings->is_live = [this] {
    usleep(1000);  // virtual time must not outrun the command
    return IsCommandRunning(false);
  };
}

void LookIn::AtUntil(Host& host) {
  status_ = ExitStatus::kValid;
  if (options_.stacks) return console_.PrintLines(EscapeLines(host.Stacks()));
  if (!options_.live) host.LeaveStanding();
  if (!options_.exec.empty()) StartCommand(host.Processes());
  if (!options_.live) IsCommandRunning(true);
  if (!options_.exec.empty() || !waits_) return;
  console_.Print(Concat("Stopped at ", FormatSeconds(options_.until->ns()),
                        " of virtual time. These processes are paused, so you can attach a debugger:\n"));
  console_.PrintLines(DescribeStoppedNodes(host.Processes()));
  console_.Print(
      "\nIf you continue a process, it leaves the simulation and its system calls fail with ENOSYS. To step, "
      "use `gyre debug`. To end all processes, press Ctrl-C.\n");
  while (!Interrupted()) usleep(50'000);
  status_ = ExitStatus::kInterrupted;
}

void LookIn::StartCommand(const std::vector<StandingProcess>& processes) {
  const auto first = std::ranges::find(processes, ExecNode(), &StandingProcess::node);
  std::fflush(nullptr);
  command_ = first == processes.end() ? -1 : fork();
  if (command_ == 0) EnterAndExecute(*first, options_.exec.substr(options_.exec.find('=') + 1));
  if (command_ > 0) return;
  console_.Complain(
      first == processes.end()
          ? Concat("--exec: ", ExecNode(), " is not running at that time. Choose another time with --until.")
          : std::string(FileError("start a command in", ExecNode(), errno).message()));
  status_ = ExitStatus::kUsage;
}

bool LookIn::IsCommandRunning(bool waits) {
  if (command_ <= 0) return false;
  siginfo_t info = {};
  if (!waits && waitid(P_PID, static_cast<id_t>(command_), &info, WEXITED | WNOHANG | WNOWAIT) == 0 &&
      info.si_pid == 0) {
    return true;
  }
  status_ = static_cast<ExitStatus>(ExitStatusOfChild(std::exchange(command_, 0)));
  return false;
}

absl::Status LookIn::Finish(Duration end) const {
  for (size_t i = 0; i < prints_.size(); ++i) {
    if (has_printed_[i]) continue;
    console_.Complain(Concat("--print: no statement ran at ", EscapeForTerminal(prints_[i].file), ":", prints_[i].line,
                             ". Check the line number. --print needs CPython 3.11 or later with the GIL, on x86-64."));
  }
  if ((options_.exec.empty() && !options_.stacks) || status_.has_value()) return absl::OkStatus();
  return absl::OutOfRangeError(Concat(options_.stacks ? "--stacks" : "--exec", ": the run ended at ",
                                      FormatSeconds(end.ns()), ". Choose an earlier time with --until."));
}

}  // namespace gyre
