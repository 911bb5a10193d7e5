// The state of one node: its processes and threads under ptrace, its clock, its queues. Plain data; the rules are
// in calls_*.cc (what a system call does) and scheduler.cc (who runs). One thread owns it all: the tracer.
//
// Times here are nanoseconds of the node's own time L (docs/internals/host.md), kNever for none.
#pragma once

#include <poll.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <sys/user.h>

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/functional/any_invocable.h"
#include "sim/base/digest.h"
#include "sim/host/arch/registers.h"
#include "sim/host/clock/cpu_meter.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/tracee/assertion_file.h"
#include "sim/host/tracee/descriptor_copies.h"
#include "sim/host/tracee/detours.h"
#include "sim/host/tracee/file_state.h"
#include "sim/host/tracee/host_config.h"
#include "sim/host/tracee/lateness.h"
#include "sim/host/tracee/logged_call.h"
#include "sim/host/tracee/pipes.h"
#include "sim/host/tracee/random_stream.h"
#include "sim/host/tracee/remote.h"
#include "sim/host/tracee/reserved_range.h"
#include "sim/host/tracee/resource_limits.h"
#include "sim/host/tracee/wait.h"
#include "sim/host/tracee/work_state.h"
#include "sim/nodes/node.h"
#include "sim/test_output/sanitizer_report.h"

