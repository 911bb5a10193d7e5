#include "tools/explain/story/possible_values.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>

#include "checkers/linearizable/linearizable.h"
#include "checkers/linearizable/search.h"
#include "tools/explain/story/phrases.h"

namespace gyre {
namespace {

constexpr size_t kMostOrders = 1'000;
constexpr size_t kMostTrials = 500'000;

// Where an order of the operations may have got to. Calls are numbers of LinearProblem::calls, ascending.
struct Linearization {
  uint32_t state = 0;
  std::vector<uint32_t> open;     // that took effect, and have not ended yet
  std::vector<uint32_t> crashed;  // that took effect, and never end
};

// The calls on the key, as the checker of lin-kv has them.
LinearProblem ProblemOf(const History& history, const Json& key, const LinearizableOptions& options,
                        LinearModel* model) {
  LinearProblem problem;
  for (uint32_t i = 0; i < history.size(); ++i) {
    const Op& asked = history[i];
    if (asked.process == kNemesis || asked.type != OpType::kInvoke || !asked.value.is_array()) continue;
    if (asked.value.AsArray().size() != 2 || asked.value.AsArray()[0] != key) continue;
    const uint32_t end = history.pair(i);
    const OpType type = end == History::kNone ? OpType::kInfo : history[end].type;
    const Op& told = type == OpType::kOk ? history[end] : asked;
    if (!told.value.is_array() || told.value.AsArray().size() != 2) continue;
    const bool absent = options.refusals_read && type == OpType::kFail && history[end].error.is_array() &&
                        !history[end].error.AsArray().empty() &&
                        history[end].error.AsArray()[0] == Json("key-does-not-exist");
    const CallEnd how = type == OpType::kOk ? CallEnd::kOk : type == OpType::kFail ? CallEnd::kFail : CallEnd::kNever;
    const absl::StatusOr<std::optional<uint32_t>> kind =
        absent ? model->KindOf("read", Json(), CallEnd::kOk) : model->KindOf(told.f, told.value.AsArray()[1], how);
    if (!kind.ok() || !kind->has_value()) continue;
    while (problem.pure.size() <= **kind) {
      problem.pure.push_back(model->IsPure(static_cast<uint32_t>(problem.pure.size())));
    }
    problem.calls.push_back({i, how == CallEnd::kNever ? LinearCall::kNever : end, **kind});
  }
  problem.initial = model->initial();
  model->Prune(&problem);
  return problem;
}

class Linearizations {
 public:
  Linearizations(const LinearProblem& problem, LinearModel* model) : problem_(problem), model_(model) {
    orders_.push_back({problem.initial, {}, {}});
  }

  // Returns false if there are too many orders.
  bool Begin(uint32_t call) {
    pending_.push_back(call);
    // Orders that are found on the way are tried as well.
    for (size_t i = 0; i < orders_.size(); ++i) {
      for (const uint32_t next : pending_) {
        if (!Try(i, next)) return false;
      }
    }
    return true;
  }

  void End(uint32_t call) {
    std::erase(pending_, call);
    std::erase_if(orders_, [&](const Linearization& order) {
      return !std::binary_search(order.open.begin(), order.open.end(), call);
    });
    for (Linearization& order : orders_) std::erase(order.open, call);
  }

  std::vector<std::string> Values() const {
    std::vector<std::string> values;
    for (const Linearization& order : orders_) {
      const Json state = model_->Show(order.state);
      std::string value = state.is_null() ? "absent" : Brief(state);
      if (std::find(values.begin(), values.end(), value) == values.end()) values.push_back(std::move(value));
    }
    std::sort(values.begin(), values.end());
    return values;
  }

 private:
  bool Try(size_t at, uint32_t call) {
    const Linearization& order = orders_[at];
    const bool crashes = problem_.calls[call].ret == LinearCall::kNever;
    const std::vector<uint32_t>& done = crashes ? order.crashed : order.open;
    if (++trials_ > kMostTrials || orders_.size() > kMostOrders) return false;
    if (std::binary_search(done.begin(), done.end(), call)) return true;
    // Of crashed calls that do the same, the first takes effect first.
    const bool is_next = !crashes || std::none_of(pending_.begin(), pending_.end(), [&](uint32_t other) {
      return other < call && problem_.calls[other].kind == problem_.calls[call].kind &&
             problem_.calls[other].ret == LinearCall::kNever && !std::binary_search(done.begin(), done.end(), other);
    });
    if (!is_next) return true;
    const uint32_t state = model_->Step(order.state, problem_.calls[call].kind);
    if (state == kIllegal || (crashes && state == order.state)) return true;
    Linearization next{state, order.open, order.crashed};
    std::vector<uint32_t>& joined = crashes ? next.crashed : next.open;
    joined.insert(std::lower_bound(joined.begin(), joined.end(), call), call);
    // One that got there with fewer of the crashed calls can do all that this one can.
    const bool is_known = std::any_of(orders_.begin(), orders_.end(), [&](const Linearization& known) {
      return known.state == next.state && known.open == next.open &&
             std::includes(next.crashed.begin(), next.crashed.end(), known.crashed.begin(), known.crashed.end());
    });
    if (!is_known) orders_.push_back(std::move(next));
    return true;
  }

  const LinearProblem& problem_;
  LinearModel* const model_;
  std::vector<uint32_t> pending_;  // begun, not ended
  std::vector<Linearization> orders_;
  size_t trials_ = 0;
};

}  // namespace

std::vector<PossibleValues> PossibleValuesOf(const History& history, const Json& key, uint32_t last, Parity parity) {
  const LinearizableOptions options = LinKvOptions(parity);
  const std::unique_ptr<LinearModel> model = FindLinearModel(options.model)->make(options.object);
  const LinearProblem problem = ProblemOf(history, key, options, model.get());
  const uint32_t pair = history.pair(last);
  const uint32_t end = pair == History::kNone ? last : std::max(last, pair);
  std::map<uint32_t, uint32_t> calls;  // by position in the history
  for (uint32_t i = 0; i < problem.calls.size(); ++i) {
    calls[problem.calls[i].invoke] = i;
    if (problem.calls[i].ret != LinearCall::kNever) calls[problem.calls[i].ret] = i;
  }
  Linearizations orders(problem, model.get());
  std::vector<PossibleValues> all = {{Instant(), orders.Values()}};
  for (const auto& [position, call] : calls) {
    if (position >= end) break;
    if (position != problem.calls[call].invoke) {
      orders.End(call);
    } else if (!orders.Begin(call)) {
      return {};
    }
    std::vector<std::string> values = orders.Values();
    if (values != all.back().values) all.push_back({history[position].time, std::move(values)});
  }
  return all;
}

}  // namespace gyre
