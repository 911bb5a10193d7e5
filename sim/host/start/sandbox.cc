// The caller's half of the birth of a node. The two halves meet in this order:
//
//   caller                                    stub                               program
//   clone with new namespaces
//   go ------------------------------------>  mounts, network, host name
//   <------------------------------ losses, ready
//   PTRACE_SEIZE with TRACEFORK
//   go ------------------------------------>  fork (its EVENT_FORK stop)  ---->  traced from its first instruction
//   PTRACE_DETACH --------------------------> only reaps from now on
//   PTRACE_CONT, to EVENT_EXEC ---------------------------------------------->   limits, filter, execve
//
// Seizing the stub and letting the program inherit the tracer, instead of seizing the program, makes the program
// traced without a moment at which it has to wait for that. A machine that refuses the namespaces gets further
// attempts with fewer of them, each a new stub; what is lost then is named, never silently accepted.
#include "sim/host/start/sandbox.h"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>
#include <system_error>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/types/span.h"
#include "sim/base/check.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/start/exec_error.h"
#include "sim/host/start/image_plan.h"
#include "sim/host/start/interface_files.h"
#include "sim/host/start/setup_report.h"
#include "sim/host/start/stub.h"
#include "sim/host/start/user_namespace.h"
#include "sim/host/tracee/processors.h"

namespace gyre {

std::string Relocated(const std::string& text, const std::string& directory) {
  std::string relocated;
  size_t at = 0;
  for (size_t found; (found = text.find(kNodeDirectory, at)) != std::string::npos;) {
    const size_t end = found + std::strlen(kNodeDirectory);
    const bool whole = end == text.size() || std::strchr("/:,;'\" \t\n", text[end]) != nullptr;
    absl::StrAppend(&relocated, text.substr(at, found - at), whole ? directory : kNodeDirectory);
    at = end;
  }
  return absl::StrCat(relocated, text.substr(at));
}

const unsigned long kTraceOptions = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK |
                                    PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC | PTRACE_O_EXITKILL |
                                    PTRACE_O_TRACESYSGOOD;

namespace {

constexpr rlim_t kStackBytes = 8u << 20;
constexpr unsigned long kAllNamespaces = CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS;

// In the order of preference. A user namespace gives the right to make the others to those who lack it.
constexpr unsigned long kAttemptsOfRoot[] = {kAllNamespaces, kAllNamespaces | CLONE_NEWUSER, 0};
constexpr unsigned long kAttemptsOfOthers[] = {kAllNamespaces | CLONE_NEWUSER, 0};

constexpr struct {
  unsigned long flag;
  const char* loss;
} kNamespaceLosses[] = {
    {CLONE_NEWPID, "no pid namespace: process ids are made up, and a node sees the machine's processes in /proc"},
    {CLONE_NEWNS,
     "no mount namespace: a node's directory is a real one below /tmp/gyre-node, at another path while another gyre "
     "runs"},
    {CLONE_NEWNET, "no network namespace: nodes reach the machine's network"},
    {CLONE_NEWIPC, "no IPC namespace: nodes share the machine's System V IPC and message queues"},
    {CLONE_NEWUTS, "no host name namespace: nodes see the machine's host name"},
};

absl::Status MachineFault(const char* what, int error) {
  return absl::InternalError(absl::StrCat("cannot start a node: ", what, ": ", strerror(error)));
}

// A pipe for reports; a socket pair for orders, as writing to it can be made not to raise SIGPIPE.
struct Channels {
  ScopedFd report_read, report_write, go_read, go_write;
};

absl::StatusOr<Channels> MakeChannels() {
  int report[2], go[2];
  if (pipe2(report, O_CLOEXEC) != 0) return MachineFault("pipe failed; raise the open file limit (ulimit -n)", errno);
  Channels channels;
  channels.report_read = ScopedFd(report[0]);
  channels.report_write = ScopedFd(report[1]);
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, go) != 0) {
    return MachineFault("socketpair failed; raise the open file limit (ulimit -n)", errno);
  }
  channels.go_read = ScopedFd(go[0]);
  channels.go_write = ScopedFd(go[1]);
  return channels;
}