namespace gyre {

// Points at which threads may come to be preempted: how many a node has at its start, and may keep.
inline constexpr uint64_t kMostPreemptionPoints = 2048;

// Signals are numbered from 1: signal(7).
inline constexpr int kLastSignal = 64;

struct Process;
struct Thread;

// A range of a file that was mapped as code and has no instruction to replace.
struct PlainCode {
  int64_t changed = 0;  // the file's status, by the machine's clock
  uint64_t offset = 0;
  uint64_t length = 0;
};

// Where a futex lives: an address in an address space, or an offset in a shared file.
struct FutexKey {
  uint64_t device = 0;   // of the file; 0: an address space
  uint64_t space = 0;    // its number, or the file's inode number
  uint64_t address = 0;
  auto operator<=>(const FutexKey&) const = default;
};

// A futex wait whose futex the handler has found to have the value that it names (calls/handled_calls.h). That holds in
// one stop of the node, and only until the turn ends.
struct SeenWait {
  uint64_t stop = 0;
  uint64_t turn = 0;
  timespec timeout{};
};

enum class ThreadState : uint8_t { kRunnable, kHeld, kDead };

// What is done when the kernel has made a call, before the thread sees its result.
using ExitAction = absl::AnyInvocable<void(Call&)>;

// What a process last found out about its descriptors (descriptors.h), and when in the node's life: it holds as
// long as nothing has run since and we have changed nothing.
struct Answers {
  uint64_t stops = UINT64_MAX;
  uint64_t changes = 0;
  uint64_t fed = 0;
  std::vector<pollfd> entries;
  size_t next = 0;  // behind the entry that was last looked up
};

// A table of descriptors. Processes may share one (CLONE_FILES); threads always do.
struct DescriptorTable {
  bool stdin_moved = false;     // descriptor 0 may no longer be the node's stdin: it is known by inode then
  DescriptorCopies copies;
};

struct Process {
  pid_t pid = 0;
  int ns_pid = 0;               // as the node sees it
  ScopedFd pidfd;
  Process* parent = nullptr;
  uint32_t parent_thread = 0;   // which of its threads, by ordinal
  uint64_t address_space = 0;   // shared after clone(CLONE_VM)
  bool alive = true;
  bool polled_stdin = false;    // polled stdin at some time: one line a read from then on
  std::shared_ptr<DescriptorTable> descriptors = std::make_shared<DescriptorTable>();
  uint32_t watched_writes = 0;  // descriptors 1 and 2 whose writes are handled, as they may be other files: bit n for n
  uint32_t stopping_writes = 0;  // descriptors whose writes stop: the watched ones, and both for a sanitizer
  bool has_signalfd = false;    // made one at some time
  bool keeps_copies = false;    // of its descriptors, from one stop to the next
  Answers answers;
  bool shares_memory = false;   // has mappings that other processes may share: futexes by file
  bool reaped = false;          // its parent has waited for it
  bool stopped = false;         // by SIGSTOP, until SIGCONT: its threads get no turn
  bool is_paused_by_fault = false;
  bool is_dying = false;        // its exit status is final, but it cannot be reaped yet (machine/process_delays.h)
  uint64_t branch = 0;          // shared by a child of the node's first process and all descendants of that child
  int stop_news = 0;            // the signal that stopped it, not yet reported by a wait
  bool continue_news = false;   // was continued, not yet reported by a wait
  int death_signal = 0;         // which it gets when its parent's thread ends
  int exit_signal = SIGCHLD;    // which its parent gets when it ends; 0: none
  bool changed_root = false;    // has another root directory than the node: chroot(2)
  bool reaps_orphans = false;   // is parent to the orphans among its descendants
  bool quiet_children = false;  // SA_NOCLDSTOP: no SIGCHLD when a child stops or continues
  bool code_changes_unseen = false;  // has executable memory that it can write to without a call (jit_code.h)
  rlimit processor_limit{RLIM_INFINITY, RLIM_INFINITY};  // RLIMIT_CPU, as the process has set it
  std::shared_ptr<CpuMeter> cpu = std::make_shared<CpuMeter>();
  int64_t cpu_of_children = 0;  // that it has waited for, and of theirs
  ProcessWork work;
  ResourceLimits limits;
  bool is_build_tool = false;   // sees the order of real modification times (files/project_files.h)
  bool linked_by_go = false;    // its program has Go's runtime
  bool has_own_filter = false;  // of seccomp, which may forbid what the handler does (calls/handled_calls.h)
  std::shared_ptr<Detours> detours = std::make_shared<Detours>();  // shared as its address space is
  bool counter_missed = false;  // reading the counter is no fault then (counter_fault.h) in some thread
  std::shared_ptr<ClockPage> clock_page;  // that its vDSO reads; nullptr: each read of a clock stops
  absl::flat_hash_map<uint64_t, uint32_t> trap_sites;  // patched address -> kind and registers (looked up only)
  std::shared_ptr<RandomStream> random;
  std::shared_ptr<RandomStream> random_of_next_child;  // nullptr: the child shares `random`
  ProcessLateness pauses;
  BytecodeCounter bytecodes;
  std::set<std::string> scanned;                       // executable mappings seen
  std::vector<std::pair<uint64_t, uint64_t>> sanitizer_code;  // start and end of those with a sanitizer's runtime
};

// The futexes that the death of a thread wakes: set_tid_address(2), set_robust_list(2).
struct ExitFutexes {
  uint64_t clear_tid = 0;         // the address that CLONE_CHILD_CLEARTID or set_tid_address named
  uint64_t robust_list = 0;
  std::vector<FutexKey> to_wake;  // collected while the thread's memory is there
};

// The call that a thread has made to leave its program.
enum class Leaving : uint8_t { kNot, kThread, kGroup, kExec };

struct GuardedCode {
  std::map<uint64_t, uint64_t> sizes;  // by start address
  uint64_t call_instruction = 0;       // the address of a system call instruction
};

struct Thread {
  pid_t tid = 0;
  int ns_tid = 0;
  uint32_t ordinal = 0;           // the n-th thread of the node
  int64_t priority = 0;           // the higher goes first; 0: none was drawn yet (thread_order.cc)
  Process* process = nullptr;
  ThreadState state = ThreadState::kRunnable;
  int signal = 0;                 // to deliver when it runs again
  Registers regs;                 // at its last stop
  bool at_call = false;           // it is in the stop before a call, with these registers
  bool call_is_new = false;       // nobody has decided on that call yet: the thread gave way to others before
  bool is_signaled = false;       // a signal came while it was runnable, and it has not run since
  std::unique_ptr<Wait> wait;     // of a held thread, and until its call is decided on again
  std::optional<int64_t> answer;  // what the call returns without being made
  std::vector<ExitAction> at_exit;  // of the call that is being made, the last one first
  bool stops_at_exit = false;     // its call's end is of interest even so
  bool counter_faults = false;    // reading the counter is a fault in it (counter_fault.h)
  GuardedCode guarded_code;       // of a JVM that this thread starts (code/jvm_model.h)
  bool traces_calls = false;      // a ThreadDriver has resumed it with PTRACE_SYSCALL (threads/thread_driver.h)
  uint64_t processors = 1;        // that it may run on: bit n for processor n (processors.h)
  uint64_t edge_signals = 0;      // that an edge-triggered epoll has reported, still pending: bit n-1 for signal n
  std::optional<struct stat> opened;  // the file that it is opening, until the handler has been told
  uint8_t searches = 0;           // opens left that the handler tries first, after one that found nothing
  ExitFutexes exit_futexes;
  Leaving leaving = Leaving::kNot;
  uint32_t free_polls = 0;        // without result, that it may still make in this turn (calls/go_runtime.h)
  uint64_t busy_polls = 0;        // that returned at once, since it last blocked
  uint64_t calls_at_poll = 0;     // the node's digested calls before the last of them
  bool yielded = false;           // its last slice ended with nothing but a yield
  uint32_t yields = 0;            // turns in a row in which it did nothing else
  uint32_t most_yields = 4096;    // after so many of them it waits for what others do
  uint32_t times_left = 0;        // in such a state, while it only yields (yielders.h)
  size_t loop_steps = 0;          // of a round of the endless loop that it was found in (endless_loop.h)
  uint64_t loop_state = 0;        // a digest of its state there
  uint32_t loop_repeats = 0;      // times in a row that it was found in that state again, without a stop in between
  uint32_t loops_found = 0;       // times that it was found in any
  std::set<uint64_t> loop_code;   // the instructions of one that counts, once it had to give way in it
  std::shared_ptr<CpuMeter> cpu = std::make_shared<CpuMeter>();
  ThreadWork work;
  ThreadLateness lateness;
};

// Ids of the timers that gyre creates for itself.
inline constexpr int kCpuLimitTimer = -4;
inline constexpr int kCpuSleepTimer = -5;
inline constexpr int kSlowKillTimer = -6;

// A POSIX timer, interval timer or alarm, a limit of RLIMIT_CPU, or the end of a sleep on a CPU clock.
struct SignalTimer {
  Process* process = nullptr;
  int id = 0;                   // timer_create's; -1-which for setitimer
  int clock = 1;
  std::shared_ptr<CpuMeter> meter;  // of a CPU timer, whose `deadline` follows from `cpu_deadline`
  int64_t cpu_deadline = kNever;
  int signal = 0;
  int thread_id = 0;            // SIGEV_THREAD_ID: the thread as the node names it, 0: the process
  uint64_t value = 0;           // sigev_value
  int64_t deadline = kNever;
  bool of_real_time = false;    // the deadline is an instant of the real-time clock
  int64_t interval = 0;
  Arming armed;
  bool queued = false;          // its signal was sent and, as far as is known, not yet taken
  int64_t missed = 0;           // expiries while it was queued
  int64_t overrun = 0;          // those of the last signal that was taken
};

// A timerfd, virtual: the real one is kept disarmed until it is due. It is known by a number that the real one carries,
// whatever descriptors it has in whatever processes (calls/timer.cc).
struct DescriptorTimer {
  int64_t number = 0;
  Process* process = nullptr;   // where it was last seen,
  int fd = -1;                  // and at which descriptor
  int clock = 1;
  int64_t deadline = kNever;
  bool of_real_time = false;    // as of a SignalTimer
  int64_t interval = 0;
  Arming armed;
  bool cancels = false;         // TFD_TIMER_CANCEL_ON_SET: a read fails once when the clock was set,
  bool cancelled = false;       // which it was, and no read has failed yet
  uint64_t expirations = 0;     // not yet read
  bool unshown = false;         // the real one is yet to be made readable
  bool at_rest = false;         // it carries the number and is not readable
};

// A pseudoterminal (calls/terminal.h).
struct Terminal {
  unsigned index = 0;      // as in /dev/pts
  bool has_slave = false;  // the slave has been opened
  int holder = 0;          // the process that last had the master, as the node names it,
  int fd = -1;             // and its file descriptor there
  std::string input;       // written to the master, and not yet given to the kernel
  std::string output;      // for the master to read, after the bytes that the kernel has
};

// Sockets that share a port through SO_REUSEPORT (calls/shared_ports.h).
struct PortGroup {
  int type = 0;
  std::string address;                       // the bytes of a sockaddr
  std::vector<std::pair<int, int>> members;  // a process, as the node names it, and a file descriptor
};

// The numbers by which the two events of a rename know each other, inotify(7): the kernel's count for the whole
// machine, the node's are in the order in which it reads them. Old ones are forgotten: the kernel queues 16,384
// events, and whoever reads later than that has lost some.
class RenameCookies {
 public:
  uint32_t NumberOf(uint32_t cookie);

