// test_outputs/ has what the real frameworks printed for small failing tests.
#include "sim/test_output/test_failure.h"

#include <cstdlib>
#include <string>

#include "doctest/doctest.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre {
namespace {

struct FrameworkRow {
  const char* file;
  const char* test;
  const char* assertion;
  const char* signature;
};

constexpr FrameworkRow kFrameworkRows[] = {
    {"cargo", "keeps_stock", "assertion `left == right` failed: stock is wrong (left: 3, right: 4)",
     "assertion `left == right` failed: stock is wrong"},
    {"go", "TestStock/after_restart", "stock is 3, want 4", "stock is #, want #"},
    {"go-panic", "TestPanic", "panic: assignment to entry in nil map", "panic: assignment to entry in nil map"},
    {"go-v", "TestStock/after_restart", "stock is 3, want 4", "stock is #, want #"},
    {"jest", "shop › keeps stock", "expect(stock).toBe(4); (Expected: 4 Received: 3)", "expect(stock).toBe(4);"},
    {"junit4", "keepsStock(ShopTest)", "java.lang.AssertionError: stock expected:<4> but was:<3>",
     "java.lang.AssertionError: stock expected:# but was:#"},
    {"junit5", "SeatTest:soldOnce()", "org.opentest4j.AssertionFailedError: buyers ==> expected: <1> but was: <2>",
     "org.#.AssertionFailedError: buyers ==> expected: # but was: #"},
    {"minitest", "ShopTest#test_stock", "Expected: 4 Actual: 3", "Expected: # Actual: #"},
    {"mocha", "shop keeps stock", "AssertionError [ERR_ASSERTION]: Expected values to be strictly equal: 3 !== 4",
     "AssertionError [ERR_ASSERTION]: Expected values to be strictly equal: # !== #"},
    {"node-spec", "keeps stock", "AssertionError [ERR_ASSERTION]: Expected values to be strictly equal: 3 !== 4",
     "AssertionError [ERR_ASSERTION]: Expected values to be strictly equal: # !== #"},
    {"node-tap", "keeps stock", "Expected values to be strictly equal: 3 !== 4",
     "Expected values to be strictly equal: # !== #"},
    {"pytest", "test_orders_are_kept", "assert stock() == 4 (3 == 4)", "assert stock() == 4"},
    {"pytest-chain", "test_connects", "ConnectionRefusedError: [Errno 111] Connection refused",
     "ConnectionRefusedError: [Errno #] Connection refused"},
    {"pytest-no", "test_shop.py::TestSeats::test_sold_once", "seat 3 was s...", "seat # was s..."},
    {"pytest-short", "TestSeats.test_sold_once", "seat 3 was sold twice", "seat # was sold twice"},
    {"unittest", "test_shop.Shop.test_stock", "self.assertEqual([stock(), 1], [4, 1]) (Lists differ: [3, 1] != [4, 1])",
     "self.assertEqual([stock(), 1], [4, 1])"},
};

std::string OutputOfFramework(const FrameworkRow& row) {
  const char* const source = std::getenv("GYRE_SOURCE");
  REQUIRE(source != nullptr);
  const absl::StatusOr<std::string> output = ReadFile(Concat(source, "/tests/sim/test_outputs/", row.file, ".txt"));
  REQUIRE(output.ok());
  return *output;
}

TEST_CASE("the first failed test and its assertion are found in each framework's output") {
  for (const FrameworkRow& row : kFrameworkRows) {
    CAPTURE(std::string(row.file));
    const TestFailure failure = FindTestFailure(OutputOfFramework(row));
    CHECK(failure.test == row.test);
    CHECK(failure.assertion == row.assertion);
    CHECK(failure.signature == row.signature);
  }
}

TEST_CASE("output that is cut off anywhere gives a failure of one line") {
  for (const FrameworkRow& row : kFrameworkRows) {
    const std::string output = OutputOfFramework(row);
    for (size_t cut = 0; cut < output.size(); cut += 11) {
      for (const std::string& part : {output.substr(0, cut), output.substr(cut)}) {
        const TestFailure failure = FindTestFailure(part);
        CHECK((failure.test + failure.assertion).find('\n') == std::string::npos);
      }
    }
  }
}

TEST_CASE("a plain script's failure is its last line that is not a summary") {
  struct Row {
    const char* output;
    const char* assertion;
    const char* signature;
  };
  const Row rows[] = {
      {"starting\norder-13 is lost\nFAIL\n", "order-13 is lost", "order-# is lost"},
      {"missing: [3, 17, a8f3]\n2 tests failed, 1 passed in 0.3s\nmake: *** [Makefile:2: test] Error 1\n",
       "missing: [3, 17, a8f3]", "missing: [#]"},
      {"expected 'ann', got 'bob'\n", "expected 'ann', got 'bob'", "expected #, got #"},
      {"Traceback (most recent call last):\n  File \"t.py\", line 3, in <module>\n    assert a < b\nAssertionError\n",
       "assert a < b", "assert a < b"},
      {"Traceback (most recent call last):\n  File \"t.py\", line 3, in <module>\n    assert ok, why\n"
       "AssertionError: no response\n",
       "no response", "no response"},
      {"FAILED (failures=1)\n", "", ""},
      {"", "", ""},
  };
  for (const Row& row : rows) {
    CAPTURE(std::string(row.output));
    CHECK(FindTestFailure(row.output) == TestFailure{"", row.assertion, row.signature});
  }
}

}  // namespace
}  // namespace gyre
