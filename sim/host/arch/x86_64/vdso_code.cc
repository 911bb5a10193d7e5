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
// stands where the address of the clock page is to be filled in.
//
// Seconds are ns / 10^9 by multiplication: (ns >> 9) * 0x44b82fa09b5a53 >> 75, which is exact for all 64-bit ns.
// Microseconds are ns / 1000 below 10^9: ns * 274877907 >> 38. (H. Warren, Hacker's Delight, chapter 10.)

#include "sim/host/arch/vdso_functions.h"

#include <cstring>

__asm__(R"(
.pushsection .rodata

.set NOW, 0
.set TICK, 8
.set LIMIT, 16
.set REALTIME, 24
.set MONOTONIC, 32
.set READS, 40
.set PROCESSOR, 48
.set SPREAD, 56
.set SERVED, 72

# Sets rcx to the new L and r8 to the clock page, or goes to `otherwise` with the arguments as they were. Changes rax.
.macro READ_CLOCK clock, otherwise
    movabs $0x6567615067726579, %r8
    mov SERVED(%r8), %eax
    bt \clock, %eax
    jnc \otherwise
    mov NOW(%r8), %rcx
    imul $0x61c88647, %ecx, %eax
    shr $22, %eax
    and SPREAD(%r8), %rax
    add %rax, %rcx
    add TICK(%r8), %rcx
    cmp LIMIT(%r8), %rcx
    jge \otherwise
    mov %rcx, NOW(%r8)
    incq READS(%r8)
.endm

# Splits the nanoseconds in rcx into seconds in rdx and the rest in rcx. Changes rax.
.macro SPLIT_SECONDS
    mov %rcx, %rdx
    shr $9, %rdx
    movabs $0x44b82fa09b5a53, %rax
    mul %rdx
    shr $11, %rdx
    imul $1000000000, %rdx, %rax
    sub %rax, %rcx
.endm

.macro SYSTEM_CALL number
    mov $\number, %eax
    syscall
    ret
.endm

.macro BEGIN name
.global gyre_vdso_\name
.hidden gyre_vdso_\name
gyre_vdso_\name:
.endm
.macro END name
.global gyre_vdso_\name\()_end
.hidden gyre_vdso_\name\()_end
gyre_vdso_\name\()_end:
.endm

# int clock_gettime(clockid_t edi, struct timespec* rsi)
BEGIN clock_gettime
    cmp $11, %edi
    ja 2f
    READ_CLOCK %edi, 2f
    mov $0x821, %eax            # the clocks that show real time: 0 5 11
    bt %edi, %eax
    jnc 1f
    add REALTIME(%r8), %rcx
    jmp 3f
1:  add MONOTONIC(%r8), %rcx
3:  SPLIT_SECONDS
    mov %rdx, (%rsi)
    mov %rcx, 8(%rsi)
    xor %eax, %eax
    ret
2:  SYSTEM_CALL 228
END clock_gettime

# int gettimeofday(struct timeval* rdi, struct timezone* rsi)
BEGIN gettimeofday
    READ_CLOCK $0, 3f
    test %rdi, %rdi
    jz 1f
    add REALTIME(%r8), %rcx
    SPLIT_SECONDS
    mov %rdx, (%rdi)
    imul $274877907, %rcx, %rcx
    shr $38, %rcx
    mov %rcx, 8(%rdi)
1:  test %rsi, %rsi
    jz 2f
    movq $0, (%rsi)
2:  xor %eax, %eax
    ret
3:  SYSTEM_CALL 96
END gettimeofday

# time_t time(time_t* rdi)
BEGIN time
    READ_CLOCK $0, 2f
    add REALTIME(%r8), %rcx
    SPLIT_SECONDS
    mov %rdx, %rax
    test %rdi, %rdi
    jz 1f
    mov %rax, (%rdi)
1:  ret
2:  SYSTEM_CALL 201
END time

# int getcpu(unsigned* rdi, unsigned* rsi, void*): all processors are of memory node 0
BEGIN getcpu
    movabs $0x6567615067726579, %r8
    mov PROCESSOR(%r8), %ecx
    xor %eax, %eax
    test %rdi, %rdi
    jz 1f
    mov %ecx, (%rdi)
1:  test %rsi, %rsi
    jz 2f
    mov %eax, (%rsi)
2:  ret
END getcpu

# ssize_t getrandom(void* rdi, size_t rsi, unsigned edx, void* state, size_t r8). A state of size -1 asks how to keep
# a state in the process: there is none, so the C library stays with the system call.
BEGIN getrandom
    cmp $-1, %r8
    je 1f
    SYSTEM_CALL 318
1:  mov $-38, %rax
    ret
END getrandom

BEGIN clock_getres
    SYSTEM_CALL 229
END clock_getres

# int sgx_enter_enclave(...): ENOSYS; no system call does it
BEGIN sgx_enter_enclave
    mov $-38, %eax
    ret
END sgx_enter_enclave

.popsection
)");

#define GYRE_VDSO_CODE(name) extern const uint8_t gyre_vdso_##name[], gyre_vdso_##name##_end[]
extern "C" {
GYRE_VDSO_CODE(clock_getres);
GYRE_VDSO_CODE(clock_gettime);
GYRE_VDSO_CODE(getcpu);
GYRE_VDSO_CODE(getrandom);
GYRE_VDSO_CODE(gettimeofday);
GYRE_VDSO_CODE(sgx_enter_enclave);
GYRE_VDSO_CODE(time);
}
#undef GYRE_VDSO_CODE

namespace gyre {
namespace {

constexpr VdsoFunction kFunctions[] = {
    {"__vdso_clock_getres", gyre_vdso_clock_getres, gyre_vdso_clock_getres_end},
    {"__vdso_clock_gettime", gyre_vdso_clock_gettime, gyre_vdso_clock_gettime_end},
    {"__vdso_getcpu", gyre_vdso_getcpu, gyre_vdso_getcpu_end},
    {"__vdso_getrandom", gyre_vdso_getrandom, gyre_vdso_getrandom_end},
    {"__vdso_gettimeofday", gyre_vdso_gettimeofday, gyre_vdso_gettimeofday_end},
    {"__vdso_sgx_enter_enclave", gyre_vdso_sgx_enter_enclave, gyre_vdso_sgx_enter_enclave_end},
    {"__vdso_time", gyre_vdso_time, gyre_vdso_time_end},
};

}  // namespace

absl::Span<const VdsoFunction> VdsoFunctions() { return kFunctions; }

std::vector<uint8_t> JumpFromTo(uint64_t from, uint64_t to) {
  std::vector<uint8_t> jump(5, 0xe9);  // jmp rel32
  const auto distance = static_cast<int32_t>(to - (from + jump.size()));
  std::memcpy(&jump[1], &distance, sizeof distance);
  return jump;
}

absl::Span<const uint8_t> SystemCallInstruction() {
  static constexpr uint8_t kSyscall[] = {0x0f, 0x05};
  return kSyscall;
}

}  // namespace gyre
