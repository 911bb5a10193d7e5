// The fast path's entry point and its system call stub: the x86-64 part of ../handler_code.cc.
#pragma once

// The entry point. The registers hold a system call, and rcx has the address of its SYSCALL instruction. Jumps to that
// instruction if the fast path declines the call. Otherwise continues after it, with the result in rax. Only rcx and
// r11 change.
__asm__(R"(
    .pushsection gyre_handler, "ax", @progbits
    .globl gyre_handler_entry
gyre_handler_entry:
    mov %rax, %r11
    lahf
    seto %al
    movabs %rax, 0x560000000088     # saved_flags
    mov %r11, %rax
    .irp nr, )" EXPANDED_AS_TEXT(HANDLED_CALLS, SYS_epoll_wait, SYS_poll) R"(
    cmp $\nr, %rax
    je 1f
    .endr
    jmp 2f
1:  movabs $0x560000000080, %r11    # the desk
    cmpl $1, (%r11)                 # open?
    jne 2f
    movl $2, (%r11)                 # inside
    mov %rsp, 0xf78(%r11)           # the last word of the page: the thread's stack may have no room
    lea 0xf78(%r11), %rsp
    push %rcx
    push %r9
    push %r8
    push %r10
    push %rdx
    push %rsi
    push %rdi
    push %rax
    mov %rsp, %rdi
    push %r11
    call gyre_handle_call
    pop %r11
    test %al, %al
    pop %rax
    pop %rdi
    pop %rsi
    pop %rdx
    pop %r10
    pop %r8
    pop %r9
    pop %rcx
    pop %rsp
    movl $1, (%r11)                 # open again
    jz 2f
    add $2, %rcx
2:  mov %rax, %r11
    movabs 0x560000000088, %rax
    add $127, %al                   # sets the overflow flag as it was
    sahf
    mov %r11, %rax
    mov $0, %r11d
    jmp *%rcx
    .popsection
)");

namespace gyre {

static_assert(kClockPageAddress + kDeskOffset == 0x560000000080 && kDeskOffset + 0xf78 == 4096 - 8);
static_assert(offsetof(CallDesk, saved_flags) == 8);
static_assert(static_cast<int>(CallDesk::State::kOpen) == 1 && static_cast<int>(CallDesk::State::kInside) == 2);

// Makes a system call through the gate.
IN_HANDLER int64_t Gate(int64_t nr, uint64_t first, uint64_t second = 0, uint64_t third = 0, uint64_t fourth = 0,
                        uint64_t fifth = 0, uint64_t sixth = 0) {
  register uint64_t r10 __asm__("r10") = fourth;
  register uint64_t r8 __asm__("r8") = fifth;
  register uint64_t r9 __asm__("r9") = sixth;
  __asm__ volatile("movabs %[gate], %%r11; call *%%r11"
                   : "+a"(nr)
                   : "D"(first), "S"(second), "d"(third), "r"(r10), "r"(r8), "r"(r9), [gate] "i"(kHandlerAddress)
                   : "rcx", "r11", "cc", "memory");
  return nr;
}

}  // namespace gyre
