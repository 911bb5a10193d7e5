#include "sim/host/files/sealed_files.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/host/arch/architecture.h"
#include "sim/host/arch/call_desk.h"
#include "sim/host/arch/watching_jump.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/files/cgroup_files.h"
#include "sim/host/files/constant_files.h"
#include "sim/host/files/name_files.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/shown_mounts.h"
#include "sim/host/files/socket_tables.h"
#include "sim/host/files/system_files.h"
#include "sim/host/tracee/node_addresses.h"
#include "sim/host/tracee/process_table.h"
#include "sim/host/tracee/processors.h"
#include "sim/host/tracee/virtual_pids.h"

namespace gyre {
namespace {

// Whose directory of /proc a file is in.
struct Subject {
  const Process* process = nullptr;
  int id = 0;              // of the process, or of one of its threads, as the node sees it
  std::string directory;   // as we reach it from the node's root
  bool ours = false;       // it is the stub's, for which the node's first process stands in
  bool is_zombie = false;  // the first process stands in for a zombie too
};
constexpr int kStubId = 1;
constexpr char kStubStat[] = "1 (init) S 0 1 1 0 -1 4194304 0 0 0 0 0 0 0 0 20 0 1";

// A file of that directory, as the node would read it.
std::string ReadOwn(const NodeState& node, const Subject& subject, absl::string_view name) {
  const std::string path = absl::StrCat(subject.directory, "/", name);
  const ScopedFd file(openat(node.root.get(), path.c_str(), O_RDONLY | O_CLOEXEC));
  std::string text;
  char piece[4096];
  for (ssize_t got; (got = read(file.get(), piece, sizeof piece)) > 0;) text.append(piece, static_cast<size_t>(got));
  return text;
}

// The thread that the directory is of; that of a process is its first one's.
const Thread& ThreadOf(const NodeState& node, const Subject& subject) {
  const Thread* thread = subject.ours ? nullptr : FindThread(node, subject.id);
  return thread == nullptr ? *node.threads.front() : *thread;
}

// The kernel sees all threads in the stops of ptrace.
std::string_view StateOf(const NodeState& node, const Subject& subject) {
  if (subject.is_zombie) return "Z (zombie)";
  const Thread& thread = ThreadOf(node, subject);
  if (!subject.ours && thread.process->is_dying) return "R (running)";
  if (!subject.ours && thread.process->stopped) return "T (stopped)";
  return subject.ours || thread.state == ThreadState::kHeld ? "S (sleeping)" : "R (running)";
}

int64_t CpuTimeOf(NodeState& node, const Subject& subject) {
  if (subject.ours || subject.is_zombie) return 0;
  const bool of_thread = absl::StrContains(subject.directory, "/task/");
  return (of_thread ? ThreadOf(node, subject).cpu : subject.process->cpu)->At(node.now());
}

// As the kernel has it, but for what varies: proc_pid_stat(5).
std::string ProcessStat(NodeState& node, const Subject& subject) {
  constexpr size_t kFirst = 3, kLast = 52;  // fields after the name
  const std::string real = subject.ours ? kStubStat : ReadOwn(node, subject, "stat");
  const size_t name = real.find('('), name_end = real.rfind(')');
  if (name == std::string::npos || name_end == std::string::npos) return real;
  std::vector<std::string> fields = absl::StrSplit(absl::StripAsciiWhitespace(real.substr(name_end + 1)), ' ');
  fields.resize(kLast - kFirst + 1, "0");
  const int own_id = subject.ours ? kStubId : subject.id;
  std::string text = absl::StrCat(own_id, " ", real.substr(name, name_end + 1 - name), " ");
  text.push_back(StateOf(node, subject)[0]);
  for (size_t field = kFirst + 1; field <= kLast; ++field) {
    const std::string& told = fields[field - kFirst];
    int id = 0;
    if (subject.is_zombie && (field == 16 || field == 23 || field == 24)) {  // the CPU time of children, and memory
      text += " 0";
      continue;
    }
    switch (field) {
      case 4:   // the parent, the group, the session
      case 5:
      case 6: {
        const bool made = !node.pid_namespace && absl::SimpleAtoi(told, &id);
        absl::StrAppend(&text, " ", made ? absl::StrCat(VirtualPid(node, id)) : told);
        break;
      }
      case 8: absl::StrAppend(&text, " -1"); break;
      case 9: absl::StrAppend(&text, " 4194304"); break;
      case 14: absl::StrAppend(&text, " ", CpuTimeOf(node, subject) / kClockTick); break;
      case 16: absl::StrAppend(&text, " ", subject.ours ? 0 : subject.process->cpu_of_children / kClockTick); break;
      case 18: absl::StrAppend(&text, " 20"); break;
      case 20: absl::StrAppend(&text, " ", told); break;  // threads
      case 22: absl::StrAppend(&text, " 100000"); break;  // as all began with the clock
      case 23: absl::StrAppend(&text, " 40960000"); break;
      case 24: absl::StrAppend(&text, " 2500"); break;  // pages, as statm and status
      case 39: absl::StrAppend(&text, " ", FirstProcessor(ThreadOf(node, subject).processors)); break;
      default: absl::StrAppend(&text, " 0"); break;
    }
  }
  return text + "\n";
}

// Fields of /proc/self/status that reveal the machine, its load, or of the tracer. Sorted by name.
constexpr struct {
  const char* name;
  const char* value;  // nullptr: the line is left out
} kStatusFields[] = {
    {"HugetlbPages", "0 kB"},
    {"Mems_allowed", "00000000,00000001"},
    {"Mems_allowed_list", "0"},
    {"RssAnon", "8000 kB"},
    {"RssFile", "2000 kB"},
    {"RssShmem", "0 kB"},
    {"SigQ", "0/15000"},
    {"SpeculationIndirectBranch", nullptr},
    {"Speculation_Store_Bypass", nullptr},
    {"TracerPid", "0"},
    {"VmData", "20000 kB"},
    {"VmExe", "1000 kB"},
    {"VmHWM", "10000 kB"},
    {"VmLck", "0 kB"},
    {"VmLib", "4000 kB"},
    {"VmPTE", "100 kB"},
    {"VmPeak", "40000 kB"},
    {"VmPin", "0 kB"},
    {"VmRSS", "10000 kB"},
    {"VmSize", "40000 kB"},
    {"VmStk", "132 kB"},
    {"VmSwap", "0 kB"},
    {"nonvoluntary_ctxt_switches", "0"},
    {"voluntary_ctxt_switches", "0"},
};

// Its fields with ids of processes.
constexpr absl::string_view kIdFields[] = {"NSpgid", "NSpid", "NSsid", "NStgid", "PPid", "Pid", "Tgid"};

std::string ProcessStatus(NodeState& node, const Subject& subject) {
  std::string sealed;
  for (absl::string_view line : absl::StrSplit(ReadOwn(node, subject, "status"), '\n', absl::SkipEmpty())) {
    const absl::string_view name = line.substr(0, line.find(':'));
    const auto* found = std::find_if(std::begin(kStatusFields), std::end(kStatusFields),
                                     [&](const auto& field) { return name == field.name; });
    const bool ids = std::find(std::begin(kIdFields), std::end(kIdFields), name) != std::end(kIdFields);
    if (name == "State") {
      absl::StrAppend(&sealed, name, ":\t", std::string(StateOf(node, subject)), "\n");
    } else if (name == "Cpus_allowed") {
      const std::string mask = ProcessorMask(ThreadOf(node, subject).processors, node.spec->limits.cpus);
      absl::StrAppend(&sealed, name, ":\t", mask, "\n");
    } else if (name == "Cpus_allowed_list") {
      absl::StrAppend(&sealed, name, ":\t", ProcessorList(ThreadOf(node, subject).processors), "\n");
    } else if (subject.ours && (ids || name == "Name")) {
      absl::StrAppend(&sealed, name, ":\t", name == "Name" ? "init" : name == "PPid" ? "0" : "1", "\n");
    } else if (ids && !node.pid_namespace) {
      const absl::string_view value = line.substr(std::min(name.size() + 2, line.size()));
      absl::StrAppend(&sealed, name, ":\t", VirtualPidsOf(node, std::string(value)), "\n");
    } else if (found == std::end(kStatusFields)) {
      absl::StrAppend(&sealed, line, "\n");
    } else if (found->value != nullptr) {
      absl::StrAppend(&sealed, name, ":\t", found->value, "\n");
    }
  }
  return sealed;
}

// A file's number as the node may see it.
uint64_t NumberOf(NodeState& node, uint64_t device, uint64_t inode, mode_t mode = S_IFREG) {
  struct stat status {};
  status.st_dev = device;
  status.st_ino = inode;
  status.st_mode = mode;
  return IsPrivate(node, status) ? FileOf(node, status).number : inode;
}

// The address space with the node's own numbers of devices and files in it.
// The handler's pages come when it pays (code/handler_planting.cc), and Python's marks only with coverage.
bool IsOfHandler(const Process& process, absl::string_view line) {
  const auto begins_at = [&](uint64_t address) { return absl::StartsWith(line, absl::StrFormat("%08x-", address)); };
  const auto is_island = [&](const Detours::Island& island) { return island.used != 0 && begins_at(island.address); };
  const auto& counted = process.work.origins;
  if (!counted.empty() && begins_at(counted.begin()->first / PageSize() * PageSize())) return true;
  return begins_at(kMarksAddress) || begins_at(kHandlerAddress) ||
         std::ranges::any_of(process.detours->islands, is_island);
}

std::string ProcessMaps(NodeState& node, const Subject& subject) {
  std::string sealed;
  for (absl::string_view line : absl::StrSplit(ReadOwn(node, subject, "maps"), '\n', absl::SkipEmpty())) {
    if (IsOfHandler(*subject.process, line)) continue;
    char range[64], flags[8], offset[24];
    unsigned int device_major = 0, device_minor = 0;
    unsigned long inode = 0;
    int end = 0;
    const int fields = std::sscanf(std::string(line).c_str(), "%63s %7s %23s %x:%x %lu%n", range, flags, offset,
                                   &device_major, &device_minor, &inode, &end);
    const uint64_t device = makedev(device_major, device_minor);
    const absl::string_view path = absl::StripLeadingAsciiWhitespace(line.substr(static_cast<size_t>(end)));
    // V8 compares these numbers with those of stat, which are the real ones for a file of the machine.
    struct stat status = {};
    if (fields != 6 || inode == 0 || device_major != 0 ||
        (stat(std::string(path).c_str(), &status) == 0 && status.st_dev == device && !IsPrivate(node, status))) {
      absl::StrAppend(&sealed, line, "\n");
      continue;
    }
    const uint64_t shown = DeviceAtPath(node, device, std::string(path));
    const std::string head = absl::StrFormat("%s %s %s %02x:%02x %u ", range, flags, offset, major(shown), minor(shown),
                                             NumberOf(node, device, inode));
    // The path is in column 73 or after a blank.
    absl::StrAppend(&sealed, head, std::string(head.size() < 73 ? 73 - head.size() : 0, ' '), path, "\n");
  }
  return sealed;
}

// What smaps reports of each mapping, or of all: sizes are there, and how much is in memory agrees with status.
constexpr char kNoPages[] =
    "Pss_Dirty:             0 kB\nShared_Clean:          0 kB\nShared_Dirty:          0 kB\n"
    "Private_Clean:         0 kB\nPrivate_Dirty:         0 kB\nReferenced:            0 kB\n"
    "Anonymous:             0 kB\nLazyFree:              0 kB\nAnonHugePages:         0 kB\n"
    "ShmemPmdMapped:        0 kB\nFilePmdMapped:         0 kB\nShared_Hugetlb:        0 kB\n"
    "Private_Hugetlb:       0 kB\nSwap:                  0 kB\nSwapPss:               0 kB\n"
    "Locked:                0 kB\n";

std::string ProcessSmaps(NodeState& node, const Subject& subject) {
  std::string sealed;
  for (absl::string_view line : absl::StrSplit(ProcessMaps(node, subject), '\n', absl::SkipEmpty())) {
    unsigned long start = 0, end = 0;
    std::sscanf(std::string(line).c_str(), "%lx-%lx", &start, &end);
    absl::StrAppendFormat(&sealed,
                          "%s\nSize:           %8u kB\nKernelPageSize:        4 kB\nMMUPageSize:           4 kB\n"
                          "Rss:                   0 kB\nPss:                   0 kB\n%sTHPeligible:           0\n",
                          line, (end - start) >> 10, kNoPages);
  }
  return sealed;
}

std::string ProcessSmapsRollup(NodeState&, const Subject&) {
  return absl::StrCat("00400000-7ffffffff000 ---p 00000000 00:00 0                                  [rollup]\n"
                      "Rss:               10000 kB\nPss:               10000 kB\n", kNoPages);
}

// What a line of a descriptor's file says of another file, with the node's own numbers: of what an epoll set or inotify
// watches (device and number in hexadecimal), of a lock.
std::string LineOfOther(NodeState& node, const std::string& line) {
  unsigned long inode = 0, device = 0;
  const size_t numbers = line.find(" ino:");
  if (numbers != std::string::npos && std::sscanf(line.c_str() + numbers, " ino:%lx sdev:%lx", &inode, &device) == 2) {
    constexpr int kMinorBits = 20;  // of the kernel's own form of a device's number
    const uint64_t known = makedev(device >> kMinorBits, device & ((1 << kMinorBits) - 1));
    const size_t mask = line.find(" mask:"), handle = line.find(" fhandle-bytes:");
    const std::string rest = mask == std::string::npos ? "" : line.substr(mask, handle - mask);
    const uint64_t shown = DeviceOfFile(node, known, inode);
    return absl::StrFormat("%s ino:%x sdev:%x%s", line.substr(0, numbers), NumberOf(node, known, inode),
                           major(shown) << kMinorBits | minor(shown), rest);
  }
  unsigned int device_major = 0, device_minor = 0;
  int start = 0, end = 0;
  const int fields = std::sscanf(line.c_str(), "lock:\t%*d: %*s %*s %*s %*d %n%x:%x:%lu%n", &start, &device_major,
                                 &device_minor, &inode, &end);
  if (fields != 3) return line;
  const uint64_t known = makedev(device_major, device_minor);
  const uint64_t shown = DeviceOfFile(node, known, inode);
  return absl::StrFormat("%s%02x:%02x:%u%s", line.substr(0, static_cast<size_t>(start)), major(shown), minor(shown),
                         NumberOf(node, known, inode), line.substr(static_cast<size_t>(end)));
}

// A descriptor's: the kernel's numbers of mounts and files are replaced.
std::string DescriptorInfo(NodeState& node, const Subject& subject, absl::string_view name) {
  struct stat status {};
  const std::string link = absl::StrCat(subject.directory, "/fd/", name.substr(name.find('/') + 1));
  fstatat(node.root.get(), link.c_str(), &status, 0);
  uint64_t number = NumberOf(node, status.st_dev, status.st_ino, status.st_mode);
  char target[PATH_MAX] = {};
  if (status.st_dev == node.proc_device && readlinkat(node.root.get(), link.c_str(), target, sizeof target - 1) > 0) {
    number = NumberInProc(target);
  }
  std::string sealed;
  for (absl::string_view line : absl::StrSplit(ReadOwn(node, subject, name), '\n', absl::SkipEmpty())) {
    if (absl::StartsWith(line, "mnt_id:")) {
      absl::StrAppend(&sealed, "mnt_id:\t20\n");
    } else if (absl::StartsWith(line, "ino:")) {
      absl::StrAppend(&sealed, "ino:\t", number, "\n");
    } else if (absl::StartsWith(line, "it_interval:")) {  // where the host keeps what it knows the timer by
      absl::StrAppend(&sealed, "it_interval: (0, 0)\n");
    } else if (!absl::StartsWith(line, "eventfd-id:")) {  // counted for the whole machine
      absl::StrAppend(&sealed, LineOfOther(node, std::string(line)), "\n");
    }
  }
  return sealed;
}

// The places of each mapping's pages, and no counts of them.
std::string ProcessNumaMaps(NodeState& node, const Subject& subject) {
  std::string sealed;
  for (absl::string_view line : absl::StrSplit(ProcessMaps(node, subject), '\n', absl::SkipEmpty())) {
    absl::StrAppend(&sealed, line.substr(0, line.find('-')), " default\n");
  }
  return sealed;
}

// Counters of the network, by the kernel's names and all 0: nothing that comes by the simulated network is counted.
std::string NoTraffic(NodeState& node, const Subject& subject, absl::string_view name) {
  const auto is_number = [](absl::string_view word) {
    return word.find_first_not_of("-0123456789") == word.npos && !word.empty();
  };
  std::string sealed;
  for (absl::string_view line : absl::StrSplit(ReadOwn(node, subject, name), '\n', absl::SkipEmpty())) {
    std::vector<absl::string_view> words = absl::StrSplit(line, ' ');
    std::replace_if(words.begin(), words.end(), is_number, absl::string_view("0"));
    absl::StrAppend(&sealed, absl::StrJoin(words, " "), "\n");
  }
  return sealed;
}

std::string NetworkCounters(NodeState& node, const Subject& subject) { return NoTraffic(node, subject, "net/netstat"); }
std::string ProtocolCounters(NodeState& node, const Subject& subject) { return NoTraffic(node, subject, "net/snmp"); }
std::string ProtocolCounters6(NodeState& node, const Subject& subject) { return NoTraffic(node, subject, "net/snmp6"); }

std::string ProcessLimits(NodeState& node, const Subject& subject) {
  return LimitsTable(ReadOwn(node, subject, "limits"), subject.process->limits);
}

struct SealedFile {
  // A pattern as of fnmatch(3). "/proc/#/" stands for the directory of a process or thread of the node, "/sys/block/*/"
  // for that of a disk, by any name.
  const char* path;
  std::string (*content)(NodeState&, const Subject&);
};

// Sorted by path.
constexpr SealedFile kSealedFiles[] = {
    {"/proc/#/limits", ProcessLimits},
    {"/proc/#/maps", ProcessMaps},
    {"/proc/#/mountinfo", [](NodeState& node, const Subject&) { return MountInfo(node); }},
    {"/proc/#/mounts", [](NodeState& node, const Subject&) { return MountTable(node); }},
    {"/proc/#/net/netstat", NetworkCounters},
    {"/proc/#/net/snmp", ProtocolCounters},
    {"/proc/#/net/snmp6", ProtocolCounters6},
    {"/proc/#/numa_maps", ProcessNumaMaps},
    {"/proc/#/smaps", ProcessSmaps},
    {"/proc/#/smaps_rollup", ProcessSmapsRollup},
    {"/proc/#/stat", ProcessStat},
    {"/proc/#/status", ProcessStatus},
    {"/proc/mounts", [](NodeState& node, const Subject&) { return MountTable(node); }},
};

// What the stub is seen to be.
constexpr struct {
  const char* path;
  absl::string_view content;
} kFilesOfStub[] = {
    {"/proc/#/cmdline", absl::string_view("init\0", 5)},
    {"/proc/#/comm", "init\n"},
    {"/proc/#/environ", ""},
};

// What is let through, and what of it reveals the machine's state. The first row that the path, or a directory above
// it, matches; what no row matches does.
constexpr struct {
  const char* pattern;
  bool tells;
} kOtherFiles[] = {
    {"/proc/#/attr", false},
    {"/proc/#/auxv", false},
    {"/proc/#/children", false},
    {"/proc/#/cmdline", false},
    {"/proc/#/comm", false},
    {"/proc/#/coredump_filter", false},
    {"/proc/#/cpuset", false},
    {"/proc/#/cwd", false},
    {"/proc/#/environ", false},
    {"/proc/#/exe", false},
    {"/proc/#/fd", false},
    {"/proc/#/gid_map", false},
    {"/proc/#/limits", false},
    {"/proc/#/loginuid", false},
    {"/proc/#/map_files", false},
    {"/proc/#/mem", false},
    {"/proc/#/net/arp", false},
    {"/proc/#/net/dev", false},
    {"/proc/#/net/fib_trie", false},
    {"/proc/#/net/if_inet6", false},
    {"/proc/#/net/ipv6_route", false},
    {"/proc/#/net/route", false},
    {"/proc/#/ns", false},
    {"/proc/#/oom_adj", false},
    {"/proc/#/oom_score_adj", false},
    {"/proc/#/personality", false},
    {"/proc/#/projid_map", false},
    {"/proc/#/root", false},
    {"/proc/#/sessionid", false},
    {"/proc/#/setgroups", false},
    {"/proc/#/timens_offsets", false},
    {"/proc/#/timerslack_ns", false},
    {"/proc/#/uid_map", false},
    {"/proc/config.gz", false},
    {"/proc/consoles", false},
    {"/proc/crypto", false},
    {"/proc/devices", false},
    {"/proc/execdomains", false},
    {"/proc/iomem", false},
    {"/proc/ioports", false},
    {"/proc/kallsyms", false},
    {"/proc/misc", false},
    {"/proc/partitions", false},
    {"/proc/sys/fs/quota", true},
    {"/proc/sys/kernel/ns_last_pid", true},
    {"/proc/sys", false},
    {"/proc/sysvipc", true},
    {"/proc/tty", false},
    {"/sys/block", false},
    {"/sys/class/dmi", false},
    {"/sys/class/net", false},
    {"/sys/devices/system/cpu", false},
    {"/sys/devices/system/node/*/meminfo", true},
    {"/sys/devices/system/node/*/vmstat", true},
    {"/sys/devices/system/node", false},
    {"/sys/devices/virtual/dmi", false},
    {"/sys/devices/virtual/net", false},
    {"/sys/hypervisor", false},
    {"/sys/kernel/mm/transparent_hugepage", false},
    {"/sys/module/*/parameters", false},
};

// By the id of any of its threads, too.
const Process* NamedProcess(const NodeState& node, int id) {
  if (const Process* process = FindProcess(node, id)) return process;
  const Thread* thread = FindThread(node, id);
  return thread == nullptr ? nullptr : thread->process;
}

// A process that has exited, and that its parent has not reaped yet. Java reads the stat file of each child.
// The stub reaps its children in real time, so their files remain a leak.
std::optional<Subject> ZombieOf(const NodeState& node, int id) {
  if (!node.pid_namespace) return std::nullopt;
  const Subject zombie{node.main, id, absl::StrCat("proc/", id), false, true};
  const std::string stat = ReadOwn(node, zombie, "stat");
  const std::string_view after_name = std::string_view(stat).substr(std::min(stat.rfind(')'), stat.size()));
  const bool is_of_stub = after_name.starts_with(absl::StrCat(") Z ", kStubId, " "));
  return after_name.starts_with(") Z ") && !is_of_stub ? std::optional(zombie) : std::nullopt;
}

Subject SubjectOf(const NodeState& node, const Process& process, const Thread* thread) {
  Subject subject{&process, process.ns_pid, absl::StrCat("proc/", node.pid_namespace ? process.ns_pid : process.pid)};
  if (thread == nullptr) return subject;
  subject.id = thread->ns_tid;
  absl::StrAppend(&subject.directory, "/task/", node.pid_namespace ? thread->ns_tid : thread->tid);
  return subject;
}

// The file by its name in the tables: "/proc/self/x", "/proc/ID/x", "/proc/self/task/ID/x" and the like are "/proc/#/x"
// of a subject; "/sys/devices/BUS/block/vda/x", "/sys/dev/block/254:0/x" and the like are "/sys/block/*/x".
std::string TableName(const NodeState& node, const Thread& asking, absl::string_view path, Subject* subject) {
  const size_t disk = path.find("/block/");
  if (absl::StartsWith(path, "/sys/") && disk != path.npos) return absl::StrCat("/sys", path.substr(disk));
  std::vector<absl::string_view> parts = absl::StrSplit(path, '/', absl::SkipEmpty());
  if (parts.size() >= 2 && parts[0] == "proc" && parts[1] == "net") parts.insert(parts.begin() + 1, "self");
  if (parts.size() < 3 || parts[0] != "proc") return std::string(path);
  const bool asks_own = parts[1] == "self" || parts[1] == "thread-self";
  int id = 0;
  if (!asks_own && !absl::SimpleAtoi(parts[1], &id)) return std::string(path);
  const Process* process = asks_own ? asking.process : NamedProcess(node, id);
  const bool ours = process == nullptr && id == kStubId;
  const std::optional<Subject> zombie = process == nullptr && !ours ? ZombieOf(node, id) : std::nullopt;
  if (process == nullptr && !ours && !zombie.has_value()) return std::string(path);
  const Thread* thread = parts[1] == "thread-self" ? &asking : nullptr;
  size_t rest = 2;
  if (parts.size() > 4 && parts[2] == "task" && absl::SimpleAtoi(parts[3], &id)) {
    thread = FindThread(node, id);
    rest = 4;
  }
  *subject = zombie.has_value() ? *zombie : SubjectOf(node, ours ? *node.main : *process, thread);
  subject->ours = ours;
  return absl::StrCat("/proc/#/", absl::StrJoin(parts.begin() + static_cast<ptrdiff_t>(rest), parts.end(), "/"));
}

bool Tells(std::string name) {
  // TableName keeps the id of a zombie that ZombieOf skips. Until it is reaped it has the same harmless files.
  constexpr size_t kId = sizeof "/proc/" - 1;
  const size_t after = absl::StartsWith(name, "/proc/") ? name.find_first_not_of("0123456789", kId) : kId;
  if (after > kId && after != std::string::npos && name[after] == '/') name.replace(kId, after - kId, "#");
  for (const auto& row : kOtherFiles) {
    if (fnmatch(row.pattern, name.c_str(), FNM_PATHNAME | FNM_LEADING_DIR) == 0) return row.tells;
  }
  return true;
}

// Whether a read of it gives something: a file that is there, and no directory.
bool IsFile(const NodeState& node, const std::string& path, const std::string& name, const Subject& subject) {
  constexpr size_t kOfSubject = sizeof "/proc/#" - 1;
  const std::string real = subject.process == nullptr || subject.ours ? path.substr(1)
                                                      : absl::StrCat(subject.directory, name.substr(kOfSubject));
  struct stat status;
  return fstatat(node.root.get(), real.c_str(), &status, AT_SYMLINK_NOFOLLOW) == 0 && S_ISREG(status.st_mode);
}

}  // namespace

Seal SealedContent(NodeState& node, const Thread& thread, const std::string& path, std::string* content) {
  if (absl::StartsWith(path, "/etc/")) return NameFile(node, path, content) ? Seal::kReplaced : Seal::kOpen;
  if (!absl::StartsWith(path, "/proc/") && !absl::StartsWith(path, "/sys/")) return Seal::kOpen;
  if (path.starts_with(kCgroupDirectory) && HasCgroup(node.spec->container)) return Seal::kOpen;
  const bool is_network_card = path.starts_with("/sys/devices/") && !path.starts_with(kVirtualInterfaceDirectory) &&
                               absl::StrContains(path + "/", "/net/");
  if (IsAbsent(path) || (is_network_card && !node.config->allow_network)) return Seal::kAbsent;
  Subject subject;
  const std::string name = TableName(node, thread, path, &subject);
  if (std::optional<std::string> own = ContainerProcFile(node.spec->container, name)) {
    *content = *std::move(own);
    return Seal::kReplaced;
  }
  if (std::optional<std::string> system = SystemFile(node, *thread.process, name)) {
    *content = *std::move(system);
    return Seal::kReplaced;
  }
  for (const SealedFile& file : kSealedFiles) {
    if (fnmatch(file.path, name.c_str(), FNM_PATHNAME) != 0) continue;
    *content = file.content(node, subject);
    return Seal::kReplaced;
  }
  if (const char* constant = ConstantFile(name)) {
    *content = constant;
    return Seal::kReplaced;
  }
  for (const auto& file : kFilesOfStub) {
    if (!subject.ours || name != file.path) continue;
    content->assign(file.content.data(), file.content.size());
    return Seal::kReplaced;
  }
  constexpr absl::string_view kDescriptors = "/proc/#/fdinfo/";
  if (absl::StartsWith(name, kDescriptors) && !subject.ours && IsFile(node, path, name, subject)) {
    *content = DescriptorInfo(node, subject, absl::string_view(name).substr(sizeof "/proc/#/" - 1));
    return Seal::kReplaced;
  }
  constexpr absl::string_view kNetwork = "/proc/#/net/";
  const absl::string_view table = absl::StripPrefix(name, kNetwork);
  if (absl::StartsWith(name, kNetwork) && IsSocketTable(table)) {
    *content = SocketTable(node, table, ReadOwn(node, subject, absl::StrCat("net/", table)));
    return Seal::kReplaced;
  }
  const bool tells = Tells(name);
  if ((!tells && !subject.ours) || !IsFile(node, path, name, subject)) return Seal::kOpen;
  if (tells) return Seal::kTells;
  // Of the stub: what does not reveal the machine is the same for all processes of the node.
  *content = ReadOwn(node, subject, absl::string_view(name).substr(sizeof "/proc/#/" - 1));
  return Seal::kReplaced;
}

}  // namespace gyre
