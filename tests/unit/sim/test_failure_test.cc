// test_outputs/ has what the real frameworks printed for small failing tests.
#include "sim/test_output/test_failure.h"

#include <cstdlib>
#include <string>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "doctest/doctest.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/test_output/runner_commands.h"
#include "sim/test_output/single_test.h"
#include "sim/test_output/test_list.h"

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
    {"go-json", "TestKnown/a_b", "got 1, want 2", "got #, want #"},
    {"go-log", "TestKnown/a_b", "got 1, want 2", "got #, want #"},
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
    {"rspec", "shop known", "it(\"known\") { expect(1).to eq(2) } (expected: 2 got: 1)",
     "it(\"known\") { expect(1).to eq(2) }"},
    {"surefire", "shop.ShopTest.known", "org.opentest4j.AssertionFailedError: Expecting value to be true but was false",
     "org.#.AssertionFailedError: Expecting value to be true but was false"},
    {"vitest", "a.test.js > shop > known", "AssertionError: expected 1 to be 2 // Object.is equality",
     "AssertionError: expected # to be # // Object.is equality"},
    {"unittest", "test_shop.Shop.test_stock", "self.assertEqual([stock(), 1], [4, 1]) (Lists differ: [3, 1] != [4, 1])",
     "self.assertEqual([stock(), 1], [4, 1])"},
};

std::string SavedOutput(std::string_view file) {
  const char* const source = std::getenv("GYRE_SOURCE");
  REQUIRE(source != nullptr);
  const absl::StatusOr<std::string> output = ReadFile(Concat(source, "/tests/unit/sim/test_outputs/", file));
  REQUIRE(output.ok());
  return *output;
}

std::string OutputOfFramework(const FrameworkRow& row) { return SavedOutput(Concat(row.file, ".txt")); }

// "a; b", followed by "; ..." if there may be more failures.
std::string ListedFailures(const TestResults& results) {
  std::string names;
  for (const TestFailure& failure : results.failures) names += Concat(names.empty() ? "" : "; ", failure.test);
  return results.is_complete() ? names : names + "; ...";
}

TEST_CASE("a list of failures is complete only if the runner ended normally and counted as many") {
  const char* const pytest = "test_known; test_param[a - b]; test_param[c d]; TestCart.test_total";
  const std::pair<std::string, std::string> rows[] = {
      {"catch2", "known; total"},
      {"ctest", "Shop.known; smoke"},
      {"go-hang", "TestKnown/a_b; TestHang; ..."},
      {"go-json", "TestKnown/a_b"},
      {"go-json-worker", "TestKnown/a_b; TestWorker; ..."},
      {"go-package", "TestKnown/a_b"},
      {"go-package-worker", "TestKnown/a_b; TestWorker; ..."},
      {"go-worker", "TestKnown/a_b; TestWorker; ..."},
      {"gtest", "Shop.Known; Shop.Total"},
      {"gtest-abort", "Shop.Known; Shop.Crash; ..."},
      {"jest-two", "shop › known; total"},
      {"minitest-two", "Shop#test_known; Shop#test_total"},
      {"mocha-two", "shop known; shop total (cart)"},
      {"node-spec-two", "known; total"},
      {"node-tap-two", "known; total"},
      {"pytest-color", pytest},
      {"pytest-rs", pytest},
      {"pytest-x", "test_known; ..."},
      {"rspec", "shop known; shop total"},
      {"surefire", "shop.ShopTest.known; shop.ShopTest.total(int, long)[2]; ..."},
      {"unittest-class", "test_unit.Cart.setUpClass; test_unit.Shop.test_known"},
      {"vitest", "a.test.js > shop > known; a.test.js > total"},
      {"vitest-project", "|shop| a.test.js > shop > known"},
  };
  for (const auto& row : rows) {
    CAPTURE(row.first);
    const std::string output = SavedOutput(row.first + ".txt");
    CHECK(ListedFailures(ReadTestResults(output)) == row.second);
  }
}

TEST_CASE("a JUnit report replaces output that names no test, unless the report is cut off") {
  const std::string report = SavedOutput("pytest.xml");
  CHECK(ListedFailures(ReadTestResults("BUILD FAILED\n", {report})) ==
        "test_shop.test_known; test_shop.test_param[a - b]; test_shop.test_param[c d]; test_shop.TestCart.test_total");
  CHECK(FindTestFailure("", {report}).assertion == "assert 1 == 2");
  CHECK_FALSE(ReadTestResults("", {report.substr(0, report.size() / 2)}).is_complete());
}

TEST_CASE("the failed assertions of a TAP subtest count as that test") {
  const std::string output =
      "# Subtest: flush\n    not ok 1 - should be equal\n    not ok 2 - is open\n    1..2\n"
      "not ok 1 - flush # time=14.8ms\n1..1\n";
  CHECK(ListedFailures(ReadTestResults(output)) == "flush");
  CHECK(FindTestFailure(output).assertion == "should be equal");
}

