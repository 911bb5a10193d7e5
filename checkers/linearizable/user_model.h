// Linearizability against a model that a user wrote. The search is that of search.h, and the model is a function that
// is expensive to call and may be buggy. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "checkers/user_call.h"
#include "checkers/verdict.h"

namespace gyre {

// One way in which an operation may behave in a state.
struct ModelOutcome {
  Json state;
  std::optional<Json> result;  // nullopt: any result

  bool operator==(const ModelOutcome& other) const = default;
};

struct UserModel {
  Json initial;
  std::function<absl::StatusOr<std::vector<ModelOutcome>>(const Json& state, const Json& op)> step;
  bool is_timed = false;               // operations get the field "time" (TimeSpanOf)
  uint64_t max_transitions = 100'000;  // calls of `step` for each key
  uint64_t max_steps = 10'000'000;     // of the search, for each key
};

// Checks each key separately, if operations have the argument "key". An operation without a key applies to every key.
// A key that exceeds a limit is unknown. Returns the first error of `step`, or an error if `step` gave two different
// answers for the same arguments. Anomalies have the kind "unexpected-result".
absl::StatusOr<Verdict> CheckUserModel(const History& history, const std::vector<UserCall>& calls,
                                       const UserModel& model);

}  // namespace gyre
