// arm64 has instructions of four bytes, aligned, and MRS reads a register of the system into a general purpose one.
// So the instructions are found by their value, wherever they stand. A constant among the code that has the same
// value would be taken for one: one in 2^27 words of chance is.
//
// What is written over an instruction is UDF, whose operand of 16 bits says what was there: the kind and the register.
#include "sim/host/arch/instructions.h"

#include <algorithm>
#include <cstring>

#include "sim/base/check.h"

namespace gyre {
namespace {

constexpr size_t kWord = 4;
constexpr uint32_t kRegister = 31;  // the bits of an MRS that name the general purpose register; 31 is none

struct SystemRegister {
  uint32_t read;  // the MRS that reads it, into x0
  TrappedKind kind;
  const char* name;
};
constexpr SystemRegister kSystemRegisters[] = {
    {0xd53be040, TrappedKind::kCounter, "CNTVCT_EL0"},   {0xd53be0c0, TrappedKind::kCounter, "CNTVCTSS_EL0"},
    {0xd53be000, TrappedKind::kFrequency, "CNTFRQ_EL0"}, {0xd53b2400, TrappedKind::kRandom, "RNDR"},
    {0xd53b2420, TrappedKind::kRandomSeed, "RNDRRS"},
};

// Of the operand of UDF: a fixed part, so that no small number looks like a mark, the kind, and the register.
constexpr uint32_t kMark = 0xa700, kMarkBits = 0xffffff00;
constexpr uint32_t kKindShift = 5;

std::optional<TrapSite> SiteOf(uint32_t word) {
  for (const SystemRegister& read : kSystemRegisters) {
    if ((word & ~kRegister) != read.read) continue;
    TrapSite site;
    site.kind = read.kind;
    site.length = kWord;
    site.reg = static_cast<uint8_t>(word & kRegister);
    site.width = 64;
    return site;
  }
  return std::nullopt;
}

std::optional<uint32_t> FirstWord(absl::Span<const uint8_t> code) {
  uint32_t word = 0;
  if (code.size() < sizeof word) return std::nullopt;
  std::memcpy(&word, code.data(), sizeof word);
  return word;
}

std::vector<TrapSite> Find(absl::Span<const uint8_t> code, size_t first, size_t length) {
  std::vector<TrapSite> sites;
  for (size_t at = first; at < first + length && at + kWord <= code.size(); at += kWord) {
    uint32_t word;
    std::memcpy(&word, code.data() + at, sizeof word);
    // All of them are reads of this group: most words are passed over here.
    if ((word & 0xffff0000) != 0xd53b0000) continue;
    std::optional<TrapSite> site = SiteOf(word);
    if (!site) continue;
    site->offset = at;
    sites.push_back(*site);
  }
  return sites;
}

}  // namespace

std::vector<TrapSite> FindTrapSites(absl::Span<const uint8_t> code, const FunctionStarts*) {
  return Find(code, 0, code.size());
}

std::vector<TrapSite> FindTrapSitesInMemory(const MemoryPiece& piece) {
  CHECK(piece.first + piece.length <= piece.bytes.size());
  return Find(piece.bytes, (piece.first + kWord - 1) / kWord * kWord, piece.length);
}

std::vector<uint8_t> TrapFor(const TrapSite& site) { return MarkFor(site); }

std::vector<uint8_t> MarkFor(const TrapSite& site) {
  const uint32_t word = kMark | static_cast<uint32_t>(site.kind) << kKindShift | site.reg;
  std::vector<uint8_t> mark(sizeof word);
  std::memcpy(mark.data(), &word, sizeof word);
  return mark;
}

std::optional<TrapSite> ReadMark(absl::Span<const uint8_t> code) {
  const uint32_t word = FirstWord(code).value_or(0);
  if ((word & kMarkBits) != kMark) return std::nullopt;
  for (const SystemRegister& read : kSystemRegisters) {
    if (static_cast<uint32_t>(read.kind) != (word & ~kMarkBits) >> kKindShift) continue;
    return SiteOf(read.read | (word & kRegister));
  }
  return std::nullopt;
}

std::optional<TrapSite> ReadCounterInstruction(absl::Span<const uint8_t> code) {
  const std::optional<TrapSite> site = SiteOf(FirstWord(code).value_or(0));
  return site && site->kind == TrappedKind::kCounter ? site : std::nullopt;
}

bool EndsWithSpinHint(uint32_t code) { return code == 0xd503203f || code == 0xd5033fdf; }  // YIELD, ISB

void ReadCounter() {
  uint64_t value;
  __asm__ volatile("mrs %0, cntvct_el0" : "=r"(value));
}

const char* NameOf(TrappedKind kind) {
  const auto* found = std::find_if(std::begin(kSystemRegisters), std::end(kSystemRegisters),
                                   [&](const SystemRegister& read) { return read.kind == kind; });
  CHECK(found != std::end(kSystemRegisters));
  return found->name;
}

void Emulate(const TrapSite& site, uint64_t value, uint32_t, Registers* registers) {
  constexpr uint64_t kHertz = 1'000'000'000;       // so the counter counts nanoseconds
  constexpr uint64_t kConditions = 0xf0000000;     // RNDR clears them all if it has a number
  user_regs_struct& regs = registers->Change();
  if (site.kind == TrappedKind::kFrequency) value = kHertz;
  if (site.reg != kRegister) regs.regs[site.reg] = value;
  if (site.kind == TrappedKind::kRandom || site.kind == TrappedKind::kRandomSeed) regs.pstate &= ~kConditions;
  regs.pc += site.length;
}

}  // namespace gyre
