// Finds sections in a file that libelf has opened. Any thread.
#pragma once

#include <gelf.h>

#include <optional>
#include <string_view>

#include "sim/host/source/go_lines.h"

namespace gyre {

// nullptr if the file has no section of that name.
Elf_Scn* SectionOf(Elf* elf, std::string_view name, GElf_Shdr* header);
// The result borrows from `elf`. nullopt if the file has no Go code.
std::optional<GoLines> GoLinesOf(Elf* elf);

}  // namespace gyre
