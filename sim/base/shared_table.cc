#include "sim/base/shared_table.h"

#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <cstring>

#include "sim/base/check.h"
#include "sim/base/digest.h"

namespace gyre {

// Each bucket is a list of entries, by their offsets in `bytes`. Offset 0 ends a list.
struct SharedTable::Memory {
  // The key and the value follow it.
  struct Entry {
    uint32_t next;
    uint32_t key_size;
    uint32_t value_size;
  };

  void Visit(uint32_t offset, absl::FunctionRef<void(std::string_view, std::string_view)> visit) const {
    for (Entry entry = {}; offset != 0; offset = entry.next) {
      std::memcpy(&entry, &bytes[offset], sizeof entry);
      const char* const key = &bytes[offset] + sizeof entry;
      visit({key, entry.key_size}, {key + entry.key_size, entry.value_size});
    }
  }
  std::atomic<uint32_t>& BucketOf(std::string_view key) { return buckets[Hash64(key) % buckets.size()]; }

  std::atomic<uint64_t> used;
  std::array<std::atomic<uint32_t>, 4096> buckets;
  std::array<char, 64 << 20> bytes;
};

SharedTable::SharedTable()
    : memory_(static_cast<Memory*>(
          mmap(nullptr, sizeof(Memory), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0))) {
  CHECK_THAT(memory_ != MAP_FAILED, "out of address space");
}

SharedTable::~SharedTable() { munmap(memory_, sizeof(Memory)); }

// Two processes can add the same key at once. The entry at the end of the list came first.
std::optional<std::string_view> SharedTable::Find(std::string_view key) const {
  std::optional<std::string_view> found;
  memory_->Visit(memory_->BucketOf(key), [&](std::string_view other, std::string_view value) {
    if (other == key) found = value;
  });
  return found;
}

std::string_view SharedTable::Insert(std::string_view key, std::string_view value) {
  if (const std::optional<std::string_view> known = Find(key)) return *known;
  std::atomic<uint32_t>& bucket = memory_->BucketOf(key);
  Memory::Entry entry = {bucket, static_cast<uint32_t>(key.size()), static_cast<uint32_t>(value.size())};
  const size_t size = sizeof entry + key.size() + value.size();
  const uint64_t offset = 1 + memory_->used.fetch_add(size);
  if (offset + size > memory_->bytes.size()) return value;
  char* const place = &memory_->bytes[offset];
  std::ranges::copy(value, std::ranges::copy(key, place + sizeof entry).out);
  do {
    std::memcpy(place, &entry, sizeof entry);
  } while (!bucket.compare_exchange_weak(entry.next, static_cast<uint32_t>(offset)));
  return Find(key).value_or(value);
}

void SharedTable::ForEach(absl::FunctionRef<void(std::string_view, std::string_view)> visit) const {
  for (const std::atomic<uint32_t>& bucket : memory_->buckets) memory_->Visit(bucket, visit);
}

}  // namespace gyre
