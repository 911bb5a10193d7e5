#include "sim/host/tracee/pending_signals.h"

#include <signal.h>
#include <sys/ptrace.h>

#include <cstdlib>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "sim/base/file.h"

namespace gyre {
namespace {

// Whether the stopped thread's queue of signals, or with PTRACE_PEEKSIGINFO_SHARED its process's, is known to be empty.
bool IsQueueEmpty(const Thread& thread, uint32_t flags) {
  __ptrace_peeksiginfo_args first{0, flags, 1};
  siginfo_t info;
  return ptrace(PTRACE_PEEKSIGINFO, thread.tid, &first, &info) == 0;
}

}  // namespace

uint64_t SignalSet(pid_t pid, pid_t tid, const char* field) {
  return std::strtoull(StatusField(pid, tid, field).c_str(), nullptr, 16);
}

uint64_t SignalSet(const Thread& thread, const char* field) {
  return SignalSet(thread.process->pid, thread.tid, field);
}

uint64_t PendingOf(const Thread& thread) {
  if (IsQueueEmpty(thread, 0) && IsQueueEmpty(thread, PTRACE_PEEKSIGINFO_SHARED)) return 0;
  // Both from one reading, which costs more than all else here.
  const std::string path = absl::StrCat("/proc/", thread.process->pid, "/task/", thread.tid, "/status");
  const std::string status = ReadFile(path).value_or("");
  uint64_t pending = 0;
  for (const std::string_view field : {"\nSigPnd:", "\nShdPnd:"}) {
    const size_t at = status.find(field);
    if (at != std::string::npos) pending |= std::strtoull(status.c_str() + at + field.size(), nullptr, 16);
  }
  return pending;
}

bool HasPending(const Thread& thread, uint64_t set) { return (PendingOf(thread) & set) != 0; }

}  // namespace gyre
