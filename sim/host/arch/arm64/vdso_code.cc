// The functions of vdso_functions.h, assembled here.
//
// A read of a clock is, with the clock page of code/vdso.h and L the node's own time:
//
//   t = now + tick + (bits 22 to 31 of now * 0x61c88647, as far as spread has them)
//   if t >= limit: make the system call, which the supervisor traps and which then does the same
//   now = t; reads += 1; the result is base + t, where base is realtime or monotonic
//
// No lock is needed: one thread of a node runs at a time, and is switched only where it stops. The code is position
// independent, calls nothing and keeps no stack; it uses only registers that a function may change. kPagePlaceholder
// stands where the address of the clock page is to be filled in. Functions begin with HINT 34 (BTI C), without which
// a call by address faults where the kernel has guarded the pages of the vDSO.
#include "sim/host/arch/vdso_functions.h"

#include <cstring>

__asm__(R"(
.pushsection .rodata
.balign 8

.set NOW, 0
.set TICK, 8
.set LIMIT, 16
.set REALTIME, 24
.set MONOTONIC, 32
.set READS, 40
.set SPREAD, 56
.set SERVED, 72

.macro BEGIN_AS_IT_WAS name
.global gyre_vdso_\name
.hidden gyre_vdso_\name
gyre_vdso_\name:
.endm
.macro BEGIN name
    BEGIN_AS_IT_WAS \name
    hint #34
.endm
.macro END name
.global gyre_vdso_\name\()_end
.hidden gyre_vdso_\name\()_end
gyre_vdso_\name\()_end:
.endm

# Sets x8 to the clock page, whose address is at `page`, and x9 to the new L, or goes to `otherwise`. Changes x10-x12.
.macro READ_CLOCK clock, page, otherwise
    ldr x8, \page
    ldr w9, [x8, SERVED]
    lsr w9, w9, \clock
    tbz w9, #0, \otherwise
    ldp x9, x10, [x8, NOW]
    mov w11, #0x8647
    movk w11, #0x61c8, lsl #16
    mul w11, w9, w11
    ldr x12, [x8, SPREAD]
    and x11, x12, x11, lsr #22
    add x9, x9, x11
    ldr x11, [x8, LIMIT]
    add x9, x9, x10
    cmp x9, x11
    b.ge \otherwise
    ldr x10, [x8, READS]
    str x9, [x8, NOW]
    add x10, x10, #1
    str x10, [x8, READS]
.endm

# Splits the nanoseconds in x9 into seconds in x10 and the rest in x9. Changes x11.
.macro SPLIT_SECONDS
    mov w11, #0xca00
    movk w11, #0x3b9a, lsl #16  // 10^9
    udiv x10, x9, x11
    msub x9, x10, x11, x9
.endm

.macro SYSTEM_CALL number
    mov x8, #\number
    svc #0
    ret
.endm

# int clock_gettime(clockid_t w0, struct timespec* x1)
BEGIN clock_gettime
    cmp w0, #11
    b.hi 2f
    READ_CLOCK w0, 4f, 2f
    mov w10, #0x821             // the clocks that show real time: 0 5 11
    lsr w10, w10, w0
    tbz w10, #0, 1f
    ldr x10, [x8, REALTIME]
    b 3f
1:  ldr x10, [x8, MONOTONIC]
3:  add x9, x9, x10
    SPLIT_SECONDS
    stp x10, x9, [x1]
    mov w0, #0
    ret
2:  SYSTEM_CALL 113
4:  .quad 0x6567615067726579
END clock_gettime

# int gettimeofday(struct timeval* x0, struct timezone* x1)
BEGIN gettimeofday
    READ_CLOCK wzr, 4f, 3f
    cbz x0, 1f
    ldr x10, [x8, REALTIME]
    add x9, x9, x10
    SPLIT_SECONDS
    mov w11, #1000
    udiv x9, x9, x11
    stp x10, x9, [x0]
1:  cbz x1, 2f
    str xzr, [x1]
2:  mov w0, #0
    ret
3:  SYSTEM_CALL 169
4:  .quad 0x6567615067726579
END gettimeofday

BEGIN clock_getres
    SYSTEM_CALL 114
END clock_getres

# ssize_t getrandom(void* x0, size_t x1, unsigned w2, void* state, size_t x4). A state of size -1 asks how to keep a
# state in the process: there is none, so the C library stays with the system call.
BEGIN getrandom
    cmn x4, #1
    b.eq 1f
    SYSTEM_CALL 278
1:  mov x0, #-38
    ret
END getrandom

# What signal handlers return to: as it was, since debuggers know it by its instructions.
BEGIN_AS_IT_WAS rt_sigreturn
    mov x8, #139
    svc #0
END rt_sigreturn

.popsection
)");

#define GYRE_VDSO_CODE(name) extern const uint8_t gyre_vdso_##name[], gyre_vdso_##name##_end[]
extern "C" {
GYRE_VDSO_CODE(clock_getres);
GYRE_VDSO_CODE(clock_gettime);
GYRE_VDSO_CODE(getrandom);
GYRE_VDSO_CODE(gettimeofday);
GYRE_VDSO_CODE(rt_sigreturn);
}
#undef GYRE_VDSO_CODE

namespace gyre {
namespace {

constexpr VdsoFunction kFunctions[] = {
    {"__kernel_clock_getres", gyre_vdso_clock_getres, gyre_vdso_clock_getres_end},
    {"__kernel_clock_gettime", gyre_vdso_clock_gettime, gyre_vdso_clock_gettime_end},
    {"__kernel_getrandom", gyre_vdso_getrandom, gyre_vdso_getrandom_end},
    {"__kernel_gettimeofday", gyre_vdso_gettimeofday, gyre_vdso_gettimeofday_end},
    {"__kernel_rt_sigreturn", gyre_vdso_rt_sigreturn, gyre_vdso_rt_sigreturn_end},
};

}  // namespace

absl::Span<const VdsoFunction> VdsoFunctions() { return kFunctions; }

std::vector<uint8_t> JumpFromTo(uint64_t from, uint64_t to) {
  constexpr uint32_t kBranch = 0x14000000, kOffset = 0x03ffffff;  // B, and its distance in words
  const uint32_t word = kBranch | (static_cast<uint32_t>((to - from) / 4) & kOffset);
  std::vector<uint8_t> jump(sizeof word);
  std::memcpy(jump.data(), &word, sizeof word);
  return jump;
}

absl::Span<const uint8_t> SystemCallInstruction() {
  static constexpr uint8_t kSvc[] = {0x01, 0x00, 0x00, 0xd4};
  return kSvc;
}

}  // namespace gyre
