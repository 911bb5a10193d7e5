// A history as a spreadsheet saves it: a header with the names of record_fields.h, perhaps below a title, and a row for
// each record, with commas, semicolons or tabs between cells (RFC 4180). Pure functions, any thread.
#pragma once

#include <string_view>

#include "absl/status/status.h"
#include "sim/history/records.h"

namespace gyre {

bool IsRecordTable(std::string_view text);

// A cell is JSON or EDN if it reads as such, else text; an empty one is null. Errors name the line.
absl::Status ReadRecordTable(std::string_view text, Records* records);

}  // namespace gyre
