// The lines that gyre's Docker engine and a container's init exchange (docs/internals/docker-engine.md). A line is a
// list of words, and a word may hold any bytes.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace gyre {

inline constexpr size_t kMaxArchiveBytes = size_t{128} << 20;  // the content of one copy, in either direction
inline constexpr size_t kMaxArchiveEntries = 100'000;
inline constexpr char kMainProcess[] = "0";  // the id of the container's own program

inline std::string RuntimeLine(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) {
    if (&word != words.data()) line += ' ';
    for (const char c : word) {
      if (c == ' ' || c == '\n' || c == '\\') line += '\\';
      line += c == ' ' ? 's' : c == '\n' ? 'n' : c;
    }
  }
  return line;
}

inline std::vector<std::string> RuntimeWords(std::string_view line) {
  std::vector<std::string> words(1);
  for (size_t i = 0; i < line.size(); ++i) {
    if (line[i] == ' ') {
      words.emplace_back();
    } else if (line[i] == '\\' && i + 1 < line.size()) {
      const char c = line[++i];
      words.back() += c == 's' ? ' ' : c == 'n' ? '\n' : c;
    } else {
      words.back() += line[i];
    }
  }
  return words;
}

}  // namespace gyre
