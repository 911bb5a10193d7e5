#include "sim/host/threads/code_watch.h"

#include <fcntl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "sim/base/concat.h"
#include "sim/host/calls/call_table.h"
#include "sim/host/calls/call_text.h"
#include "sim/host/calls/signal.h"
#include "sim/host/files/paths.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/place.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

// A test suite may crash hundreds of child processes on purpose.
constexpr int64_t kMaxRecordedCrashes = 16;
constexpr uint64_t kMaxWalksOfNode = 3000;
constexpr size_t kMaxKeptWrites = 64;
constexpr size_t kMaxThreadsAtKill = 64;

// Each number is the index of an argument, or -1.
struct OutputCall {
  int64_t nr;
  int size = -1;
  int path = -1;  // without a path, the first argument is a file descriptor
  int new_path = -1;
  int open_flags = -1;
};

constexpr OutputCall kOutputCalls[] = {
    {SYS_fallocate},
    {SYS_fdatasync},
    {SYS_fsync},
    {SYS_ftruncate},
    {SYS_link, -1, 0, 1},
    {SYS_linkat, -1, 1, 3},
    {SYS_mkdir, -1, 0},
    {SYS_mkdirat, -1, 1},
    {SYS_open, -1, 0, -1, 1},
    {SYS_openat, -1, 1, -1, 2},
    {SYS_pwrite64, 2},
    {SYS_pwritev},
    {SYS_rename, -1, 0, 1},
    {SYS_renameat, -1, 1, 3},
    {SYS_renameat2, -1, 1, 3},
    {SYS_sendfile},
    {SYS_sendmsg},
    {SYS_sendto, 2},
    {SYS_truncate, -1, 0},
    {SYS_unlink, -1, 0},
    {SYS_unlinkat, -1, 1},
    {SYS_write, 2},
    {SYS_writev},
};

std::string LastPartOf(const std::string& path) { return path.substr(path.rfind('/') + 1); }

// Empty if the call changes no file.
std::string PathArgumentsOf(const Call& call, const OutputCall& row) {
  const auto path_at = [&](int index) {
    std::string path;
    return ReadString(call.pid(), call.args[index], PATH_MAX, &path) ? path : "";
  };
  const std::string path = path_at(row.path);
  if (path.starts_with("/dev/")) return "";
  if (row.new_path >= 0) return Concat(LastPartOf(path), ", ", LastPartOf(path_at(row.new_path)));
  if (row.open_flags < 0) return LastPartOf(path);
  const uint64_t flags = call.args[row.open_flags];
  if ((flags & (O_CREAT | O_TRUNC)) == 0) return "";
  return Concat(LastPartOf(path), (flags & O_TRUNC) != 0 ? ", O_TRUNC" : ", O_CREAT");
}

// The first process of a container is gyre's own.
bool IsContainerInit(const NodeState& node, const Process& process) {
  return &process == node.main && node.spec->container.has_value();
}

CodeEvent EventWithoutStack(CodeEvent::Kind kind, const NodeState& node, const Thread& thread, std::string what) {
  const pid_t pid = thread.process->pid;
  return {kind, node.name, node.clock.step_start, StatusField(pid, pid, "Name"), std::move(what), {}};
}

}  // namespace

bool IsCrashSignal(int signal) {
  constexpr int kCrashSignals[] = {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP};
  return std::ranges::count(kCrashSignals, signal) > 0;
}

void RecordIfCrash(const NodeState& node, const Thread& thread, int signal) {
  std::vector<CodeEvent>* const events = node.config->code_events.get();
  if (events == nullptr || !IsCrashSignal(signal) || !IsFatal(thread, signal)) return;
  if (IsContainerInit(node, *thread.process)) return;
  // The kernel reports a single step into a signal handler like this, and delivers no signal.
  siginfo_t info;
  if (signal == SIGTRAP && ptrace(PTRACE_GETSIGINFO, thread.tid, nullptr, &info) == 0 && info.si_code == SIGTRAP)
    return;
  if (std::ranges::count(*events, CodeEvent::Kind::kCrash, &CodeEvent::kind) >= kMaxRecordedCrashes) return;
  events->push_back(EventWithoutStack(CodeEvent::Kind::kCrash, node, thread, SignalName(signal)));
  events->back().frames = SourceFinder(node.config->sources, ProjectOf(*node.spec)).FramesOfCrash(thread);
}

