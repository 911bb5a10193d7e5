// The kind of a log line. Seed files store checksums of it, so it must not change. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"

namespace gyre {

// The first words that have only letters. Numbers, ids and paths differ between lines of one kind, and between runs.
inline std::string PlainWordsOf(std::string_view line, size_t count = SIZE_MAX) {
  std::string words;
  for (const absl::string_view word : absl::StrSplit(ToAbsl(line), absl::ByAnyChar(" \t\",:;"), absl::SkipEmpty())) {
    if (!std::ranges::all_of(word, absl::ascii_isalpha)) continue;
    words.append(words.empty() ? "" : " ").append(word.data(), word.size());
    if (--count == 0) break;
  }
  return words;
}

}  // namespace gyre
