#include "sim/host/arch/counter_detour.h"

#include <doctest/doctest.h>

#include <vector>

namespace gyre::counter_detour_test {
namespace {

// `before` is followed by RDTSC.
bool HasDetour(const std::vector<uint8_t>& before) {
  constexpr uint8_t kNop = 0x90;
  std::vector<uint8_t> code(128, kNop);
  code.insert(code.end(), before.begin(), before.end());
  TrapSite site;
  site.kind = TrappedKind::kCounter;
  site.offset = code.size();
  site.length = 2;
  code.insert(code.end(), {0x0f, 0x31});
  code.resize(256, kNop);
  return DetourOfCounter(code, 0x10000, site, 0x20000).has_value();
}

TEST_CASE("only a real jump into the replaced bytes prevents the detour of a counter read") {
  CHECK(HasDetour({}));
  CHECK(HasDetour({0x75, 0x00}));                       // jne to the read
  CHECK(HasDetour({0x66, 0xb8, 0x75, 0x02}));           // mov ax, 0x275
  CHECK(HasDetour({0xff, 0xe0, 0x04, 0x01}));           // jmp rax; add al, 1
  CHECK_FALSE(HasDetour({0x75, 0x02}));                 // jne past the read
  CHECK_FALSE(HasDetour({0x0f, 0x85, 0x02, 0, 0, 0}));  // the same, in its long form
}

}  // namespace
}  // namespace gyre::counter_detour_test
