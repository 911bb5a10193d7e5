#include "tools/trace/operation.h"

#include <optional>
#include <utility>

#include "checkers/commands.h"
#include "checkers/witness.h"
#include "sim/base/check.h"

namespace gyre {

Operation OperationAt(const History& history, size_t position, const CheckOptions& options) {
  CHECK(position < history.size() && history[position].process != kNemesis);
  Operation operation;
  operation.invoke = static_cast<uint32_t>(position);
  operation.completion = history.pair(position);
  if (history[position].type != OpType::kInvoke) {
    std::swap(operation.invoke, operation.completion);
    // A history from a file may have completions only.
    if (operation.invoke == History::kNone) operation.invoke = operation.completion;
  }
  const Op& request = history[operation.invoke];
  const bool is_complete = operation.completion != History::kNone;
  const Op& last = history[is_complete ? operation.completion : history.size() - 1];
  if (is_complete) operation.end = last.type;
  const Op& shown = operation.end == OpType::kOk ? last : request;
  operation.process = request.process;
  operation.client = ClientOf(request.process, options);
  operation.node = NodeOf(request, options);
  if (const std::optional<CommandRun> run = ParseCommandRun(shown)) {
    operation.node = run->node;
    operation.command = run->command;
    operation.status = run->status;
  }
  operation.from = request.time;
  operation.to = last.time;
  operation.f = request.f.text();
  operation.value = &shown.value;
  operation.asked = &request.value;
  return operation;
}

std::vector<Operation> OperationsIn(const History& history, const CheckOptions& options) {
  std::vector<Operation> operations;
  for (uint32_t i = 0; i < history.size(); ++i) {
    if (history[i].process == kNemesis || history[i].type != OpType::kInvoke) continue;
    operations.push_back(OperationAt(history, i, options));
  }
  return operations;
}

}  // namespace gyre
