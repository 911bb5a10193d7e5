// Takes a text apart line by line, for readers of histories in text. Pure functions, any thread.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "sim/base/utf8.h"

namespace gyre {

// The text without blanks and ends of lines around it.
inline std::string_view Trimmed(std::string_view text) {
  constexpr std::string_view kBlank = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(kBlank), text.size()));
  return text.substr(0, text.find_last_not_of(kBlank) + 1);
}

// Takes the first line off the text and returns it without its end.
inline std::string_view TakeLine(std::string_view* text) {
  const size_t end = std::min(text->find('\n'), text->size());
  const std::string_view line = text->substr(0, end);
  text->remove_prefix(std::min(end + 1, text->size()));
  return line;
}

// As much of a text as an error quotes: whole characters of its first line.
inline std::string Beginning(std::string_view text) {
  constexpr size_t kMostBytes = 60;
  const size_t size = FirstInvalidUtf8(text.substr(0, std::min(text.find('\n'), kMostBytes)));
  return std::string(text.substr(0, size)).append(size < text.size() ? "..." : "");
}

}  // namespace gyre
