// Small functions in machine code, for machine_code.h.
#pragma once

#include <initializer_list>
#include <vector>

using Code = std::vector<unsigned char>;

// How often the counter counts in a second.
inline constexpr unsigned long long kCounterHertz = 1'000'000'000;
// How far before the end of a page a function may begin, so that an instruction or a loop lies on both sides.
inline constexpr int kBeforeBoundary = 4;

inline Code Words(std::initializer_list<unsigned> words) {
  Code code;
  for (const unsigned word : words) {
    for (int i = 0; i < 4; ++i) code.push_back(static_cast<unsigned char>(word >> 8 * i));
  }
  return code;
}

// mrs x0, cntvct_el0; ret
inline const Code kStamp = Words({0xd53be040, 0xd65f03c0});
// isb; mrs x0, cntvct_el0; ret
inline const Code kStampWithCpu = Words({0xd5033fdf, 0xd53be040, 0xd65f03c0});
// mrs x9, rndr; b.eq back; mov x0, x9; ret
inline const Code kRandom = Words({0xd53b2409, 0x54ffffe0, 0xaa0903e0, 0xd65f03c0});
// mrs x0, rndrrs; b.eq back; and x0, x0, #0xffff; ret
inline const Code kSeed = Words({0xd53b2420, 0x54ffffe0, 0x92403c00, 0xd65f03c0});
// movz, movk, movk, movk of x0; ret: a constant that looks like them
inline const Code kConstant = Words({0xd29c0800, 0xf2baa760, 0xf2dc0800, 0xf2faa760, 0xd65f03c0});
inline constexpr unsigned long long kConstantValue = 0xd53be040d53be040;
