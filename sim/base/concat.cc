#include "sim/base/concat.h"

namespace gyre {

std::string Concat(const ConcatPart& a) { return absl::StrCat(a); }

std::string Concat(const ConcatPart& a, const ConcatPart& b) { return absl::StrCat(a, b); }

std::string Concat(const ConcatPart& a, const ConcatPart& b, const ConcatPart& c) { return absl::StrCat(a, b, c); }

std::string Concat(const ConcatPart& a, const ConcatPart& b, const ConcatPart& c, const ConcatPart& d) {
  return absl::StrCat(a, b, c, d);
}

std::string Concat(const ConcatPart& a, const ConcatPart& b, const ConcatPart& c, const ConcatPart& d,
                   const ConcatPart& e, const ConcatPart& f, const ConcatPart& g, const ConcatPart& h,
                   const ConcatPart& i) {
  return absl::StrCat(a, b, c, d, e, f, g, h, i);
}

}  // namespace gyre
