// UniqueWrites: a lin-kv load that exposes damage which a few contended keys hide. With five values on one key, the
// next write repairs a lost one, and a write that timed out explains a stale read. Here each value is written once,
// each key gets few writes, and the other nodes read a key right after each acknowledged write.
#pragma once

#include <memory>
#include <string>

#include "sim/clients/generator.h"
#include "workloads/key_groups.h"

namespace gyre {

// Values are [key, value]. `used` takes the keys of all operations that were invoked.
GeneratorPtr UniqueWrites(std::string path, std::shared_ptr<UsedKeys> used);

}  // namespace gyre
