// Experiments: how a failing run differs from similar runs that pass. `gyre shrink` and `gyre bisect` store the result
// in experiments.json (docs/reference/file-formats.md). Plain values.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/time.h"
#include "tools/base/time_words.h"
#include "tools/explain/story/report_event.h"

namespace gyre {

inline constexpr char kExperimentsFile[] = "experiments.json";

struct ProgramEvent {
  Instant time;
  std::string text;         // "n0 sends PUT /a to n1"
  std::string source = {};  // as in ReportEvent
};

// The events between which a fault must begin. A bound is missing if the search found none.
struct FailureWindow {
  std::string fault;  // "reset"
  Instant at;
  std::optional<ProgramEvent> after = {};
  std::optional<ProgramEvent> before = {};
};

// All texts are safe for a terminal.
struct Experiments {
  std::string without;  // the item that the nearest passing run lacks: "the reset at 4.689 s"; empty: no run passed
  Instant from;         // the time of that item
  std::vector<ReportEvent> extra;    // of the failing run
  std::vector<ReportEvent> missing;  // of the nearest passing run
  std::optional<FailureWindow> window;
};

absl::Status WriteExperiments(const std::string& directory, const Experiments& experiments);
absl::StatusOr<Experiments> ReadExperiments(const std::string& directory);

std::string InWords(const FailureWindow& window);

}  // namespace gyre
