#include "tools/base/xml.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "sim/base/utf8.h"

namespace gyre {

std::string XmlText(std::string_view text) {
  std::string allowed;
  while (!text.empty()) {
    const size_t length = Utf8SequenceLength(text);
    const std::string_view next = text.substr(0, std::max<size_t>(length, 1));
    const bool is_control = static_cast<unsigned char>(next[0]) < ' ' && next != "\n" && next != "\t";
    allowed += length == 0 || is_control || next == "\xef\xbf\xbe" || next == "\xef\xbf\xbf" ? "\xef\xbf\xbd" : next;
    text.remove_prefix(next.size());
  }
  return absl::StrReplaceAll(allowed, {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}, {"'", "&#39;"}});
}

std::string JUnitXml(std::string_view suite, const std::vector<JUnitCase>& cases) {
  using enum JUnitCase::Result;
  std::string xml = absl::StrFormat(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"gyre %s\" tests=\"%d\" failures=\"%d\">\n",
      XmlText(suite), cases.size(), std::ranges::count(cases, kFailed, &JUnitCase::result));
  for (const JUnitCase& each : cases) {
    absl::StrAppendFormat(&xml, R"(  <testcase classname="gyre.%s" name="%s")", XmlText(suite), XmlText(each.name));
    if (each.seconds.has_value()) absl::StrAppendFormat(&xml, " time=\"%.3f\"", *each.seconds);
    const std::string result = each.result == kSkipped
                                   ? absl::StrFormat(R"(<skipped message="%s"/>)", XmlText(each.message))
                                   : absl::StrFormat(R"(<failure type="%s" message="%s">%s</failure>)",
                                                     XmlText(each.type), XmlText(each.message), XmlText(each.command));
    xml += each.result == kPassed ? "/>\n" : ">\n    " + result + "\n  </testcase>\n";
  }
  return xml + "</testsuite>\n";
}

}  // namespace gyre
