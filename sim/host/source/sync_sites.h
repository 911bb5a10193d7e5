// Finds where a binary without debug information synchronizes its threads. Any thread.
#pragma once

#include <gelf.h>

#include <cstdint>
#include <set>

#include "absl/types/span.h"
#include "sim/host/tracee/elf_image.h"

namespace gyre {

// The file offsets of atomic instructions, of calls to imported thread and lock functions, and of the instruction
// after each. All three arguments are views of the same file.
std::set<uint64_t> FindSyncSites(Elf* elf, const ElfImage& image, absl::Span<const uint8_t> bytes);

}  // namespace gyre
