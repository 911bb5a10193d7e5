// MappedFile: the bytes of a file, mapped read-only for as long as it lives. Any thread.
#pragma once

#include <sys/mman.h>

#include <cstddef>
#include <cstdint>

#include "absl/types/span.h"

namespace gyre {

class MappedFile {
 public:
  MappedFile(int fd, size_t size) : size_(size) {
    if (size > 0) address_ = mmap(nullptr, size, PROT_READ, MAP_PRIVATE, fd, 0);
  }
  ~MappedFile() {
    if (size_ > 0 && address_ != MAP_FAILED) munmap(address_, size_);
  }
  MappedFile(const MappedFile&) = delete;
  MappedFile& operator=(const MappedFile&) = delete;
  bool ok() const { return size_ == 0 || address_ != MAP_FAILED; }
  absl::Span<const uint8_t> bytes() const { return {static_cast<const uint8_t*>(address_), size_}; }

 private:
  void* address_ = nullptr;
  const size_t size_;
};

}  // namespace gyre
