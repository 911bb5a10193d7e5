// A random operation may be refused on a new key, so it cannot show that a node works. Each node therefore gets the
// steps that led to each kind of operation in a trial, on a new key, and then the observations.
#include "workloads/serial/probes.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/user_call.h"
#include "sim/base/check.h"

namespace gyre {
namespace {

constexpr size_t kNumbersInKey = 1000;  // for the trial, and for the run

class TrialProbeGenerator : public Generator {
 public:
  explicit TrialProbeGenerator(std::shared_ptr<const TrialStage> stage) : stage_(std::move(stage)) {}

  Generated Next(const GeneratorContext& context) override {
    Instant wake = Instant::Max();
    for (const int32_t thread : context.free_threads) {
      Lane& lane = LaneOf(context, thread);
      if (lane.due > context.now) {
        wake = std::min(wake, lane.due);
        continue;
      }
      while (lane.next.is_null()) Advance(&lane);
      Json value = lane.next;
      const Atom f(value.StringField("f"));
      std::erase_if(value.AsObject(), [](const Json::Member& field) { return field.first == "f"; });
      value.Set("key", lane.key);
      return Emit{context.now, thread, f, std::move(value), false, "probes", index_};
    }
    return Pending{wake};
  }

  void Taken(const GeneratorContext& context, const Emit& emit) override {
    Lane& lane = LaneOf(context, emit.thread);
    lane.next = Json();
    lane.call = {std::string(emit.f.text()), emit.value, 0, context.now};
    ++index_;
  }

  void Update(const GeneratorContext& context, const Op& op, int32_t thread) override {
    Lane& lane = LaneOf(context, thread);
    const size_t done = lane.state.calls.size();
    if (op.type == OpType::kInvoke || done == lane.state.steps.size()) return;
    lane.due = op.time + stage_->settings.options.wait;
    if (op.type != OpType::kOk) return lane.state.steps.resize(done);
    lane.call.outcome = op.type;
    lane.call.value = UserResultOf(lane.call.arguments, op.value);
    lane.state.calls.push_back(lane.call);
  }

  GeneratorPtr Clone(std::string) const override { CHECK_THAT(false, "probes cannot be cloned"); }

 private:
  // The probes of one node.
  struct Lane {
    ptrdiff_t rounds = 0;
    std::string key;
    KeyState state;  // a step that fails removes the rest
    size_t observations_left = 0;
    Json next;  // null: not chosen yet
    TrialCall call;
    Instant due;  // workers get time between two steps
  };

  Lane& LaneOf(const GeneratorContext& context, int32_t thread) {
    return lanes_[static_cast<uint32_t>(thread) % context.nodes];
  }

  void Advance(Lane* lane) {
    const auto& observations = stage_->settings.options.observe;
    KeyState& state = lane->state;
    if (const size_t done = state.calls.size(); done < state.steps.size()) {
      lane->next = OperationAfter(stage_->settings.generate, state, state.steps[done]);
      if (lane->next.is_null()) state.steps.resize(done);
    } else if (lane->observations_left > 0) {
      lane->next = observations[observations.size() - lane->observations_left--];
    } else {
      const auto& paths = stage_->paths();
      state = {};
      if (!paths.empty()) state.steps = std::next(paths.begin(), lane->rounds++ % std::ssize(paths))->second;
      lane->observations_left = observations.size();
      lane->key = TrialKey(kNumbersInKey - 1 - keys_ / kNumbersInKey, keys_ % kNumbersInKey, RunMode::kUnchecked, "");
      ++keys_;
    }
  }

  const std::shared_ptr<const TrialStage> stage_;
  std::map<uint32_t, Lane> lanes_;
  size_t keys_ = 0;
  uint64_t index_ = 0;
};

}  // namespace

GeneratorPtr TrialProbes(std::shared_ptr<const TrialStage> stage) {
  return std::make_unique<TrialProbeGenerator>(std::move(stage));
}

}  // namespace gyre
