// ProbeCapabilities of host.h: what this machine allows, found out by trying each thing in a child, where a refusal
// or a change of the process does no harm. One row of the table for one capability.
#include "sim/host/start/capabilities.h"

#include <fcntl.h>
#include <linux/filter.h>
#include <linux/kcmp.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <sys/auxv.h>
#include <sys/eventfd.h>
#include <sys/mount.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/host/arch/batch_code.h"
#include "sim/host/arch/cpu_model.h"
#include "sim/host/code/counter_fault.h"
#include "sim/host/network/packet_barrier.h"
#include "sim/host/network/tap.h"
#include "sim/host/start/user_namespace.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

// A probe runs in a child of its own and returns 0 or an errno.

int ErrorOf(long result) { return result < 0 ? errno : 0; }

// A process that only waits to be looked at; gone with the scope.
class Bystander {
 public:
  Bystander() : pid_(fork()) {
    if (pid_ != 0) return;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    while (true) pause();
  }
  ~Bystander() {
    if (pid_ <= 0) return;
    kill(pid_, SIGKILL);
    waitpid(pid_, nullptr, __WALL);
  }
  Bystander(const Bystander&) = delete;
  Bystander& operator=(const Bystander&) = delete;
  pid_t pid() const { return pid_; }

 private:
  const pid_t pid_;
};

int WriteText(const char* path, const std::string& text) {
  const int fd = open(path, O_WRONLY | O_CLOEXEC);
  if (fd < 0) return errno;
  const int error = ErrorOf(write(fd, text.data(), text.size()));
  close(fd);
  return error;
}

// New namespaces for the calling process, in the way in which a sandbox gets them: with a user namespace for all
// but root.
int EnterNamespaces(int namespaces) {
  const uid_t uid = geteuid();
  const gid_t gid = getegid();
  if (uid == 0 && (namespaces & CLONE_NEWUSER) == 0) return ErrorOf(unshare(namespaces));
  if (unshare(CLONE_NEWUSER) != 0) return errno;
  WriteText("/proc/self/setgroups", "deny");
  if (const int error = WriteText("/proc/self/uid_map", absl::StrCat("0 ", uid, " 1\n"))) return error;
  if (const int error = WriteText("/proc/self/gid_map", absl::StrCat("0 ", gid, " 1\n"))) return error;
  return ErrorOf(unshare(namespaces & ~CLONE_NEWUSER));
}

int EnterMounts() {
  if (const int error = EnterNamespaces(CLONE_NEWNS)) return error;
  return ErrorOf(mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr));
}

int ProbePtrace() {
  Bystander bystander;
  return ErrorOf(ptrace(PTRACE_SEIZE, bystander.pid(), nullptr, nullptr));
}

int ProbeYama() {
  std::ifstream file("/proc/sys/kernel/yama/ptrace_scope");
  int scope = 0;
  file >> scope;
  return scope <= 1 || geteuid() == 0 ? 0 : EPERM;
}

int ProbeSeccomp() {
  unsigned action = SECCOMP_RET_TRACE;
  if (syscall(SYS_seccomp, SECCOMP_GET_ACTION_AVAIL, 0, &action) != 0) return errno;
  sock_filter allow[] = {BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
  sock_fprog program{1, allow};
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  return ErrorOf(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program, 0, 0));
}

int ProbePidfdGetfd() {
  Bystander bystander;
  const int pidfd = static_cast<int>(syscall(SYS_pidfd_open, bystander.pid(), 0));
  if (pidfd < 0) return errno;
  const long fd = syscall(SYS_pidfd_getfd, pidfd, 1, 0);
  // That the descriptor does not exist says that looking was allowed.
  return fd >= 0 || errno == EBADF ? 0 : errno;
}

int ProbeReadMemory() {
  int here = 0, there = 7;
  Bystander bystander;
  iovec local{&here, sizeof here}, remote{&there, sizeof there};
  return ErrorOf(process_vm_readv(bystander.pid(), &local, 1, &remote, 1, 0));
}

int ProbeUserNamespace() { return EnterNamespaces(CLONE_NEWUSER | CLONE_NEWNS); }
int ProbeSubordinateIds() { return EnterUserNamespace().ids > 1 ? 0 : EPERM; }
int ProbePidNamespace() { return EnterNamespaces(CLONE_NEWPID); }
int ProbeNetworkNamespace() { return EnterNamespaces(CLONE_NEWNET); }

