// xxHash, compiled into its caller. Most inputs are a few bytes, so a call would cost more than the hash.
#pragma once

#define XXH_INLINE_ALL
#ifndef __clang__
// At -Og, GCC rejects the always_inline functions that xxHash passes by pointer.
#define XXH_NO_INLINE_HINTS 1
#endif
#include <xxhash.h>