pid_t WaitFor(pid_t pid, int& status, int flags = 0) {
  const pid_t got = TEMP_FAILURE_RETRY(waitpid(pid, &status, flags | __WALL));
  return got;
}

// --- What is wrong with a program that cannot be run, found by looking at it.

// What is executed, be it the program or the interpreter of a script.
const std::string& Executed(const Program& program) {
  return program.interpreter.empty() ? program.bin : program.interpreter[0];
}

absl::Status CannotTrace(int error) {
  return absl::PermissionDeniedError(absl::StrCat(
      "cannot trace node processes (PTRACE_SEIZE: ", strerror(error),
      "); in a container, allow it with `docker run --cap-add SYS_PTRACE --security-opt seccomp=unconfined`, elsewhere "
      "with `sysctl kernel.yama.ptrace_scope=1`"));
}

// --- Reports of the stub, in words.

std::string LossText(const StubPlan& plan, const SetupReport& report) {
  const char* error = strerror(report.error);
  auto path = [&] { return plan.mounts.through[report.entry].path; };
  switch (report.step) {
    case SetupStep::kKeptFiles:
      return absl::StrCat("its files could not be kept for its next start (move_mount: ", error, ")");
    case SetupStep::kMountThrough:
      return absl::StrCat(path(), " could not be shown to the node (", error, ")");
    case SetupStep::kCopyOnWrite:
      return absl::StrCat(path(), " could not be made copy-on-write (overlayfs: ", error, "): it is read-only");
    case SetupStep::kMovedDirectory:
      return absl::StrCat(plan.moved[report.entry].real, " could not be shown at its recorded path (", error, ")");
    case SetupStep::kDevice:
      return absl::StrCat("a device could not be shown in its /dev (", error, ")");
    case SetupStep::kIndex:
      return absl::StrCat(plan.mounts.indexes[report.entry], " could not be copied (", error,
                          "): addresses depend on the packages that are installed");
    case SetupStep::kProcessors:
      return absl::StrCat("the machine's processors could not be covered in /sys (", error,
                          "): the node sees them there");
    case SetupStep::kInterfaces:
      return absl::StrCat("the machine's network interfaces could not be hidden in /sys (", error, ")");
    case SetupStep::kCgroup:
      return absl::StrCat("its cgroup files could not be made (", error, "): it sees those of this machine");
    case SetupStep::kProc:
      return absl::StrCat("no own /proc (", error, "): the node sees the machine's processes there, not its own");
    case SetupStep::kLoopback:
      return absl::StrCat("the interface lo could not be raised (", error,
                          "): a node cannot talk to itself by network");
    case SetupStep::kLoopbackTimers:
      return absl::StrCat("TCP within a node keeps the timers of the machine's clock (", error,
                          "): when data arrives on such a connection differs from run to run");
    case SetupStep::kHostName:
      return absl::StrCat("the host name could not be set (", error, "): nodes see the machine's");
    case SetupStep::kAddressRandomization:
      return absl::StrCat("address randomization could not be turned off (personality: ", error,
                          "): what depends on addresses differs from run to run");
    case SetupStep::kMemoryLimit:
      return absl::StrCat("the limit of its memory could not be set (RLIMIT_DATA: ", error,
                          "): the caller's is lower");
    case SetupStep::kStackLimit:
      return absl::StrCat("the stack limit could not be set (", error, "): addresses depend on the caller's");
    default:
      return absl::StrCat("step ", static_cast<int>(report.step), " of the set-up failed (", error, ")");
  }
}