SourceLine RecordStuckThread(const NodeState& node) {
  constexpr int kMaxWaitMs = 1000;  // a thread in an uninterruptible system call does not stop
  const auto stuck = std::ranges::find_if(node.threads, [&](const auto& thread) {
    return thread->state != ThreadState::kDead && ThreadText(*thread) == *node.stuck;
  });
  if (node.config->code_events == nullptr || stuck == node.threads.end()) return {};
  const Thread& thread = **stuck;
  for (int waited = 0; !Registers().Read(thread.tid); ++waited) {
    if (waited == kMaxWaitMs || ptrace(PTRACE_INTERRUPT, thread.tid, nullptr, nullptr) != 0) return {};
    usleep(1000);
  }
  SourceFinder finder(node.config->sources, ProjectOf(*node.spec));
  node.config->code_events->emplace_back(EventWithoutStack(CodeEvent::Kind::kEnd, node, thread, "")).frames =
      finder.FramesOfCrash(thread);
  return finder.LineOf(thread);
}

void CodeWatch::StartIfDue(NodeState& node) {
  if (node.code != nullptr || node.clock.step_start < node.config->watches_code_from.value_or(kNever)) return;
  node.code = std::make_shared<CodeWatch>(&node);
}

void CodeWatch::BeforeKill(NodeState& node, const Process* process, int64_t time) {
  if (!node.config->watches_code_from.has_value()) return;
  if (node.code == nullptr) node.code = std::make_shared<CodeWatch>(&node);
  node.code->RecordWrites(process);
  size_t count = 0;
  for (const auto& thread : node.threads) {
    if (thread->state == ThreadState::kDead || IsContainerInit(node, *thread->process)) continue;
    if ((process != nullptr && thread->process != process) || ++count > kMaxThreadsAtKill) continue;
    const bool waits = thread->state == ThreadState::kHeld && thread->at_call && !thread->wait->computes;
    CodeEvent event = node.code->EventOf(CodeEvent::Kind::kEnd, *thread, waits ? CallName(thread->regs.call()) : "");
    event.time = time;
    node.config->code_events->push_back(std::move(event));
  }
}

CodeEvent CodeWatch::EventOf(CodeEvent::Kind kind, const Thread& thread, std::string what) {
  CodeEvent event = EventWithoutStack(kind, node_, thread, std::move(what));
  if (++walks_ <= kMaxWalksOfNode || kind == CodeEvent::Kind::kEnd) event.frames = finder_.FramesOf(thread);
  return event;
}

void CodeWatch::BeforeCall(const Call& call) {
  if (IsContainerInit(node_, *call.thread.process)) return;
  std::vector<CodeEvent>& events = *node_.config->code_events;
  if (call.nr == SYS_exit_group && static_cast<uint8_t>(call.args[0]) != 0) {
    events.push_back(EventOf(CodeEvent::Kind::kExit, call.thread, "exit"));
  }
  const auto* row = std::ranges::find(kOutputCalls, static_cast<int64_t>(call.nr), &OutputCall::nr);
  if (row == std::end(kOutputCalls)) return;
  std::string arguments;
  if (row->path >= 0) {
    arguments = PathArgumentsOf(call, *row);
  } else {
    const ScopedFd file = SeeDescriptor(*call.thread.process, static_cast<int>(call.args[0]));
    struct stat status = {};
    if (fstat(file.get(), &status) != 0) return;
    const uint64_t size = row->size < 0 ? 0 : call.args[row->size];
    if (S_ISSOCK(status.st_mode) && walks_ < kMaxWalksOfNode) {
      events.emplace_back(EventOf(CodeEvent::Kind::kSend, call.thread, "")).size = size;
    }
    const std::string path = PathOfDescriptor(file.get());
    if ((!S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode)) || !path.starts_with('/')) return;
    arguments = Concat(LastPartOf(path), size == 0 ? "" : Concat(", ", size, " B"));
  }
  if (arguments.empty()) return;
  writes_[node_.stops] = {call.thread.process->ns_pid, EventOf(CodeEvent::Kind::kWrite, call.thread,
                                                               Concat(CallName(call.nr), "(", arguments, ")"))};
  if (writes_.size() > kMaxKeptWrites) writes_.erase(writes_.begin());
}

void CodeWatch::AtCrashPoint() {
  if (!node_.death.has_value() || !node_.death->by_fault) return;
  if (writes_.contains(node_.stops)) writes_[node_.stops].second.kind = CodeEvent::Kind::kCrashPoint;
  RecordWrites(nullptr);
}

void CodeWatch::RecordWrites(const Process* process) {
  const auto is_its = [&](const auto& each) { return process == nullptr || each.second.first == process->ns_pid; };
  for (const auto& each : writes_) {
    if (is_its(each)) node_.config->code_events->push_back(each.second.second);
  }
  std::erase_if(writes_, is_its);
}

}  // namespace gyre
