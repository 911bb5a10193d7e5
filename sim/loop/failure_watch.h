// FailureWatch: detects during the main phase that a run has already failed, for --fail-fast. Owned by the simulation.
// One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "sim/base/time.h"
#include "sim/history/op.h"

namespace gyre {

class FailureWatch {
 public:
  // `is_invalid` checks the beginning of a history. It is empty if the workload's checker needs the whole history.
  explicit FailureWatch(std::function<bool(const History&)> is_invalid) : is_invalid_(std::move(is_invalid)) {}

  // `sent` counts messages and packets. A check of the history is skipped until enough new traffic pays for it.
  void Check(const std::vector<Op>& ops, uint64_t sent, Instant now);
  void OnFailure(Instant now) { failed_at_ = failed_at_.value_or(now); }

  bool has_failed() const { return failed_at_.has_value(); }
  // The run goes on for a moment, so that logs and reports show the consequences of the failure.
  bool ShouldEnd(Instant now) const { return has_failed() && now >= *failed_at_ + Seconds(1); }

 private:
  const std::function<bool(const History&)> is_invalid_;
  std::optional<Instant> failed_at_;
  Instant next_check_;
  uint64_t sent_at_check_ = 0;
};

}  // namespace gyre
