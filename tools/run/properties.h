// Properties: the checks of a run's events, and the labels that programs count (docs/reference/properties.md). A check
// without a violation is valid only if the run reached its end, and the program got all events of its scope. Otherwise
// it is unknown. Errors are escaped for a terminal. One thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "checkers/verdict.h"
#include "tools/run/config.h"
#include "tools/run/run_events.h"
#include "tools/run/run_result.h"
#include "workloads/program.h"

namespace gyre {

// The anomaly of an unknown verdict of properties. Its witness has the `reason`.
inline constexpr char kEventsNotChecked[] = "events-not-checked";

// REQUIRES: config.properties. `before_exec` is as in WorkloadProgram::Start.
absl::StatusOr<std::unique_ptr<WorkloadProgram>> StartPropertiesProgram(const RunConfig& config,
                                                                        const std::function<void()>& before_exec = {});

// Adds the verdict of check_events to the verdict of the other checks. Its anomalies come first, because they are
// nearer to the cause than what clients saw.
void AddProperties(const Verdict& properties, Verdict* verdict);

// The output of check_events under a heading, escaped for a terminal. Empty if there is none.
std::string PrintedText(std::string_view printed);

// The part of the user's programs in one run that does not depend on their role.
class PropertyRun {
 public:
  // All are borrowed. Each program may be nullptr.
  PropertyRun(const RunConfig* config, WorkloadProgram* workload, WorkloadProgram* properties);

  // The hooks then refer to this object. `nodes` may grow during the run. `recorded` is the journal's listener so far.
  void Watch(const NodeList* nodes, std::function<void(const JournalRecord&)> recorded, SimulationHooks* hooks);
  // Sets the verdict of the properties, and adds the labels to the coverage. An error is a mistake in a label. A
  // mistake in check_events leaves the properties unchecked, and sets `mistake`. REQUIRES: the workload's other checks
  // have run.
  absl::Status Check(RunResult* result);
  // Adds the files of the properties program, which no node reads.
  std::vector<std::pair<std::string, std::string>> WithFiles(
      std::vector<std::pair<std::string, std::string>> manifest) const;

  // Replaces Watch and Check for a stored run. REQUIRES: checks_events().
  absl::StatusOr<Verdict> CheckStored(const std::string& directory, const History& history);
  // The output of check_events, with its secrets masked.
  const std::string& printed() const { return printed_; }
  bool checks_events() const { return recorder_.has_value(); }
  // The labels so far, and the required ones, sorted.
  absl::StatusOr<std::vector<AssertionSeen>> Labels(const History& history) const;

 private:
  absl::StatusOr<Verdict> CheckEvents(const absl::StatusOr<std::vector<RunEvent>>& events, const History& history,
                                      std::set<std::string>* shapes);

  const RunConfig& config_;
  WorkloadProgram* const properties_;
  std::vector<WorkloadProgram*> programs_;
  std::optional<EventRecorder> recorder_;
  std::string printed_;
};

}  // namespace gyre
