#include "sim/host/calls/leak_checker.h"

#include <elf.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <string>

#include "sim/host/calls/process.h"
#include "sim/host/files/paths.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/process_table.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

bool IsHelper(const Process& process) {
  return process.parent != nullptr && process.parent->address_space == process.address_space;
}

// The thread with that id, if the caller is a child of its process and shares its memory.
Thread* ThreadOfParent(const Call& call, uint64_t id) {
  Thread* const thread = FindThread(call.node, static_cast<int>(id));
  const Process& helper = *call.thread.process;
  return thread != nullptr && IsHelper(helper) && thread->process == helper.parent ? thread : nullptr;
}

// Vector registers may hold the only pointer to an allocation.
int64_t CopyRegisters(const Call& call, const Thread& thread, uint64_t set, iovec* buffer) {
  constexpr size_t kMaxBytes = 64 << 10;
  std::string bytes(std::min(buffer->iov_len, kMaxBytes), '\0');
  iovec own = {bytes.data(), bytes.size()};
  if (ptrace(PTRACE_GETREGSET, thread.tid, set, &own) != 0) return -errno;
  buffer->iov_len = own.iov_len;
  return WriteMemory(call.pid(), reinterpret_cast<uint64_t>(buffer->iov_base), bytes.data(), own.iov_len) ? 0 : -EFAULT;
}

}  // namespace

std::optional<Outcome> EmulatePtrace(Call& call) {
  constexpr uint64_t kGetRegisters = 12;  // PTRACE_GETREGS, which arm64 lacks
  const Thread* const thread = ThreadOfParent(call, call.args[1]);
  if (thread == nullptr) return std::nullopt;
  Process& program = *thread->process;
  iovec buffer = {};
  switch (call.args[0]) {
    case PTRACE_ATTACH:
      program.stopped = true;
      return Return(0);
    // The helper detaches from all threads in a row.
    case PTRACE_DETACH:
      ResumeThreads(call.node, program);
      return Return(0);
    case PTRACE_GETREGSET: {
      if (!ReadValue(call.pid(), call.args[3], &buffer)) return Return(-EFAULT);
      const int64_t result = CopyRegisters(call, *thread, call.args[2], &buffer);
      WriteValue(call.pid(), call.args[3], buffer);
      return Return(result);
    }
    case kGetRegisters:
      // NOLINTNEXTLINE(performance-no-int-to-ptr): an address in the helper
      buffer = {reinterpret_cast<void*>(call.args[3]), sizeof thread->regs.machine()};
      return Return(CopyRegisters(call, *thread, NT_PRSTATUS, &buffer));
    default:
      return std::nullopt;
  }
}

std::optional<Outcome> EmulateThreadListing(Call& call) {
  struct OldEntry {  // linux_dirent in getdents(2)
    uint64_t inode;
    uint64_t offset;
    uint16_t length;
    char name[14];
  };
  const Process& helper = *call.thread.process;
  const ScopedFd directory = BorrowDescriptor(call.thread, static_cast<int>(call.args[0]));
  if (!IsHelper(helper) || !PathOfDescriptor(directory.get()).ends_with("/task")) return std::nullopt;
  // The file position counts the threads that were listed.
  const auto listed = static_cast<uint64_t>(lseek(directory.get(), 0, SEEK_CUR));
  uint64_t count = 0;
  uint64_t bytes = 0;
  for (const auto& thread : call.node.threads) {
    if (thread->process != helper.parent || thread->state == ThreadState::kDead || ++count <= listed) continue;
    OldEntry entry = {count + 1, count, sizeof entry, {}};
    std::to_string(thread->ns_tid).copy(entry.name, sizeof entry.name - 2);
    if (bytes + sizeof entry > call.args[2] || !WriteValue(call.pid(), call.args[1] + bytes, entry)) break;
    bytes += sizeof entry;
    lseek(directory.get(), static_cast<off_t>(count), SEEK_SET);
  }
  return Return(static_cast<int64_t>(bytes));
}

std::optional<Outcome> EmulateWaitForTracee(Call& call) {
  const Thread* const thread = call.nr == SYS_wait4 ? ThreadOfParent(call, call.args[0]) : nullptr;
  if (thread == nullptr || !thread->process->stopped) return std::nullopt;
  const int status = W_STOPCODE(SIGSTOP);
  if (call.args[1] != 0 && !WriteValue(call.pid(), call.args[1], status)) return Return(-EFAULT);
  return Return(thread->ns_tid);
}

}  // namespace gyre
