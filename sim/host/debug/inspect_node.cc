// The kernel sees only a futex, which may be a lock, a queue or a condition. The function that waits tells them apart.
#include "sim/host/debug/inspect_node.h"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/compute/endless_loop.h"
#include "sim/host/debug/stacks.h"
#include "sim/host/source/goroutine.h"
#include "sim/host/source/source_finder.h"
#include "sim/host/tracee/place.h"
#include "sim/nodes/java_threads.h"

namespace gyre {
namespace {

using Frames = std::vector<CodeFrame>;

// Parts of the names of the functions in which a thread waits for a lock: glibc, Rust's library, parking_lot and Go.
// Abseil is absent, because it waits for a condition in the same function.
constexpr std::string_view kLockFunctions[] = {"pthread_mutex_lock", "pthread_rwlock_rdlock", "pthread_rwlock_wrlock",
                                               "lock_contended",     "read_contended",        "write_contended",
                                               "lock_slow",          "lock_exclusive_slow",   "lock_shared_slow",
                                               "SemacquireMutex",    "SemacquireRWMutex"};

bool IsUsersFrame(const CodeFrame& frame) { return frame.owner == CodeFrame::Owner::kUser; }

bool IsInFunction(const Frames& frames, std::string_view part) {
  return std::ranges::any_of(frames, [&](const CodeFrame& frame) { return frame.line.function.contains(part); });
}

bool IsInLockFunction(const Frames& frames) {
  return std::ranges::any_of(kLockFunctions, [&](std::string_view name) { return IsInFunction(frames, name); });
}

bool IsInPythonThreading(const Frames& frames) {
  return !frames.empty() && !IsUsersFrame(frames[0]) && frames[0].line.file.ends_with("/threading.py");
}

// Python's locks and its SimpleQueue block in the same C function, so only the source line shows a lock. The module
// `threading` builds its conditions and joins from locks.
bool AwaitsPythonLock(const Process& process, const Frames& frames) {
  if (frames.empty() || !frames[0].line.file.ends_with(".py")) return false;
  if (IsInPythonThreading(frames)) return frames[0].line.function == "__enter__";
  const std::string source = ReadFile(Concat("/proc/", process.pid, "/root", frames[0].line.file)).value_or("");
  const std::vector<absl::string_view> lines = absl::StrSplit(source, '\n');
  const auto index = static_cast<size_t>(frames[0].line.number - 1);
  const absl::string_view line = index < lines.size() ? absl::StripAsciiWhitespace(lines[index]) : "";
  return absl::StartsWith(line, "with ") || absl::StrContains(line, ".acquire(");
}

void SetFrames(const Frames& frames, InspectedThread* thread) {
  thread->is_in_users_code = std::ranges::any_of(frames, IsUsersFrame);
  const CodeFrame::Owner wanted = thread->is_in_users_code ? CodeFrame::Owner::kUser : CodeFrame::Owner::kLibrary;
  const bool has_lines = std::ranges::any_of(
      frames, [&](const CodeFrame& frame) { return frame.owner == wanted && !frame.line.file.empty(); });
  for (const CodeFrame& frame : frames) {
    if (frame.owner != wanted || (has_lines && frame.line.file.empty())) continue;
    const std::string& path = frame.line.file.empty() ? frame.binary : frame.line.file;
    thread->frames.push_back({path.substr(path.rfind('/') + 1), frame.line.number, frame.line.function});
    if (frame.line.function == "main") break;
  }
}

// glibc's mutex has the id of its owner two words after the futex.
std::string HolderOfMutex(const NodeState& node, const Thread& waiter) {
  int32_t owner = 0;
  if (!ReadValue(waiter.tid, waiter.regs.arguments()[0] + 2 * sizeof owner, &owner)) return "";
  for (const auto& thread : node.threads) {
    if (thread->ns_tid == owner && thread->state != ThreadState::kDead) return ThreadText(*thread);
  }
  return "";
}

// Without the facts that need the thread's stack.
InspectedThread AsKernelSeesIt(const NodeState& node, const Thread& thread) {
  InspectedThread seen = {.name = ThreadText(thread), .reads_stdin = node.in.reader() == thread.ordinal};
  if (const std::optional<int64_t> since = SpinningSince(thread)) {
    seen.state = InspectedThread::State::kSpins;
    seen.since = LocalInstant(*since);
  } else if (thread.state == ThreadState::kHeld && thread.at_call && !thread.wait->computes) {
    seen.state = InspectedThread::State::kWaits;
    seen.since = LocalInstant(thread.wait->since);
    if (thread.wait->deadline != kNever) seen.timeout = Duration(thread.wait->deadline - thread.wait->since);
  }
  return seen;
}

InspectedThread InspectThread(const NodeState& node, const Thread& thread, SourceFinder& finder) {
  InspectedThread seen = AsKernelSeesIt(node, thread);
  const Frames frames = finder.FramesOf(thread);
  SetFrames(frames, &seen);
  // Goroutines move between threads.
  if (thread.process->linked_by_go) seen.reads_stdin = false;
  if (seen.state != InspectedThread::State::kWaits || seen.timeout.has_value() || thread.regs.call() != SYS_futex)
    return seen;
  if (IsInPythonThreading(frames) && frames[0].line.function == "_shutdown") {
    seen.state = InspectedThread::State::kHasEnded;
  } else if (IsInLockFunction(frames) || AwaitsPythonLock(*thread.process, frames)) {
    seen.state = InspectedThread::State::kAwaitsLock;
    if (IsInFunction(frames, "pthread_mutex_lock")) seen.holder = HolderOfMutex(node, thread);
  }
  return seen;
}

void AddGoroutines(const Process& process, SourceFinder& finder, Inspection* inspection) {
  for (const BlockedGoroutine& goroutine : BlockedGoroutines(process.pid)) {
    const Frames frames = finder.FramesOfGoroutine(process, goroutine.stack);
    InspectedThread seen = {Concat("goroutine ", goroutine.id), InspectedThread::State::kWaits};
    if (IsInLockFunction(frames)) seen.state = InspectedThread::State::kAwaitsLock;
    const auto sleeps = [](const CodeFrame& frame) {
      return frame.owner == CodeFrame::Owner::kRuntime && frame.line.function == "Sleep";
    };
    if (std::ranges::any_of(frames, sleeps)) seen.timeout = kUnknownTimeout;
    SetFrames(frames, &seen);
    if (!seen.frames.empty()) inspection->threads.push_back(std::move(seen));
  }
}

// For a listening socket, the kernel's table has the length of its queue in the column rx_queue: proc_net(5).
uint64_t UnacceptedConnections(const NodeState& node) {
  if (node.network == nullptr) return 0;
  uint64_t count = 0;
  for (const char* table : {"tcp", "tcp6"}) {
    const std::string text = ReadFile(Concat("/proc/", node.main->pid, "/net/", table)).value_or("");
    for (const absl::string_view row : absl::StrSplit(text, '\n')) {
      const std::vector<absl::string_view> cells = absl::StrSplit(row, ' ', absl::SkipEmpty());
      uint64_t queued = 0;
      if (cells.size() < 5 || cells[3] != "0A") continue;
      if (absl::SimpleHexAtoi(cells[4].substr(cells[4].find(':') + 1), &queued)) count += queued;
    }
  }
  return count;
}

}  // namespace

Inspection InspectNode(const NodeState& node) {
  SourceFinder finder(node.config->sources, ProjectOf(*node.spec));
  Inspection inspection = {.threads = {}, .unaccepted = UnacceptedConnections(node)};
  for (const auto& thread : node.threads) {
    const Process& process = *thread->process;
    if (thread->state == ThreadState::kDead || !IsUsersProcess(node, process) || RunsJava(process)) continue;
    inspection.threads.push_back(InspectThread(node, *thread, finder));
  }
  for (const auto& process : node.processes) {
    if (IsUsersProcess(node, *process) && process->linked_by_go) AddGoroutines(*process, finder, &inspection);
  }
  return inspection;
}

std::string PlaceOfBusyThread(const NodeState& node) {
  // A thread that was cut off is last in the queue. Otherwise the loop spins, or sleeps briefly.
  const auto due = [](const auto& thread) {
    if (thread->state != ThreadState::kHeld) return kNever;
    return SpinningSince(*thread).has_value() ? 0 : thread->wait->deadline;
  };
  if (node.threads.empty()) return "";
  const Thread& thread =
      node.run_queue.empty() ? **std::ranges::min_element(node.threads, {}, due) : *node.run_queue.back();
  if (thread.state == ThreadState::kDead) return "";
  InspectedThread seen = {ThreadText(thread)};
  SetFrames(SourceFinder(node.config->sources, ProjectOf(*node.spec)).FramesOf(thread), &seen);
  if (seen.frames.empty()) return seen.name;
  const auto& [file, line, function] = seen.frames[0];
  return Concat(seen.name, " at ", file, line == 0 ? "" : Concat(":", line), function.empty() ? "" : ", in ", function);
}

Inspection InspectWithJava(NodeState& node, absl::FunctionRef<StepResult(int64_t time)> step) {
  Inspection inspection = InspectNode(node);
  std::map<int, InspectedThread> by_id;
  for (const auto& thread : node.threads) {
    if (thread->state != ThreadState::kDead && RunsJava(*thread->process))
      by_id[thread->ns_tid] = AsKernelSeesIt(node, *thread);
  }
  for (InspectedThread& thread : ReadJavaThreads(JavaStacksOf(node, step), by_id)) {
    inspection.threads.push_back(std::move(thread));
  }
  return inspection;
}

}  // namespace gyre
