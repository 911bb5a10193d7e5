#include "sim/host/snapshot/byte_store.h"

#include <sys/mman.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include <algorithm>

#include "sim/host/tracee/remote.h"

namespace gyre::snapshot {

ByteStore::ByteStore(Attempt& attempt) : file_(attempt.Own(memfd_create("snapshot", MFD_CLOEXEC), "memfd_create")) {}

void ByteStore::Add(uint64_t position, std::string_view bytes, StoredRanges* ranges, Attempt& attempt) {
  if (size_ + bytes.size() > kMaxSnapshotGib << 30) {
    attempt.Decline(Concat("memory and files beyond the cluster's limit of ", kMaxSnapshotGib, " GiB"));
  }
  if (bytes.empty() || !attempt.ok()) return;
  if (pwrite(file_.get(), bytes.data(), bytes.size(), static_cast<off_t>(size_)) != std::ssize(bytes)) {
    return attempt.Fail("out of memory");
  }
  ranges->push_back({position, bytes.size(), size_});
  size_ += bytes.size();
}

void ByteStore::AddSparse(uint64_t position, std::string_view bytes, StoredRanges* ranges, Attempt& attempt) {
  const std::string zeros(PageSize(), '\0');
  size_t begin = 0;
  for (size_t page = 0; page < bytes.size(); page += zeros.size()) {
    if (bytes.substr(page, zeros.size()) != zeros) continue;
    Add(position + begin, bytes.substr(begin, page - begin), ranges, attempt);
    begin = page + zeros.size();
  }
  Add(position + begin, bytes.substr(begin), ranges, attempt);
}

StoredRanges ByteStore::AddFile(int file, Attempt& attempt) {
  StoredRanges ranges;
  std::string chunk;
  for (off_t at = lseek(file, 0, SEEK_DATA); at >= 0 && attempt.ok(); at = lseek(file, at, SEEK_DATA)) {
    const off_t hole = lseek(file, at, SEEK_HOLE);
    for (attempt.Check(hole, "lseek"); at < hole && attempt.ok(); at += std::ssize(chunk)) {
      chunk.resize(std::min(static_cast<uint64_t>(hole - at), kChunkBytes));
      if (pread(file, chunk.data(), chunk.size(), at) != std::ssize(chunk)) attempt.Fail("cannot read a file");
      Add(static_cast<uint64_t>(at), chunk, &ranges, attempt);
    }
  }
  return ranges;
}

std::string ByteStore::Read(const StoredRange& range, Attempt& attempt) const {
  std::string bytes(range.size, '\0');
  attempt.Check(pread(file_.get(), bytes.data(), bytes.size(), static_cast<off_t>(range.offset)), "read the snapshot");
  return bytes;
}

void ByteStore::WriteTo(int file, const StoredRanges& ranges, Attempt& attempt) const {
  for (const StoredRange& range : ranges) {
    lseek(file, static_cast<off_t>(range.position), SEEK_SET);
    const auto end = static_cast<off_t>(range.offset + range.size);
    for (auto at = static_cast<off_t>(range.offset); at < end && attempt.ok();) {
      attempt.Check(sendfile(file, file_.get(), &at, static_cast<size_t>(end - at)), "write a file");
    }
  }
}

}  // namespace gyre::snapshot
