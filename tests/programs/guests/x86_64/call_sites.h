// System call sites like those of language runtimes, which gyre can redirect to its in-process fast path.
#pragma once

// The instructions around the syscall match Go's Syscall6. Returns a negative errno on failure.
extern "C" long GoCall(long nr, long first, const void* second, long third, long fourth);
__asm__(R"(
    .text
GoCall:
    push %rbx
    mov %rdi, %rax
    mov %rsi, %rbx
    mov %rcx, %rdi
    mov %rdx, %rcx
    mov %r8, %rsi
    xor %r8d, %r8d
    xor %r9d, %r9d
    mov %rsi, %r10
    mov %rdi, %rdx
    mov %rcx, %rsi
    mov %rbx, %rdi
    syscall
    cmp $-4095, %rax
    pop %rbx
    ret
)");

// Wakes a futex with the carry and overflow flags set, and returns how many of the two flags are still set.
extern "C" int FlagsAcrossWake(int* word);
__asm__(R"(
    .text
    .fill 48, 1, 0x90
FlagsAcrossWake:
    mov $129, %esi
    mov $1, %edx
    mov $0x80, %al
    add %al, %al
    mov $202, %eax
    syscall
    setc %al
    seto %dl
    add %dl, %al
    movzbl %al, %eax
    ret
)");
