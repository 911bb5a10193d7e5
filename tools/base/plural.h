// A number with its noun. Pure, any thread.
#pragma once

#include <string>
#include <string_view>

#include "sim/base/concat.h"

namespace gyre {

// "1 run", "2 runs". `plural` is for a noun that does not just add an "s".
template <typename Number>
std::string Counted(Number count, std::string_view noun, std::string_view plural = "") {
  if (count == 1) return Concat("1 ", noun);
  return plural.empty() ? Concat(count, " ", noun, "s") : Concat(count, " ", plural);
}

}  // namespace gyre
