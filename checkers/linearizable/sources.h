// Finds, in one pass and without a search, a call that saw a value of a register which no write can have left there.
// Sound, not complete. Pure, any thread.
#pragma once

#include <cstdint>
#include <optional>

#include "checkers/linearizable/models.h"
#include "checkers/linearizable/search.h"

namespace gyre {

struct Sourceless {
  uint32_t call = 0;  // indices into LinearProblem::calls
  // A write that ended before the call began, and began after all writes of the value had ended. None: no write of
  // the value had begun, and it is not the initial one.
  std::optional<uint32_t> overwriter;
};

// The one that returns first. Nothing also for models that are not registers.
std::optional<Sourceless> FindSourceless(const LinearProblem& problem, const LinearModel& model);

}  // namespace gyre
