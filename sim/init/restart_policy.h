// RestartPolicy: whether and when a container's program restarts after its exit, as in Docker's restartmanager.go. The
// init of a Compose service and gyre's Docker engine both use it. A plain value.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>

namespace gyre {

class RestartPolicy {
 public:
  // A run of this length resets the delay.
  static constexpr int64_t kStableRunMs = 10'000;

  // `text` is as in `docker run --restart`: "no", "always", "unless-stopped" or "on-failure:5".
  explicit RestartPolicy(const std::string& text = "no")
      : is_always_(text.starts_with("always") || text.starts_with("unless-stopped")),
        is_on_failure_(text.starts_with("on-failure")) {
    const size_t colon = text.find(':');
    if (colon != std::string::npos) max_restarts_ = std::strtoll(text.c_str() + colon + 1, nullptr, 10);
  }

  // Returns the milliseconds until the restart, or nullopt if there is none.
  std::optional<int64_t> OnExit(int status, int64_t run_ms) {
    const bool retries = is_on_failure_ && status != 0 && (max_restarts_ == 0 || restarts_ < max_restarts_);
    if (!is_always_ && !retries) return std::nullopt;
    delay_ms_ = restarts_++ == 0 || run_ms >= kStableRunMs ? kFirstDelayMs : std::min(2 * delay_ms_, kMaxDelayMs);
    return delay_ms_;
  }

  int64_t restarts() const { return restarts_; }

 private:
  static constexpr int64_t kFirstDelayMs = 100;
  static constexpr int64_t kMaxDelayMs = 60'000;

  bool is_always_;
  bool is_on_failure_;
  int64_t max_restarts_ = 0;  // 0: no limit
  int64_t restarts_ = 0;
  int64_t delay_ms_ = 0;
};

}  // namespace gyre
