#include "sim/host/source/elf_sections.h"

namespace gyre {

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
  Elf_Scn* section = SectionOf(elf, ".gopclntab", &header);
  if (section == nullptr) section = SectionOf(elf, ".data.rel.ro.gopclntab", &header);
  const Elf_Data* data = section == nullptr ? nullptr : elf_rawdata(section, nullptr);
  if (data == nullptr || data->d_buf == nullptr || SectionOf(elf, ".text", &header) == nullptr) return std::nullopt;
  return GoLines::Parse({static_cast<const char*>(data->d_buf), data->d_size}, header.sh_addr);
}

}  // namespace gyre
