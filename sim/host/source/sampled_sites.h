// Chooses pause sites in code without source lines: stripped programs, and libraries. Any thread.
#pragma once

#include <gelf.h>

#include <cstdint>

#include "sim/host/source/line_table.h"

namespace gyre {

// Finds the slots of the global offset table that the loader fills with lock functions, and with string functions.
void FindCalledSlots(Elf* elf, LineTable::OtherCode* code);

// One sample of the sites in `lines.other_code`. Samples with consecutive values of `round` cover different functions,
// until all have had their turn. `fd` is the open binary.
LineTable SampleSites(int fd, const LineTable& lines, uint64_t round);

}  // namespace gyre
