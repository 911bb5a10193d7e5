// Maps a position in generated JavaScript to its source. vitest, jest and tsx append an inline source map (ECMA-426).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace gyre {

// The line, from 1, of the character at `position`. Without a usable map, it is the line of `script` itself.
int64_t OriginalLineOf(std::u16string_view script, size_t position);

}  // namespace gyre
