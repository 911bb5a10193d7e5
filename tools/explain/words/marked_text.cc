#include "tools/explain/words/marked_text.h"

#include "tools/base/console.h"

namespace gyre {

MarkedText& MarkedText::operator+=(const MarkedText& other) {
  for (const Emphasis& mark : other.marks) marks.push_back({text.size() + mark.begin, mark.size, mark.wrong});
  text += other.text;
  return *this;
}

MarkedText EscapeForTerminal(const MarkedText& marked) {
  MarkedText escaped;
  size_t at = 0;
  for (const Emphasis& mark : marked.marks) {
    escaped.text += EscapeForTerminal(marked.text.substr(at, mark.begin - at));
    const std::string words = EscapeForTerminal(marked.text.substr(mark.begin, mark.size));
    escaped.marks.push_back({escaped.text.size(), words.size(), mark.wrong});
    escaped.text += words;
    at = mark.begin + mark.size;
  }
  escaped.text += EscapeForTerminal(marked.text.substr(at));
  return escaped;
}

}  // namespace gyre
