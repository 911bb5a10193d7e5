// Text of which some words are emphasized: what was right, or what is wrong. Plain values.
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

// Strings, numbers and marked texts one after the other.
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
// The same, all of it emphasized.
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

// As EscapeForTerminal (tools/base) has a string.
MarkedText EscapeForTerminal(const MarkedText& marked);

}  // namespace gyre
