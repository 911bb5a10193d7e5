// Finds sections in a file that libelf has opened. Any thread.
#pragma once

#include <gelf.h>

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sim/host/source/go_lines.h"

namespace gyre {

using ElfHandle = std::unique_ptr<Elf, int (*)(Elf*)>;
// Maps the file privately. `fd` is borrowed. nullptr if the file cannot be read.
ElfHandle OpenElf(int fd);

// nullptr if the file has no section of that name.
Elf_Scn* SectionOf(Elf* elf, std::string_view name, GElf_Shdr* header);
// The result borrows from `elf`. nullopt if the file has no Go code.
std::optional<GoLines> GoLinesOf(Elf* elf);

// Decompresses the zstd debug sections of `elf` in memory, for as long as it lives. libdw before 0.189 knows only zlib.
// REQUIRES: the headers of `elf` are writable, as with ELF_C_READ_MMAP_PRIVATE.
class DecompressedSections {
 public:
  explicit DecompressedSections(Elf* elf);

 private:
  std::deque<std::string> contents_;
};

}  // namespace gyre
