// Reads UTF-8 text files, also with a byte-order mark or with any system's line endings. Any thread.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace gyre {

// Drops a byte-order mark, and makes each line end with "\n". Keeps invalid bytes, which logs can have.
std::string NormalizeText(std::string bytes);

// The error names the line of the first zero byte or invalid byte: "line 3 is not UTF-8 text; ...".
absl::Status CheckText(std::string_view text);

// Normalizes and checks.
absl::StatusOr<std::string> DecodeText(std::string bytes);

// Reads and decodes. Errors name the path.
absl::StatusOr<std::string> ReadTextFile(const std::string& path);

}  // namespace gyre
