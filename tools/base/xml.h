// Escapes text for XML and HTML, and writes JUnit reports. Pure, any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace gyre {

// For an element or a quoted attribute. U+FFFD replaces invalid UTF-8, and each character that XML 1.0 forbids.
std::string XmlText(std::string_view text);

struct JUnitCase {
  enum class Result { kPassed, kSkipped, kFailed };
  std::string name;
  Result result = Result::kPassed;
  std::string message = {};
  std::string type = {};     // of a failure
  std::string command = {};  // reproduces a failure
  std::optional<double> seconds = {};
};
std::string JUnitXml(std::string_view suite, const std::vector<JUnitCase>& cases);

}  // namespace gyre