 private:
  uint32_t given_ = 0;
  absl::flat_hash_map<uint32_t, uint32_t> numbers_;  // looked up only
  std::deque<uint32_t> order_;                       // cookies, the oldest first
};

// The findings that were reported: the same facts once, and only so many of one kind, since facts may hold anything
// that the program makes up.
class ReportedFindings {
 public:
  enum class Answer : uint8_t { kNew, kLast, kKnown };
  // Whether to report it; kLast: and no other of its kind after it.
  Answer Add(const NodeFinding& finding);

 private:
  std::map<std::pair<std::string, bool>, std::set<std::string>> facts_;  // by kind, and whether it invalidates
};

class CallTrace;
class CodeWatch;
class Disk;
class DrawnMachine;
class FutexWait;
class LineStops;
class NodeNetwork;
class PauseWatch;
class PythonLines;
class RunnerStart;
class WriteGuard;

// The parts of NodeState, by owner. A new field does not compile until it is named where snapshots rebind its
// part (snapshot/rebind.cc).
struct NodeIdentity {
  const HostConfig* config = nullptr;
  const NodeSpec* spec = nullptr;
  std::string name;
  uint32_t index = 0;
  uint32_t incarnation = 0;
  uint32_t power_failures = 0;  // before this incarnation
  uint64_t address_salt = 0;    // decides the gaps in each address space; 0: none
  VirtualClock clock;
};

struct NodeFiles {
  bool private_files = false;    // its /tmp is its own
  bool has_index_copies = false; // it finds copies of the machine's indexes (files/mount_plan.h)
  std::set<uint64_t> private_devices;                   // file systems that only it has
  std::set<uint64_t> kernel_devices;                    // those of its /proc and /sys,
  uint64_t proc_device = 0;                             // that of its /proc,
  uint64_t namespace_device = 0;                        // of what the links in /proc/ID/ns lead to,
  std::set<uint64_t> unnamed_devices;                   // and of files without a path: these, memfds, pidfds, ...
  uint64_t volume_device = 0;    // the one that holds all it writes
  uint64_t view_device = 0;      // of the project, if that is a part of its disk (ProjectView::directory)
  bool owns_system_path = false;  // a private mount is in a directory such as /usr
  bool sees_removed_file = false;  // files/steady_files.h
  uint64_t volume_blocks = 0;
  std::vector<ReservedRange> reserved;  // on the volume, and not yet allocated
  std::shared_ptr<FileClock> file_clock = std::make_shared<FileClock>();
  // The devices that show the user's project. In a container its files have this owner.
  std::map<uint64_t, std::optional<FileOwner>> project_devices;
  std::vector<SharedMount> shared_mounts;  // sorted by target
  bool awaits_lock = false;      // a thread was found waiting for a file lock in this step
  std::map<std::tuple<uint32_t, uint64_t, uint64_t>, Listing> listings;  // unfinished ones, by id, device and inode
  uint32_t next_listing = 0;
  absl::flat_hash_map<std::pair<uint64_t, uint64_t>, PrivateFile> files;  // by device and inode; looked up only
  absl::flat_hash_map<std::pair<uint64_t, uint64_t>, PlainCode> plain_code;  // likewise
  uint64_t file_numbers = 0;     // given so far
  size_t most_files = 8192;      // when `files` has so many, those that are no more are forgotten
  absl::flat_hash_map<uint64_t, uint64_t> devices;      // real number -> the node's; looked up only
  std::string directory;         // its working directory
  std::string stand_in = "/tmp/.g";  // a file of ours for the time of a call: shorter than any path that it replaces
  ScopedFd root;                 // its root directory, as seen from inside (O_PATH)
  bool has_inotify = false;      // made an inotify descriptor at some time
  std::set<std::string> watched_paths;  // with inotify, at some time
  RenameCookies cookies;
  Disk* disk = nullptr;          // where faults strike its files; nullptr: nowhere
  std::shared_ptr<WriteGuard> guard;  // nullptr: mounts protect the machine's files
};

struct NodeThreads {
  pid_t stub = 0;
  bool getfd_denied = false;     // pidfd_getfd was refused once
  bool user_namespace = false;   // of its own, in which only our ids are mapped
  bool nests_users = false;      // a process has made a user namespace within it, and may see other ids
  bool pid_namespace = false;    // the stub's death ends all of the node
  int pids_given = 1;              // where there is none: ids given to threads, the stub's among them,
  absl::flat_hash_map<pid_t, int> virtual_pids;  // by real id, and the other way; looked up only
  absl::flat_hash_map<int, pid_t> real_pids;
  Process* main = nullptr;
  bool is_stopping = false;  // its processes have got SIGTERM
  int fatal_signal = 0;      // the last one that killed a process
  std::vector<std::unique_ptr<Process>> processes;
  std::vector<FutexWait*> futex_queue;         // of held threads, in order of arrival
  std::optional<SeenWait> seen_wait;
  std::vector<std::unique_ptr<Thread>> threads;
  absl::flat_hash_map<pid_t, Thread*> by_tid;  // alive ones; looked up only
  std::deque<Thread*> run_queue;
  Thread* running = nullptr;                   // during its turn
  std::vector<Thread*> parked;                 // runnable ones of stopped processes, in order of arrival
  std::vector<Process*> killed;                // by SIGKILL from within, not yet reaped
  uint64_t thread_choices = 0;   // taken so far, of which thread runs and for how long
  Thread* last_picked = nullptr;  // who has or had the last turn: to be compared, as it may have died
  uint32_t turns_in_row = 0;      // that it had although others could run
  int64_t lowest_priority = 0;    // given so far
  uint64_t preemption_points = kMostPreemptionPoints;  // that it may still have (thread_order.h)
  uint64_t address_spaces = 0;
  uint32_t live_threads = 0;
  uint32_t thread_ordinals = 0;  // threads ever; dead ones are forgotten
  // A descriptor may have become ready since the held threads were last probed.
  bool probe_needed = false;
  uint64_t changes = 0;          // how often that was so, or a timer of ours was shown
};

struct NodeTimers {
  std::vector<SignalTimer> signal_timers;
  std::vector<DescriptorTimer> descriptor_timers;
  int64_t timer_numbers = 0;     // given so far
  int next_timer_id = 0;
};

struct NodeSockets {
  uint16_t next_port = 32768;    // of those that the kernel would pick, for sockets
  uint32_t next_socket_name = 0; // likewise
  uint16_t port_stride = 1;      // from one such port to the next
  std::shared_ptr<NodeNetwork> network;  // towards other nodes, once it has made a socket
  bool network_failed = false;
  bool awaits_packets = false;   // has sockets whose packets may be on their way when a call returns (packet_barrier.h)
  bool names_at_send = false;    // has sockets, besides those of IP, that the kernel may name when they first send
  bool reaches_outside = false;  // has a socket that reaches beyond it
  bool listens = false;          // as in NodeProgress
  std::vector<PortGroup> port_groups;
};

struct NodeStreams {
  std::optional<struct stat> stdin_status;  // what fstat of stdin reports
  bool kernel_signals = false;   // asked for signals that the kernel sends by itself (O_ASYNC, urgent data)
  bool stdin_signals = false;    // stdin was opened so
  bool stdin_unblocked = false;  // was made non-blocking at some time
  StdinPipe in;
  OutputPipe out;
  OutputPipe err;
  AssertionFiles assertions;
  std::vector<Terminal> terminals;
  std::vector<std::string> fault_requests;   // as in StepResult
  std::vector<std::string> fault_responses;  // by the number of the request
  uint64_t fault_request_count = 0;
};

struct NodeReports {
  std::shared_ptr<CallTrace> trace;  // where its calls are reported; nullptr: nowhere
  std::shared_ptr<PauseWatch> watch; // where its pauses are reported; nullptr: nowhere
  std::shared_ptr<PythonLines> python_lines;  // only if the run reports its points
  std::shared_ptr<CodeWatch> code;   // nullptr: only its crashes are recorded
  std::shared_ptr<LineStops> lines;  // nullptr: the run has neither pauses nor line coverage
  std::shared_ptr<RunnerStart> runner;  // only with HostConfig::PausesAnywhere
  std::shared_ptr<DrawnMachine> machine;  // nullptr: the plain machine
  PauseBudget pause_budget;
  bool has_threads = false;          // a process has started a second thread
  bool has_paused = false;
  bool has_sanitizer = false;        // a process has mapped a sanitizer's runtime
  // By thread ordinal, file descriptor and pid.
  std::map<std::tuple<uint32_t, int, int>, SanitizerStream> sanitizer_streams;
  std::vector<std::string> sanitizer_reports;  // complete, and not yet in a StepResult
  std::vector<int> sanitizer_pids;             // as in ProcessReport
  std::set<std::string> written_xml; // of a user's command: the .xml files that it opened to write, and its reports
  std::set<std::string> connects;    // of a user's command: the first addresses that it connected to
  std::set<std::string> unsupported; // the system calls and options that gyre has rejected, and Linux may accept
  std::vector<LoggedCall> call_log;  // of the call digest, if the run keeps them
  DigestStream calls;
  uint64_t digested_calls = 0;   // in it: their number decides, as it is the same in each run
  uint64_t call_count = 0;       // with those that stop only sometimes
  uint64_t stops = 0;
  uint64_t turns = 0;            // that its threads have had
  uint64_t vain_turns = 0;       // of them, those that only went round an endless loop once more
  struct {
    uint64_t digested_calls = 0;
    int64_t since = 0;      // virtual time, ns
    int64_t wall_time = 0;  // of the steps since then, ns
  } last_progress;          // see StepLimits::IsStalled
  Json leak;                     // the first one's facts, or null
  std::vector<NodeFinding> findings;
  ReportedFindings reported;
  bool log_limit_reported = false;
  std::optional<NodeDeath> death;
  std::optional<std::string> stuck;
  std::set<std::string> opened;  // for the manifest: absolute paths on the machine; a listed directory ends with "/"
  std::vector<std::string> unchecked_modules;  // its Python files, until they are found to have no import hook
};

struct NodeParts : NodeIdentity, NodeFiles, NodeThreads, NodeTimers, NodeSockets, NodeStreams, NodeReports {};

struct NodeState : NodeParts {
  int64_t now() const { return clock.now(); }
  // After timers of signals were changed: a clock read may no longer pass their deadlines.
  void SetClockRate();
  // This machine's path of a file that the node has at `path`. Empty for a file of a container's image.
  std::string MachinePathOf(const std::string& path) const;
  // Whether disk faults affect the files of that device.
  bool IsDisk(uint64_t device) const { return device != 0 && (device == volume_device || device == view_device); }
  // A finding is reported once. `what` and `about` are its facts (sim/nodes/node.h).
  void Find(const char* kind, const char* what, Json::Object about = {}, bool invalidates = false);
  // The same of one that lowers the grade. The first leak's place is reported, if it is one of `thread`.
  void FindLeak(const char* kind, const char* what, Json::Object about = {}, const Thread* thread = nullptr);
};
static_assert(sizeof(NodeState) == sizeof(NodeParts), "add the field to one of the parts");

}  // namespace gyre
