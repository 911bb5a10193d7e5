#include "sim/host/arch/call_handler.h"

#include <doctest/doctest.h>
#include <sys/syscall.h>

#include <string>
#include <string_view>
#include <vector>

namespace gyre {
namespace {

using std::string_view_literals::operator""sv;  // NOLINT(misc-unused-using-decls): it is used, for bytes with NUL

constexpr uint64_t kSite = 0x7ffff7e00000;
constexpr uint64_t kIsland = 0x7ffff7fff000;

std::vector<CodePatch> DetourAround(std::string_view before, uint64_t nr, std::string_view after = "",
                                    uint64_t island = kIsland) {
  std::string code(CallSite::kBytesBefore - before.size(), '\x90');
  code.append(before).append("\x0f\x05").append(after);
  code.resize(CallSite::kBytesBefore + CallSite::kBytesFrom, '\x90');
  return DetourOf({kSite, nr, code}, island);
}

TEST_CASE("a jump to the island replaces the instruction that sets the call's number") {
  const std::vector<CodePatch> patches = DetourAround("\xb8\x03\x00\x00\x00"sv, SYS_close);
  REQUIRE(patches.size() == 2);
  CHECK(patches[0].address == kIsland);
  CHECK(patches[0].bytes.starts_with("\xb8\x03\x00\x00\x00"sv));
  CHECK(patches[1].address == kSite - 5);
  CHECK(patches[1].bytes == "\xe9\x00\xf0\x1f\x00"sv);
  CHECK(DetourAround("\xb8\x03\x00\x00\x00"sv, SYS_close, "", 0x400000).empty());
}

TEST_CASE("the end of a longer instruction is left alone") {
  CHECK(DetourAround("\x41\xb8\x03\x00\x00\x00"sv, SYS_close).empty());                   // mov $3, %r8d
  CHECK(DetourAround("\xc7\x44\x24\xb8\x03\x00\x00\x00"sv, SYS_close).empty());           // movl $3, -0x48(%rsp)
  CHECK(DetourAround("\x45\x31\xc0"sv, SYS_read, "\xc3\x0f\x1f\x44\x00\x00"sv).empty());  // xor %r8d, %r8d
}

TEST_CASE("two bytes lead to padding, but not to any that is run through") {
  const std::vector<CodePatch> patches = DetourAround("\x31\xc0"sv, SYS_read, "\xc3\x0f\x1f\x44\x00\x00"sv);
  REQUIRE(patches.size() == 3);
  CHECK(patches[1].address == kSite + 3);
  CHECK(patches[2].address == kSite - 2);
  CHECK(patches[2].bytes == "\xeb\x03"sv);
  CHECK(DetourAround("\x31\xc0"sv, SYS_read, "\x48\x89\xc3\x0f\x1f\x44\x00\x00"sv).empty());  // mov %rax, %rbx; nop
  CHECK(DetourAround("\x31\xc0"sv, SYS_read, "\xc3\x0f\x1f\x40\x00"sv).empty());              // too short
}

}  // namespace
}  // namespace gyre
