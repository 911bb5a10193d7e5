// The workloads. Each is a file of its own, which registers a row: what its nodes are asked, what its clients do, and
// what judges the history. Nothing else has to name it. Constant once the program runs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/types/span.h"
#include "checkers/check_options.h"
#include "checkers/verdict.h"
#include "sim/history/op.h"
#include "workloads/judges.h"
#include "workloads/rpc.h"
#include "workloads/workload.h"

namespace gyre {

struct WorkloadRow {
  const Protocol* protocol;  // lives for ever; has the workload's name
  Workload (*make)(const WorkloadOptions& options);
  const char* operations;  // what clients do, as a phrase for the documentation
  // Judges the history of a run.
  Verdict (*check)(const History& history, const CheckOptions& options);
  // A small history that `check` must find invalid, in the notation of tests/unit/checkers/notation.h; process 9 reads
  // at the end. Tests of all checkers begin with it.
  const char* wrong_history;
  const char* form;  // of its histories, as in Judge
  // What an operation does, for people: a line "f: phrase" for each f. {} is its value, {1.0} a part of it, {2.1|2} the
  // first that it has of these, {elements} how many it has, {*} all parts, each by the phrase of its own first part:
  // "[append]: appends {2} to key {1}". An f without a phrase is told by its name and value.
  // An optional line "f?: phrase" is for an operation without a result, which failed or has an unknown outcome.
  const char* phrases = "";
  // Names of the options of `gyre test` that concern this workload and not all, separated by spaces.
  const char* options = "";
  absl::Span<const OwnOption> own_options = {};  // those of them that nobody else declares
  // How `gyre check` judges histories from files. Without a function it is as `check` does.
  const char* judge_options = "";  // as in Judge
  const char* compared = "";       // as in Judge
  JudgeFunction judge = nullptr;

  std::string_view name() const { return protocol->workload; }
};

// Enters the row in the list.
class RegisteredWorkload {
 public:
  explicit RegisteredWorkload(const WorkloadRow& row);
};

// By name.
const std::vector<WorkloadRow>& Workloads();
std::vector<std::string> WorkloadNames();
std::vector<const Protocol*> Protocols();
// nullptr when there is none of that name.
const WorkloadRow* FindWorkload(std::string_view name);

// Lists the options that workloads declare, in the order of the workloads.
std::vector<const OwnOption*> OwnOptions();
// The workloads that an option of `gyre test` is for; empty: all.
std::vector<std::string> WorkloadsWithOption(std::string_view option);

}  // namespace gyre