absl::Status ErrorStatus(const SandboxConfig& config, const SetupReport& report) {
  switch (report.step) {
    case SetupStep::kExec:
      return CannotRun(config.relocation.ToReal(Executed(config.program)), report.error);
    case SetupStep::kImage:
      return MachineFault("the files of its image could not be mounted (overlayfs)", report.error);
    case SetupStep::kImageMount:
      return MachineFault("one of its volumes could not be mounted", report.error);
    case SetupStep::kSysctl:
      return MachineFault("Linux rejects the value of one of its sysctls", report.error);
    case SetupStep::kUserMap:
      return MachineFault("the ids of a user namespace could not be mapped", report.error);
    case SetupStep::kNodeDirectory:
      if (config.command.has_value()) {
        return MachineFault(absl::StrCat(config.command->directory, " cannot be entered").c_str(), report.error);
      }
      return MachineFault("its directory in /tmp/gyre-node cannot be created or entered; remove the old one",
                          report.error);
    case SetupStep::kFork:
      return MachineFault("fork failed; raise the process limit (ulimit -u)", report.error);
    case SetupStep::kNoNewPrivileges:
      return MachineFault("PR_SET_NO_NEW_PRIVS was rejected", report.error);
    case SetupStep::kSeccomp:
      return MachineFault(
          "the seccomp filter was rejected; in a container use `docker run --security-opt seccomp=unconfined`",
          report.error);
    default:
      return MachineFault("its sandbox could not be set up", report.error);
  }
}

// --- One attempt, with one set of namespaces.

// Owns the processes until they are handed over.
class Birth {
 public:
  Birth(const SandboxConfig& config, const StubPlan& plan) : config_(config), plan_(plan) {}
  ~Birth() {
    if (node_.stub > 0) Dispose(node_);
  }
  Birth(const Birth&) = delete;
  Birth& operator=(const Birth&) = delete;

  // On an error sets `refused` when another set of namespaces is worth a try.
  absl::StatusOr<SpawnedNode> Run(unsigned long namespaces, bool& refused);

 private:
  absl::Status Fork(unsigned long namespaces, bool& refused);
  absl::Status AwaitReady(bool& refused);
  void TakeVolume();
  absl::Status AwaitFork();
  absl::Status AwaitExec();
  absl::Status Go();
  // An error in a report, or in the first of those that have it.
  absl::Status TakeReport(const SetupReport& report);
  absl::Status TakeReports();
  std::optional<SetupReport> NextReport();

  const SandboxConfig& config_;
  const StubPlan& plan_;
  SpawnedNode node_;
  ScopedFd report_read_, go_write_;
};

absl::Status Birth::Fork(unsigned long namespaces, bool& refused) {
  absl::StatusOr<Channels> channels = MakeChannels();
  if (!channels.ok()) return channels.status();
  report_read_ = std::move(channels->report_read);
  go_write_ = std::move(channels->go_write);
  StubDescriptors descriptors{config_.stdin_read, config_.stdout_write, config_.stderr_write,
                              channels->report_write.get(), channels->go_read.get(), config_.volume};
  for (const SharedVolume* volume : VolumesOf(config_.mount_sources)) {
    descriptors.shared[descriptors.shared_count++] = volume->mount.get();
  }
  // No handler of the caller's may run in the child.
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  pid_t stub = ForkInto(namespaces);
  if (stub == 0) RunStub(plan_, descriptors);
  int error = errno;
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (stub < 0) {
    refused = namespaces != 0;
    return MachineFault("fork failed; raise the process limit (ulimit -u)", error);
  }
  node_.stub = stub;
  node_.pid_namespace = (namespaces & CLONE_NEWPID) != 0;
  node_.user_namespace = (namespaces & CLONE_NEWUSER) != 0;
  return absl::OkStatus();
}

absl::Status Birth::Go() {
  if (send(go_write_.get(), "g", 1, MSG_NOSIGNAL) != 1) return MachineFault("the stub died", errno);
  return absl::OkStatus();
}

std::optional<SetupReport> Birth::NextReport() {
  SetupReport report;
  const ssize_t got = TEMP_FAILURE_RETRY(read(report_read_.get(), &report, sizeof report));
  if (got != static_cast<ssize_t>(sizeof report)) return std::nullopt;
  return report;
}

absl::Status Birth::TakeReport(const SetupReport& report) {
  if (report.kind == SetupReport::Kind::kReady) return absl::OkStatus();
  if (report.kind != SetupReport::Kind::kLoss) return ErrorStatus(config_, report);
  node_.losses.push_back(LossText(plan_, report));
  return absl::OkStatus();
}

