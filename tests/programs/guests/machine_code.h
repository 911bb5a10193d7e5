// Small functions as a just-in-time compiler would write them, and memory to put them in.
#pragma once

#include <sys/mman.h>

#include <cstring>

#include "code_bytes.h"
#include "guest.h"

using Function = unsigned long long (*)();

inline const std::size_t kPage = static_cast<std::size_t>(sysconf(_SC_PAGESIZE));

inline unsigned char* Memory(std::size_t size, int protection) {
  return static_cast<unsigned char*>(MUST(mmap(nullptr, size, protection, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)));
}

inline Function Put(unsigned char* place, const Code& code) {
  std::memcpy(place, code.data(), code.size());
  __builtin___clear_cache(reinterpret_cast<char*>(place), reinterpret_cast<char*>(place + code.size()));
  return reinterpret_cast<Function>(place);
}
