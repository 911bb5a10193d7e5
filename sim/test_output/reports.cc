// The reports that runners write: JUnit XML, parsed by Expat, and the JSON of jest and RSpec.
#include <expat.h>

#include <string>
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "sim/test_output/runners.h"

namespace gyre::test_output {
namespace {

class JunitXmlReader {
 public:
  explicit JunitXmlReader(TestResults* results) : results_(*results) {}

  // Returns false if the file is cut off, or if it counts more failures than it lists.
  bool Read(std::string_view text) {
    XML_Parser parser = XML_ParserCreate(nullptr);
    XML_SetUserData(parser, this);
    XML_SetElementHandler(
        parser, [](void* self, const char* name, const char** fields) { Of(self).Begin(name, fields); },
        [](void* self, const char* name) { Of(self).End(name); });
    XML_SetCharacterDataHandler(parser, [](void* self, const char* bytes, int size) {
      if (Of(self).is_in_failure_) Of(self).details_.append(bytes, static_cast<size_t>(size));
    });
    const bool is_whole = XML_Parse(parser, text.data(), static_cast<int>(text.size()), 1) == XML_STATUS_OK;
    XML_ParserFree(parser);
    return is_whole && declared_ <= listed_;
  }

 private:
  static JunitXmlReader& Of(void* self) { return *static_cast<JunitXmlReader*>(self); }

  static std::string_view Attribute(const char** fields, std::string_view name) {
    for (; *fields != nullptr; fields += 2) {
      if (fields[0] == name) return fields[1];
    }
    return "";
  }

  void Begin(std::string_view element, const char** fields) {
    if (element == "testsuite" && suite_depth_++ == 0) {
      declared_ += NumberAfter(Attribute(fields, "failures"), "") + NumberAfter(Attribute(fields, "errors"), "");
    } else if (element == "testcase") {
      const std::string_view owner = Attribute(fields, "classname");
      const std::string_view name = Attribute(fields, "name");
      test_ = owner.empty() || name.starts_with(owner) ? std::string(name) : Concat(owner, ".", name);
      is_skipped_ = ContainsAny(Attribute(fields, "status"), {"disabled", "notrun"});
      has_failed_ = false;
    } else if (element == "skipped") {
      // An expected failure has run.
      is_skipped_ = Attribute(fields, "type") != "pytest.xfail";
      if (!is_skipped_) results_.list.tolerated.push_back(test_);
    } else if (element == "flakyFailure" || element == "flakyError") {  // Maven, Gradle and nextest
      results_.list.tolerated.push_back(test_);
    } else if (element == "failure" || element == "error") {
      ++listed_;
      is_in_failure_ = true;
      message_ = Attribute(fields, "message");
      details_.clear();
    }
  }

  void End(std::string_view element) {
    if (element == "testsuite") --suite_depth_;
    if (element == "testcase") (is_skipped_ ? results_.list.skipped : results_.list.ran).push_back(test_);
    if (element != "failure" && element != "error") return;
    is_in_failure_ = false;
    if (std::exchange(has_failed_, true)) return;
    const std::string& text = Trimmed(message_).empty() ? details_ : message_;
    results_.failures.push_back(WithMessage(test_, MessageAt(SplitLines(text), 0)));
  }

  TestResults& results_;
  size_t suite_depth_ = 0;
  size_t declared_ = 0;
  size_t listed_ = 0;
  bool is_in_failure_ = false;
  bool is_skipped_ = false;
  bool has_failed_ = false;
  std::string test_;
  std::string message_;
  std::string details_;
};

// Finds the objects with a test's name and status, at any depth.
void AddTestsOfJson(const Json& json, TestResults* results) {
  const Json* name = json.Find(json.Find("fullName") == nullptr ? "full_description" : "fullName");
  const Json* status = json.Find("status");
  if (name != nullptr && name->is_string() && status != nullptr) {
    const bool has_failed = *status == Json("failed");
    (has_failed || *status == Json("passed") ? results->list.ran : results->list.skipped).push_back(name->AsString());
    if (json.IntField("invocations") > 1 || json.Field("failing") == Json(true)) {
      results->list.tolerated.push_back(name->AsString());
    }
    const std::string& text = json.StringField("message");
    if (has_failed) results->failures.push_back(WithMessage(name->AsString(), MessageAt(SplitLines(text), 0)));
  }
  for (const char* field : {"assertionResults", "examples", "testResults"}) {
    for (const Json& part : json.ArrayField(field)) AddTestsOfJson(part, results);
  }
}

bool ReadReport(const std::string& report, TestResults* results) {
  if (!report.starts_with('{')) return JunitXmlReader(results).Read(report);
  const absl::StatusOr<Json> json = ParseJson(report);
  if (json.ok()) AddTestsOfJson(*json, results);
  if (const Json* files = json.ok() ? json->Find("unended") : nullptr; files != nullptr && files->is_array()) {
    for (const Json& file : files->AsArray()) results->unended.push_back(file.is_string() ? file.AsString() : "");
    return false;
  }
  // jest lists no test for a file that it cannot load.
  const Json* unloaded = json.ok() ? json->Find("numRuntimeErrorTestSuites") : nullptr;
  return json.ok() && (unloaded == nullptr || *unloaded == Json(0));
}

}  // namespace

TestResults ReadReports(const std::vector<std::string>& reports) {
  TestResults results;
  bool is_whole = true;
  for (const std::string& report : reports) is_whole = ReadReport(report, &results) && is_whole;
  if (is_whole) results.counted = results.failures.size();
  return results;
}

}  // namespace gyre::test_output
