// Patches a copy of this process's own vDSO and calls its functions.

#include <doctest/doctest.h>
#include <elf.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>

#include <algorithm>
#include <cstring>
#include <string>

#include "sim/host/arch/call_desk.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/code/vdso.h"
#include "sim/host/tracee/elf_image.h"

namespace gyre::vdso_test {
namespace {

constexpr int64_t kTick = 997;
constexpr int64_t kRealtime = 1'893'456'000'000'000'000;
constexpr int64_t kMonotonic = 1'000'000'000'000;

struct Page {
  int64_t now = 5, tick = kTick, limit = INT64_MAX, realtime = kRealtime, monotonic = kMonotonic, reads = 0,
          processor = 3, spread = 0, work_left = 1, served = kPageClocks;
};

// The vDSO of this process: the table of sections is its end.
absl::Span<const uint8_t> Original() {
  const auto* image = reinterpret_cast<const uint8_t*>(getauxval(AT_SYSINFO_EHDR));
  const auto* header = reinterpret_cast<const Elf64_Ehdr*>(image);
  return {image, header->e_shoff + size_t{header->e_shnum} * header->e_shentsize};
}

class PatchedVdso {
 public:
  PatchedVdso() : original_(Original()) {
    // A mapping of its own, within 2^47 but beyond 2^32, as a node has it.
    page_ = static_cast<Page*>(mmap(reinterpret_cast<void*>(kClockPageAddress), 4096, PROT_READ | PROT_WRITE,
                                    MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
    code_ = static_cast<uint8_t*>(
        mmap(nullptr, original_.size(), PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
    *page_ = Page();
    std::memcpy(code_, original_.data(), original_.size());
    auto patches = PatchVdso({code_, original_.size()}, reinterpret_cast<uint64_t>(page_));
    REQUIRE_MESSAGE(patches.ok(), patches.status());
    for (const VdsoPatch& patch : *patches) std::memcpy(code_ + patch.offset, patch.bytes.data(), patch.bytes.size());
    __builtin___clear_cache(reinterpret_cast<char*>(code_), reinterpret_cast<char*>(code_ + original_.size()));
  }
  ~PatchedVdso() {
    munmap(page_, 4096);
    munmap(code_, original_.size());
  }

  Page& page() { return *page_; }

  // By its name without the prefix, which is the architecture's.
  template <typename F>
  F* Function(std::string_view name) {
    uint64_t address = 0;
    ElfImage::Parse({code_, original_.size()})->VisitSymbols(SHT_DYNSYM, [&](const ElfImage::Symbol& symbol) {
      if (symbol.name.starts_with("__") && symbol.name.ends_with(name)) address = symbol.address;
    });
    return address == 0 ? nullptr : reinterpret_cast<F*>(code_ + address);
  }

 private:
  const absl::Span<const uint8_t> original_;
  Page* page_;
  uint8_t* code_;
};

TEST_CASE("each clock shows its base plus the node's time, and ticks") {
  PatchedVdso vdso;
  auto* clock_gettime = vdso.Function<int(clockid_t, timespec*)>("_clock_gettime");
  REQUIRE(bool{clock_gettime != nullptr});
  struct Row {
    clockid_t clock;
    int64_t base;
  };
  constexpr Row kRows[] = {
      {CLOCK_BOOTTIME, kMonotonic},         {CLOCK_MONOTONIC, kMonotonic},    {CLOCK_MONOTONIC_COARSE, kMonotonic},
      {CLOCK_MONOTONIC_RAW, kMonotonic},    {CLOCK_REALTIME, kRealtime},      {CLOCK_REALTIME_COARSE, kRealtime},
      {CLOCK_TAI, kRealtime},
  };
  int64_t now = vdso.page().now;
  int64_t reads = 0;
  for (const Row& row : kRows) {
    CAPTURE(row.clock);
    for (int64_t step : {int64_t{0}, int64_t{999'999'000}, int64_t{123'456'789'012}}) {
      now = vdso.page().now += step;
      timespec time{};
      CHECK(clock_gettime(row.clock, &time) == 0);
      now += kTick;
      CHECK(time.tv_sec * 1'000'000'000 + time.tv_nsec == row.base + now);
      CHECK(time.tv_nsec < 1'000'000'000);
      CHECK(vdso.page().now == now);
      CHECK(vdso.page().reads == ++reads);
    }
  }
}

TEST_CASE("what a read adds is spread, as the host has it") {
  PatchedVdso vdso;
  auto* clock_gettime = vdso.Function<int(clockid_t, timespec*)>("_clock_gettime");
  vdso.page().spread = kReadSpread;
  ClockPage expected;
  expected.tick = kTick;
  expected.now = vdso.page().now = 123'456'789'012'345;
  int64_t least = INT64_MAX, most = 0;
  for (int i = 0; i < 1000; ++i) {
    const int64_t cost = expected.ReadCost();
    least = std::min(least, cost);
    most = std::max(most, cost);
    expected.now += cost;
    timespec time{};
    CHECK(clock_gettime(CLOCK_MONOTONIC, &time) == 0);
    REQUIRE(vdso.page().now == expected.now);
  }
  CHECK(least < kTick + 20);
  CHECK(most > kTick + kReadSpread - 20);
  CHECK(most <= kTick + kReadSpread);
}

TEST_CASE("other clocks and reads at the limit are system calls and change nothing") {
  PatchedVdso vdso;
  auto* clock_gettime = vdso.Function<int(clockid_t, timespec*)>("_clock_gettime");
  timespec time{}, real{};
  for (clockid_t clock : {CLOCK_PROCESS_CPUTIME_ID, CLOCK_THREAD_CPUTIME_ID}) {
    CHECK(clock_gettime(clock, &time) == 0);
    CHECK(time.tv_sec < kRealtime / 1'000'000'000);
  }
  CHECK(clock_gettime(99, &time) == -EINVAL);
  CHECK(clock_gettime(-1, &time) == -EINVAL);
  vdso.page().limit = vdso.page().now + kTick;
  CHECK(clock_gettime(CLOCK_REALTIME, &time) == 0);
  ::clock_gettime(CLOCK_REALTIME, &real);
  CHECK(real.tv_sec - time.tv_sec <= 1);
  CHECK(vdso.page().reads == 0);
  CHECK(vdso.page().now == Page().now);
  vdso.page().limit += 1;
  vdso.page().served = kPageClocks & ~kCoarseClocks;
  CHECK(clock_gettime(CLOCK_REALTIME_COARSE, &time) == 0);
  CHECK(vdso.page().reads == 0);
  CHECK(clock_gettime(CLOCK_REALTIME, &time) == 0);
  CHECK(vdso.page().reads == 1);
}

TEST_CASE("gettimeofday") {
  PatchedVdso vdso;
  auto* gettimeofday = vdso.Function<int(timeval*, struct timezone*)>("_gettimeofday");
  REQUIRE(bool{gettimeofday != nullptr});
  vdso.page().now = 7'654'321'999;
  timeval value{};
  struct timezone zone {
    9, 9
  };
  CHECK(gettimeofday(&value, &zone) == 0);
  CHECK(value.tv_sec == kRealtime / 1'000'000'000 + 7);
  CHECK(value.tv_usec == 654'322);
  CHECK(zone.tz_minuteswest == 0);
  CHECK(zone.tz_dsttime == 0);
  CHECK(gettimeofday(nullptr, nullptr) == 0);
  CHECK(vdso.page().now == 7'654'321'999 + 2 * kTick);
  CHECK(vdso.page().reads == 2);
}

TEST_CASE("time, where the architecture has it") {
  PatchedVdso vdso;
  auto* time = vdso.Function<time_t(time_t*)>("_time");
  if (time == nullptr) {
    MESSAGE("SKIPPED: this vDSO has no function time");
    return;
  }
  vdso.page().now = 7'654'321'999;
  time_t stored = 0;
  CHECK(time(&stored) == kRealtime / 1'000'000'000 + 7);
  CHECK(stored == kRealtime / 1'000'000'000 + 7);
  CHECK(time(nullptr) == stored);
  CHECK(vdso.page().now == 7'654'321'999 + 2 * kTick);
  CHECK(vdso.page().reads == 2);
  vdso.page().limit = 0;
  CHECK(time(nullptr) - ::time(nullptr) <= 1);
  CHECK(vdso.page().reads == 2);
}

TEST_CASE("the processor is the page's, random bytes come from the system") {
  PatchedVdso vdso;
  if (auto* getcpu = vdso.Function<int(unsigned*, unsigned*, void*)>("_getcpu")) {
    unsigned cpu = 9, node = 9;
    CHECK(getcpu(&cpu, &node, nullptr) == 0);
    CHECK(cpu == 3);
    CHECK(node == 0);
  }
  if (auto* getrandom = vdso.Function<ssize_t(void*, size_t, unsigned, void*, size_t)>("_getrandom")) {
    uint64_t words[2] = {0, 0};
    CHECK(getrandom(words, sizeof words, 0, nullptr, 0) == sizeof words);
    CHECK(words[0] != words[1]);
    CHECK(getrandom(nullptr, 0, 0, words, ~size_t{0}) == -ENOSYS);
  }
  if (auto* getres = vdso.Function<int(clockid_t, timespec*)>("_clock_getres")) {
    timespec resolution{};
    CHECK(getres(CLOCK_MONOTONIC, &resolution) == 0);
    CHECK(resolution.tv_sec == 0);
  }
  CHECK(vdso.page().reads == 0);
}

TEST_CASE("an image of no known form is refused") {
  const std::string bytes(8192, 'x');
  CHECK(!PatchVdso({reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size()}, 0x1000).ok());
}

}  // namespace
}  // namespace gyre::vdso_test
