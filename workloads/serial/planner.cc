#include "workloads/serial/planner.h"

#include <algorithm>

#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "workloads/serial/experiments.h"

namespace gyre {
namespace {

constexpr size_t kMaxWalks = 3;
constexpr uint64_t kSpareTrials = 3;
constexpr uint64_t kTriesOfFirstOverlap = 2;
constexpr size_t kMaxWalkSteps = 30;
constexpr size_t kMinWalkLength = 3;
constexpr size_t kMaxWalkLength = 10;
constexpr size_t kMaxWalkEffects = 6;

bool IsListed(const std::vector<std::string>& names, const TrialStep& step) {
  return std::ranges::count(names, step.f()) > 0;
}

// A step that a timer often spoils keeps a trial from reaching its pair.
void DropUnstableSteps(const SerialJudge& judge, TrialPlan* plan) {
  for (size_t i = plan->prefix.size(); i-- > 0;) {
    if (judge.HasLostPrefixAt(plan->prefix[i].f()) && !plan->Needs(plan->prefix[i]))
      plan->prefix.erase(plan->prefix.begin() + static_cast<ptrdiff_t>(i));
  }
}

}  // namespace

std::vector<TrialStep> TrialPlanner::DrawSteps(const KeyState& state, Draw& draw) {
  constexpr size_t kSamples = 24;
  std::vector<TrialStep> steps;
  ++index_;
  for (size_t i = 0; i < kSamples; ++i) {
    std::optional<TrialStep> step = DrawStep(stage_.settings.generate, state, index_, draw);
    if (!step.has_value()) return {};
    kinds_.insert(step->f());
    steps.push_back(*std::move(step));
  }
  return steps;
}

bool TrialPlanner::HasSucceeded(const std::string& f) const {
  return std::ranges::any_of(setups_, [&](const Setup& setup) { return setup.step.f() == f; });
}

bool TrialPlanner::HasEffect(const std::string& f) const {
  return std::ranges::any_of(setups_, [&](const Setup& setup) { return setup.has_effect && setup.step.f() == f; });
}

// The first key stays untouched, which shows whether observations depend on other keys.
void TrialPlanner::StartWalk() {
  state_ = {};
  tried_.clear();
  steps_ = effects_ = 0;
  extra_length_ = (walks_ > 1 ? extra_length_ + 1 : stage_.plan().variant) % 3;
  const auto repeat_walk = [this] {
    stage_.BeginRun(RunMode::kUnchecked, "");
    stage_.Do({stage_.Observe()});
    if (!state_.steps.empty()) stage_.Do({stage_.Retried([this] { stage_.Invoke(state_.steps[0].op); }, true)});
  };
  stage_.Do({[this] { stage_.BeginRun(RunMode::kUntouched, ""); }, stage_.Observe(), stage_.Observe(),
             [this] { stage_.BeginRun(RunMode::kUnchecked, ""); }, stage_.Observe(), [this] { Walk(); },
             [this, first = setups_.size()] { AwaitEffects(first); }, TestInterference(&stage_, repeat_walk)});
}

void TrialPlanner::Walk() {
  if (state_.steps.size() == kMaxWalkLength || effects_ == kMaxWalkEffects || steps_ == kMaxWalkSteps) return;
  Draw draw(stage_.plan().variant, "walk", steps_++);
  std::vector<TrialStep> steps = DrawSteps(state_, draw);
  std::erase_if(steps, [&](const TrialStep& step) { return tried_.contains(step.f()); });
  if (steps.empty()) return;
  const auto rank = [&](const TrialStep& step) {
    return std::pair(std::ranges::count(state_.steps, step.f(), &TrialStep::f), HasSucceeded(step.f()));
  };
  const TrialStep step = std::ranges::min(steps, {}, rank);
  if (rank(step).first > 0 && state_.steps.size() >= kMinWalkLength + extra_length_) return;
  tried_.insert(step.f());
  stage_.recordings.clear();
  stage_.Do({stage_.Retried([this, step] { stage_.Record(step.op, 'a'); }, false), stage_.Observe(),
             [this, step] { EndWalkStep(step); }, [this] { Walk(); }});
}

// Whether the key's last two observations differ.
bool TrialPlanner::HasChanged(size_t calls_between) const {
  const KeyRun& run = *stage_.run();
  const TrialCalls calls = WithCalls({}, run.steps);
  const auto size = std::ssize(stage_.settings.options.observe);
  const auto end_of_first = calls.end() - size - static_cast<ptrdiff_t>(calls_between);
  TrialCheck check = stage_.Check();
  return check.masks().OutcomeWithIds(run, {end_of_first - size, end_of_first}) !=
         check.masks().OutcomeWithIds(run, {calls.end() - size, calls.end()});
}

// A step may matter although no observation shows it, such as a login.
void TrialPlanner::EndWalkStep(const TrialStep& step) {
  const TrialCall& call = stage_.run()->steps.end()[-1 - std::ssize(stage_.settings.options.observe)];
  if (call.outcome != OpType::kOk) return;
  std::set<std::pair<std::string, std::string>> links;
  for (const SendPoint& point : stage_.recordings['a'].points) {
    if (point.effect != SendPoint::Effect::kRead) links.emplace(point.src, point.dest);
  }
  setups_.push_back({state_, step, links.size(), HasChanged(1)});
  if (setups_.back().has_effect) ++effects_;
  state_.steps.push_back(step);
  state_.calls.push_back(call);
  stage_.AddPath(state_.steps);
  tried_.clear();
}

// A cache or a slow worker shows an effect late. Any step of the walk may then have had it.
void TrialPlanner::AwaitEffects(size_t first_setup) {
  if (std::ranges::all_of(state_.steps, [&](const TrialStep& step) { return HasEffect(step.f()); })) return;
  stage_.Do({stage_.Sleep(stage_.settings.patience), stage_.Observe(), [this, first_setup] {
               if (!HasChanged(0)) return;
               for (size_t i = first_setup; i < setups_.size(); ++i) setups_[i].has_effect = true;
             }});
}

bool TrialPlanner::WantsWalk() const {
  const bool is_complete = std::ranges::any_of(setups_, &Setup::has_effect) &&
                           std::ranges::all_of(kinds_, [&](const std::string& f) { return HasSucceeded(f); });
  return walks_ == 0 || (walks_ < kMaxWalks && !is_complete && races_ + interruptions_ == 0);
}

// Each kind of operation first overlaps its own kind, which is the usual race. Then comes the least used pair of kinds,
// and two of three trials prefer equal kinds. A pair with a finding has had its turn.
std::optional<TrialPlan> TrialPlanner::NextRace(Draw& draw) {
  const std::vector<std::string>& excluded = stage_.settings.options.prefix_only;
  const std::vector<Anomaly> findings = stage_.judge().Anomalies();
  // A sweep reports only the first failure of a seed, so each kind must come first in some seeds.
  std::map<std::string, uint64_t> turns;
  for (const std::string& f : kinds_) turns[f] = draw.Below(1000) + 1000 * (2 * uses_[f] + (HasEffect(f) ? 0 : 1));
  std::map<std::tuple<uint64_t, uint64_t, bool, uint64_t>, std::pair<std::string, TrialPlan>> ranked;
  const auto add = [&](const Setup& setup, const std::optional<TrialStep>& b) {
    const std::string& f = setup.step.f();
    const std::string& other = b ? b->f() : f;
    const std::string name = b ? Concat(std::min(f, other), "+", std::max(f, other)) : f;
    if (std::ranges::count(findings, other == f ? f : name, &Anomaly::subject) > 0) return;
    const uint64_t idle = (setup.has_effect ? 0 : 1) + (HasEffect(other) ? 0 : 1);
    // A short prefix is cheaper.
    const uint64_t cost = draw.Below(1000 * (1 + setup.before.steps.size()));
    const bool is_urgent = !b && uses_[name] < (stage_.judge().HasOverlapped(f) ? 1 : kTriesOfFirstOverlap);
    ranked[{is_urgent ? turns[f] : UINT64_MAX, uses_[name] + idle, (other == f) != (races_ % 3 < 2), cost}] = {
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
  auto& [name, plan] = ranked.begin()->second;
  if (uses_[name]++ > 0 && !stage_.judge().HasOverlapped(plan.a->f())) DropUnstableSteps(stage_.judge(), &plan);
  return plan;
}

// An operation that involves more services has more ways to stop halfway.
std::optional<TrialPlan> TrialPlanner::NextInterruption(uint64_t turn, Draw& draw) {
  constexpr uint64_t kFaultsPerTrial = 2;  // besides resets
  const SerialOptions& options = stage_.settings.options;
  std::map<std::pair<uint64_t, uint64_t>, const Setup*> ranked;
  for (const Setup& setup : setups_) {
    if (!setup.has_effect || IsListed(options.exempt, setup.step) || IsListed(options.prefix_only, setup.step))
      continue;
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
  // A timer may keep the prefix of a trial from succeeding again.
  const uint64_t spare = interruptions_ > 0 && stage_.judge().Result().answers == 0 ? kSpareTrials : 0;
  const uint64_t wanted = (is_odd ? of_odd_seed : of_even_seed) + spare;
  if (!faults_.empty() && (races_ == size_ || !is_odd) && interruptions_ < wanted) {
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
