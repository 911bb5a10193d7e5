// The thread itself calls the interpreter. gyre then restores the registers and all writable memory, including the
// clock page. Every system call fails meanwhile, except for new anonymous mappings, which are removed afterward. A fork
// would isolate the evaluation too, but it would use up a process id.
#include "sim/host/code/python_evaluation.h"

#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "sim/base/concat.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/arch/debug_registers.h"
#include "sim/host/arch/vdso_functions.h"
#include "sim/host/tracee/injected_call.h"

namespace gyre {
namespace {

constexpr uint64_t kResultDescriptor = 0x67797265;
constexpr uint64_t kMaxResultBytes = 4000;
constexpr uint64_t kRedZoneBytes = 256;
constexpr std::chrono::seconds kEvaluationTimeout(2);

std::string ScriptOf(const std::string& expression) {
  return Concat("def evaluate(frame, source):\n",
                "    try:\n"
                "        text = repr(eval(source, {**frame.f_globals, **frame.f_locals}))\n"
                "    except BaseException as error:\n"
                "        text = f'<{type(error).__name__}: {error}>'\n"
                "    __import__('posix').write(",
                kResultDescriptor, ", text.encode(errors='replace'))\n",
                "evaluate(__import__('sys')._getframe(1), bytes.fromhex('", absl::BytesToHexString(expression),
                "'))\n");
}

class SavedMemory {
 public:
  explicit SavedMemory(pid_t tid) : tid_(tid) {
    for (const Mapping& mapping : ReadMappings(tid)) {
      if (!mapping.writable) continue;
      std::string bytes(mapping.end - mapping.start, '\0');
      if (ReadMemory(tid, mapping.start, bytes.data(), bytes.size()))
        ranges_.emplace_back(mapping.start, std::move(bytes));
    }
  }

  // Writes only the pages that differ, so that untouched pages stay unallocated.
  void Restore() const {
    const uint64_t page = PageSize();
    for (const auto& [start, bytes] : ranges_) {
      std::string now(bytes.size(), '\0');
      ReadMemory(tid_, start, now.data(), now.size());
      for (size_t at = 0; at < bytes.size(); at += page) {
        if (std::memcmp(&now[at], &bytes[at], page) != 0) WriteMemory(tid_, start + at, &bytes[at], page);
      }
    }
  }

 private:
  const pid_t tid_;
  std::vector<std::pair<uint64_t, std::string>> ranges_;
};

class Evaluation {
 public:
  explicit Evaluation(pid_t tid) : tid_(tid) {}

  // Runs the thread until it writes its result. It is not inside a system call afterward.
  std::string Run() {
    for (int status = 0; Resume(&status);) {
      if (status >> 8 == (SIGTRAP | PTRACE_EVENT_STOP << 8)) return "<timeout>";
      if (WSTOPSIG(status) == (SIGTRAP | 0x80)) {
        is_in_call_ = !is_in_call_;
        is_in_call_ ? OnEntry() : OnExit();
        if (!is_in_call_ && result_.has_value()) return *result_;
      } else if (WSTOPSIG(status) != SIGTRAP) {
        break;
      }
    }
    return "<cannot be evaluated here>";
  }

  void RemoveMappings(NodeState& node, Thread& thread) const {
    const uint64_t stops = node.stops;
    for (const auto& [start, size] : mapped_) CallAtStart(node, thread, call_instruction_, SYS_munmap, {start, size});
    node.stops = stops;
  }

 private:
  bool Resume(int* status) {
    if (ptrace(PTRACE_SYSCALL, tid_, nullptr, nullptr) != 0) return false;
    for (bool is_interrupted = false;;) {
      const pid_t got = waitpid(tid_, status, __WALL | WNOHANG);
      if (got != 0) return got == tid_ && WIFSTOPPED(*status);
      if (std::chrono::steady_clock::now() > deadline_ && !std::exchange(is_interrupted, true)) {
        ptrace(PTRACE_INTERRUPT, tid_, nullptr, nullptr);
      }
      std::this_thread::yield();
    }
  }

  void OnEntry() {
    Registers regs;
    regs.Read(tid_);
    const std::array<uint64_t, 6> arguments = regs.arguments();
    call_instruction_ = regs.instruction() - SystemCallInstruction().size();
    const bool allocates = regs.call() == SYS_mmap && (arguments[3] & (MAP_ANONYMOUS | MAP_FIXED)) == MAP_ANONYMOUS;
    mapping_size_ = allocates ? arguments[1] : 0;
    if (allocates) return;
    // brk reports a failure by an address below the requested one.
    answer_ = regs.call() == SYS_brk ? 1 : -EPERM;
    if (regs.call() == SYS_write && arguments[0] == kResultDescriptor) {
      result_.emplace(std::min(arguments[2], kMaxResultBytes), '\0');
      ReadMemory(tid_, arguments[1], result_->data(), result_->size());
      if (arguments[2] > kMaxResultBytes) *result_ += "...";
    }
    regs.SetCall(SYS_getppid);
    regs.Write(tid_);
  }

  void OnExit() {
    Registers regs;
    regs.Read(tid_);
    if (mapping_size_ == 0) regs.SetResult(answer_);
    if (mapping_size_ != 0 && regs.result() > 0) mapped_.emplace_back(regs.result(), mapping_size_);
    regs.WriteChanges(tid_);
  }

  const pid_t tid_;
  const std::chrono::steady_clock::time_point deadline_ = std::chrono::steady_clock::now() + kEvaluationTimeout;
  bool is_in_call_ = false;
  uint64_t call_instruction_ = 0;
  uint64_t mapping_size_ = 0;  // of the current call; 0: the call is replaced
  int64_t answer_ = 0;
  std::vector<std::pair<uint64_t, uint64_t>> mapped_;
  std::optional<std::string> result_;
};

}  // namespace

std::string EvaluatePython(NodeState& node, Thread& thread, const PythonRuntime& runtime,
                           const std::string& expression) {
  if (runtime.run_string == 0) return "<this Python cannot evaluate expressions>";
  const SavedMemory memory(thread.tid);
  const std::string vector_registers = ReadVectorRegisters(thread.tid);
  const SignalsBlocked blocked(thread.tid);
  // The kernel resets the handler of a blocked signal that the thread raises itself.
  uint64_t mask = UINT64_MAX;
  for (const int signal : {SIGBUS, SIGILL, SIGSEGV, SIGTRAP}) mask &= ~(uint64_t{1} << (signal - 1));
  ptrace(PTRACE_SETSIGMASK, thread.tid, sizeof mask, &mask);

  const std::string script = ScriptOf(expression);
  Registers call = thread.regs;
  const uint64_t script_address = call.BelowStack(kRedZoneBytes + script.size());
  WriteMemory(thread.tid, script_address, script.c_str(), script.size() + 1);
  const uint64_t return_slot = script_address - sizeof(uint64_t);
  WriteValue(thread.tid, return_slot, uint64_t{0});
  SetStack(return_slot, &call);
  SetInstruction(runtime.run_string, &call);
  call.SetArgument(0, script_address);
  call.SetArgument(1, 0);
  call.Write(thread.tid);

  Evaluation evaluation(thread.tid);
  std::string result = evaluation.Run();
  evaluation.RemoveMappings(node, thread);
  memory.Restore();
  WriteVectorRegisters(thread.tid, vector_registers);
  thread.regs.Write(thread.tid);
  return result;
}

}  // namespace gyre
