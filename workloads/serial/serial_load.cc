#include "workloads/serial/serial_load.h"

#include <algorithm>
#include <memory>

#include "checkers/witness.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "workloads/serial/experiments.h"
#include "workloads/serial/planner.h"
#include "workloads/serial/probes.h"
#include "workloads/serial/trials.h"

namespace gyre {
namespace {

constexpr int64_t kMaxRaceTrials = 600;  // a key has three digits for its trial

class TrialMarkers : public Generator {
 public:
  explicit TrialMarkers(std::shared_ptr<TrialPlanner> planner) : planner_(std::move(planner)) {}

  Generated Next(const GeneratorContext& context) override {
    if (!next_.has_value()) next_ = planner_->Next(context.seed);
    if (!next_.has_value()) return Exhausted{};
    return Emit{context.now, 0, Atom(next_->first), ToJson(next_->second), false, "trials", index_};
  }
  void Taken(const GeneratorContext&, const Emit&) override {
    next_.reset();
    ++index_;
  }
  GeneratorPtr Clone(std::string) const override { CHECK_THAT(false, "trials cannot be cloned"); }

 private:
  const std::shared_ptr<TrialPlanner> planner_;
  std::optional<std::pair<std::string_view, TrialPlan>> next_;
  uint64_t index_ = 0;
};

// `markers` sees only its own operations. The phase ends with an interruption that fails, because its damage may last.
class TrialExpander : public Generator {
 public:
  TrialExpander(GeneratorPtr markers, std::shared_ptr<TrialStage> stage, std::shared_ptr<TrialPlanner> planner)
      : markers_(std::move(markers)), stage_(std::move(stage)), planner_(std::move(planner)) {}

  Generated Next(const GeneratorContext& context) override {
    if (has_failed_ || !stage_->settings.mistake->ok()) return Exhausted{};
    std::optional<Generated> next = stage_->Next(context);
    return next.has_value() ? *std::move(next) : markers_->Next(context);
  }

  void Taken(const GeneratorContext& context, const Emit& emit) override {
    if (emit.is_required) return stage_->Taken();
    markers_->Taken(context, emit);
  }

  void Update(const GeneratorContext& context, const Op& op, int32_t thread) override {
    const std::string_view f = op.f.text();
    const bool ends_faults = f == kEndOfTrial && op.type == OpType::kInvoke && stage_->trial().kind == kFaultTrial;
    has_failed_ = has_failed_ || (ends_faults && HasSuspect(stage_.get()));
    stage_->Update(op);
    if (BeginsTrial(f)) markers_->Update(context, op, thread);
    if (op.type != OpType::kInvoke || !BeginsTrial(f)) return;
    stage_->Begin(*TrialPlanOf(f, op.value), op.time);
    if (f == kWalkTrial) planner_->StartWalk();
    if (f == kRaceTrial) StartRaceTrial(stage_.get());
    if (f == kFaultTrial) StartFaultTrial(stage_.get());
  }

  GeneratorPtr Clone(std::string) const override { CHECK_THAT(false, "trials cannot be cloned"); }

 private:
  const GeneratorPtr markers_;
  const std::shared_ptr<TrialStage> stage_;
  const std::shared_ptr<TrialPlanner> planner_;
  bool has_failed_ = false;
};

absl::Status CheckTrialScript(const Script& script) {
  for (const ScriptedOp& op : script.main) {
    if (TrialPlanOf(op.f, op.value).has_value() && op.follows.empty()) continue;
    return absl::InvalidArgumentError(
        Concat("The workload's checker is serial, but the saved operation ", Quoted(Json(op.f)),
               " is not a valid trial. Correct the seed file, or find the failure again."));
  }
  return absl::OkStatus();
}

}  // namespace

void AddTrials(TrialSettings settings, const WorkloadOptions& options, Workload* workload) {
  std::vector<TrialFault> faults;
  for (const auto& [kind, node] : options.trial_faults)
    (*settings.tried)[NameOf(faults.emplace_back(TrialFault{kind, node}))] = false;
  settings.latency = options.mean_latency;
  settings.patience = options.converge_within.value_or(Seconds(60));
  settings.recovery = options.converge_within.value_or(std::max(settings.patience, options.recover_within));
  settings.faults = faults;
  settings.has_crash_points = options.has_crash_points;
  const auto stage = std::make_shared<TrialStage>(std::move(settings));
  const int64_t size = std::clamp<int64_t>(options.time_limit.ns() / Seconds(1).ns(), 1, kMaxRaceTrials);
  const auto planner = std::make_shared<TrialPlanner>(stage.get(), std::move(faults), size);
  workload->generator = std::make_unique<TrialMarkers>(planner);
  workload->expand = [=](GeneratorPtr markers) {
    return std::make_unique<TrialExpander>(std::move(markers), stage, planner);
  };
  workload->shaper = stage;
  workload->scripting = Workload::Scripting::kOrdered;
  workload->probes = TrialProbes(stage);
  workload->client.rpc_timeout = Seconds(30);  // a request may wait for a held one, or for the detection of a deadlock
  if (options.script != nullptr) workload->script_error.Update(CheckTrialScript(*options.script));
}

}  // namespace gyre
