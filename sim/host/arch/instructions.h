// Finds the instructions that read the machine without a system call, and emulates them. Nothing traps them on all
// machines, so the host overwrites them by one that is undefined, and emulates them at its signal. Each architecture
// has its own file of these functions. Functions of values; any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/types/span.h"
#include "sim/host/arch/registers.h"

namespace gyre {

enum class TrappedKind : uint8_t {
  kCounter,              // RDTSC; CNTVCT_EL0
  kCounterAndProcessor,  // RDTSCP
  kRandom,               // RDRAND; RNDR
  kRandomSeed,           // RDSEED; RNDRRS
  kFrequency,            // of the counter: CNTFRQ_EL0
  kModel,                // CPUID
  kEnabledState,         // XGETBV
};
// Such an instruction is answered by cpu_model.h, and is replaced only in files.
inline bool AsksForModel(TrappedKind kind) { return kind == TrappedKind::kModel || kind == TrappedKind::kEnabledState; }

struct TrapSite {
  uint64_t offset = 0;    // of the first byte, prefixes included
  TrappedKind kind = TrappedKind::kCounter;
  uint8_t length = 0;     // in bytes, prefixes included
  uint8_t reg = 0;        // the general purpose register written, where the instruction names it,
  uint8_t width = 0;      // and 16, 32 or 64 bits of it; else 0
  uint8_t opcode_at = 0;  // offset inside the instruction of the bytes that are replaced
  bool operator==(const TrapSite&) const = default;
};

// Offsets in the code at which functions begin, ascending.
struct FunctionStarts {
  std::vector<uint64_t> offsets;
};

// The sites in `code`, ascending. `hints` may be nullptr; with it the answer is more certain (see the essay in the
// .cc). The code begins at an instruction.
std::vector<TrapSite> FindTrapSites(absl::Span<const uint8_t> code, const FunctionStarts* hints);

// A piece of memory: `bytes` with what precedes and follows the part in question, which is `length` bytes from `first`.
struct MemoryPiece {
  absl::Span<const uint8_t> bytes;
  size_t first = 0;
  size_t length = 0;
};

// How many bytes before and after it a piece should have, as far as they are there.
inline constexpr size_t kBytesBefore = 96;
inline constexpr size_t kBytesAfter = 16;

// The sites with their opcode in the piece, by offset in `bytes`. Nothing is known of where instructions begin: the
// memory may hold code, data, or what is left of both.
std::vector<TrapSite> FindTrapSitesInMemory(const MemoryPiece& piece);

// What is written over an instruction of a file, from its opcode on: one that is undefined.
std::vector<uint8_t> TrapFor(const TrapSite& site);
// The same in memory: it says by itself which instruction it stands for, and so at whatever address the program moves
// it to or maps it.
std::vector<uint8_t> MarkFor(const TrapSite& site);
// The instruction that `code` began with before it was marked, at offset 0; nullopt if there is no mark.
std::optional<TrapSite> ReadMark(absl::Span<const uint8_t> code);

// The instruction that `code` begins with, if it reads the counter and can be made to fault: prctl(2), PR_SET_TSC.
std::optional<TrapSite> ReadCounterInstruction(absl::Span<const uint8_t> code);
// Whether these four bytes end with the instruction by which a spin loop announces itself.
bool EndsWithSpinHint(uint32_t code);
// Reads this machine's counter.
void ReadCounter();
// Its name, in the words of the processor's manual.
const char* NameOf(TrappedKind kind);

// Does what the instruction would have done at which the thread has stopped, and puts the thread behind it. `value` is
// the random word, or for a counter the nanoseconds since it began.
void Emulate(const TrapSite& site, uint64_t value, uint32_t processor, Registers* regs);

}  // namespace gyre
