// JUnit XML, the report that most runners can write, parsed by Expat.
#include <expat.h>

#include <string>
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
    } else if (element == "failure" || element == "error") {
      ++listed_;
      is_in_failure_ = true;
      message_ = Attribute(fields, "message");
      details_.clear();
    }
  }

  void End(std::string_view element) {
    if (element == "testsuite") --suite_depth_;
    if (element != "failure" && element != "error") return;
    is_in_failure_ = false;
    const std::string& text = Trimmed(message_).empty() ? details_ : message_;
    results_.failures.push_back(WithMessage(test_, MessageAt(SplitLines(text), 0)));
  }

  TestResults& results_;
  size_t suite_depth_ = 0;
  size_t declared_ = 0;
  size_t listed_ = 0;
  bool is_in_failure_ = false;
  std::string test_;
  std::string message_;
  std::string details_;
};

}  // namespace

TestResults ReadJunitXml(const std::vector<std::string>& reports) {
  TestResults results;
  bool is_whole = true;
  for (const std::string& report : reports) is_whole = JunitXmlReader(&results).Read(report) && is_whole;
  if (is_whole) results.counted = results.failures.size();
  return results;
}

}  // namespace gyre::test_output
