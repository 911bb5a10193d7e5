// Monitor: the `monitor` commands, which go to a time, an operation or the sender of a message. One thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/debug/timeline.h"

namespace gyre::debug {

struct MonitorResult {
  std::string text;                    // escaped for a terminal
  std::optional<ThreadId> shown = {};  // the thread that gdb must show now; nullopt: nothing has moved
};

class Monitor {
 public:
  // Both are borrowed.
  Monitor(Timeline* timeline, const RunMap* map) : timeline_(*timeline), map_(*map) {}

  // `current` is the thread that is selected in gdb.
  absl::StatusOr<MonitorResult> Execute(const std::string& command, const ThreadId& current);
  // Goes to the failure, or to the start of a run that has none.
  absl::StatusOr<MonitorResult> GoToFailure();

 private:
  absl::StatusOr<MonitorResult> GoTo(const Place& place, const std::string& text);
  absl::StatusOr<MonitorResult> GoToTime(const std::vector<std::string>& words, const ThreadId& current);
  absl::StatusOr<MonitorResult> GoToOperation(const std::string& number);
  absl::StatusOr<MonitorResult> GoToSender(const std::string& id, const ThreadId& current);
  absl::StatusOr<MonitorResult> Select(const std::string& node, const std::string& process, const ThreadId& preferred);
  std::string When(const ThreadId& thread);
  std::string Processes();
  std::string Describe(const Delivery& delivery) const;

  Timeline& timeline_;
  const RunMap& map_;
};

}  // namespace gyre::debug