TEST_CASE("an error of a JUnit report is a failure") {
  const std::string report =
      R"(<testsuite errors="1"><testcase name="setup"><error message="no db"/></testcase></testsuite>)";
  CHECK(ListedFailures(ReadTestResults("", {report})) == "setup");
}

TEST_CASE("only the runner itself, with a count or with known options, proves that the whole suite ran") {
  struct Row {
    const char* file;
    const char* command;
    bool is_proven;
  };
  const Row rows[] = {
      {"pytest-short", "/usr/bin/python3 -B -m pytest -q", true},
      {"pytest-short", "make test", false},
      {"unittest", "python3 -m unittest discover -v", true},
      {"unittest", "python3 -m unittest --some-day", false},
      {"unittest", "python3 test_shop.py", false},
      {"unittest-class", "python3 -m unittest", false},
      {"go-package", "go test -race -count=1 ./...", true},
      {"go-package", "go test -failfast ./...", false},
      {"cargo", "cargo test", false},
      {"cargo", "cargo test --no-fail-fast", true},
      {"jest-two", "npx jest", true},
      {"jest-two", "npm test", false},
      {"vitest", "npx vitest run", true},
      {"mocha-two", "mocha", false},
      {"node-tap-two", "node --test", true},
      {"node-spec-two", "node --test", true},
      {"junit5", "junit-platform-console --scan-classpath", true},
      {"surefire", "mvn test", false},
      {"catch2", "./not-a-test-binary", false},
  };
  for (const Row& row : rows) {
    CAPTURE(std::string(row.command));
    const auto has_nothing = [](std::string_view) { return false; };
    const TestCommand command = {absl::StrSplit(row.command, ' '), {}, has_nothing};
    CHECK(MissingProofOf(ReadTestResults(SavedOutput(Concat(row.file, ".txt"))), command).empty() == row.is_proven);
  }
}

TEST_CASE("a command selects only the failed test, or is not built") {
  struct Row {
    const char* file;
    const char* command;
    const char* single;  // of the first failed test
    const char* npm_script = nullptr;
  };
  const Row rows[] = {
      {"cargo", "cargo test --lib", "cargo test --lib -- --exact keeps_stock"},
      {"cargo", "cargo test -- --nocapture", "cargo test -- --nocapture --exact keeps_stock"},
      {"ctest", "ctest -R u --test-dir b", "ctest --test-dir b -R ^unit$"},
      {"ctest", "ctest --rerun-failed", ""},
      {"go", "go test -run=Test ./...", "go test ./... -run ^TestStock$/^after_restart$"},
      {"go", "go test . -args -x", ""},
      {"go", "./shop.test -test.run Test -test.v", "./shop.test -test.run ^TestStock$/^after_restart$ -test.v"},
      {"go", "./run-tests.sh", ""},
      {"gtest", "./unit --gtest_filter=Shop.*", "./unit --gtest_filter=Shop.Known"},
      {"jest-two", "npx jest -t shop", "npx jest -t ^shop known$"},
      {"jest-two", "npm test", "npm test -- -t ^shop known$", "NODE_ENV=test jest --ci"},
      {"jest-two", "npm test", "", "jest && eslint ."},
      {"mocha-two", "mocha -g shop test", "mocha test --grep ^shop known$"},
      {"node-spec", "node --test n.js", "node --test --test-name-pattern=^(keeps stock|shop)$ n.js"},
      {"node-tap", "node --test n.js", "node --test --test-name-pattern=^(keeps stock)$ n.js"},
      {"node-tap", "npm test", "", "node --test n.js"},
      {"pytest", "python3 -m pytest -q a b -k c", "python3 -m pytest -q -k c test_shop.py::test_orders_are_kept"},
      {"pytest", "pytest --unknown tests", ""},
      {"pytest", "sh -c pytest", ""},
      {"surefire", "mvn -o test", "mvn -o test -Dtest=shop.ShopTest#known -Dsurefire.failIfNoSpecifiedTests=false"},
      {"surefire", "mvn verify", ""},
      {"unittest-class", "python3 -m unittest", ""},
      {"vitest", "vitest run", "vitest run -t ^ ?shop (> )?known$ a.test.js"},
      {"vitest", "vitest run src", "vitest run src -t ^ ?shop (> )?known$"},
  };
  const auto read = [](const std::string& path) {
    return Concat(path.ends_with(".sh") ? "#!" : "\177ELF", " test.failfast GTEST_SHARD_INDEX");
  };
  for (const Row& row : rows) {
    CAPTURE(std::string(row.command));
    const std::string echo = row.npm_script == nullptr ? "" : Concat("> shop@1.0.0 test\n> ", row.npm_script, "\n\n");
    const std::string output = echo + SavedOutput(Concat(row.file, ".txt"));
    const TestFailure failure = FindTestFailure(output);
    const std::string& test = failure.id.empty() ? failure.test : failure.id;
    CHECK(absl::StrJoin(CommandOfSingleTest(absl::StrSplit(row.command, ' '), output, test, read), " ") == row.single);
  }
}

