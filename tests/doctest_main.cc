// The main function of all unit tests. A case with `* doctest::test_suite("long")` belongs to that part of tools/check,
// like a Python case with tiers.part.
#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string>

namespace {

// Prints the CPU time of the slower cases for tests/tiers/costs.py.
class CaseTimer : public doctest::IReporter {
 public:
  explicit CaseTimer(const doctest::ContextOptions& /*options*/) {}

  void test_case_start(const doctest::TestCaseData& test) override {
    test_ = &test;
    start_ = std::clock();
  }
  void test_case_end(const doctest::CurrentTestCaseStats& /*stats*/) override {
    const double seconds = static_cast<double>(std::clock() - start_) / CLOCKS_PER_SEC;
    const char* part = *test_->m_test_suite != '\0' ? test_->m_test_suite : "-";
    if (seconds >= 0.1) std::fprintf(stderr, "cpu: %.2f %s %s\n", seconds, part, test_->m_name);
  }

  void report_query(const doctest::QueryData& /*data*/) override {}
  void test_run_start() override {}
  void test_run_end(const doctest::TestRunStats& /*stats*/) override {}
  void test_case_reenter(const doctest::TestCaseData& /*test*/) override {}
  void test_case_exception(const doctest::TestCaseException& /*exception*/) override {}
  void subcase_start(const doctest::SubcaseSignature& /*subcase*/) override {}
  void subcase_end() override {}
  void log_assert(const doctest::AssertData& /*data*/) override {}
  void log_message(const doctest::MessageData& /*data*/) override {}
  void test_case_skipped(const doctest::TestCaseData& /*test*/) override {}

 private:
  const doctest::TestCaseData* test_ = nullptr;
  std::clock_t start_ = 0;
};

REGISTER_LISTENER("case-timer", 0, CaseTimer);

}  // namespace

int main(int argc, char** argv) {
  doctest::Context context(argc, argv);
  const char* parts = std::getenv("GYRE_PARTS");
  const std::string selected = " " + std::string(parts != nullptr ? parts : "long") + " ";
  for (const std::string part : {"long", "wide"}) {
    if (selected.find(" " + part + " ") == std::string::npos) context.addFilter("test-suite-exclude", part.c_str());
  }
  return context.run();
}
