#include "sim/host/source/dwarf_index.h"

#include <dwarf.h>

#include <string>

#include "absl/strings/str_cat.h"

namespace gyre {
namespace {

Dwarf_Word NumberOf(Dwarf_Die* entry, unsigned attribute) {
  Dwarf_Attribute found{};
  Dwarf_Word number = 0;
  return dwarf_formudata(dwarf_attr(entry, attribute, &found), &number) == 0 ? number : 0;
}

std::string WholePath(Dwarf_Die* unit, const char* file) {
  Dwarf_Attribute found{};
  const char* directory = dwarf_formstring(dwarf_attr(unit, DW_AT_comp_dir, &found));
  if (file == nullptr) return "";
  return file[0] == '/' || directory == nullptr ? file : absl::StrCat(directory, "/", file);
}

// The function, and the functions that were inlined into it at the address, the outermost first.
std::vector<Dwarf_Die> FunctionsAt(const Dwarf_Die& function, uint64_t address) {
  std::vector<Dwarf_Die> functions = {function};
  Dwarf_Die entry{};
  for (int end = dwarf_child(functions.data(), &entry); end == 0;) {
    if (dwarf_haspc(&entry, address) <= 0) {
      end = dwarf_siblingof(&entry, &entry);
      continue;
    }
    if (dwarf_tag(&entry) == DW_TAG_inlined_subroutine) functions.push_back(entry);
    end = dwarf_child(&entry, &entry);
  }
  return functions;
}

}  // namespace

DwarfIndex::DwarfIndex(Dwarf* dwarf) {
  Dwarf_CU* unit = nullptr;
  Dwarf_Die entry{};
  while (dwarf != nullptr && dwarf_get_units(dwarf, unit, &unit, nullptr, nullptr, &entry, nullptr) == 0) {
    AddRanges(&entry, &units_);
  }
}

void DwarfIndex::AddRanges(Dwarf_Die* entry, Ranges* ranges) {
  Dwarf_Addr base = 0;
  Dwarf_Addr begin = 0;
  Dwarf_Addr end = 0;
  for (ptrdiff_t next = 0; (next = dwarf_ranges(entry, next, &base, &begin, &end)) > 0;) {
    if (begin != 0) ranges->try_emplace(begin, Range{end, *entry});  // the linker has dropped code that is at 0
  }
}

Dwarf_Die* DwarfIndex::EntryAt(Ranges& ranges, uint64_t address) {
  auto after = ranges.upper_bound(address);
  return after != ranges.begin() && address < (--after)->second.end ? &after->second.entry : nullptr;
}

// A lambda is a function within a function, with code of its own.
void DwarfIndex::AddFunctionsBelow(Dwarf_Die* parent) {
  Dwarf_Die entry{};
  for (int end = dwarf_child(parent, &entry); end == 0; end = dwarf_siblingof(&entry, &entry)) {
    if (dwarf_tag(&entry) == DW_TAG_subprogram) AddRanges(&entry, &functions_);
    AddFunctionsBelow(&entry);
  }
}

std::vector<SourceLine> DwarfIndex::LinesAt(uint64_t address) {
  Dwarf_Die* unit = EntryAt(units_, address);
  Dwarf_Line* row = unit == nullptr ? nullptr : dwarf_getsrc_die(unit, address);
  int number = 0;
  Dwarf_Files* files = nullptr;
  if (row == nullptr || dwarf_lineno(row, &number) != 0 || dwarf_getsrcfiles(unit, &files, nullptr) != 0) return {};
  std::vector<SourceLine> lines = {{WholePath(unit, dwarf_linesrc(row, nullptr, nullptr)), number}};
  if (units_read_.insert(dwarf_dieoffset(unit)).second) AddFunctionsBelow(unit);
  const Dwarf_Die* outermost = EntryAt(functions_, address);
  if (outermost == nullptr) return lines;
  std::vector<Dwarf_Die> functions = FunctionsAt(*outermost, address);
  for (; !functions.empty(); functions.pop_back()) {
    Dwarf_Die* function = &functions.back();
    if (const char* name = dwarf_diename(function)) lines.back().function = name;
    if (functions.size() == 1) break;
    const char* file = dwarf_filesrc(files, NumberOf(function, DW_AT_call_file), nullptr, nullptr);
    lines.push_back({WholePath(unit, file), static_cast<int64_t>(NumberOf(function, DW_AT_call_line))});
  }
  return lines;
}

}  // namespace gyre
