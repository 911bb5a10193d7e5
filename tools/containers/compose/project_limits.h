// The limits on the size of a compose project. Each is far above what real projects need. docs/reference/compose.md
// lists them.
#pragma once

#include <cstddef>

namespace gyre::compose {

// For each file. Aliases count as copies of their values.
inline constexpr size_t kMaxFileBytes = size_t{16} << 20;
inline constexpr size_t kMaxFileValues = 200'000;
inline constexpr size_t kMaxEntries = 10'000;  // of one map or list

// Of maps and lists, of ${A:-${B}}, of `include` and of `extends`. Each is read by recursion.
inline constexpr size_t kMaxNesting = 64;

// For the whole project. A file counts each time it is included, and a service each time it is extended.
inline constexpr size_t kMaxDocuments = 1000;
inline constexpr size_t kMaxProjectValues = 500'000;
inline constexpr size_t kMaxProjectBytes = size_t{32} << 20;  // of the text of values, and again of variables
inline constexpr size_t kMaxContainers = 1000;                // and as many services

}  // namespace gyre::compose
