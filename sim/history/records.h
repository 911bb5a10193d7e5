// Records: makes a history of the JSON objects or table rows that other programs write. All are entries as Jepsen has
// them, or all are whole operations with a start and an end (docs/reference/file-formats.md). One thread.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "sim/history/op.h"
#include "sim/history/record_fields.h"

namespace gyre {

class Records {
 public:
  // Errors say what is wrong with the record; the caller knows where it is.
  absl::Status Add(Json record);

  bool has_operations() const { return has_operations_.value_or(false); }

  // The history in time order. `notes` gets the caveats that a reader of the verdict needs.
  absl::StatusOr<History> Finish(Overlap overlap, std::vector<std::string>* notes) &&;

 private:
  absl::Status AddOperation(const Json& record, RecordFields& fields, Op invocation);
  absl::Status ReadProcess(const Json* process, Op* op);
  absl::Status AddTime(const Json* time);
  void SetTimes();
  void NumberNames(std::vector<std::string>* notes);

  std::optional<bool> has_operations_;
  std::optional<bool> has_units_;
  std::vector<Op> ops_;             // for whole operations: invocation, completion, invocation, ...
  std::vector<long double> times_;  // of each of ops_, as in RecordTime
  bool has_processes_ = false;
  bool has_ends_ = false;
  std::map<std::string, int32_t> names_;  // named processes; numbered below the nemesis until Finish
  std::set<std::string> unread_;          // the fields of operations that were ignored
};

}  // namespace gyre
