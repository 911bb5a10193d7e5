// Skips the unused parts of a large mapping. A sanitizer maps terabytes, for which /proc/PID/pagemap has gigabytes.
#pragma once

#include <cstdint>

namespace gyre {

// The first page from `start` on that is present or swapped, or `end` if there is none. `pagemap` is a file descriptor.
// Returns `start` before Linux 6.7, so a result must never depend on the pages that were skipped.
uint64_t NextUsedPage(int pagemap, uint64_t start, uint64_t end);

// Only the shadow memory of a sanitizer is this large. It describes other memory, and has none of the program's data.
inline constexpr uint64_t kMinShadowMappingBytes = uint64_t{1} << 40;

}  // namespace gyre