int ProbeTap() {
  if (const int error = EnterNamespaces(CLONE_NEWNET)) return error;
  return MakeTapHere(AddressOfNode(0)).error;
}

int ProbeMountSetattr() {
  if (const int error = EnterMounts()) return error;
  mount_attr attributes{};
  attributes.attr_set = MOUNT_ATTR_RDONLY;
  return ErrorOf(mount_setattr(AT_FDCWD, "/", AT_RECURSIVE, &attributes, sizeof attributes));
}

int ProbeOverlay() {
  if (const int error = EnterMounts()) return error;
  if (mount("probe", "/tmp", "tmpfs", 0, "size=1m") != 0) return errno;
  for (const char* directory : {"/tmp/lower", "/tmp/upper", "/tmp/work"}) {
    if (mkdir(directory, 0755) != 0) return errno;
  }
  std::string options = "lowerdir=/tmp/lower,upperdir=/tmp/upper,workdir=/tmp/work";
  struct stat status;
  // As in a user namespace, which maps the file system's root to nobody.
  const bool foreign_root = stat("/", &status) == 0 && status.st_uid != 0;
  if (foreign_root) options += ",userxattr";
  return ErrorOf(mount("overlay", "/tmp/lower", "overlay", 0, options.c_str()));
}

int ProbePersonality() {
  if (personality(ADDR_NO_RANDOMIZE) < 0) return errno;
  return (personality(0xffffffff) & ADDR_NO_RANDOMIZE) != 0 ? 0 : EPERM;
}

int ProbeTimestampFaulting() { return CounterCanFault() ? 0 : ENOTSUP; }

int ProbeCpuFeatures() { return HasVirtualCpuFeatures() ? 0 : ENOTSUP; }

int ProbePipeCapacity() {
  int fds[2];
  if (pipe2(fds, O_CLOEXEC) != 0) return errno;
  return ErrorOf(fcntl(fds[1], F_SETPIPE_SZ, 1 << 20));
}

int ProbeHandler() { return KernelDefersPackets() ? EOPNOTSUPP : 0; }

struct Row {
  const char* name;
  int (*probe)();
  const char* purpose;
  const char* loss;
  const char* remedy;
};

constexpr char kContainer[] = "allow it in the sandbox or container that gyre runs in";
constexpr char kNamespaces[] =
    "run as root, or allow user namespaces: sysctl kernel.unprivileged_userns_clone=1 (Debian), sysctl "
    "kernel.apparmor_restrict_unprivileged_userns=0 (Ubuntu)";

