// Facts: what the words for an anomaly are made from: its witness, and the history that it is about. All is borrowed.
//
// A member that is missing, of another type, or of another history leaves the facts incomplete. Then there are no such
// words: the anomaly is of another checker that calls its kind the same, or of a run that an earlier gyre stored.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/check_options.h"
#include "sim/base/json.h"
#include "sim/history/op.h"

namespace gyre {

// How words name who did something, and when.
struct Naming {
  // "c5" for process 4; none: "process 4".
  std::function<std::string(ProcessId)> client;
  // Whether positions and times follow: "(ops 4 to 9, 1.2s to 1.3s)".
  bool positions = true;
};

class Facts {
 public:
  // Values are cut after `most_bytes`.
  Facts(const Json& witness, const History& history, const CheckOptions& options, const Naming& naming,
        size_t most_bytes)
      : witness_(witness), history_(history), options_(options), naming_(naming), most_bytes_(most_bytes) {}

  // Of a part of the witness.
  Facts Of(const Json& part) const { return Facts(part, history_, options_, naming_, most_bytes_); }

  // Whether somebody else has recorded the history, perhaps wrongly.
  bool is_from_file() const { return options_.nodes.empty(); }

  bool complete() const { return complete_; }
  void MarkIncomplete() { complete_ = false; }

  // Members are named by paths: "token", "received.echo", "elements.0".
  bool Has(std::string_view path) const { return Find(path) != nullptr; }
  const Json& Get(std::string_view path);
  int64_t Number(std::string_view path);
  const Json::Array& List(std::string_view path);
  // A value as JSON, cut off where it is long.
  std::string InWords(const Json& value) const;

  // The position of one half of the operation that a member names, the completion if the witness has both.
  uint32_t Operation(std::string_view path);
  // The same of each operation of a list.
  std::vector<uint32_t> Operations(std::string_view path);

  // An entry without an operation where the history has none there.
  const Op& At(uint32_t position) const;
  // The position of its invocation, if the history has it.
  uint32_t Began(uint32_t position) const;
  // "process 7 at n3", or "process 7" where the nodes are not known.
  std::string Who(uint32_t position) const;
  // " (ops 4 to 9, 1.2s to 1.3s)", of both halves; "" where the naming has no positions.
  std::string When(uint32_t position) const;
  // "process 7 at n3 (ops 4 to 9, 1.2s to 1.3s)"
  std::string By(uint32_t position) const { return Who(position) + When(position); }

 private:
  const Json* Find(std::string_view path) const;

  const Json& witness_;
  const History& history_;
  const CheckOptions& options_;
  const Naming& naming_;
  size_t most_bytes_;
  bool complete_ = true;
};

}  // namespace gyre
