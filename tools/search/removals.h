// Removals: runs that differ from a failing run by one item. Each claim that a run "passes without X" comes from one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/search/trial.h"

namespace gyre {

struct Removal {
  Instant at;
  std::string noun;                  // "kill", "delay", or the name of an operation
  std::optional<size_t> fault = {};  // the index of its beginning in the config
  Fault applied = {};                // that fault, with the nodes that it hit
  Decision decision = {};            // of any other item, as the failing run took it
};

// The faults of `run`, and the other items of a reduced run, the last first. Operations that show the failure are
// omitted: without them, a run would pass with the same damage.
std::vector<Removal> RemovalsOf(const RunConfig& config, const Trial& run);

RunConfig Without(RunConfig config, const Removal& removal);

// Whether `other` passes and could have shown the failure. It must answer the operations of the witness, and keep the
// other operations of a reduced run. `config` is that of `failing`, and both trials have their details.
bool PassesWithout(const Removal& removal, const RunConfig& config, const Trial& failing, const Trial& other);

// "the reset at 4.689 s"
std::string ItemName(std::string_view noun, Instant at);

}  // namespace gyre
