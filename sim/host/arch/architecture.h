// Architecture-specific constants of the kernel's interface, and single-stepping.
#pragma once

#include <elf.h>
#include <signal.h>
#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <string>

#include "sim/host/arch/registers.h"

namespace gyre {

// Of programs for this architecture: elf(5), e_machine.
extern const uint16_t kElfMachine;
// Of its system calls: seccomp(2).
extern const uint32_t kAuditArchitecture;
// Which argument of clone(2) is the place for the child's id in the child's memory.
extern const size_t kChildIdArgument;
extern const char kArchitectureName[];

// Whether a program that a thread starts has the counter of time fault as it did before: prctl(2), PR_SET_TSC.
extern const bool kExecKeepsCounterFaults;

// Whether the instruction that begins with these four bytes, read as one little-endian word, changes memory atomically.
bool IsAtomicInstruction(uint32_t code);

// Whether a SIGTRAP is the end of a single step that we asked for, and no trap of the program's own.
bool IsSingleStep(const siginfo_t& info);
// Some instructions cannot be single-stepped, as they work only if nothing comes between them. If the thread, which
// must not be before a call, is at the first of them, this has it make all of them as one step. True if it did that,
// or met a signal or its death on the way: then `status` is as of waitpid(2), else 0.
bool StepAtomically(pid_t tid, int* status);

}  // namespace gyre
