#include "checkers/linearizable/sources.h"

#include <algorithm>
#include <functional>
#include <queue>
#include <utility>
#include <vector>

namespace gyre {

std::optional<Sourceless> FindSourceless(const LinearProblem& problem, const LinearModel& model) {
  const std::vector<LinearCall>& calls = problem.calls;
  absl::flat_hash_map<uint32_t, int64_t> written_until{{problem.initial, -1}};  // by state: the latest return so far
  std::optional<uint32_t> last_write;                                           // the last-invoked completed write
  std::vector<std::optional<uint32_t>> write_before(calls.size());
  using Return = std::pair<uint32_t, uint32_t>;  // position, call
  std::priority_queue<Return, std::vector<Return>, std::greater<>> open;
  for (uint32_t next = 0; next < calls.size() || !open.empty();) {
    if (next < calls.size() && (open.empty() || calls[next].invoke < open.top().first)) {
      const LinearCall& call = calls[next];
      if (const std::optional<uint32_t> state = model.FlowOf(call.kind).leaves) {
        written_until[*state] = std::max<int64_t>(written_until[*state], call.ret);
      }
      if (call.ret != LinearCall::kNever) open.emplace(call.ret, next);
      write_before[next++] = last_write;
      continue;
    }
    const uint32_t call = open.top().second;
    open.pop();
    const LinearModel::Flow flow = model.FlowOf(calls[call].kind);
    if (flow.leaves.has_value()) last_write = std::max(last_write.value_or(0), call);
    if (!flow.needs.has_value()) continue;
    const auto source = written_until.find(*flow.needs);
    if (source == written_until.end()) return Sourceless{call, std::nullopt};
    const std::optional<uint32_t> before = write_before[call];
    if (before.has_value() && source->second < calls[*before].invoke) return Sourceless{call, before};
  }
  return std::nullopt;
}

}  // namespace gyre
