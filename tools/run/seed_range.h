// Seeds as options take them: 7, s7, 1-1000. Plain values.
#pragma once

#include <cstdint>
#include <string>

#include "tools/base/option.h"

namespace gyre {

struct Seed {
  uint64_t number = 0;
  // The seed also draws options, as in a sweep (tools/search/sweep/variation.h). Written as "s7".
  bool is_varied = false;
};
std::string ToString(const Seed& seed);

// Inclusive.
struct SeedRange {
  uint64_t first = 0;
  uint64_t last = 0;
};

absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, Seed* value);
Json ShowOption(const OptionSpec& spec, const Seed& value);
// Both ends may have the "s" of a varied seed.
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, SeedRange* value);
Json ShowOption(const OptionSpec& spec, const SeedRange& value);

}  // namespace gyre