constexpr Row kRows[] = {
    {"calls without a stop", ProbeHandler, "lets nodes use sockets, pipes and files at full speed",
     "only speed: servers take up to 50% longer", "needs x86-64 and Linux 6.5"},
    {"CPU features", ProbeCpuFeatures, "lets programs see the same virtual CPU as on other machines",
     "programs see fewer features: a run may differ on another machine", "needs x86-64-v3 with AES, or ARMv8.1"},
    {"mount namespace", EnterMounts, "private /tmp and a read-only file system",
     "runs are leaky, each start copies the project, and bisect cannot build commits", kNamespaces},
    {"mount_setattr", ProbeMountSetattr, "makes the file system read-only for nodes",
     "nodes run without any namespace", "needs Linux 5.12 and a mount namespace (see its entry)"},
    {"network namespace", ProbeNetworkNamespace, "keeps nodes off the network",
     "nodes reach the machine's network: a run that uses it is leaky", kNamespaces},
    {"overlayfs", ProbeOverlay, "lets nodes write next to their program without changing real files",
     "the project is read-only, or is copied if there is no mount namespace",
     "needs Linux 5.11 with CONFIG_OVERLAY_FS (modprobe overlay) and a mount namespace (see its entry)"},
    {"personality", ProbePersonality, "turns address randomization off",
     "behavior that depends on addresses differs between runs: runs are leaky", kContainer},
    {"pid namespace", ProbePidNamespace, "gives the processes of a node the same ids in each run",
     "process ids are emulated, and nodes see the machine's processes in /proc: runs are leaky", kNamespaces},
    {"pidfd_getfd", ProbePidfdGetfd, "checks whether a node's file descriptor is ready",
     "only speed: gyre injects hidden system calls into the node instead", kContainer},
    {"pipe capacity", ProbePipeCapacity, "pipes of 1 MiB to and from nodes",
     "pipes of 64 KiB: large outputs take more steps", "sysctl fs.pipe-max-size=1048576 fs.pipe-user-pages-soft=0"},
    {"process_vm_readv", ProbeReadMemory, "reads and writes a node's memory in one system call",
     "no node can be run", kContainer},
    {"PR_SET_TSC", ProbeTimestampFaulting, "traps reads of the CPU's timestamp counter in code that a program "
     "generates at run time", "a run is leaky if such code is still in memory at its end",
     "none on x86-64: the CPU or the hypervisor does not support it; arm64 needs Linux 6.12"},
    {"ptrace", ProbePtrace, "stops nodes at their system calls", "no node can be run", kContainer},
    {"seccomp", ProbeSeccomp, "chooses which system calls stop", "no node can be run", kContainer},
    {"snapshots", ProbeSnapshots, "starts a cluster once for shrink, bisect and --seeds-per-start",
     "each run starts its cluster, and a run with --seeds-per-start is leaky",
     "needs x86-64, Linux 6.5 with CONFIG_CHECKPOINT_RESTORE, a writable /proc/sys, and pidfd_getfd (see its entry)"},
    {"subordinate ids", ProbeSubordinateIds, "lets container images have several users and file owners",
     "all files in images belong to root, and their programs cannot switch to another user",
     "apt-get install uidmap, a range of ids for this user in /etc/subuid and /etc/subgid (usermod --add-subuids), and "
     "a user namespace (see its entry)"},
    {"tap device", ProbeTap, "carries TCP and UDP between nodes", "servers cannot use TCP or UDP",
     "chmod 666 /dev/net/tun, or modprobe tun if it is missing; needs a network namespace too"},
    {"user namespace", ProbeUserNamespace, "allows namespaces without root",
     "only root can use namespaces", kNamespaces},
    {"Yama ptrace_scope", ProbeYama, "allows tracing child processes", "no node can be run",
     "sysctl kernel.yama.ptrace_scope=1"},
};

// Runs the probe in a child; its errno.
int Probe(int (*probe)()) {
  const pid_t child = fork();
  if (child < 0) return errno;
  if (child == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    const int error = probe();
    _exit(error < 256 ? error : EPERM);
  }
  int status = 0;
  while (waitpid(child, &status, __WALL) < 0 && errno == EINTR) {
  }
  // A system call filter may kill who calls what it forbids.
  return WIFEXITED(status) ? WEXITSTATUS(status) : EPERM;
}

}  // namespace

bool CanMountOverlays() { return Probe(ProbeMountSetattr) == 0 && Probe(ProbeOverlay) == 0; }

int ProbeSnapshots() {
  if (BatchCode().empty()) return ENOTSUP;
  const ScopedFd event(eventfd(0, EFD_CLOEXEC));
  const ScopedFd self(static_cast<int>(syscall(SYS_pidfd_open, getpid(), 0)));
  const ScopedFd copy(static_cast<int>(syscall(SYS_pidfd_getfd, self.get(), event.get(), 0)));
  if (!copy.valid() || syscall(SYS_kcmp, getpid(), getpid(), KCMP_FILE, event.get(), copy.get()) != 0) return errno;
  unsigned size = 0;
  if (prctl(PR_SET_MM, PR_SET_MM_MAP_SIZE, &size, 0, 0) != 0) return errno;
  if (access("/proc/sys/kernel/ns_last_pid", W_OK) != 0) return errno;
  // A sealed vDSO cannot be moved (CONFIG_MSEAL_SYSTEM_MAPPINGS). A remap to the same size changes nothing.
  if (syscall(SYS_mremap, getauxval(AT_SYSINFO_EHDR), PageSize(), PageSize(), 0) < 0 && errno == EPERM) return EPERM;
  // The newest feature that a capture needs, from Linux 6.5. It implies set_tid, TCP_REPAIR and SO_BUF_LOCK.
  return FieldOf(absl::StrCat("/proc/self/fdinfo/", event.get()), "eventfd-semaphore").empty() ? ENOSYS : 0;
}

std::vector<Capability> ProbeCapabilities() {
  std::vector<Capability> capabilities;
  for (const Row& row : kRows) {
    const int error = Probe(row.probe);
    capabilities.push_back({row.name, error == 0, error == 0 ? row.purpose : strerror(error), row.loss, row.remedy});
  }
  return capabilities;
}

}  // namespace gyre
