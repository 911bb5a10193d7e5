// DwarfIndex: lines and functions by address, from the debug information of one file. libdw's own lookups need a
// table that Clang does not write, and search a whole unit for each address. Any thread.
#pragma once

#include <elfutils/libdw.h>

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "sim/host/tracee/thread_event.h"

namespace gyre {

class DwarfIndex {
 public:
  // `dwarf` is borrowed; nullptr: the file has none.
  explicit DwarfIndex(Dwarf* dwarf);

  // The line of the instruction, then the call sites that it was inlined into. `address` is as linked.
  std::vector<SourceLine> LinesAt(uint64_t address);

 private:
  struct Range {
    uint64_t end = 0;
    Dwarf_Die entry{};
  };
  using Ranges = std::map<uint64_t, Range>;  // by their first addresses

  static void AddRanges(Dwarf_Die* entry, Ranges* ranges);
  // nullptr if no range contains the address.
  static Dwarf_Die* EntryAt(Ranges& ranges, uint64_t address);
  void AddFunctionsBelow(Dwarf_Die* parent);

  Ranges units_;
  Ranges functions_;
  std::set<Dwarf_Off> units_read_;  // whose functions are in functions_
};

}  // namespace gyre
