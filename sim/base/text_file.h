// Reads text files with a byte-order mark, in UTF-16, or with any system's line endings. Any thread.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace gyre {

// Converts to UTF-8 without byte-order marks, with "\n" line endings. Keeps invalid bytes, which logs can have.
std::string NormalizeText(std::string bytes);

// Errors name the file's binary format, or the location of the first invalid byte: "line 3 has a byte that ...".
absl::Status CheckText(std::string_view text);

// Normalizes and checks.
absl::StatusOr<std::string> DecodeText(std::string bytes);

// Reads and decodes. Errors name the path.
absl::StatusOr<std::string> ReadTextFile(const std::string& path);

}  // namespace gyre
