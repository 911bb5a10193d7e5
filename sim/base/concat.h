// Concat, AppendInteger, and the bridge between std::string_view, which gyre uses, and abseil's own string_view: Debian
// builds abseil with a class of its own, which takes no std::string_view. Pure functions, any thread.
#pragma once

#include <charconv>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"

namespace gyre {

inline absl::string_view ToAbsl(std::string_view text) { return absl::string_view(text.data(), text.size()); }
inline std::string_view ToStd(absl::string_view text) { return std::string_view(text.data(), text.size()); }

// One argument of Concat: a string or a number. It refers to a string argument and does not copy it.
class ConcatPart : public absl::AlphaNum {
 public:
  using absl::AlphaNum::AlphaNum;
  ConcatPart(std::string_view text) : absl::AlphaNum(ToAbsl(text)) {}
};

// Strings and numbers one after the other: absl::StrCat that also takes std::string_view. A template would be
// instantiated for nearly every call, because the length of a string literal is part of its type.
std::string Concat(const ConcatPart& a);
std::string Concat(const ConcatPart& a, const ConcatPart& b);
std::string Concat(const ConcatPart& a, const ConcatPart& b, const ConcatPart& c);
std::string Concat(const ConcatPart& a, const ConcatPart& b, const ConcatPart& c, const ConcatPart& d);
std::string Concat(const ConcatPart& a, const ConcatPart& b, const ConcatPart& c, const ConcatPart& d,
                   const ConcatPart& e, const ConcatPart& f = "", const ConcatPart& g = "",
                   const ConcatPart& h = "", const ConcatPart& i = "");
template <typename... Parts>
  requires(sizeof...(Parts) > 9)
std::string Concat(const Parts&... parts) {
  return absl::StrCat(ConcatPart(parts).Piece()...);
}

// Appends the integer's decimal digits.
template <typename Integer>
void AppendInteger(Integer value, std::string* out) {
  char digits[24];
  const char* end = std::to_chars(digits, digits + sizeof digits, value).ptr;
  out->append(digits, static_cast<size_t>(end - digits));  // appending a range of iterators takes three times as long
}

}  // namespace gyre
