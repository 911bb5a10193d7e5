// System call sites like those of language runtimes, which gyre can redirect to its in-process fast path.
#pragma once

// Ends with the same instructions as Go's Syscall6. Returns a negative errno on failure.
extern "C" long GoCall(long nr, long first, const void* second, long third, long fourth);
__asm__(R"(
    .text
GoCall:
    str xzr, [sp, #-16]!
    mov x8, x0
    mov x0, x1
    mov x1, x2
    mov x2, x3
    mov x3, x4
    mov x4, #0
    ldr x5, [sp]
    svc #0
    add sp, sp, #16
    ret
)");

// Wakes a futex with the carry and overflow flags set, and returns how many of the two flags are still set. Returns 0
// if a register that the kernel preserves has changed.
extern "C" int FlagsAcrossWake(int* word);
__asm__(R"(
    .text
FlagsAcrossWake:
    .irp n, 3, 4, 5, 6, 7, 9, 10, 11, 12, 13, 14, 15, 16, 17
    mov x\n, #\n
    .endr
    mov x1, #0x30000000
    msr nzcv, x1
    mov x1, #129
    mov x2, #1
    mov x8, #98
    svc #0
    cset w0, cs
    cinc w0, w0, vs
    sub x8, x8, #90
    .irp n, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17
    cmp x\n, #\n
    csel w0, w0, wzr, eq
    .endr
    ret
)");
