#include "sim/base/json_values.h"

#include <algorithm>
#include <utility>

namespace gyre {
namespace {

// The number of bytes up to the bracket that closes the first bracket. A truncated record ends at the end of the line
// with its open string, or before a line that begins with an object that cannot belong to the record.
size_t RecordSize(std::string_view text) {
  size_t depth = 0;
  char last = 0;  // ignoring white space
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '"') {
      for (++i; i < text.size() && text[i] != '"'; i += text[i] == '\\' ? 2 : 1) {
        if (text[i] == '\n') return i;
      }
    } else if (c == '{' || c == '[') {
      if (depth == 1 && text[0] == '{' && text[i - 1] == '\n' && last != ':') return i;
      ++depth;
    } else if (c == '}' || c == ']') {
      if (depth == 0) return std::max<size_t>(i, 1);
      if (--depth == 0) return i + 1;
    } else if ((c == '\n' || c == ',') && depth == 0) {
      return i;
    }
    if (c > ' ') last = c;
  }
  return text.size();
}

}  // namespace

void JsonValues::Skip(size_t bytes) {
  const std::string_view skipped = rest_.substr(0, bytes);
  line_ += static_cast<size_t>(std::count(skipped.begin(), skipped.end(), '\n'));
  rest_.remove_prefix(skipped.size());
}

bool JsonValues::More() {
  for (;;) {
    Skip(rest_.find_first_not_of(" \t\r\n,\x1e"));  // jq --seq begins each record with 0x1e
    if (rest_.starts_with('#') || rest_.starts_with("//")) {
      Skip(rest_.find('\n'));
    } else if (rest_.starts_with(in_array_ ? ']' : '[')) {
      in_array_ = !in_array_;
      Skip(1);
    } else {
      record_line_ = line_;
      return !rest_.empty() || in_array_;
    }
  }
}

absl::StatusOr<Json> JsonValues::Take() {
  if (rest_.empty()) {
    in_array_ = false;
    return absl::InvalidArgumentError("the file ends before the ']' of its array");
  }
  if (std::exchange(tried_line_, line_) != line_ && !in_array_) {
    const std::string_view line = rest_.substr(0, rest_.find('\n'));
    if (line.ends_with('}')) {
      if (absl::StatusOr<Json> json = ParseJson(line); json.ok()) {
        rest_.remove_prefix(line.size());
        return json;
      }
    }
  }
  std::string_view record = rest_.substr(0, RecordSize(rest_));
  record = record.substr(0, record.find_last_not_of(" \t\r\n") + 1);
  absl::StatusOr<Json> json = ParseJson(record);
  Skip(json.ok() ? record.size() : rest_.find("\n{"));
  if (!json.ok() && rest_.empty()) in_array_ = false;
  return json;
}

}  // namespace gyre