TEST_CASE("a summary without a test that ran is detected") {
  for (const char* output :
       {"Ran 0 tests in 0.000s\n\nOK", "Ran 2 tests in 0.1s\n\nOK (skipped=2)", "[  PASSED  ] 0 tests.",
        "  0 passing (1ms)", "testing: warning: no tests to run\nPASS\nok  \tshop\t0.1s [no tests to run]",
        "?   \tshop\t[no test files]", "=== 3 skipped in 0.01s ===", "Tests:       2 skipped, 2 total", "# pass 0",
        "No tests were found!!!", "s\nRan 0 tests in 0.1s\n\nOK (skipped=1)", "2 examples, 0 failures, 2 pending",
        "--- SKIP: TestA (0.00s)\nPASS"}) {
    CHECK_MESSAGE(ReportsNoTests(output), output);
  }
  for (const char* output :
       {"", "s.\nRan 1 test in 0.1s\n\nOK (skipped=1)", "Ran migrations in 3s", "3 files skipped in a row",
        "Ran 2 tests in 0.1s\n\nOK (skipped=1)", "?   \tcmd\t[no test files]\nok  \tshop\t0.1s",
        "1 passed, 3 skipped in 0.01s", "test result: ok. 1 passed; 0 failed\ntest result: ok. 0 passed; 0 failed"}) {
    CHECK_MESSAGE(!ReportsNoTests(output), output);
  }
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

TEST_CASE("the failure of a test is its first error") {
  const auto traceback = [](std::string_view kind, std::string_view function, std::string_view error) {
    return Concat("==========\n", kind, ": test_renew (t.Lease.test_renew)\nTraceback (most recent call last):\n",
                  "  File \"t.py\", line 3, in ", function, "\n    check()\n", error, "\n");
  };
  const std::string own = traceback("FAIL", "test_renew", "AssertionError: lost");
  const std::string go = "--- FAIL: TestRenew (0.00s)\n    a_test.go:2: retrying after an error: unexpected EOF\n";
  const std::pair<std::string, std::string> rows[] = {
      {"=== ERRORS ===\n___ ERROR at teardown of test_renew ___\nE   OSError: left\n"
       "=== FAILURES ===\n___ test_renew ___\nE   AssertionError: lost\n",
       "lost"},
      {"=== ERRORS ===\n___ ERROR at teardown of test_renew ___\nE   OSError: left\n", "OSError: left"},
      {traceback("ERROR", "tearDown", "OSError: left") + own, "lost"},
      {traceback("ERROR", "remove_lease", "OSError: left") + own, "lost"},
      {traceback("ERROR", "test_renew", "OSError: lost") + traceback("FAIL", "tearDown", "AssertionError: left"),
       "OSError: lost"},
      {go + "    a_test.go:3: got 1, want 2\n    a_test.go:9: failed to close\nFAIL\n", "got 1, want 2"},
      {go + "    a_test.go:3: \n        Error:  lost\n    a_test.go:9: \n        Error:  left\nFAIL\n", "lost"},
      {go + "    a_test.go:3: got nil, want a lease\npanic: nil map [recovered]\n\ngoroutine 4 [running]:\n",
       "got nil, want a lease"},
      {go + "    a_test.go:3: timed out\nFAIL\n", "timed out"},
  };
  for (const auto& row : rows) {
    CAPTURE(row.first);
    CHECK(FindTestFailure(row.first).assertion == row.second);
  }
}

TEST_CASE("failures that a runner tolerates") {
  const std::string two_tests =
      R"(<testsuite><testcase classname="t" name="a"/><testcase classname="t" name="b"/></testsuite>)";
  const struct {
    std::string output, report;
    std::vector<std::string> tolerated;
  } rows[] = {
      {"t.py ..   [100%]\n2 passed in 0.1s\n", two_tests, {}},
      {"t.py .R.   [100%]\n2 passed, 1 rerun in 0.1s\n", two_tests, {"t.b"}},
      {"t.py::a RERUN   [ 50%]\n2 passed, 1 rerun in 0.1s\n", two_tests, {"t.py::a"}},
      {"2 passed, 1 rerun in 0.1s\n", two_tests, {""}},
      {"", R"(<testcase name="a"><skipped type="pytest.xfail"/></testcase>)", {"a"}},
      {"", R"(<testcase name="a"><flakyFailure/></testcase>)", {"a"}},
      {"", R"({"fullName": "a", "status": "passed", "invocations": 2})", {"a"}},
      {"", R"({"fullName": "a", "status": "passed", "invocations": 1, "failing": false})", {}},
  };
  for (const auto& row : rows) {
    CAPTURE(row.output + row.report);
    CHECK(ListTests(row.output, {row.report}).tolerated == row.tolerated);
  }
}

}  // namespace
}  // namespace gyre
