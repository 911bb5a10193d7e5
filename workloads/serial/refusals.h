// RefusalWaits: how long a trial waits before it repeats a refused operation, as for a rate limit. A refusal that
// outlasts its waits is the application's answer, and is not repeated again. Plain values.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "checkers/serial/trial.h"

namespace gyre {

class RefusalWaits {
 public:
  explicit RefusalWaits(Duration patience) : patience_(patience) {}

  // The wait after `call`, whose last wait was `waited`, or nullopt if its result stands. An operation that
  // `should_succeed` has done so in the same state of another key, and so is worth a longer wait.
  std::optional<Duration> After(const TrialCall& call, Duration waited, bool should_succeed);

 private:
  const Duration patience_;
  std::map<std::string, Duration> in_vain_;  // the longest such wait, by operation and refusal
};

}  // namespace gyre
