// The final phase of workloads with many keys. Without it, a run misses the loss of a key that is not read again.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "sim/clients/generator.h"

namespace gyre {

using UsedKeys = std::set<uint64_t>;
// The name and the value of an operation that reads the key.
using ReadOfKey = std::pair<Atom, Json> (*)(uint64_t key);

// Reads each key once, with any thread. A read that does not succeed gets three attempts in all.
GeneratorPtr FinalReads(std::string path, std::shared_ptr<const UsedKeys> used, ReadOfKey read);

// A final operation often reads everything, with a request for each item. Its timeout is longer by this time.
inline Duration TimeToReadEverything(Duration latency) {
  constexpr int64_t kMessages = 1000;
  return std::min(latency, Seconds(1)) * kMessages;
}

}  // namespace gyre
