#include "tools/explain/words/layout.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/base/utf8.h"

namespace gyre {
namespace {

// The length of the first line of `text`. Prefers a break at a space, then between lists, then after any comma.
size_t FirstLineSize(std::string_view text, size_t columns) {
  constexpr size_t kNone = std::string_view::npos;
  if (WidthOf(text) <= columns) return text.size();
  const std::string_view head = text.substr(0, columns);
  if (const size_t space = text.rfind(' ', columns); space != kNone && space > columns / 2) return space;
  if (const size_t list = head.rfind("],["); list != kNone && list > columns / 2) return list + 2;
  size_t at = head.find_last_of(", ");
  if (at == kNone) at = text.find_first_of(", ");
  if (at == kNone) return text.size();
  return text[at] == ',' ? at + 1 : at;
}

}  // namespace

std::string QuotedLines(std::string_view output) {
  return Concat("  ", absl::StrReplaceAll(absl::StripTrailingAsciiWhitespace(ToAbsl(output)), {{"\n", "\n  "}}));
}

std::string Folded(std::string_view prefix, std::string_view text, size_t columns) {
  constexpr size_t kMinColumns = 20;  // for the text, even after a long prefix
  const std::string indent(WidthOf(prefix), ' ');
  const size_t room = std::max(columns, indent.size() + kMinColumns) - indent.size();
  std::string lines;
  do {
    const size_t size = FirstLineSize(text, room);
    lines += Concat(lines.empty() ? prefix : indent, text.substr(0, size), "\n");
    text.remove_prefix(std::min(text.find_first_not_of(' ', size), text.size()));
  } while (!text.empty());
  return lines;
}

}  // namespace gyre
