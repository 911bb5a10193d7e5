// Finds a call that observed a register value that no write can explain. Takes one pass, without a search.
// Sound, not complete. Pure, any thread.
#pragma once

#include <cstdint>
#include <optional>

#include "checkers/linearizable/models.h"
#include "checkers/linearizable/search.h"

namespace gyre {

struct Sourceless {
  uint32_t call = 0;  // indices into LinearProblem::calls
  // A write that began after all writes of the value had completed, and completed before the call began. nullopt if
  // the value is not the initial value and no write of it had begun.
  std::optional<uint32_t> overwriter;
};

// Finds the sourceless call that returns first. Returns nullopt if there is none, or if the model is not a register.
std::optional<Sourceless> FindSourceless(const LinearProblem& problem, const LinearModel& model);

}  // namespace gyre
