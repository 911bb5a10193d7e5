// Small functions in machine code, for machine_code.h.
#pragma once

#include <vector>

using Code = std::vector<unsigned char>;

// How often the counter counts in a second.
inline constexpr unsigned long long kCounterHertz = 2'000'000'000;
// How far before the end of a page a function may begin, so that an instruction or a loop lies on both sides.
inline constexpr int kBeforeBoundary = 5;

// rdtsc; shl rdx, 32; or rax, rdx; ret
inline const Code kStamp = {0x0f, 0x31, 0x48, 0xc1, 0xe2, 0x20, 0x48, 0x09, 0xd0, 0xc3};
// rdtscp; shl rdx, 32; or rax, rdx; shl rcx, 56; or rax, rcx; ret: 0 for the processor changes nothing
inline const Code kStampWithCpu = {0x0f, 0x01, 0xf9, 0x48, 0xc1, 0xe2, 0x20, 0x48, 0x09,
                                   0xd0, 0x48, 0xc1, 0xe1, 0x38, 0x48, 0x09, 0xc8, 0xc3};
// rdrand r9; jnc back; mov rax, r9; ret
inline const Code kRandom = {0x49, 0x0f, 0xc7, 0xf1, 0x73, 0xfa, 0x4c, 0x89, 0xc8, 0xc3};
// xor eax, eax; rdseed cx; jnc back; movzx eax, cx; ret
inline const Code kSeed = {0x31, 0xc0, 0x66, 0x0f, 0xc7, 0xf9, 0x73, 0xfa, 0x0f, 0xb7, 0xc1, 0xc3};
// movabs rax, 0x0f310f31f7c70f90; ret: a constant that looks like them
inline const Code kConstant = {0x48, 0xb8, 0x90, 0x0f, 0xc7, 0xf7, 0x31, 0x0f, 0x31, 0x0f, 0xc3};
inline constexpr unsigned long long kConstantValue = 0x0f310f31f7c70f90;
