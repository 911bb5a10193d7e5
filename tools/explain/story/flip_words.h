// A flip in words: the one decision that separates a failing run from a passing one. Pure functions.
#pragma once

#include <string>

#include "tools/search/cause/cause.h"

namespace gyre {

// Not escaped.
struct ChangeWords {
  std::string what;     // "n1 -> n2 {...}, sent at 1.2s"
  std::string was;      // "arrives after 0.01s"
  std::string becomes;  // "lost"
};
ChangeWords InWords(const Change& change);

// The paragraph that `gyre bisect` prints.
std::string InWords(const Flip& flip);

// Returns a clause without a final period.
std::string_view InWords(NoFlip reason);

}  // namespace gyre
