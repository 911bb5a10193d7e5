// The layout is variant II of Drepper, "ELF handling for thread-local storage". The block of the executable ends at the
// thread pointer. The blocks of libraries are listed in the thread's dynamic thread vector (DTV), whose format is
// glibc's own.
#include "tools/debug/thread_locals.h"

#include <fcntl.h>
#include <gelf.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sim/base/scoped_fd.h"

namespace gyre::debug {
namespace {

// The symbol's address as linked, or 0.
uint64_t DynamicSymbolOf(const std::string& path, std::string_view name) {
  const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  elf_version(EV_CURRENT);
  const std::unique_ptr<Elf, int (*)(Elf*)> elf(elf_begin(file.get(), ELF_C_READ_MMAP, nullptr), elf_end);
  for (Elf_Scn* section = nullptr; (section = elf_nextscn(elf.get(), section)) != nullptr;) {
    GElf_Shdr header = {};
    if (gelf_getshdr(section, &header) == nullptr || header.sh_type != SHT_DYNSYM) continue;
    GElf_Sym symbol = {};
    for (int i = 0; gelf_getsym(elf_getdata(section, nullptr), i, &symbol) != nullptr; ++i) {
      const char* own = elf_strptr(elf.get(), header.sh_link, symbol.st_name);
      if (own != nullptr && own == name) return symbol.st_value;
    }
  }
  return 0;
}

class ThreadLocalFinder {
 public:
  ThreadLocalFinder(Timeline* timeline, SymbolFiles* files, const ThreadId& thread)
      : timeline_(*timeline),
        files_(*files),
        thread_(thread),
        image_(timeline->Inspect({.kind = Request::Kind::kImage, .thread = thread}).image) {}

  uint64_t BlockOf(uint64_t link_map) {
    // The described registers end with fs_base and gs_base.
    std::array<uint64_t, 2> bases = {};
    const std::string registers = timeline_.Inspect({.kind = Request::Kind::kRegisters, .thread = thread_}).bytes;
    if (registers.size() < sizeof bases) return 0;
    std::memcpy(bases.data(), &registers[registers.size() - sizeof bases], sizeof bases);
    if (bases[0] == 0) return 0;
    const bool is_library = std::ranges::count(image_.libraries, link_map, &Library::link_map) > 0;
    return is_library ? BlockOfLibrary(bases[0], link_map) : BlockOfExecutable(bases[0]);
  }

 private:
  // Returns zeros for memory that cannot be read.
  template <typename T>
  T Read(uint64_t address) {
    T value = {};
    const std::string bytes =
        timeline_.Inspect({.kind = Request::Kind::kMemory, .thread = thread_, .address = address, .size = sizeof value})
            .bytes;
    if (bytes.size() == sizeof value) std::memcpy(&value, bytes.data(), sizeof value);
    return value;
  }

  uint64_t AuxiliaryValue(uint64_t type) const {
    Elf64_auxv_t entry = {};
    for (size_t at = 0; at + sizeof entry <= image_.auxiliary_vector.size(); at += sizeof entry) {
      std::memcpy(&entry, &image_.auxiliary_vector[at], sizeof entry);
      if (entry.a_type == type) return entry.a_un.a_val;
    }
    return 0;
  }

  uint64_t BlockOfExecutable(uint64_t thread_pointer) {
    for (uint64_t i = 0; i < AuxiliaryValue(AT_PHNUM); ++i) {
      const auto segment = Read<Elf64_Phdr>(AuxiliaryValue(AT_PHDR) + i * sizeof(Elf64_Phdr));
      if (segment.p_type != PT_TLS) continue;
      const uint64_t start = thread_pointer - segment.p_memsz;
      return start - (start - segment.p_vaddr) % std::max<uint64_t>(segment.p_align, 1);
    }
    return 0;
  }

  // glibc describes the field for libthread_db with three numbers: its bits, its count and its offset.
  std::optional<uint32_t> OffsetOfModuleId() {
    const auto is_libc = [](const Library& each) { return each.path.ends_with("/libc.so.6"); };
    const auto libc = std::ranges::find_if(image_.libraries, is_libc);
    if (libc == image_.libraries.end()) return std::nullopt;
    const uint64_t field = DynamicSymbolOf(files_.PathOf(image_, libc->path), "_thread_db_link_map_l_tls_modid");
    return field == 0 ? std::nullopt : std::optional(Read<std::array<uint32_t, 3>>(libc->base + field)[2]);
  }

  uint64_t BlockOfLibrary(uint64_t thread_pointer, uint64_t link_map) {
    constexpr uint64_t kEntryBytes = 16;
    constexpr uint64_t kUnallocated = UINT64_MAX;
    const std::optional<uint32_t> offset = OffsetOfModuleId();
    const uint64_t module = offset.has_value() ? Read<uint64_t>(link_map + *offset) : 0;
    const auto vector = Read<uint64_t>(thread_pointer + sizeof(uint64_t));
    // The length of the vector precedes it.
    if (module == 0 || module > Read<uint64_t>(vector - kEntryBytes)) return 0;
    const auto block = Read<uint64_t>(vector + module * kEntryBytes);
    return block == kUnallocated ? 0 : block;
  }

  Timeline& timeline_;
  SymbolFiles& files_;
  const ThreadId thread_;
  const ProcessImage image_;
};

}  // namespace

uint64_t ThreadLocalBlock(Timeline* timeline, SymbolFiles* files, const ThreadId& thread, uint64_t link_map) {
  return ThreadLocalFinder(timeline, files, thread).BlockOf(link_map);
}

}  // namespace gyre::debug
