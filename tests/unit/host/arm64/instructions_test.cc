// Instructions that read the machine are found by their value, and a mark says what it stands for.

#include <doctest/doctest.h>

#include <cstring>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/host/arch/instructions.h"
#include "sim/host/code/trap_site_files.h"

namespace gyre::instructions_test {
namespace {

std::vector<uint8_t> Bytes(const std::vector<uint32_t>& words) {
  std::vector<uint8_t> bytes(words.size() * sizeof(uint32_t));
  std::memcpy(bytes.data(), words.data(), bytes.size());
  return bytes;
}

std::string Show(const std::vector<TrapSite>& sites) {
  std::vector<std::string> words;
  for (const TrapSite& site : sites) {
    words.push_back(absl::StrCat(site.offset, " ", NameOf(site.kind), " x", int{site.reg}));
  }
  return absl::StrJoin(words, ", ");
}

constexpr uint32_t kNop = 0xd503201f;

TEST_CASE("instructions and what only looks like them") {
  struct Row {
    const char* what;
    std::vector<uint32_t> code;
    const char* found;
  };
  const Row rows[] = {
      {"mrs x0, cntvct_el0", {0xd53be040}, "0 CNTVCT_EL0 x0"},
      {"mrs x29, cntvct_el0", {kNop, 0xd53be05d}, "4 CNTVCT_EL0 x29"},
      {"mrs x1, cntvctss_el0", {0xd53be0c1}, "0 CNTVCT_EL0 x1"},
      {"mrs x2, cntfrq_el0", {0xd53be002}, "0 CNTFRQ_EL0 x2"},
      {"mrs x3, rndr; mrs xzr, rndrrs", {0xd53b2403, 0xd53b243f}, "0 RNDR x3, 4 RNDRRS x31"},
      {"msr cntvct_el0, x0", {0xd51be040}, ""},
      {"mrs x0, tpidr_el0", {0xd53bd040}, ""},
      {"mrs x0, ctr_el0", {0xd53b0020}, ""},
  };
  for (const Row& row : rows) {
    CAPTURE(row.what);
    CHECK(Show(FindTrapSites(Bytes(row.code), nullptr)) == row.found);
  }
}

TEST_CASE("only words are looked at") {
  std::vector<uint8_t> bytes = Bytes({kNop, 0xd53be040, kNop});
  bytes.insert(bytes.begin(), 2, 0);
  CHECK(FindTrapSites(bytes, nullptr).empty());
}

TEST_CASE("in memory, each piece has its own") {
  const std::vector<uint8_t> bytes = Bytes({kNop, 0xd53be040, kNop, 0xd53b2401});
  CHECK(Show(FindTrapSitesInMemory({bytes, 0, 4})).empty());
  CHECK(Show(FindTrapSitesInMemory({bytes, 4, 4})) == "4 CNTVCT_EL0 x0");
  CHECK(Show(FindTrapSitesInMemory({bytes, 8, 8})) == "12 RNDR x1");
}

TEST_CASE("a mark says what it stands for") {
  for (const uint32_t word : {0xd53be040u, 0xd53be05fu, 0xd53be000u, 0xd53b2407u, 0xd53b243eu}) {
    CAPTURE(word);
    const std::vector<TrapSite> sites = FindTrapSites(Bytes({word}), nullptr);
    REQUIRE(sites.size() == 1);
    const std::vector<uint8_t> mark = MarkFor(sites[0]);
    REQUIRE(mark.size() == 4);
    CHECK(mark[2] == 0);  // UDF: the upper half is zero
    CHECK(mark[3] == 0);
    CHECK(ReadMark(mark) == sites[0]);
  }
  for (const uint32_t word : {0u, 1u, 0xffffu, kNop, 0xd53be040u}) CHECK(!ReadMark(Bytes({word})).has_value());
  CHECK(!ReadMark({}).has_value());
}

TEST_CASE("what they do") {
  struct Row {
    uint32_t word;
    uint64_t expected;
  };
  for (const Row& row : {Row{0xd53be045, 77}, Row{0xd53be005, 1'000'000'000}, Row{0xd53b2405, 77}}) {
    CAPTURE(row.word);
    Registers regs;
    regs.Change().pc = 0x1000;
    regs.Change().pstate = 0x40000000;
    Emulate(FindTrapSites(Bytes({row.word}), nullptr)[0], 77, 0, &regs);
    CHECK(regs.machine().regs[5] == row.expected);
    CHECK(regs.instruction() == 0x1004);
  }
}

[[gnu::noinline, gnu::used]] uint64_t ReadBoth() {
  uint64_t counter, random;
  __asm__ volatile("mrs %0, cntvct_el0" : "=r"(counter));
  __asm__ volatile("mrs %0, s3_3_c2_c4_0" : "=r"(random) : : "cc");
  return counter + random;
}

TEST_CASE("this program's own instructions") {
  const auto sites = FindTrapSitesInFile("/proc/self/exe", 0, UINT64_MAX);
  REQUIRE(sites.ok());
  int counters = 0, numbers = 0;
  for (const TrapSite& site : *sites) {
    counters += site.kind == TrappedKind::kCounter;
    numbers += site.kind == TrappedKind::kRandom;
  }
  CHECK(counters >= 2);  // with that of ReadCounter
  CHECK(numbers >= 1);
}

}  // namespace
}  // namespace gyre::instructions_test
