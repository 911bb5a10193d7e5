// The inputs for describing an anomaly: its witness and its history. Both are borrowed.
//
// Reading a field that is missing, has the wrong type or points outside the history marks the facts as incomplete. That
// happens if another checker uses the same kind name. Callers then print the text of the anomaly.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/check_options.h"
#include "sim/base/json.h"
#include "sim/history/op.h"

namespace gyre {

// Whether an operation's client is followed by its positions and times: "(ops 4 to 9, 1.2s to 1.3s)".
enum class OpPositions : uint8_t { kShown, kOmitted };

class Facts {
 public:
  // Values are cut after `max_bytes`.
  Facts(const Json& witness, const History& history, const CheckOptions& options, OpPositions positions,
        size_t max_bytes)
      : witness_(witness), history_(history), options_(options), positions_(positions), max_bytes_(max_bytes) {}

  // The facts of a part of the witness.
  Facts Of(const Json& part) const { return Facts(part, history_, options_, positions_, max_bytes_); }

  // Whether another tool recorded the history, so that the recording itself may be wrong.
  bool is_from_file() const { return options_.nodes.empty(); }

  bool complete() const { return complete_; }
  void MarkIncomplete() { complete_ = false; }

  // Fields are named by paths: "token", "received.echo", "elements.0".
  bool Has(std::string_view path) const { return Find(path) != nullptr; }
  const Json& Get(std::string_view path);
  int64_t Number(std::string_view path);
  const Json::Array& List(std::string_view path);
  // A value as JSON, truncated if it is long.
  std::string InWords(const Json& value) const;

  // The position of the operation that a field refers to. Prefers the completion to the invocation.
  uint32_t Operation(std::string_view path);
  // The same for each operation in a list.
  std::vector<uint32_t> Operations(std::string_view path);

  // Returns an empty Op if the position is outside the history.
  const Op& At(uint32_t position) const;
  // The position of its invocation, if the history has it.
  uint32_t Began(uint32_t position) const;
  // "c8", or "process 7" if the clients are not known.
  std::string Client(ProcessId process) const;
  // "c8 at n3", or only the client if the nodes are not known.
  std::string Who(uint32_t position) const;
  // " (ops 4 to 9, 1.2s to 1.3s)", from invocation to completion. Empty with OpPositions::kOmitted.
  std::string When(uint32_t position) const;
  // "c8 at n3 (ops 4 to 9, 1.2s to 1.3s)"
  std::string By(uint32_t position) const { return Who(position) + When(position); }

 private:
  const Json* Find(std::string_view path) const;

  const Json& witness_;
  const History& history_;
  const CheckOptions& options_;
  OpPositions positions_;
  size_t max_bytes_;
  bool complete_ = true;
};

}  // namespace gyre
