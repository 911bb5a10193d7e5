// The machine code with which a stopped thread makes a batch of system calls for a snapshot.
#pragma once

#include <cstdint>

#include "absl/types/span.h"

namespace gyre {

// An endless loop. It pops a call's number and six arguments from the stack, makes the call, and stores the result in
// place of the last argument. Empty on an architecture without snapshots.
absl::Span<const uint8_t> BatchCode();

// The set for PTRACE_GETREGSET that has all registers other than the general ones.
int ExtendedRegisterSet();

}  // namespace gyre
