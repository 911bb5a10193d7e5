// RunMask: the boundary between a run and its records. Programs, checkers, properties and digests get real values.
// Everything that Run writes, passes to a listener or returns has the run's secrets masked, so reports need no filter.
// One thread.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/run/run.h"
#include "tools/secrets/value_masker.h"

namespace gyre {

class RunMask {
 public:
  using JournalListener = std::function<void(const JournalRecord&)>;

  // `config` is borrowed.
  explicit RunMask(const RunConfig* config);
  RunMask(const RunMask&) = delete;
  RunMask& operator=(const RunMask&) = delete;

  // Puts itself in front of the journal and the log of `hooks`, which then refer to this object. `recorded` is the
  // journal's listener so far, and the result is the listener of the new journal.
  JournalListener Watch(JournalListener recorded, SimulationHooks* hooks);
  // Passes on the unfinished last lines of the logs.
  void FlushLogs();
  // REQUIRES: all checks have run.
  void Mask(RunResult* result) const;
  absl::Status Masked(const absl::Status& error) const;
  // The result refers to this object.
  RunSurroundings WithMaskedConsole(RunSurroundings surroundings) const;

 private:
  // A secret may be split over several writes, so a line is masked when it is complete.
  struct OpenLine {
    std::string text;
    std::vector<std::pair<Instant, size_t>> writes;  // their times and sizes
  };

  MaskStyle StyleOfValues() const;
  void Record(JournalRecord record, JournalWriter* journal) const;
  void Log(size_t node, Instant time, std::string_view bytes);
  void Flush(size_t node);
  void MaskHistory(RunResult* result) const;

  const RunConfig& config_;
  ValueMasker masker_;
  JournalWriter digested_;  // gets the real records
  decltype(SimulationHooks::log) log_;
  std::map<size_t, OpenLine> lines_;  // by node
};

}  // namespace gyre