absl::Status Birth::TakeReports() {
  while (std::optional<SetupReport> report = NextReport()) {
    if (absl::Status status = TakeReport(*report); !status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::Status Birth::AwaitReady(bool& refused) {
  while (std::optional<SetupReport> report = NextReport()) {
    refused = report->kind == SetupReport::Kind::kRefused;
    if (absl::Status status = TakeReport(*report); !status.ok()) return status;
    if (report->kind == SetupReport::Kind::kReady) {
      // What comes from now on is in the pipe before the event that says so.
      fcntl(report_read_.get(), F_SETFL, O_NONBLOCK);
      TakeVolume();
      return absl::OkStatus();
    }
  }
  return MachineFault("the stub died while it set up the file system", ECHILD);
}

// The descriptor of the node's volume, which the stub has sent if it could.
void Birth::TakeVolume() {
  for (SharedVolume* volume : VolumesOf(config_.mount_sources)) {
    volume->mount = ReceiveDescriptor(go_write_.get(), MSG_DONTWAIT);
  }
  node_.volume = ReceiveDescriptor(go_write_.get(), MSG_DONTWAIT);
}

absl::Status Birth::AwaitFork() {
  if (ptrace(PTRACE_SEIZE, node_.stub, nullptr, kTraceOptions) != 0) return CannotTrace(errno);
  if (absl::Status status = Go(); !status.ok()) return status;
  int status = 0;
  while (true) {
    if (WaitFor(node_.stub, status) != node_.stub || !WIFSTOPPED(status)) {
      node_.stub = 0;
      if (absl::Status reported = TakeReports(); !reported.ok()) return reported;
      return MachineFault("the stub died before it had started the program", ECHILD);
    }
    if (status >> 8 == (SIGTRAP | (PTRACE_EVENT_FORK << 8))) break;
    ptrace(PTRACE_CONT, node_.stub, nullptr, nullptr);
  }
  unsigned long main = 0;
  ptrace(PTRACE_GETEVENTMSG, node_.stub, nullptr, &main);
  node_.main = static_cast<pid_t>(main);
  ptrace(PTRACE_DETACH, node_.stub, nullptr, nullptr);
  return absl::OkStatus();
}

absl::Status Birth::AwaitExec() {
  int status = 0;
  while (WaitFor(node_.main, status) == node_.main && WIFSTOPPED(status)) {
    if (status >> 8 == (SIGTRAP | (PTRACE_EVENT_EXEC << 8))) return TakeReports();
    // Stops of its first instruction and of the filter that is already in force. Real signals go through.
    const bool event = status >> 16 != 0 || WSTOPSIG(status) == SIGTRAP;
    ptrace(PTRACE_CONT, node_.main, nullptr, event ? 0L : static_cast<long>(WSTOPSIG(status)));
  }
  if (absl::Status reported = TakeReports(); !reported.ok()) return reported;
  if (WIFSIGNALED(status)) {
    return absl::InvalidArgumentError(absl::StrCat("cannot run \"", config_.program.bin,
                                                   "\": the kernel killed it with signal ", WTERMSIG(status),
                                                   " while loading it: its file is damaged"));
  }
  return MachineFault("the process died before the exec", ECHILD);
}

absl::StatusOr<SpawnedNode> Birth::Run(unsigned long namespaces, bool& refused) {
  refused = false;
  for (const auto& row : kNamespaceLosses) {
    if (row.flag == CLONE_NEWNET && config_.network) continue;  // as asked
    if ((namespaces & row.flag) == 0) node_.losses.emplace_back(row.loss);
  }
  if (absl::Status status = Fork(namespaces, refused); !status.ok()) return status;
  if (absl::Status status = Go(); !status.ok()) return status;
  if (absl::Status status = AwaitReady(refused); !status.ok()) return status;
  if (absl::Status status = AwaitFork(); !status.ok()) return status;
  if (absl::Status status = AwaitExec(); !status.ok()) return status;
  SpawnedNode node = std::move(node_);
  node_ = SpawnedNode();
  return node;
}

// The line of uid_map or gid_map for the caller's id. An unprivileged node of root is the user nobody.
std::string IdMap(const SandboxConfig& config, uint32_t id, uint32_t shown) {
  constexpr uint32_t kNobody = 65534;
  const uint32_t unprivileged = shown == 0 ? kNobody : shown;
  return absl::StrCat(config.is_unprivileged ? unprivileged : config.command.has_value() ? shown : 0, " ", id, " 1\n");
}

// Everything that the stub will need, apart from what depends on the namespaces that it has.
StubPlan PlanStub(const SandboxConfig& config) {
  StubPlan plan;
  const Relocation& relocation = config.relocation;
  if (!config.container.has_value()) {
    plan.mounts = PlanMounts(config.program, config.network, config.command, relocation, config.project);
    plan.moved = relocation.directories;
  }
  if (config.command.has_value()) plan.first_open_port = "1024";  // as on Linux by default
  if (config.is_unprivileged) plan.first_open_port = "0";
  if (config.first_pid > 2) plan.last_pid = absl::StrCat(config.first_pid - 1);
  plan.shifted = config.shifted;
  plan.keeps_capabilities = config.keeps_capabilities;
  plan.memory_bytes = config.limits.memory_bytes;
  plan.host_name = config.host_name.substr(0, HOST_NAME_MAX);
  if (config.container.has_value() && !config.container->network.domain_name.empty()) {
    plan.domain_name = config.container->network.domain_name.substr(0, HOST_NAME_MAX);
  }
  plan.has_volume = config.volume >= 0;
  plan.processor_files = ProcessorFiles(config.limits.cpus);
  plan.interface_files = InterfaceFiles(config.address);
  plan.limits = InitialLimits(config.container);
  plan.stack = UlimitOf(config.container, "stack", {kStackBytes, kStackBytes});
  plan.tmpfs_options = absl::StrCat("mode=755,nr_inodes=", kVolumeInodes, ",size=", config.limits.file_bytes);
  plan.uid_map = IdMap(config, geteuid(), relocation.ShownUser());
  plan.gid_map = IdMap(config, getegid(), relocation.ShownGroup());
  for (const PrivateDirectory& directory : plan.mounts.private_directories) {
    plan.hidden_directories.push_back(absl::StrCat(kHiddenDirectory, "/", PlaceOnVolume(directory)));
  }
  for (const std::string& index : plan.mounts.indexes) plan.index_copies.push_back(CopyOfIndex(index));
  for (const MountThrough& each : plan.mounts.through) {
    plan.upper_directories.push_back(absl::StrCat(kHiddenDirectory, "/", UpperOf(each.layer)));
    plan.work_directories.push_back(absl::StrCat(kHiddenDirectory, "/", each.layer, "-work"));
  }
  plan.view_directory = absl::StrCat(kHiddenDirectory, "/", kViewLayer);
  plan.has_fault_command = config.has_fault_command;
  return plan;
}

// Arguments and environment of the program. `strings` holds what the plan points to.
void SetArguments(const Program& program, std::vector<std::string>& strings, StubPlan& plan) {
  strings = program.interpreter;
  strings.push_back(program.bin);
  strings.insert(strings.end(), program.args.begin(), program.args.end());
  const size_t arguments = strings.size();
  for (const auto& [name, value] : program.env) strings.push_back(absl::StrCat(name, "=", value));
  plan.bin = strings[0].c_str();
  plan.argv.clear();
  plan.envp.clear();
  for (size_t i = 0; i < strings.size(); ++i) (i < arguments ? plan.argv : plan.envp).push_back(strings[i].data());
  plan.argv.push_back(nullptr);
  plan.envp.push_back(nullptr);
}

void SetNamespaces(const SandboxConfig& config, StubPlan& plan, unsigned long namespaces) {
  plan.user_namespace = (namespaces & CLONE_NEWUSER) != 0;
  plan.mount_namespace = (namespaces & CLONE_NEWNS) != 0;
  plan.pid_namespace = (namespaces & CLONE_NEWPID) != 0;
  plan.network_namespace = (namespaces & CLONE_NEWNET) != 0;
  plan.uts_namespace = (namespaces & CLONE_NEWUTS) != 0;
  const std::vector<sock_filter>& filter = plan.pid_namespace ? config.filter : config.filter_of_virtual_pids;
  plan.filter = filter.data();
  plan.filter_length = filter.size();
  plan.overlay_options.clear();
  for (size_t i = 0; i < plan.mounts.through.size(); ++i) {
    // Without xino each layer's files have a device number of the kernel's choosing, and are not known as private.
    plan.overlay_options.push_back(absl::StrCat("xino=on,lowerdir=.,upperdir=", plan.upper_directories[i],
                                                ",workdir=", plan.work_directories[i],
                                                plan.user_namespace || IsInUserNamespace() ? ",userxattr" : ""));
  }
  if (config.container.has_value()) plan.image = PlanImage(config, plan.user_namespace);
}

// --- The end.

// The children of a process, by number.
std::vector<pid_t> ChildrenOf(pid_t pid) {
  std::vector<pid_t> children;
  std::ifstream file(absl::StrCat("/proc/", pid, "/task/", pid, "/children"));
  for (pid_t child; file >> child;) children.push_back(child);
  return children;
}

// Takes the last status of each dead thread of a process.
void ReapThreads(pid_t process) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(absl::StrCat("/proc/", process, "/task"), error)) {
    int thread = 0, status = 0;
    if (absl::SimpleAtoi(entry.path().filename().string(), &thread)) waitpid(thread, &status, __WALL | WNOHANG);
  }
}

void KillTree(pid_t process) {
  kill(process, SIGKILL);
  for (pid_t child : ChildrenOf(process)) KillTree(child);
}

// Without a pid namespace the stub's death does not end the others. As their subreaper it gets to know them all.
void KillChildren(pid_t stub) {
  for (std::vector<pid_t> children = ChildrenOf(stub); !children.empty(); children = ChildrenOf(stub)) {
    for (pid_t child : children) {
      KillTree(child);
      ReapThreads(child);
    }
    usleep(100);
  }
}

}  // namespace

