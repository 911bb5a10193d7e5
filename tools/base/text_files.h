// Text files of the repository that are part of the program. Constant, any thread.
#pragma once

#include <string>
#include <string_view>

#include "absl/types/span.h"
#include "sim/base/check.h"

namespace gyre {

struct TextFile {
  std::string_view name;  // with its folder: "python/node.py"
  std::string_view text;
};

absl::Span<const TextFile> TextFiles();
// REQUIRES a file of that name.
inline std::string_view TextOf(std::string_view name) {
  for (const TextFile& file : TextFiles()) {
    if (file.name == name) return file.text;
  }
  CHECK_THAT(false, std::string(name));
}

}  // namespace gyre
