// The request by which a container's init gives a test command its own random numbers.
#pragma once

namespace gyre {

// getrandom(nullptr, key, kSetRandomKeyFlags) makes `key` select the random numbers of the caller's next child and of
// that child's descendants. Linux rejects these flags with EINVAL, so no other program uses them.
inline constexpr unsigned kSetRandomKeyFlags = 0x67797200;

}  // namespace gyre