absl::StatusOr<SpawnedNode> Spawn(const SandboxConfig& config) {
  CHECK(config.program.bin.starts_with('/'));
  CHECK(config.stdin_read >= 0 && config.stdout_write >= 0 && config.stderr_write >= 0);
  if (std::ssize(VolumesOf(config.mount_sources)) > kMostSharedVolumes) {
    return absl::InvalidArgumentError(absl::StrCat("a container can share at most ", kMostSharedVolumes,
                                                   " volumes and directories with other containers; mount fewer"));
  }
  std::vector<std::string> strings;
  StubPlan plan = PlanStub(config);
  absl::Span<const unsigned long> attempts = kAttemptsOfOthers;
  const bool is_other_user = config.is_unprivileged || (config.command && config.relocation.ShownUser() != 0);
  if (geteuid() == 0 && !is_other_user) attempts = kAttemptsOfRoot;
  absl::StatusOr<SpawnedNode> node = absl::InternalError("no attempt was made");
  for (unsigned long namespaces : attempts) {
    if (config.network) namespaces &= ~static_cast<unsigned long>(CLONE_NEWNET);
    SetNamespaces(config, plan, namespaces);
    absl::StatusOr<RealPlace> place = RealPlace{kNodeDirectory, kNodeDirectory, config.program};
    if (config.container.has_value()) {
      place->working_directory = "/";
    } else if (plan.mount_namespace) {
      if (config.command.has_value()) place->working_directory = config.command->directory;
      if (!plan.mounts.view.empty()) place->working_directory = config.project.directory;
    } else if (config.make_real_place) {
      place = config.make_real_place(config.program);
      if (!place.ok()) return place.status();
    }
    plan.node_directory = place->directory;
    plan.working_directory = place->working_directory;
    SetArguments(place->program, strings, plan);
    bool refused = false;
    node = Birth(config, plan).Run(namespaces, refused);
    if (node.ok()) node->directory = plan.node_directory;
    if (node.ok() || !refused) break;
  }
  return node;
}

void Dispose(const SpawnedNode& node) {
  CHECK(node.stub > 0);
  if (!node.pid_namespace) KillChildren(node.stub);
  kill(node.stub, SIGKILL);
  // Process 1 of a namespace dies only after all others there, and they only when their tracer, this thread, has
  // seen each of their threads die. Orphans become children of the stub, so the loop finds every one in the end.
  int status;
  while (waitpid(node.stub, &status, __WALL | WNOHANG) == 0) {
    for (pid_t child : ChildrenOf(node.stub)) ReapThreads(child);
    usleep(100);
  }
}

}  // namespace gyre
