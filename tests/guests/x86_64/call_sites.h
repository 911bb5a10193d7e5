// System calls made as runtimes make them, at places that gyre can lead through its handler.
#pragma once

// The middle of it is that of Go's Syscall6. The result is a negative errno on errors.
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

// Wakes a futex with the carry and overflow flags set, and returns how many of them still are.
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
