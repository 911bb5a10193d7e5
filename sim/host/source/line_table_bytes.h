// A LineTable as bytes, for another process of the same gyre. Any thread.
#pragma once

#include <string>
#include <string_view>

#include "sim/host/source/line_table.h"

namespace gyre {

std::string BytesOfLineTable(LineTable table);
// REQUIRES: `bytes` is a result of BytesOfLineTable.
LineTable LineTableFromBytes(std::string_view bytes);

}  // namespace gyre
