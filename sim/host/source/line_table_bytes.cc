#include "sim/host/source/line_table_bytes.h"

#include <cstring>
#include <set>
#include <type_traits>
#include <vector>

namespace gyre {
namespace {

// `copy(address, size)` moves plain bytes to or from the value, so one function both writes and reads it.
template <typename Value>
void CopyBytes(Value& value, const auto& copy) {
  if constexpr (std::is_trivially_copyable_v<Value>) {
    copy(&value, sizeof value);
  } else if constexpr (std::is_same_v<Value, std::set<uint64_t>>) {
    std::vector<uint64_t> list(value.begin(), value.end());
    CopyBytes(list, copy);
    value.insert(list.begin(), list.end());
  } else {
    size_t size = value.size();
    CopyBytes(size, copy);
    value.resize(size);
    for (auto& each : value) CopyBytes(each, copy);
  }
}

// The bindings name every field, so a new field does not compile until it is listed here.
void CopyLineTable(LineTable& table, const auto& copy) {
  auto& [binary, files, sites, is_go, is_misplaced, has_lines, lacks_lines, other_code, debug_file] = table;
  auto& [functions, text, moved, sync_slots, string_slots, own_functions, is_own] = other_code;
  const auto copy_all = [&](auto&... fields) { (CopyBytes(fields, copy), ...); };
  copy_all(binary, files, sites, is_go, is_misplaced, has_lines, lacks_lines, debug_file);
  copy_all(functions, text, moved, sync_slots, string_slots, own_functions, is_own);
}

}  // namespace

std::string BytesOfLineTable(LineTable table) {
  std::string bytes;
  CopyLineTable(table, [&](const void* from, size_t size) { bytes.append(static_cast<const char*>(from), size); });
  return bytes;
}

LineTable LineTableFromBytes(std::string_view bytes) {
  LineTable table;
  CopyLineTable(table, [&](void* to, size_t size) {
    std::memcpy(to, bytes.data(), size);
    bytes.remove_prefix(size);
  });
  return table;
}

}  // namespace gyre
