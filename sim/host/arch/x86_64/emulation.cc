// What the instructions of instructions.h do, for a thread that was stopped at one.
#include "sim/host/arch/instructions.h"

namespace gyre {
namespace {

unsigned long long* RegisterSlot(user_regs_struct* regs, uint32_t number) {
  unsigned long long* const slots[16] = {&regs->rax, &regs->rcx, &regs->rdx, &regs->rbx, &regs->rsp, &regs->rbp,
                                         &regs->rsi, &regs->rdi, &regs->r8,  &regs->r9,  &regs->r10, &regs->r11,
                                         &regs->r12, &regs->r13, &regs->r14, &regs->r15};
  return slots[number & 15];
}

void StoreRandom(uint64_t word, const TrapSite& site, user_regs_struct* regs) {
  unsigned long long* slot = RegisterSlot(regs, site.reg);
  // A 32-bit write clears the upper half, a 16-bit write keeps the rest.
  if (site.width == 64) *slot = word;
  if (site.width == 32) *slot = word & 0xffffffff;
  if (site.width == 16) *slot = (*slot & ~0xffffull) | (word & 0xffff);
  constexpr uint64_t kCarry = 1, kOthers = 0x8d4;  // OF SF ZF AF PF are cleared, CF says "valid"
  regs->eflags = (regs->eflags & ~kOthers) | kCarry;
}

// A time stamp counter of 2 GHz.
void StoreTimestamp(uint64_t ns, user_regs_struct* regs) {
  const uint64_t stamp = ns * 2;
  regs->rax = stamp & 0xffffffff;
  regs->rdx = stamp >> 32;
}

}  // namespace

std::optional<TrapSite> ReadCounterInstruction(absl::Span<const uint8_t> code) {
  constexpr uint8_t kRdtsc[] = {0x0f, 0x31}, kRdtscp[] = {0x0f, 0x01, 0xf9};
  const auto begins = [&](absl::Span<const uint8_t> bytes) { return code.subspan(0, bytes.size()) == bytes; };
  TrapSite site;
  site.kind = begins(kRdtsc) ? TrappedKind::kCounter : TrappedKind::kCounterAndProcessor;
  site.length = begins(kRdtsc) ? sizeof kRdtsc : sizeof kRdtscp;
  return begins(kRdtsc) || begins(kRdtscp) ? std::optional(site) : std::nullopt;
}

bool EndsWithSpinHint(uint32_t code) { return code >> 16 == 0x90f3; }  // PAUSE

void ReadCounter() { __builtin_ia32_rdtsc(); }

const char* NameOf(TrappedKind kind) {
  constexpr const char* kNames[] = {"rdtsc", "rdtscp", "rdrand", "rdseed"};
  return kNames[static_cast<int>(kind)];
}

void Emulate(const TrapSite& site, uint64_t value, uint32_t processor, Registers* registers) {
  user_regs_struct& regs = registers->Change();
  if (site.kind == TrappedKind::kRandom || site.kind == TrappedKind::kRandomSeed) {
    StoreRandom(value, site, &regs);
  } else {
    StoreTimestamp(value, &regs);
  }
  if (site.kind == TrappedKind::kCounterAndProcessor) regs.rcx = processor;
  regs.rip += site.length;
  regs.orig_rax = static_cast<uint64_t>(-1);
}

}  // namespace gyre
