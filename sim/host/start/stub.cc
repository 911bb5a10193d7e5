#include "sim/host/start/stub.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "sim/host/calls/call_row.h"
#include "sim/host/calls/transfer.h"
#include "sim/host/network/loopback.h"
#include "sim/host/start/image_files.h"
#include "sim/host/start/machine_files.h"
#include "sim/host/start/mounts.h"
#include "sim/host/start/setup_report.h"

namespace gyre {
namespace {

// Waits for the caller's word. The end of the pipe means that the caller died before PDEATHSIG was set.
void AwaitGo() {
  char byte;
  while (true) {
    ssize_t got = read(kGoRead, &byte, 1);
    if (got == 1) return;
    if (got == 0 || errno != EINTR) _exit(127);
  }
}

// Puts the descriptors at their numbers and closes all others. First everything is moved out of the way, as the
// caller's numbers may be among the targets.
void ArrangeDescriptors(const StubDescriptors& given) {
  const int sources[] = {given.stdin_read,   given.stdout_write, given.stderr_write,
                         given.report_write, given.go_read,      given.volume};
  int moved[kFirstFree];
  const int count = given.volume >= 0 ? kFirstFree : kVolume;
  const int first_free = kFirstFree + given.shared_count;
  for (int i = 0; i < count; ++i) {
    moved[i] = fcntl(sources[i], F_DUPFD_CLOEXEC, first_free);
    if (moved[i] < 0) _exit(127);
  }
  int shared[kMostSharedVolumes];
  for (int i = 0; i < given.shared_count; ++i) shared[i] = fcntl(given.shared[i], F_DUPFD_CLOEXEC, first_free);
  for (int i = 0; i < given.shared_count; ++i) {
    if (shared[i] < 0 || dup3(shared[i], kFirstFree + i, O_CLOEXEC) < 0) close(kFirstFree + i);
  }
  if (count == kVolume) close(kVolume);
  for (int i = 0; i < count; ++i) {
    if (dup3(moved[i], i, i < kReportWrite ? 0 : O_CLOEXEC) < 0) _exit(127);
  }
  if (close_range(static_cast<unsigned>(first_free), ~0u, 0) != 0) {
    rlimit limit{};
    getrlimit(RLIMIT_NOFILE, &limit);
    for (rlim_t fd = static_cast<rlim_t>(first_free); fd < limit.rlim_cur; ++fd) close(static_cast<int>(fd));
  }
}

// A node is root inside, as it is when the caller is root: it sees the same ids on every machine. A user's command
// keeps the user's ids.
void MapIds(const StubPlan& plan) {
  // Required before gid_map may be written without privilege; absent on old kernels.
  WriteFile("/proc/self/setgroups", "deny");
  if (!WriteFile("/proc/self/uid_map", plan.uid_map)) Refuse(SetupStep::kUserMap);
  if (!WriteFile("/proc/self/gid_map", plan.gid_map)) Refuse(SetupStep::kUserMap);
}

void SetUpNetwork(const StubPlan& plan) {
  if (!RaiseLoopback()) return Lose(SetupStep::kLoopback);
  if (!FreeLoopbackOfTimers()) Lose(SetupStep::kLoopbackTimers);
  if (!plan.first_open_port.empty()) WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", plan.first_open_port);
  if (!plan.image.has_value()) return;
  for (const auto& [path, value] : plan.image->sysctls) {
    if (!WriteFile(path.c_str(), value)) Fail(SetupStep::kSysctl);
  }
}

// Only a kernel with CONFIG_CHECKPOINT_RESTORE has the file. Elsewhere short-lived children use up the pids.
void SkipPids(const std::string& last) {
  if (last.empty() || WriteFile("/proc/sys/kernel/ns_last_pid", last)) return;
  for (pid_t child = 1; child > 0 && child < std::atoi(last.c_str()); waitpid(child, nullptr, __WALL)) {
    child = ForkInto(0);
    if (child == 0) _exit(0);
  }
}

void DefaultSignals() {
  struct sigaction action {};
  action.sa_handler = SIG_DFL;
  for (int signal = 1; signal <= SIGRTMAX; ++signal) sigaction(signal, &action, nullptr);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
}

// The caller's limit of a file's size (ulimit -f) must not reach the node, nor the copies that are made for it.
void LiftFileSizeLimit() {
  rlimit limit{RLIM_INFINITY, RLIM_INFINITY};
  if (setrlimit(RLIMIT_FSIZE, &limit) == 0) return;
  // Only a privileged process may exceed the hard limit.
  getrlimit(RLIMIT_FSIZE, &limit);
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_FSIZE, &limit);
}

// Limits are visible to the program (getrlimit, the address of its mappings), so they may not be the caller's.
void SetLimits(const StubPlan& plan) {
  const rlimit no_core{0, 0};
  setrlimit(RLIMIT_CORE, &no_core);
  if (setrlimit(RLIMIT_STACK, &plan.stack) != 0) Lose(SetupStep::kStackLimit);
  // Counted by the kernel in what a process asks for, not in what it touches: the same in each run.
  const rlimit memory{plan.memory_bytes, plan.memory_bytes};
  if (plan.memory_bytes != 0 && setrlimit(RLIMIT_DATA, &memory) != 0) Lose(SetupStep::kMemoryLimit);
  // Some follow from the machine's memory by default.
  const std::pair<__rlimit_resource, rlimit> limits[] = {
      {RLIMIT_MEMLOCK, plan.limits.locked_memory}, {RLIMIT_MSGQUEUE, {819200, 819200}}, {RLIMIT_NICE, {0, 0}},
      {RLIMIT_NOFILE, plan.limits.open_files},     {RLIMIT_NPROC, {15000, 15000}},      {RLIMIT_RTPRIO, {0, 0}},
      {RLIMIT_SIGPENDING, {15000, 15000}},
  };
  for (const auto& [resource, wanted] : limits) {
    const rlimit limit = WithinHardLimit(resource, wanted);
    setrlimit(resource, &limit);
  }
}

void InstallFilter(const StubPlan& plan) {
  sock_fprog program{static_cast<unsigned short>(plan.filter_length), const_cast<sock_filter*>(plan.filter)};
  // Images have setuid programs, which work only without this. Who is root in his namespace needs it for no filter.
  const bool filtered = plan.image.has_value() && plan.filter_length != 0 &&
                        syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) == 0;
  if (filtered) return;
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) Fail(SetupStep::kNoNewPrivileges);
  if (plan.filter_length == 0) return;
  // Kernels before 5.16 slow a filtered process down against Spectre unless asked not to.
  if (syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) == 0) return;
  if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program, 0, 0) != 0) Fail(SetupStep::kSeccomp);
}

