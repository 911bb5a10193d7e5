#include "tools/base/xml.h"

#include <algorithm>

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

}  // namespace gyre
