#include "tools/explain/words/template.h"

#include <algorithm>

#include "sim/base/check.h"

namespace gyre {
namespace {

// Removes `text` up to and including `closer`, and returns the part before `closer`.
std::string_view TakeUntil(char closer, std::string_view* text) {
  const size_t end = text->find(closer);
  CHECK_THAT(end != std::string_view::npos, std::string(*text));
  const std::string_view inner = text->substr(0, end);
  text->remove_prefix(end + 1);
  return inner;
}

}  // namespace

std::optional<MarkedText> FillTemplate(std::string_view text, BlankFiller fill) {
  MarkedText filled;
  while (true) {
    const size_t next = std::min(text.find_first_of("{<[\\"), text.size());
    filled.text += text.substr(0, next);
    if (next == text.size()) return filled;
    const char opener = text[next];
    text.remove_prefix(next + 1);
    if (opener == '\\') {
      CHECK(!text.empty());
      filled.text.push_back(text[0]);
      text.remove_prefix(1);
    } else if (opener == '<') {
      filled += FillTemplate(TakeUntil('>', &text), fill).value_or(MarkedText());
    } else if (opener == '{') {
      const std::optional<std::string> value = fill(TakeUntil('}', &text));
      if (!value.has_value()) return std::nullopt;
      filled.text += *value;
    } else {
      const bool is_right = text.starts_with('=');
      const std::optional<MarkedText> inner = FillTemplate(TakeUntil(']', &text).substr(is_right ? 1 : 0), fill);
      if (!inner.has_value()) return std::nullopt;
      filled += is_right ? MarkRight(inner->text) : MarkWrong(inner->text);
    }
  }
}

}  // namespace gyre
