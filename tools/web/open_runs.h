// OpenRuns: the indexes and histories of the runs that were looked at last, built on a thread of their own and kept
// while they are among the last few. Any thread.
#pragma once

#include <condition_variable>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "absl/status/statusor.h"
#include "checkers/check_options.h"
#include "sim/history/op.h"
#include "tools/explain/words/findings.h"
#include "tools/trace/trace.h"

namespace gyre {

class OpenRun {
 public:
  // Begins to read the journal in `directory`.
  explicit OpenRun(std::string directory);
  ~OpenRun();
  OpenRun(const OpenRun&) = delete;
  OpenRun& operator=(const OpenRun&) = delete;

  // The trace; nullptr if it is not ready after a short wait; an error if there cannot be one.
  absl::StatusOr<const Trace*> GetTrace();
  double progress() const;  // of the trace, 0 to 1
  // Read on first use.
  absl::StatusOr<const History*> GetHistory();
  // Its clients and nodes, as run.json says; none if it cannot be read.
  CheckOptions Clients() const;
  // How its findings are told, as run.json says.
  Wording GetWording() const;

  // {"stories": [...]}, as ToJson of each. REQUIRES: `trace` is what GetTrace returned.
  absl::StatusOr<std::string> Stories(const Trace& trace);

  const std::string& directory() const { return directory_; }
  // Whether the journal is as it was when the trace was begun.
  bool Fresh() const;

 private:
  const std::string directory_;
  const std::pair<int64_t, int64_t> version_;  // the journal's size, and the time of the last change
  TraceProgress progress_;
  std::mutex mutex_;
  std::condition_variable ready_;
  std::optional<absl::StatusOr<std::unique_ptr<Trace>>> trace_;
  std::mutex history_mutex_;
  std::optional<absl::StatusOr<History>> history_;
  std::mutex stories_mutex_;
  std::string stories_;  // empty: not told yet
  std::thread builder_;  // the last member: it uses the others
};

class OpenRuns {
 public:
  std::shared_ptr<OpenRun> Open(const std::string& directory);

 private:
  std::mutex mutex_;
  std::list<std::pair<std::string, std::shared_ptr<OpenRun>>> runs_;  // the last used first
};

}  // namespace gyre
