// The main function of all unit tests. A case with `* doctest::test_suite("long")` belongs to that part of tools/check,
// like a Python case with tiers.part.
#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string>

namespace {

bool IsSelected(const std::string& part) {
  const char* parts = std::getenv("GYRE_PARTS");
  return (" " + std::string(parts != nullptr ? parts : "long") + " ").find(" " + part + " ") != std::string::npos;
}

// Prints the CPU time of the slower cases for tests/hygiene/tiers/costs.py, and the cases that did not check anything
// for tests/hygiene/skips/count.py.
class CaseReporter : public doctest::IReporter {
 public:
  explicit CaseReporter(const doctest::ContextOptions& /*options*/) {}

  void test_case_start(const doctest::TestCaseData& test) override {
    test_ = &test;
    start_ = std::clock();
    has_message_ = false;
  }
  void test_case_end(const doctest::CurrentTestCaseStats& stats) override {
    const double seconds = static_cast<double>(std::clock() - start_) / CLOCKS_PER_SEC;
    const char* part = *test_->m_test_suite != '\0' ? test_->m_test_suite : "-";
    if (seconds >= 0.1) std::fprintf(stderr, "cpu: %.2f %s %s\n", seconds, part, test_->m_name);
    if (stats.numAssertsCurrentTest == 0 && !has_message_)
      std::fprintf(stderr, "SKIPPED: this case asserts nothing: %s\n", test_->m_name);
  }
  void log_message(const doctest::MessageData& /*data*/) override { has_message_ = true; }
  void test_case_skipped(const doctest::TestCaseData& test) override {
    if (*test.m_test_suite != '\0' && !IsSelected(test.m_test_suite))
      std::fprintf(stderr, "SKIPPED: only in the part %s\n", test.m_test_suite);
  }

  void report_query(const doctest::QueryData& /*data*/) override {}
  void test_run_start() override {}
  void test_run_end(const doctest::TestRunStats& /*stats*/) override {}
  void test_case_reenter(const doctest::TestCaseData& /*test*/) override {}
  void test_case_exception(const doctest::TestCaseException& /*exception*/) override {}
  void subcase_start(const doctest::SubcaseSignature& /*subcase*/) override {}
  void subcase_end() override {}
  void log_assert(const doctest::AssertData& /*data*/) override {}

 private:
  const doctest::TestCaseData* test_ = nullptr;
  std::clock_t start_ = 0;
  bool has_message_ = false;  // A case that skips itself gives the reason in a MESSAGE.
};

REGISTER_LISTENER("case-reporter", 0, CaseReporter);

}  // namespace

int main(int argc, char** argv) {
  doctest::Context context(argc, argv);
  for (const char* part : {"long", "wide"}) {
    if (!IsSelected(part)) context.addFilter("test-suite-exclude", part);
  }
  return context.run();
}
