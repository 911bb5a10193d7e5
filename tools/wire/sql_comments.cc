#include "tools/wire/sql_comments.h"

#include <algorithm>
#include <cstddef>

#include "absl/strings/ascii.h"

namespace gyre {

std::string WithoutSqlComments(std::string_view sql) {
  std::string text;
  // Up to and including `end`, or all the rest.
  const auto take = [&](size_t from, std::string_view end) {
    const std::string_view part = sql.substr(0, std::min(sql.find(end, from), sql.size()) + end.size());
    sql.remove_prefix(part.size());
    return part;
  };
  while (!sql.empty()) {
    const bool is_block = sql.starts_with("/*");
    if (is_block || sql.starts_with("--")) {
      take(2, is_block ? "*/" : "\n");
      text += ' ';
    } else {
      const bool is_quote = sql[0] == '\'' || sql[0] == '"' || sql[0] == '`';
      text += take(1, sql.substr(0, is_quote ? 1 : 0));
    }
  }
  absl::StripAsciiWhitespace(&text);
  return text;
}

}  // namespace gyre
