#include "sim/host/snapshot/remote_calls.h"

#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>

#include "sim/host/arch/batch_code.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/arch/vdso_functions.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/call_table.h"
#include "sim/host/tracee/remote.h"

namespace gyre::snapshot {
namespace {

constexpr uint64_t kCallsAddress = kWorkArea + 256;
constexpr size_t kCallsPerRound = 1024;
constexpr uint64_t kDataAddress = kWorkArea + (64 << 10);
// Every filter stops at this call, which is then skipped. A breakpoint would reset the program's action for SIGTRAP.
constexpr uint64_t kEndMarker = SYS_reboot;
constexpr int kCallStop = SIGTRAP | 0x80;

int WaitStatus(pid_t tid) {
  int status = 0;
  while (tid > 0 && waitpid(tid, &status, __WALL) < 0 && errno == EINTR) {
  }
  return status;
}

void BlockSignals(pid_t tid, uint64_t signals) { ptrace(PTRACE_SETSIGMASK, tid, sizeof signals, &signals); }

}  // namespace

uint64_t CallBatch::In(const void* bytes, size_t size) {
  constexpr size_t kAlignment = 16;
  data_.resize((data_.size() + kAlignment - 1) / kAlignment * kAlignment);
  data_.append(static_cast<const char*>(bytes), size);
  return kDataAddress + data_.size() - size;
}

uint64_t CallBatch::Out(void* bytes, size_t size) {
  outputs_.push_back({In(bytes, size), bytes, size});
  return outputs_.back().address;
}

ThreadStop ReadStop(pid_t tid, Attempt& attempt) {
  ThreadStop stop;
  siginfo_t info{};
  attempt.Check(ptrace(PTRACE_GETSIGINFO, tid, nullptr, &info), "read a thread's stop");
  stop.registers.Read(tid);
  ptrace(PTRACE_GETSIGMASK, tid, sizeof stop.blocked_signals, &stop.blocked_signals);
  const int event = info.si_code >> 8;
  stop.is_before_call = event == PTRACE_EVENT_SECCOMP;
  if (event >= PTRACE_EVENT_FORK && event <= PTRACE_EVENT_EXIT) attempt.Decline("a thread inside clone or exec");
  // The kernel may still have to restart such a call, or to restore a signal mask.
  constexpr int64_t kFirstRestartError = 512;
  const int64_t result = stop.registers.result();
  if (info.si_code == kCallStop && (result == -EINTR || result <= -kFirstRestartError)) {
    attempt.Decline("an interrupted system call");
  }
  return stop;
}

uint64_t FindCallInstruction(pid_t pid, Attempt& attempt) {
  for (const Mapping& mapping : ReadMappings(pid)) {
    if (mapping.path != "[vdso]") continue;
    std::vector<uint8_t> code(mapping.end - mapping.start);
    ReadMemory(pid, mapping.start, code.data(), code.size());
    const absl::Span<const uint8_t> call = SystemCallInstruction();
    const auto found = std::search(code.begin(), code.end(), call.begin(), call.end());
    if (found != code.end()) return mapping.start + static_cast<uint64_t>(found - code.begin());
  }
  attempt.Decline("a process without a vDSO");
  return 0;
}

RemoteThread::RemoteThread(pid_t tid, uint64_t instruction, Attempt& attempt)
    : tid_(tid), instruction_(instruction), attempt_(attempt) {
  BlockSignals(tid_, UINT64_MAX);
}

void RemoteThread::Jump(uint64_t address, uint64_t nr, const std::array<uint64_t, 6>& arguments) {
  Registers registers;
  registers.Read(tid_);
  registers.StartCall(address, nr, arguments);
  registers.ClearTrapFlag();
  SetStack(kCallsAddress, &registers);
  registers.Write(tid_);
}

int RemoteThread::Resume(bool stops_at_calls) {
  if (!attempt_.Check(ptrace(stops_at_calls ? PTRACE_SYSCALL : PTRACE_CONT, tid_, nullptr, nullptr), "ptrace"))
    return 0;
  const int status = WaitStatus(tid_);
  if (WIFSTOPPED(status) && (status >> 16 != 0 || WSTOPSIG(status) == kCallStop)) return status;
  attempt_.Fail(Concat("a thread got a signal (wait status ", status, ")"));
  return 0;
}

int64_t RemoteThread::Call(uint64_t nr, const std::array<uint64_t, 6>& arguments) {
  Jump(instruction_, nr, arguments);
  // A thread in a seccomp stop first reports the exit of the call that it skips.
  bool has_entered = false;
  while (Resume(true) != 0) {
    __ptrace_syscall_info info{};
    ptrace(PTRACE_GET_SYSCALL_INFO, tid_, sizeof info, &info);
    if (has_entered && info.op == PTRACE_SYSCALL_INFO_EXIT) return info.exit.rval;
    has_entered = has_entered || info.op == PTRACE_SYSCALL_INFO_ENTRY;
  }
  return -ESRCH;
}

bool RemoteThread::MapWorkArea() {
  constexpr uint64_t kFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE;
  if (Call(SYS_mmap, {kWorkArea, kWorkAreaBytes, PROT_READ | PROT_WRITE | PROT_EXEC, kFlags, UINT64_MAX, 0}) < 0) {
    attempt_.Decline("a process that cannot map more memory");
    return false;
  }
  Call(SYS_madvise, {kWorkArea, kWorkAreaBytes, MADV_NOHUGEPAGE});
  if (!WriteMemory(tid_, kWorkArea, BatchCode().data(), BatchCode().size())) attempt_.Fail("cannot write to a process");
  return true;
}

void RemoteThread::UnmapWorkArea() { Call(SYS_munmap, {kWorkArea, kWorkAreaBytes}); }

pid_t RemoteThread::RunToEndMarker() {
  unsigned long born = 0;
  while (const int event = Resume(false) >> 16) {
    if (event == PTRACE_EVENT_CLONE || event == PTRACE_EVENT_FORK) {
      ptrace(PTRACE_GETEVENTMSG, tid_, nullptr, &born);
      WaitStatus(static_cast<pid_t>(born));
    }
    Registers registers;
    if (event == PTRACE_EVENT_SECCOMP && registers.Read(tid_) && registers.call() == kEndMarker) break;
  }
  return static_cast<pid_t>(born);
}

pid_t RemoteThread::Run(const CallBatch& batch) {
  if (kDataAddress + batch.data_.size() > kWorkArea + kWorkAreaBytes) attempt_.Decline("a very large process");
  if (!attempt_.ok()) return 0;
  if (!batch.data_.empty()) WriteMemory(tid_, kDataAddress, batch.data_.data(), batch.data_.size());
  pid_t born = 0;
  for (size_t first = 0; first < batch.calls_.size() && attempt_.ok(); first += kCallsPerRound) {
    const size_t count = std::min(kCallsPerRound, batch.calls_.size() - first);
    std::vector<CallBatch::Words> calls(count + 1, {kEndMarker});
    std::copy_n(&batch.calls_[first], count, calls.begin());
    if (!WriteMemory(tid_, kCallsAddress, calls.data(), calls.size() * sizeof calls[0])) {
      attempt_.Fail("cannot write to a process");
      break;
    }
    Jump(kWorkArea, 0, {});
    born = RunToEndMarker();
    ReadMemory(tid_, kCallsAddress, calls.data(), count * sizeof calls[0]);
    for (size_t i = 0; i < count; ++i) {
      const auto result = static_cast<int64_t>(calls[i].back());
      if (batch.results_[first + i] != nullptr) *batch.results_[first + i] = result;
      if (result >= 0 || batch.results_[first + i] != nullptr) continue;
      attempt_.Fail(
          Concat(FindCall(calls[i][0])->name, "(", calls[i][1], "): ", std::strerror(static_cast<int>(-result))));
    }
  }
  for (const CallBatch::Output& output : batch.outputs_) ReadMemory(tid_, output.address, output.bytes, output.size);
  return born;
}

void RemoteThread::Exit(int status) {
  if (!attempt_.ok()) return;
  const long signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  const CallBatch::Words call = {SYS_exit_group, static_cast<uint64_t>(WEXITSTATUS(status))};
  WriteValue(tid_, kCallsAddress, call);
  Jump(kWorkArea, 0, {});
  if (signal != 0) {
    BlockSignals(tid_, ~(uint64_t{1} << (signal - 1)));
    kill(tid_, static_cast<int>(signal));
  }
  int seen = 0;
  do {
    ptrace(PTRACE_CONT, tid_, nullptr, signal);
    seen = WaitStatus(tid_);
  } while (WIFSTOPPED(seen));
}

void RemoteThread::Park(ThreadStop stop) {
  // After a seccomp stop the kernel reads the call's number and arguments from the registers again.
  if (stop.is_before_call) {
    Jump(instruction_, kEndMarker, {});
    RunToEndMarker();
  } else {
    Call(SYS_getuid, {});
  }
  stop.registers.Write(tid_);
  BlockSignals(tid_, stop.blocked_signals);
}

}  // namespace gyre::snapshot
