// Finds the lines of the fields of a JSON text, for errors in files that people edit. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace gyre {

struct JsonField {
  std::string name;          // as written, with its escapes
  size_t line = 0;           // from 1
  size_t depth = 0;          // 1 in the outermost object
  bool is_repeated = false;  // its object has an earlier field of that name
};

// In the order of the text, which may be cut off.
std::vector<JsonField> FieldsOfJsonText(std::string_view text);

}  // namespace gyre
