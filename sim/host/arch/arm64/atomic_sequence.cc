// Where an atomic change of memory is not one instruction, it is a load exclusive (LDXR and its kin), some
// instructions, and a store exclusive (STXR), which reports a failure if anything came between; then the program
// begins again. A single step comes between, so it would begin again for ever. Instead the thread runs to a
// breakpoint behind the store, and to one wherever a branch leaves the sequence. An interrupt of the machine makes
// the store fail as well: then the thread is put back to the load, so that the sequence is one step in each run.
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>
#include <vector>

#include "sim/host/arch/architecture.h"

namespace gyre {
namespace {

constexpr uint64_t kStepBytes = 4;
constexpr int kLongestSequence = 16;  // instructions; the manual asks for few
constexpr uint32_t kBreakpoint = 0xd4200000;

uint32_t BitsOf(uint32_t word, int first, int count) { return word >> first & ((1u << count) - 1); }

// Arm Architecture Reference Manual, Load/store exclusive: `load` or store, of one register or of a pair.
bool IsExclusive(uint32_t word, bool load) {
  const bool pair = BitsOf(word, 21, 1) != 0, wide = BitsOf(word, 31, 1) != 0;
  return BitsOf(word, 24, 6) == 8 && BitsOf(word, 23, 1) == 0 && BitsOf(word, 22, 1) == (load ? 1u : 0u) &&
         (!pair || wide);
}

// The register in which a store exclusive reports a failure.
uint32_t FailureRegister(uint32_t store) { return BitsOf(store, 16, 5); }

uint64_t Ahead(uint64_t address, uint32_t offset, int bits) {
  const int unused = 32 - bits;
  return address + static_cast<uint64_t>(int64_t{static_cast<int32_t>(offset << unused) >> unused} * 4);
}

// Where a conditional branch leads.
std::optional<uint64_t> BranchTarget(uint32_t word, uint64_t address) {
  if (BitsOf(word, 24, 8) == 0x54) return Ahead(address, BitsOf(word, 5, 19), 19);  // B.cond
  if (BitsOf(word, 25, 6) == 0x1a) return Ahead(address, BitsOf(word, 5, 19), 19);  // CBZ, CBNZ
  if (BitsOf(word, 25, 6) == 0x1b) return Ahead(address, BitsOf(word, 5, 14), 14);  // TBZ, TBNZ
  return std::nullopt;
}

// Other branches, and what enters the kernel; of the same group are barriers and hints (D503), which do neither.
bool Leaves(uint32_t word) { return BitsOf(word, 26, 3) == 5 && !BranchTarget(word, 0) && word >> 16 != 0xd503; }

struct Sequence {
  uint64_t load = 0;
  uint64_t end = 0;  // behind the store
  uint32_t failure_register = 0;
  std::vector<uint64_t> exits;  // with `end`
};

class Memory {
 public:
  explicit Memory(pid_t tid) : tid_(tid) {}
  // 0 where there is none, which is no instruction.
  uint32_t Word(uint64_t address) const {
    errno = 0;
    const long data = ptrace(PTRACE_PEEKTEXT, tid_, address, nullptr);
    return errno != 0 ? 0 : static_cast<uint32_t>(data);
  }
  bool SetWord(uint64_t address, uint32_t word) const {
    errno = 0;
    long data = ptrace(PTRACE_PEEKTEXT, tid_, address, nullptr);
    std::memcpy(&data, &word, sizeof word);
    return errno == 0 && ptrace(PTRACE_POKETEXT, tid_, address, data) == 0;
  }

 private:
  const pid_t tid_;
};

std::optional<Sequence> SequenceAt(const Memory& memory, uint64_t load) {
  if (!IsExclusive(memory.Word(load), true)) return std::nullopt;
  Sequence sequence;
  sequence.load = load;
  for (int i = 1; i < kLongestSequence; ++i) {
    const uint64_t at = load + static_cast<uint64_t>(i) * kStepBytes;
    const uint32_t word = memory.Word(at);
    if (IsExclusive(word, false)) {
      sequence.end = at + kStepBytes;
      sequence.failure_register = FailureRegister(word);
      std::erase_if(sequence.exits, [&](uint64_t exit) { return exit >= load && exit <= sequence.end; });
      sequence.exits.push_back(sequence.end);
      return sequence;
    }
    if (word == 0 || Leaves(word)) return std::nullopt;
    if (const std::optional<uint64_t> target = BranchTarget(word, at)) sequence.exits.push_back(*target);
  }
  return std::nullopt;
}

// Lets the thread run to one of the exits; the status of its stop.
int RunToExit(pid_t tid, const Memory& memory, const std::vector<uint64_t>& exits) {
  std::vector<uint32_t> before;
  for (const uint64_t exit : exits) {
    before.push_back(memory.Word(exit));
    memory.SetWord(exit, kBreakpoint);
  }
  int status = 0;
  ptrace(PTRACE_CONT, tid, nullptr, nullptr);
  while (waitpid(tid, &status, __WALL) < 0 && errno == EINTR) {
  }
  if (!WIFSTOPPED(status)) return status;
  for (size_t i = exits.size(); i-- > 0;) memory.SetWord(exits[i], before[i]);
  return status;
}

}  // namespace

// A load exclusive, a compare and swap, or one of the atomic memory operations (LDADD, SWP, ...).
bool IsAtomicInstruction(uint32_t code) {
  return IsExclusive(code, true) || (code & 0x3fa07c00) == 0x08a07c00 || (code & 0x3f200c00) == 0x38200000;
}

bool StepAtomically(pid_t tid, int* status) {
  user_regs_struct before;
  iovec data{&before, sizeof before};
  if (ptrace(PTRACE_GETREGSET, tid, NT_PRSTATUS, &data) != 0) return false;
  const Memory memory(tid);
  const std::optional<Sequence> sequence = SequenceAt(memory, before.pc);
  if (!sequence) return false;
  for (;;) {
    *status = RunToExit(tid, memory, sequence->exits);
    user_regs_struct after;
    iovec now{&after, sizeof after};
    if (!WIFSTOPPED(*status) || *status >> 8 != SIGTRAP || ptrace(PTRACE_GETREGSET, tid, NT_PRSTATUS, &now) != 0) {
      return true;
    }
    if (after.pc != sequence->end || (after.regs[sequence->failure_register] & 0xffffffff) == 0) break;
    ptrace(PTRACE_SETREGSET, tid, NT_PRSTATUS, &data);
  }
  *status = 0;
  return true;
}

}  // namespace gyre
