// JsonValues: reads the records of a JSON file in any layout: one per line, pretty-printed as by jq, or in one array.
// Commas and comments (# or //) may appear between records. Borrows the text. One thread.
#pragma once

#include <string_view>

#include "absl/status/statusor.h"
#include "sim/base/json.h"

namespace gyre {

class JsonValues {
 public:
  explicit JsonValues(std::string_view text) : rest_(text) {}

  // Goes to the next record; false at the end. An array that is not closed ends with a broken record.
  bool More();
  // Reads the record. After an error, reading resumes at the next line that begins with '{'.
  // REQUIRES: More() was true.
  absl::StatusOr<Json> Take();

  // The text from the start of the current record. Valid between More and Take.
  std::string_view rest() const { return rest_; }
  // The line on which the record begins, from 1.
  size_t line() const { return record_line_; }

 private:
  void Skip(size_t bytes);

  std::string_view rest_;
  size_t line_ = 1;  // of rest_
  size_t record_line_ = 1;
  size_t tried_line_ = 0;  // the last line that was parsed whole; each line is tried only once
  bool in_array_ = false;
};

}  // namespace gyre
