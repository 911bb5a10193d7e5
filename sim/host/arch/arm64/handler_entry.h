// The fast path's entry point and its system call stub: the arm64 part of ../handler_code.cc.
#pragma once

// The entry point, as a detour calls it (detour.cc). The registers hold a system call, except that the clock page's
// address has been added to the number in x8. Returns to x30 if the fast path declines the call. Otherwise returns
// three instructions later, with the result in x0. The only other register that changes is x30.
__asm__(R"(
    .pushsection gyre_handler, "ax", @progbits
    .balign 64
    .globl gyre_handler_entry
gyre_handler_entry:
    str x30, [x8, #0xaf8]
    .irp nr, )" EXPANDED_AS_TEXT(HANDLED_CALLS) R"(
    and x30, x8, #0xff
    sub x30, x30, #\nr
    cbz x30, 1f
    .endr
    b 2f
1:  movz x30, #0xaaae, lsl #32      // the clock page
    ldr w30, [x30, #0x80]
    sub w30, w30, #1                // Is the desk open?
    cbnz w30, 2f
    movz x30, #0xaaae, lsl #32
    str x9, [x30, #0xff8]           // The stack is the end of the page: the thread's own may have no room.
    mov x9, sp
    str x9, [x30, #0xff0]
    add sp, x30, #0xf50
    mov w9, #2                      // inside
    str w9, [x30, #0x80]
    and x9, x8, #0xff
    stp x9, x0, [sp]                // SavedCall
    stp x1, x2, [sp, #0x10]
    stp x3, x4, [sp, #0x20]
    stp x5, x6, [sp, #0x30]
    stp x7, x8, [sp, #0x40]
    stp x10, x11, [sp, #0x50]
    stp x12, x13, [sp, #0x60]
    stp x14, x15, [sp, #0x70]
    stp x16, x17, [sp, #0x80]
    mrs x9, nzcv
    stp x18, x9, [sp, #0x90]
    mov x0, sp
    bl gyre_handle_call
    and w30, w0, #1
    ldp x18, x9, [sp, #0x90]
    msr nzcv, x9
    ldp x9, x0, [sp]
    ldp x1, x2, [sp, #0x10]
    ldp x3, x4, [sp, #0x20]
    ldp x5, x6, [sp, #0x30]
    ldp x7, x8, [sp, #0x40]
    ldp x10, x11, [sp, #0x50]
    ldp x12, x13, [sp, #0x60]
    ldp x14, x15, [sp, #0x70]
    ldp x16, x17, [sp, #0x80]
    cbz w30, 3f
    mov x0, x9
    ldr x9, [x8, #0xaf8]
    add x9, x9, #12
    str x9, [x8, #0xaf8]
3:  movz x30, #0xaaae, lsl #32
    ldr x9, [x30, #0xff0]
    mov sp, x9
    mov w9, #1                      // open again
    str w9, [x30, #0x80]
    ldr x9, [x30, #0xff8]
2:  ldr x30, [x8, #0xaf8]
    ret
    .popsection
)");

namespace gyre {

static_assert(kClockPageAddress == uint64_t{0xaaae} << 32 && kDeskOffset == 0x80 && kSpillOffset + 8 == 0xaf8);
static_assert(static_cast<int>(CallDesk::State::kOpen) == 1 && static_cast<int>(CallDesk::State::kInside) == 2);
static_assert(std::max({HANDLED_CALLS}) <= 0xff);

// Makes a system call through the gate.
IN_HANDLER int64_t Gate(int64_t nr, uint64_t first, uint64_t second = 0, uint64_t third = 0, uint64_t fourth = 0,
                        uint64_t fifth = 0, uint64_t sixth = 0) {
  register uint64_t x0 __asm__("x0") = first;
  register uint64_t x1 __asm__("x1") = second;
  register uint64_t x2 __asm__("x2") = third;
  register uint64_t x3 __asm__("x3") = fourth;
  register uint64_t x4 __asm__("x4") = fifth;
  register uint64_t x5 __asm__("x5") = sixth;
  register int64_t x8 __asm__("x8") = nr;
  __asm__ volatile("blr %[gate]"
                   : "+r"(x0)
                   : "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5), "r"(x8), [gate] "r"(kHandlerAddress)
                   : "x30", "memory");
  return static_cast<int64_t>(x0);
}

}  // namespace gyre
