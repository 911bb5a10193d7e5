#include "sim/host/tracee/state_digest.h"

#include <elf.h>
#include <fcntl.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/host/arch/call_desk.h"
#include "sim/host/tracee/used_pages.h"

namespace gyre {
namespace {

// The kernel may map a page of zeros or of a file at any time, so such pages must not change the digest.
uint64_t DigestOfMapping(pid_t pid, const ScopedFd& pagemap, const Mapping& mapping) {
  constexpr uint64_t kUsed = uint64_t{3} << 62;  // present or swapped: proc(5), pagemap
  constexpr uint64_t kOfFile = uint64_t{1} << 61;
  constexpr size_t kPagesPerRead = 64;
  const uint64_t size = PageSize();
  static thread_local std::string content(kPagesPerRead * size, '\0');
  static const uint64_t of_zeros = XXH3_64bits(std::string(size, '\0').data(), size);
  std::vector<uint64_t> entries((mapping.end - mapping.start) / size);
  const ssize_t got = pread(pagemap.get(), entries.data(), entries.size() * sizeof entries[0],
                            static_cast<off_t>(mapping.start / size * sizeof entries[0]));
  entries.resize(static_cast<size_t>(std::max<ssize_t>(got, 0)) / sizeof entries[0]);
  const auto counts = [&](uint64_t entry) {
    return (entry & kUsed) != 0 && (mapping.shared || (entry & kOfFile) == 0);
  };
  uint64_t digest = 0;
  for (size_t first = 0, end = 0; first < entries.size(); first = std::max(end, first + 1)) {
    for (end = first; end < entries.size() && end - first < kPagesPerRead && counts(entries[end]);) ++end;
    if (end == first || !ReadMemory(pid, mapping.start + first * size, content.data(), (end - first) * size)) continue;
    for (size_t page = first; page < end; ++page) {
      const uint64_t hash = XXH3_64bits(content.data() + (page - first) * size, size);
      if (hash != of_zeros) digest += XXH3_64bits_withSeed(&hash, sizeof hash, mapping.start + page * size);
    }
  }
  return digest;
}

}  // namespace

uint64_t DigestOfState(const Thread& thread) {
  // A floating-point loop may change nothing but these.
  std::array<char, 1024> registers{};
  iovec buffer{registers.data(), registers.size()};
  ptrace(PTRACE_GETREGSET, thread.tid, NT_PRFPREG, &buffer);
  uint64_t digest = XXH3_64bits(registers.data(), registers.size());
  const pid_t pid = thread.process->pid;
  // The rest of the clock page belongs to the fast path, which must make no difference.
  if (const ClockPage* page = thread.process->clock_page.get()) {
    const int64_t counts[] = {page->now, page->work_left};
    digest = XXH3_64bits_withSeed(counts, sizeof counts, digest);
  }
  const ScopedFd pagemap(open(absl::StrCat("/proc/", pid, "/pagemap").c_str(), O_RDONLY | O_CLOEXEC));
  for (const Mapping& mapping : ReadMappings(pid)) {
    if (!mapping.writable || mapping.start == kClockPageAddress) continue;
    if (mapping.end - mapping.start >= kMinShadowMappingBytes) continue;
    constexpr uint64_t kWindowBytes = 1 << 28;
    for (Mapping window = mapping; window.start < mapping.end;
         window.start = NextUsedPage(pagemap.get(), window.end, mapping.end)) {
      window.end = std::min(mapping.end, window.start + kWindowBytes);
      digest += DigestOfMapping(pid, pagemap, window);
    }
  }
  return digest;
}

}  // namespace gyre
