#include "sim/host/source/elf_sections.h"

#include <zstd.h>

#include <cstring>
#include <map>

namespace gyre {
namespace {

std::string_view ContentOfSection(Elf* elf, std::string_view name, GElf_Shdr* header) {
  Elf_Scn* section = SectionOf(elf, name, header);
  const Elf_Data* data = section == nullptr ? nullptr : elf_rawdata(section, nullptr);
  if (data == nullptr || data->d_buf == nullptr) return {};
  return {static_cast<const char*>(data->d_buf), data->d_size};
}

// The values that the loader writes into a position-independent program, by address. The file may have zeros there.
std::map<uint64_t, uint64_t> RelocationsIn(Elf* elf, const GElf_Shdr& section) {
  std::map<uint64_t, uint64_t> values;
  GElf_Shdr header{};
  Elf_Data* relocations = elf_getdata(SectionOf(elf, ".rela.dyn", &header), nullptr);
  GElf_Rela relocation{};
  for (int i = 0; gelf_getrela(relocations, i, &relocation) != nullptr; ++i) {
    if (relocation.r_offset - section.sh_addr < section.sh_size)
      values[relocation.r_offset] = static_cast<uint64_t>(relocation.r_addend);
  }
  return values;
}

// An external linker puts C code in front of Go's, so Go's code does not begin with the section .text. Go 1.26 stores
// its start only in the runtime's `moduledata`, which begins with the address of the line table.
std::optional<uint64_t> StartOfGoText(Elf* elf, uint64_t table) {
  constexpr uint64_t kWord = sizeof(uint64_t);
  constexpr uint64_t kMinPcAt = 20 * kWord;
  constexpr uint64_t kTextAt = 22 * kWord;
  GElf_Shdr header{};
  const std::string_view data = ContentOfSection(elf, ".go.module", &header);
  if (data.size() < kTextAt + kWord) return std::nullopt;
  const std::map<uint64_t, uint64_t> relocated = RelocationsIn(elf, header);
  const auto word = [&](uint64_t offset) {
    uint64_t value = 0;
    std::memcpy(&value, data.data() + offset, kWord);
    const auto found = relocated.find(header.sh_addr + offset);
    return found == relocated.end() ? value : found->second;
  };
  if (word(0) != table || word(kTextAt) > word(kMinPcAt)) return std::nullopt;
  return word(kTextAt);
}

}  // namespace

ElfHandle OpenElf(int fd) {
  elf_version(EV_CURRENT);
  return {elf_begin(fd, ELF_C_READ_MMAP_PRIVATE, nullptr), elf_end};
}

Elf_Scn* SectionOf(Elf* elf, std::string_view name, GElf_Shdr* header) {
  size_t names = 0;
  if (elf == nullptr || elf_getshdrstrndx(elf, &names) != 0) return nullptr;
  for (Elf_Scn* section = elf_nextscn(elf, nullptr); section != nullptr; section = elf_nextscn(elf, section)) {
    const char* found = gelf_getshdr(section, header) == nullptr ? nullptr : elf_strptr(elf, names, header->sh_name);
    if (found != nullptr && found == name) return section;
  }
  return nullptr;
}

std::optional<GoLines> GoLinesOf(Elf* elf) {
  GElf_Shdr header{};
  std::string_view table = ContentOfSection(elf, ".gopclntab", &header);
  if (table.empty()) table = ContentOfSection(elf, ".data.rel.ro.gopclntab", &header);
  const uint64_t address = header.sh_addr;
  if (table.empty() || SectionOf(elf, ".text", &header) == nullptr) return std::nullopt;
  const uint64_t text = StartOfGoText(elf, address).value_or(header.sh_addr);
  return GoLines::Parse(table, text, ContentOfSection(elf, ".go.buildinfo", &header));
}

DecompressedSections::DecompressedSections(Elf* elf) {
  constexpr uint32_t kZstd = 2;  // ELFCOMPRESS_ZSTD
  constexpr uint64_t kMaxSectionBytes = uint64_t{4} << 30;
  for (Elf_Scn* section = elf_nextscn(elf, nullptr); section != nullptr; section = elf_nextscn(elf, section)) {
    GElf_Shdr header{};
    GElf_Chdr compression{};
    if (gelf_getshdr(section, &header) == nullptr || (header.sh_flags & SHF_COMPRESSED) == 0) continue;
    if (gelf_getchdr(section, &compression) == nullptr || compression.ch_type != kZstd) continue;
    // A newer libelf knows zstd. Its libdw reads the raw section, and would miss the replacement below.
    if (elf_compress(section, 0, 0) > 0) continue;
    Elf_Data* data = elf_getdata(section, nullptr);
    if (data == nullptr || data->d_size < sizeof compression || compression.ch_size > kMaxSectionBytes) continue;
    std::string& content = contents_.emplace_back(compression.ch_size, '\0');
    const char* const frames = static_cast<const char*>(data->d_buf) + sizeof compression;
    if (ZSTD_decompress(content.data(), content.size(), frames, data->d_size - sizeof compression) != content.size())
      continue;
    header.sh_flags &= ~uint64_t{SHF_COMPRESSED};
    gelf_update_shdr(section, &header);
    data->d_buf = content.data();
    data->d_size = content.size();
    data->d_type = ELF_T_BYTE;
  }
}

}  // namespace gyre
