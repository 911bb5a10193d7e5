#include "sim/host/source/heap_search.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "sim/base/concat.h"
#include "sim/host/tracee/remote.h"
#include "sim/host/tracee/used_pages.h"

namespace gyre {
namespace {

// Skips the pages that were never touched, such as most of each thread's stack.
std::vector<uint64_t> FindWords(pid_t pid, auto matches) {
  constexpr uint64_t kPagesPerRead = 32;
  constexpr uint64_t kPresentOrSwapped = uint64_t{3} << 62;  // proc_pid_pagemap(5)
  const ScopedFd pagemap(open(Concat("/proc/", pid, "/pagemap").c_str(), O_RDONLY | O_CLOEXEC));
  std::vector<uint64_t> found;
  std::vector<uint64_t> words(kPagesPerRead * PageSize() / sizeof(uint64_t));
  for (const Mapping& mapping : ReadMappings(pid)) {
    if (!mapping.writable || mapping.shared || mapping.inode != 0) continue;
    if (mapping.end - mapping.start >= kMinShadowMappingBytes) continue;
    for (uint64_t at = mapping.start; at < mapping.end; at += kPagesPerRead * PageSize()) {
      std::array<uint64_t, kPagesPerRead> pages = {};
      const auto offset = static_cast<off_t>(at / PageSize() * sizeof pages[0]);
      const bool is_known = pread(pagemap.get(), pages.data(), sizeof pages, offset) == sizeof pages;
      if (is_known && std::ranges::none_of(pages, [](uint64_t page) { return (page & kPresentOrSwapped) != 0; }))
        continue;
      const uint64_t count = std::min<uint64_t>(words.size(), (mapping.end - at) / sizeof(uint64_t));
      if (!ReadMemory(pid, at, words.data(), count * sizeof(uint64_t))) continue;
      for (uint64_t i = 0; i < count; ++i) {
        if (const uint64_t address = at + i * sizeof(uint64_t); matches(address, words[i])) found.push_back(address);
      }
    }
  }
  return found;
}

}  // namespace

std::vector<uint64_t> FindInHeap(pid_t pid, uint64_t value) {
  return FindWords(pid, [value](uint64_t, uint64_t word) { return word == value; });
}

std::vector<uint64_t> FindSelfPointers(pid_t pid, uint64_t distance) {
  return FindWords(pid, [distance](uint64_t address, uint64_t word) { return word == address - distance; });
}

}  // namespace gyre
