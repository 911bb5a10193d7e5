// The format of a pack: a tar archive in one zstd frame with a checksum (docs/reference/file-formats.md).
#pragma once

#include <cstdint>

namespace gyre {

inline constexpr int64_t kPackFormat = 1;
// The first entry is named after the format, so that a reader knows the format before it writes anything.
inline constexpr char kPackHeaderPrefix[] = "gyre-pack-";
inline constexpr char kRunInPack[] = "run";
inline constexpr char kRootInPack[] = "root";

// The limits apply to the unpacked content.
inline constexpr uint64_t kMaxPackBytes = uint64_t{16} << 30;
inline constexpr uint64_t kMaxPackEntries = 1'000'000;

}  // namespace gyre
