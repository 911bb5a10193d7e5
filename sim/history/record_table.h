// Reads a history that a spreadsheet has saved (RFC 4180). The header has the names of record_fields.h, and may follow
// a title. Each row is a record, with commas, semicolons or tabs between cells. Pure functions, any thread.
#pragma once

#include <string_view>

#include "absl/status/status.h"
#include "sim/history/records.h"

namespace gyre {

bool IsRecordTable(std::string_view text);

// A cell is parsed as JSON or EDN if possible, and is otherwise a string. An empty cell is null. Errors name the line.
absl::Status ReadRecordTable(std::string_view text, Records* records);

}  // namespace gyre
