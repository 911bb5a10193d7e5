// A program's image after exec and after each new executable mapping: nothing in it reads the machine unseen.
#pragma once

#include "sim/host/tracee/node_state.h"

namespace gyre {

// After an exec: the auxiliary vector, the vDSO, the instructions of the new program.
void PrepareImage(NodeState& node, Thread& thread);
// Memory that has become executable: replaces instructions in the file that it shows, and in what is there beside that.
enum class Origin : uint8_t {
  kFresh,  // a mapping that nobody has written to
  kInUse,
};
void PatchNewCode(NodeState& node, Process& process, uint64_t start, uint64_t end, Origin origin);
// Whether this part of an open file has neither an instruction to replace nor a sanitizer, so that its private,
// read-only mapping needs no stop at the call's exit. The file is then noted as used.
bool NeedsNoPatch(NodeState& node, const Process& process, int fd, uint64_t offset, uint64_t length);
// Replaces CPUID and XGETBV in generated code that never moves.
void PatchModelQueries(NodeState& node, Process& process, uint64_t start, size_t size);
// Emulates the instruction that the thread was stopped at: a patched one at a SIGILL, one that faults (counter_fault.h)
// at a SIGSEGV. False if there is none at that place.
bool EmulateInstruction(NodeState& node, Thread& thread, int signal);

}  // namespace gyre
