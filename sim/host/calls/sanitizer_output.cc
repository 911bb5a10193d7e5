// A sanitizer intercepts the C library, so its runtime has its own system call instructions. A write from the code of a
// file that contains such a runtime (code/trap_site_files.h) is therefore the runtime's output. gyre copies those bytes
// and lets the call proceed. It does not matter which file they go to, or whether the write succeeds.
//
// Writes to file descriptors 1 and 2 normally do not stop. In a process with a runtime they do, but such a stop affects
// neither the schedule nor the call digest.
//
// A statically linked C library is in the same file as the runtime, so all writes of such a program are searched.
// UBSan's minimal runtime does use the C library. It writes each report to file descriptor 2, in one call.
#include "sim/host/calls/sanitizer_output.h"

#include <sys/syscall.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/host/calls/streams.h"
#include "sim/nodes/node_spec.h"

namespace gyre {
namespace {

// Go code makes its own system calls too, but on a goroutine's stack. The race detector runs on the thread's stack, and
// requires Go's heap, which holds the stacks of goroutines, to be in this range.
bool IsOnGoroutineStack(const Thread& thread) {
  constexpr uint64_t kHeapStart = 0xc0'0000'0000;
  constexpr uint64_t kHeapEnd = 0xe0'0000'0000;
  return thread.regs.stack() >= kHeapStart && thread.regs.stack() < kHeapEnd;
}

bool IsAlive(const NodeState& node, uint32_t ordinal) {
  return !node.death.has_value() && !node.stuck.has_value() && std::ranges::any_of(node.threads, [&](const auto& each) {
    return each->ordinal == ordinal && each->state != ThreadState::kDead;
  });
}

void AddReports(NodeState& node, int pid, std::vector<std::string> reports) {
  for (std::string& report : reports) {
    if (!IsGoRaceReport(report)) node.sanitizer_pids.push_back(pid);
    node.sanitizer_reports.push_back(std::move(report));
  }
}

}  // namespace

bool IsWriteOfSanitizer(const Call& call) {
  if (call.nr != SYS_write || IsOnGoroutineStack(call.thread)) return false;
  const uint64_t address = call.thread.regs.instruction();
  return std::ranges::any_of(call.thread.process->sanitizer_code,
                             [&](const auto& range) { return address >= range.first && address < range.second; });
}

void WatchSanitizer(Call& call) {
  constexpr uint64_t kMaxBytes = 64 << 10;
  if (call.thread.process->sanitizer_code.empty()) return;
  StopAtOutput(call);
  const bool is_of_runtime = IsWriteOfSanitizer(call);
  if (!is_of_runtime && (call.nr != SYS_write || call.args[0] != 2)) return;
  std::string bytes(std::min(call.args[2], kMaxBytes), '\0');
  if (!ReadMemory(call.pid(), call.args[1], bytes.data(), bytes.size())) return;
  if (!is_of_runtime && !IsMinimalReport(bytes)) return;
  // In the middle of a report, the runtime sends requests to its symbolizer through another file descriptor.
  const int pid = call.thread.process == call.node.main ? 0 : call.thread.process->ns_pid;
  std::vector<std::string> reports;
  call.node.sanitizer_streams[{call.thread.ordinal, static_cast<int>(call.args[0]), pid}].Add(bytes, &reports);
  AddReports(call.node, pid, std::move(reports));
}

std::vector<std::string> TakeSanitizerReports(NodeState& node) {
  for (auto& [key, stream] : node.sanitizer_streams) {
    const auto [thread, fd, pid] = key;
    std::vector<std::string> last;
    if (!IsAlive(node, thread)) stream.End(&last);
    AddReports(node, pid, std::move(last));
  }
  std::erase_if(node.sanitizer_streams, [](const auto& each) { return each.second.is_empty(); });
  std::vector<std::string> reports = std::exchange(node.sanitizer_reports, {});
  if (reports.empty() || IsServer(*node.spec)) return reports;
  // `go test` fails the test that has the race, which says more. So such a report waits for the command's exit status.
  const bool has_ended = node.death.has_value() || node.stuck.has_value();
  const bool has_failed = node.death.has_value() && !node.death->by_request && node.death->code != 0;
  if (!has_ended) std::ranges::copy_if(reports, std::back_inserter(node.sanitizer_reports), IsGoRaceReport);
  if (!has_ended || has_failed) std::erase_if(reports, IsGoRaceReport);
  return reports;
}

}  // namespace gyre
