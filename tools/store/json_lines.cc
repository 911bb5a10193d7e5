#include "tools/store/json_lines.h"

#include <set>

namespace gyre {

std::vector<JsonField> FieldsOfJsonText(std::string_view text) {
  std::vector<JsonField> fields;
  std::vector<std::set<std::string_view>> open;
  std::string_view last;
  size_t line = 1;
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\n') ++line;
    if (text[at] == '{') open.emplace_back();
    if (open.empty()) continue;
    if (text[at] == ':') fields.push_back({std::string(last), line, open.size(), !open.back().insert(last).second});
    if (text[at] == '}') open.pop_back();
    if (text[at] != '"') continue;
    const size_t begin = ++at;
    while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2 : 1;
    last = text.substr(begin, at - begin);
  }
  return fields;
}

}  // namespace gyre