// Only ambient capabilities survive the exec of a user other than root: capabilities(7).
void MakeCapabilitiesAmbient() {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {};
  syscall(SYS_capget, &header, sets);
  for (__user_cap_data_struct& set : sets) set.inheritable = set.permitted;
  syscall(SYS_capset, &header, sets);
  for (int bit = 0; bit <= CAP_LAST_CAP; ++bit) prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, bit, 0, 0);
}

// The node's first process, up to its exec.
[[noreturn]] void RunMain(const StubPlan& plan) {
  if (!plan.pid_namespace) prctl(PR_SET_PDEATHSIG, SIGKILL);
  setsid();
  if (personality(ADDR_NO_RANDOMIZE) < 0) Lose(SetupStep::kAddressRandomization);
  SetLimits(plan);
  umask(022);
  if (chdir(plan.working_directory.c_str()) != 0) Fail(SetupStep::kNodeDirectory);
  if (close_range(kReportWrite, ~0u, CLOSE_RANGE_CLOEXEC) != 0) fcntl(kReportWrite, F_SETFD, FD_CLOEXEC);
  DefaultSignals();
  if (plan.keeps_capabilities && geteuid() != 0) MakeCapabilitiesAmbient();
  InstallFilter(plan);
  execve(plan.bin, plan.argv.data(), plan.envp.data());
  Fail(SetupStep::kExec);
}

}  // namespace

void RunStub(const StubPlan& plan, const StubDescriptors& descriptors) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  prctl(PR_SET_NAME, "gyre-stub");
  // Without a pid namespace orphans come back here all the same.
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  ArrangeDescriptors(descriptors);
  AwaitGo();
  if (chdir("/") != 0) _exit(127);
  umask(0);
  LiftFileSizeLimit();
  if (plan.user_namespace) MapIds(plan);
  if (plan.image.has_value() && !plan.mount_namespace) Refuse(SetupStep::kPrivateMounts);
  if (plan.mount_namespace) plan.image.has_value() ? MountImage(plan) : MountMachineFiles(plan);
  if (plan.network_namespace) SetUpNetwork(plan);
  if (plan.pid_namespace) SkipPids(plan.last_pid);
  if (plan.mount_namespace) ProtectMachine();
  if (plan.uts_namespace && (sethostname(plan.host_name.data(), plan.host_name.size()) != 0 ||
                             setdomainname(plan.domain_name.data(), plan.domain_name.size()) != 0)) {
    Lose(SetupStep::kHostName);
  }
  if (!plan.image.has_value() && mkdir(plan.node_directory.c_str(), 0755) != 0 && errno != EEXIST) {
    Fail(SetupStep::kNodeDirectory);
  }

  Send(SetupReport::Kind::kReady, SetupStep::kFork, 0);
  AwaitGo();
  pid_t main = ForkInto(0);
  if (main == 0) RunMain(plan);
  if (main < 0) Fail(SetupStep::kFork);
  if (close_range(0, ~0u, 0) != 0) {
    for (int fd = 0; fd < kFirstFree; ++fd) close(fd);
  }
  while (waitpid(-1, nullptr, __WALL) > 0 || errno == EINTR) {
  }
  while (true) pause();
}

pid_t ForkInto(unsigned long namespaces) {
  return static_cast<pid_t>(syscall(SYS_clone, namespaces | SIGCHLD, nullptr, nullptr, nullptr, nullptr));
}

}  // namespace gyre
