// ByteStore: the memory pages and file contents of a snapshot, in one memfd. Forked workers share the memfd, and the
// kernel frees it when the last of them exits.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/host/snapshot/attempt.h"

namespace gyre::snapshot {

inline constexpr uint64_t kMaxSnapshotGib = 2;
inline constexpr uint64_t kChunkBytes = 1 << 20;  // the unit of copying

struct StoredRange {
  uint64_t position = 0;  // an address, or an offset in a file
  uint64_t size = 0;
  uint64_t offset = 0;  // in the store
};
using StoredRanges = std::vector<StoredRange>;

class ByteStore {
 public:
  explicit ByteStore(Attempt& attempt);

  int descriptor() const { return file_.get(); }

  void Add(uint64_t position, std::string_view bytes, StoredRanges* ranges, Attempt& attempt);
  // Leaves out the pages that contain only zeros.
  void AddSparse(uint64_t position, std::string_view bytes, StoredRanges* ranges, Attempt& attempt);
  // Leaves out the holes. Moves the file position.
  StoredRanges AddFile(int file, Attempt& attempt);

  std::string Read(const StoredRange& range, Attempt& attempt) const;
  void WriteTo(int file, const StoredRanges& ranges, Attempt& attempt) const;

 private:
  ScopedFd file_;
  uint64_t size_ = 0;
};

}  // namespace gyre::snapshot
