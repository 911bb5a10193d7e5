#include "workloads/serial/planner.h"

#include <algorithm>

#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"

namespace gyre {
namespace {

constexpr size_t kMaxWalks = 3;
constexpr size_t kMaxWalkSteps = 30;
constexpr size_t kMinWalkLength = 3;
constexpr size_t kMaxWalkLength = 6;

bool IsListed(const std::vector<std::string>& names, const TrialStep& step) {
  return std::ranges::count(names, step.f()) > 0;
}

}  // namespace

std::vector<TrialStep> TrialPlanner::DrawSteps(const KeyState& state, Draw& draw) {
  constexpr size_t kSamples = 24;
  std::vector<TrialStep> steps;
  ++index_;
  for (size_t i = 0; i < kSamples; ++i) {
    std::optional<TrialStep> step = DrawStep(stage_.settings.generate, state, index_, draw, &sources_);
    if (!step.has_value()) return {};
    kinds_.insert(step->f());
    steps.push_back(*std::move(step));
  }
  return steps;
}

bool TrialPlanner::HasEffect(const std::string& f) const {
  return std::ranges::any_of(setups_, [&](const Setup& setup) { return setup.step.f() == f; });
}

// The first key stays untouched, which shows whether observations depend on other keys.
void TrialPlanner::StartWalk() {
  state_ = {};
  tried_.clear();
  steps_ = 0;
  const auto observe_untouched = [this] { stage_.Do({stage_.Observe(stage_.trial().runs[0].key)}); };
  stage_.Do({[this] { stage_.BeginRun(RunMode::kUntouched, ""); }, stage_.Observe(), stage_.Observe(),
             [this] { stage_.BeginRun(RunMode::kUnchecked, ""); }, stage_.Observe(), [this] { Walk(); },
             observe_untouched});
}

void TrialPlanner::Walk() {
  if (state_.steps.size() == kMaxWalkLength || steps_ == kMaxWalkSteps) return;
  Draw draw(stage_.plan().variant, "walk", steps_++);
  std::vector<TrialStep> steps = DrawSteps(state_, draw);
  std::erase_if(steps, [&](const TrialStep& step) { return tried_.contains(step.f()); });
  if (steps.empty()) return;
  const auto rank = [&](const TrialStep& step) {
    return std::pair(std::ranges::count(state_.steps, step.f(), &TrialStep::f), HasEffect(step.f()));
  };
  const TrialStep step = std::ranges::min(steps, {}, rank);
  if (rank(step).first > 0 && state_.steps.size() >= kMinWalkLength + stage_.plan().variant % 3) return;
  tried_.insert(step.f());
  stage_.recordings.clear();
  stage_.Do({[this, step] { stage_.Record(step.op, 'a'); }, stage_.Observe(), [this, step] { EndWalkStep(step); },
             [this] { Walk(); }});
}

// The key's last calls are an observation, the step, and another observation.
void TrialPlanner::EndWalkStep(const TrialStep& step) {
  const KeyRun& run = *stage_.run();
  const TrialCalls calls = WithCalls({}, run.steps);
  const auto own = calls.end() - 1 - std::ssize(stage_.settings.options.observe);
  TrialMasks masks(stage_.trial(), &stage_.settings.options);
  const bool has_effect = masks.OutcomeWithIds(run, {own - std::ssize(stage_.settings.options.observe), own}) !=
                          masks.OutcomeWithIds(run, {own + 1, calls.end()});
  if ((*own)->outcome != OpType::kOk || (!has_effect && !sources_.contains(step.f()))) return;
  std::set<std::pair<std::string, std::string>> links;
  for (const SendPoint& point : stage_.recordings['a'].points) {
    if (point.effect != SendPoint::Effect::kRead) links.emplace(point.src, point.dest);
  }
  if (has_effect) setups_.push_back({state_, step, links.size()});
  state_.steps.push_back(step);
  state_.calls.push_back(**own);
  tried_.clear();
}

bool TrialPlanner::WantsWalk() const {
  const bool is_complete = std::ranges::all_of(kinds_, [&](const std::string& f) { return HasEffect(f); });
  return walks_ == 0 || (walks_ < kMaxWalks && !is_complete && races_ + interruptions_ == 0);
}

// Takes the least used pair of kinds. Two of three trials prefer an operation with its own kind, which is the usual
// race.
std::optional<TrialPlan> TrialPlanner::NextRace(Draw& draw) {
  const std::vector<std::string>& excluded = stage_.settings.options.prefix_only;
  std::map<std::tuple<uint64_t, bool, uint64_t>, std::pair<std::string, TrialPlan>> ranked;
  const auto add = [&](const Setup& setup, const std::optional<TrialStep>& b) {
    const std::string& f = setup.step.f();
    const std::string name = b ? Concat(std::min(f, b->f()), " ", std::max(f, b->f())) : f;
    const bool is_preferred = (!b || b->f() == f) == (races_ % 3 < 2);
    // A short prefix is cheaper.
    const uint64_t cost = draw.Below(1000 * (1 + setup.before.steps.size()));
    ranked[{uses_[name] + (b && !HasEffect(b->f()) ? 1 : 0), !is_preferred, cost}] = {
        name, {0, setup.before.steps, setup.step, b}};
  };
  for (Setup& setup : setups_) {
    if (IsListed(excluded, setup.step)) continue;
    add(setup, std::nullopt);
    if (setup.rivals.empty()) setup.rivals = DrawSteps(setup.before, draw);
    Shuffle(setup.rivals, draw);
    std::set<std::string> seen;
    for (const TrialStep& b : setup.rivals) {
      if (b.op != setup.step.op && !IsListed(excluded, b) && seen.insert(b.f()).second) add(setup, b);
    }
  }
  if (ranked.empty()) return std::nullopt;
  ++uses_[ranked.begin()->second.first];
  return ranked.begin()->second.second;
}

// An operation that involves more services has more ways to stop halfway.
std::optional<TrialPlan> TrialPlanner::NextInterruption(uint64_t turn, Draw& draw) {
  constexpr uint64_t kFaultsPerTrial = 2;  // besides resets
  const SerialOptions& options = stage_.settings.options;
  std::map<std::pair<uint64_t, uint64_t>, const Setup*> ranked;
  for (const Setup& setup : setups_) {
    if (IsListed(options.exempt, setup.step) || IsListed(options.prefix_only, setup.step)) continue;
    ranked[{uses_["/" + setup.step.f()], draw.Below(1'000'000) / (1 + setup.links * setup.links)}] = &setup;
  }
  if (ranked.empty()) return std::nullopt;
  const Setup& setup = *ranked.begin()->second;
  ++uses_["/" + setup.step.f()];
  TrialPlan plan = {0, setup.before.steps, setup.step};
  std::vector<TrialFault> others;
  for (const TrialFault& fault : faults_) (fault.kind == nemesis_name::kReset ? plan.faults : others).push_back(fault);
  for (uint64_t i = 0; i < std::min<uint64_t>(kFaultsPerTrial, others.size()); ++i)
    plan.faults.push_back(others[(turn * kFaultsPerTrial + i) % others.size()]);
  return plan;
}

// Races need a system that has had no fault. Even seeds skip them, so that a known race does not hide other bugs.
std::optional<std::pair<std::string_view, TrialPlan>> TrialPlanner::Next(uint64_t seed) {
  Draw draw(seed, "trial", walks_ + races_ + interruptions_);
  const auto with_variant = [&](std::string_view kind, TrialPlan plan, uint64_t* count) {
    ++*count;
    plan.variant = draw.Below(1'000'000);
    return std::pair(kind, std::move(plan));
  };
  if (WantsWalk()) return with_variant(kWalkTrial, {}, &walks_);
  const uint64_t of_odd_seed = std::max<uint64_t>(1, size_ / 10);
  const uint64_t of_even_seed = std::max<uint64_t>(1, size_ / 5);
  const bool is_odd = seed % 2 == 1;
  if (!faults_.empty() && (races_ == size_ || !is_odd) && interruptions_ < (is_odd ? of_odd_seed : of_even_seed)) {
    // Consecutive seeds go through all faults.
    const uint64_t turn = (seed - 1) / 2 * (of_odd_seed + of_even_seed) + (is_odd ? 0 : of_odd_seed) + interruptions_;
    if (std::optional<TrialPlan> plan = NextInterruption(turn, draw))
      return with_variant(kFaultTrial, *std::move(plan), &interruptions_);
  }
  std::optional<TrialPlan> plan = races_ < size_ && interruptions_ == 0 ? NextRace(draw) : std::nullopt;
  if (!plan.has_value()) return std::nullopt;
  return with_variant(kRaceTrial, *std::move(plan), &races_);
}

}  // namespace gyre
