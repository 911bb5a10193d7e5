// Optional JSON files that hold one value with a list of fields (json_fields.h). Any thread.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/json_fields.h"

namespace gyre {

template <typename T>
absl::Status WriteFieldsFile(const std::string& path, const T& value) {
  return WriteFileAtomically(path, EncodeFields(value).Dump());
}

// A missing file gives the default value.
template <typename T>
absl::StatusOr<T> ReadFieldsFile(const std::string& path) {
  T value;
  const absl::StatusOr<std::string> text = ReadFile(path);
  if (absl::IsNotFound(text.status())) return value;
  if (!text.ok()) return text.status();
  const absl::StatusOr<Json> json = ParseJson(*text);
  if (std::string wrong; json.ok() && DecodeFields(*json, &value, &wrong)) return value;
  return absl::DataLossError(Concat(path, " is damaged; remove it to get a report without it."));
}

}  // namespace gyre
