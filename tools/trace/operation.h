// Operation: an invocation and its completion, with the client that made it and the node that it went to. Stories,
// plots and searches all get operations from here. An Operation points into its history. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/check_options.h"
#include "sim/history/op.h"

namespace gyre {

struct Operation {
  uint32_t invoke = 0;                   // position in the history
  uint32_t completion = History::kNone;  // kNone: it never completed
  OpType end = OpType::kInfo;            // the type of the completion
  ProcessId process;
  std::string client;        // "c7"; empty if the clients are not known
  std::string node;          // that got the request or ran the command; never an adapter
  std::string_view command;  // the name of a test command, "first_fill.sh"; otherwise empty
  int64_t status = 0;        // the command's exit status
  Instant from;
  Instant to;  // without a completion: the time of the history's last entry
  std::string_view f;
  const Json* value = nullptr;  // of the response if the operation succeeded, otherwise of the request
  const Json* asked = nullptr;  // of the request

  std::string_view name() const { return command.empty() ? f : command; }
  // "c3 at n1", or the node of a command.
  std::string Who() const { return command.empty() ? client + " at " + node : node; }
};

// The operation with an entry at `position`. `options` say which clients and nodes the run had; default options name
// neither. REQUIRES: the entry is a client's.
Operation OperationAt(const History& history, size_t position, const CheckOptions& options);

// All operations of clients, in the order of invocation.
std::vector<Operation> OperationsIn(const History& history, const CheckOptions& options = {});

}  // namespace gyre
