
#include <doctest/doctest.h>

#include "sim/host/tracee/processors.h"

namespace gyre::processors_test {
namespace {

TEST_CASE("sets of processors read as the kernel writes them") {
  struct Row {
    uint32_t count;
    uint64_t set;
    const char* list;
    const char* mask;
  };
  constexpr Row kRows[] = {
      {1, 0b1, "0", "1"},
      {2, 0b11, "0-1", "3"},
      {2, 0b10, "1", "2"},
      {8, 0b1011, "0-1,3", "0b"},
      {32, 0x80000000, "31", "80000000"},
      {33, 0x100000001, "0,32", "1,00000001"},
      {64, 0xfffffffffffffff0, "4-63", "ffffffff,fffffff0"},
  };
  for (const Row& row : kRows) {
    CAPTURE(row.list);
    CHECK(ProcessorList(row.set) == row.list);
    CHECK(ProcessorMask(row.set, row.count) == row.mask);
  }
  CHECK(AllProcessors(1) == 1);
  CHECK(AllProcessors(3) == 0b111);
  CHECK(AllProcessors(64) == ~uint64_t{0});
  CHECK(FirstProcessor(0b1100) == 2);
}

}  // namespace
}  // namespace gyre::processors_test
