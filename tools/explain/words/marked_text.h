// Text in which some words are emphasized as right or wrong.
#pragma once

#include <cstddef>
#include <string>
#include <type_traits>
#include <vector>

#include "sim/base/concat.h"

namespace gyre {

struct Emphasis {
  size_t begin = 0;  // bytes
  size_t size = 0;
  bool wrong = false;
};

struct MarkedText {
  std::string text;
  std::vector<Emphasis> marks = {};  // in order; they do not overlap

  MarkedText& operator+=(const MarkedText& other);
};

// Concatenates strings, numbers and marked texts.
template <typename... Parts>
MarkedText Marked(const Parts&... parts) {
  MarkedText all;
  const auto add = [&all](const auto& part) {
    if constexpr (std::is_same_v<std::decay_t<decltype(part)>, MarkedText>) {
      all += part;
    } else {
      all.text += Concat(part);
    }
  };
  (add(parts), ...);
  return all;
}
// The same, with the whole result emphasized.
template <typename... Parts>
MarkedText MarkWrong(const Parts&... parts) {
  std::string text = Concat(parts...);
  const size_t size = text.size();
  return {std::move(text), {{0, size, true}}};
}
template <typename... Parts>
MarkedText MarkRight(const Parts&... parts) {
  std::string text = Concat(parts...);
  const size_t size = text.size();
  return {std::move(text), {{0, size, false}}};
}

// Like EscapeForTerminal in tools/base, but preserves the emphasis.
MarkedText EscapeForTerminal(const MarkedText& marked);

}  // namespace gyre
