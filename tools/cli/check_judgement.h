// Checks a history from a file: chooses its kind, rules and options, and notes the verdict's assumptions. Any thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "checkers/verdict.h"
#include "sim/history/labelled.h"
#include "tools/cli/check_source.h"
#include "workloads/program.h"

namespace gyre {

// Settings from the command line, which override those of the file.
struct JudgementRequest {
  std::string kind;
  Json opts = Json(Json::Object());
  std::optional<Parity> parity;
  std::shared_ptr<WorkloadProgram> program;  // of -w PROGRAM, which is then the kind
  std::optional<RunConfig> properties;       // has only --properties
};

struct CheckOutcome {
  absl::Status status;  // why the history could not be read or checked as requested; the verdict is then unknown
  std::string kind;
  bool kind_was_found = false;  // from the operations
  bool keyed = false;
  CheckOptions options;
  Verdict verdict;
  Validity as_others = Validity::kUnknown;  // the verdict of tools that report unchecked histories as valid
  std::vector<std::string> notes;           // sentences
  std::string printed;                      // by check_events, as in PrintedText
};

// May rename the history's operations to the names that its kind uses. Positions do not change.
CheckOutcome JudgeLabelled(const JudgementRequest& request, const HistorySource& source, LabelledHistory* labelled);

}  // namespace gyre
