// Text files of the repository that are part of the program. Constant, any thread.
#pragma once

#include <string_view>

#include "absl/types/span.h"

namespace gyre {

struct TextFile {
  std::string_view name;  // with its folder: "python/node.py"
  std::string_view text;
};

absl::Span<const TextFile> TextFiles();
// REQUIRES a file of that name.
std::string_view TextOf(std::string_view name);

}  // namespace gyre
