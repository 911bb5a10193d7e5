// Text files as people save them: with a byte-order mark, in UTF-16, with the line ends of any system. Any thread.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace gyre {

// The text in UTF-8, without byte-order marks, each line ended by "\n". Bytes that are not text stay, as in logs.
std::string NormalizeText(std::string bytes);

// Errors name what the bytes are instead of text, and where: "line 3 has a byte that ...".
absl::Status CheckText(std::string_view text);

// Normalizes and checks.
absl::StatusOr<std::string> DecodeText(std::string bytes);

// Reads and decodes. Errors name the path.
absl::StatusOr<std::string> ReadTextFile(const std::string& path);

}  // namespace gyre
