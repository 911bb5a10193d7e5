#include "sim/loop/failure_watch.h"

#include "sim/base/check.h"

namespace gyre {

void FailureWatch::Check(const std::vector<Op>& ops, uint64_t sent, Instant now) {
  if (has_failed() || !is_invalid_ || now < next_check_) return;
  // Either condition keeps the total length of the checked histories linear in the length of the run.
  constexpr uint64_t kMessagesPerCheckedEntry = 4;
  if (sent < 2 * sent_at_check_ && sent - sent_at_check_ < ops.size() * kMessagesPerCheckedEntry) return;
  next_check_ = now + Seconds(1);
  sent_at_check_ = sent;
  const absl::StatusOr<History> history = History::Make(ops);
  CHECK_THAT(history.ok(), history.status().ToString());
  if (is_invalid_(*history)) OnFailure(now);
}

}  // namespace gyre
