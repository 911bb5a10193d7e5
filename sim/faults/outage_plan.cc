#include "sim/faults/outage_plan.h"

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <tuple>
#include <utility>

#include "sim/base/concat.h"
#include "sim/faults/aimed_faults.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/long_outage.h"
#include "sim/faults/recipes.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

using Aim = PlanEntry::Aim;

struct FaultForm {
  std::string_view kind;
  std::string_view way = {};

  bool operator==(const FaultForm&) const = default;
};

constexpr std::string_view kIdle = "idle";
constexpr std::string_view kClosing = "and close";
constexpr std::string_view kSlowDns = "with slow DNS";

// The ways of a wrong clock. The last size exceeds most expiry times. Random episodes have the sizes in between.
constexpr struct JumpSize {
  std::string_view ahead, back;
  Duration least, most;
} kJumpSizes[] = {{"ahead by seconds", "back by seconds", Seconds(1), Seconds(60)},
                  {"ahead by hours", "back by hours", Seconds(3600), Seconds(48 * 3600)},
                  {"ahead", "back", kYear, kYear * 10}};

// The forms that find the most bugs of tests/bench/scoreboard.py come first. A kind that is not listed follows these,
// with one form.
constexpr FaultForm kShortForms[] = {{"kill"},
                                     {"reset"},
                                     {"pause", kInSurge},
                                     {"power", kInSurge},
                                     {"partition"},
                                     {"partition", kAfterCrash},
                                     {"kill", kAfterDamage},
                                     {"power"},
                                     {"reset", kClosing},
                                     {"pause"},
                                     {"kill", kInSurge},
                                     {"child-process", "kill"},
                                     {"kill", kAtFileChanges},
                                     {"lag", "out-of"},
                                     {"restart"},
                                     {"hang-up"},
                                     {"power", kAtFileChanges},
                                     {"lag", "into"},
                                     {"reset", kSlowDns},
                                     {"partition", "into"},
                                     {"partition", "out-of"},
                                     {"child-process", "stop"},
                                     {"replace"},
                                     {"clock", kJumpSizes[0].ahead},
                                     {"clock", kJumpSizes[0].back},
                                     {"clock", kJumpSizes[1].ahead},
                                     {"clock", kJumpSizes[1].back},
                                     {"clock", kJumpSizes[2].ahead},
                                     {"clock", kJumpSizes[2].back}};
constexpr FaultForm kLongForms[] = {{"partition"},
                                    {"kill"},
                                    {"pause", kIdle},
                                    {"reset"},
                                    {"pause"},
                                    {"kill", kAtFileChanges},
                                    {"lag"},
                                    {"power", kAtFileChanges},
                                    {"restart"},
                                    {"power"},
                                    {"clock", kJumpSizes[2].ahead}};

const JumpSize* FindJumpSize(std::string_view way) {
  const auto* size =
      std::ranges::find_if(kJumpSizes, [&](auto& each) { return way == each.ahead || way == each.back; });
  return size == std::end(kJumpSizes) ? nullptr : size;
}

bool IsSmallerJump(std::string_view way) { return FindJumpSize(way) != nullptr && FindJumpSize(way)->least < kYear; }

bool AppliesTo(const FaultForm& form, const EpisodeConfig& config) {
  if (form.way == kAtFileChanges) return form.kind != nemesis_name::kKill || config.options.crash_at == "call";
  if (IsRecipe(form.way)) {
    return std::ranges::any_of(config.groups,
                               [&](const auto& group) { return HasIngredients(form.way, group, config); });
  }
  if (form.way == kClosing || form.way == kSlowDns) return config.has_real_servers;
  if (form.way == kIdle) {
    return config.has_real_servers && config.can_idle_clients && PlannedOutageOf(config) > kLongestOrdinaryHold;
  }
  if (IsSmallerJump(form.way)) return FindJumpSize(form.way)->most < config.options.largest_jump.value_or(kYear);
  return form.kind != nemesis_name::kPartition || form.way.empty() || config.options.partition_kinds.empty();
}

std::vector<FaultForm> FormsOf(bool is_long, const EpisodeConfig& config) {
  const std::vector<const Nemesis*> usable = UsableKinds(config);
  const auto has = [&](std::string_view kind) { return std::ranges::count(usable, &NemesisOf(kind)) > 0; };
  std::vector<FaultForm> forms;
  for (FaultForm form : is_long ? absl::MakeConstSpan(kLongForms) : absl::MakeConstSpan(kShortForms)) {
    if (form.way == kInSurge && !AppliesTo(form, config)) form.way = {};
    if (!has(form.kind) || !AppliesTo(form, config) || std::ranges::contains(forms, form)) continue;
    // No other program waits for a single server, so only its own timers need a long time.
    const bool is_alone = config.dependents.size() == 1;
    if (is_long && is_alone && form.way.empty() && form.kind != nemesis_name::kPause) continue;
    forms.push_back(form);
  }
  for (const Nemesis* kind : usable) {
    if (!is_long && std::ranges::count(forms, kind->name, &FaultForm::kind) == 0) forms.push_back({kind->name});
  }
  return forms;
}

// One target of each service comes before the other replicas. Services are in the order of their start, so that the
// dependencies of a stack come first.
std::vector<PlanEntry> TargetsOfForm(const FaultForm& form, bool is_long, const EpisodeConfig& config) {
  const Nemesis& kind = NemesisOf(form.kind);
  std::vector<NodeNameList> groups = config.groups;
  std::ranges::stable_sort(groups, std::greater(), [&](const NodeNameList& group) {
    return std::ranges::count_if(config.links, [&](const auto& link) { return link.second == group[0]; });
  });
  std::vector<PlanEntry> first;
  std::vector<PlanEntry> others;
  for (const NodeNameList& whole : groups) {
    const NodeNameList group = CandidatesIn(whole, kind, config);
    if (group.empty() || (IsRecipe(form.way) && !HasIngredients(form.way, group, config))) continue;
    const auto entry = [&](Aim aim, const std::string& target) {
      const std::string name = Concat(aim != Aim::kNode && groups.size() > 1 ? group[0] + "'s " : "", target, " ",
                                      form.kind, form.way.empty() ? "" : " ", form.way, is_long ? " long" : "");
      return PlanEntry{name, &kind, form.way, is_long, group, aim, target};
    };
    if (form.way == kIdle) return {{"clients idle long", &kind, form.way, is_long, group, Aim::kClients, ""}};
    if (form.kind == nemesis_name::kSurge) return {{kSurgeEntry, &kind, "", false, group, Aim::kClients, ""}};
    // A replica that keeps running hides what the others have forgotten.
    const bool hits_all =
        kind.restarts_nodes && !is_long && !HasTarget(config, kMinority) && !HasTarget(config, kLeaders);
    if (form.way == kAfterDamage) {
      first.push_back(entry(Aim::kNode, CandidatesIn(group, NemesisOf(nemesis_name::kDisk), config).back()));
    } else if (group.size() == 1) {
      first.push_back(entry(Aim::kNode, group[0]));
    } else {
      first.push_back(hits_all && form.way == kInSurge ? entry(Aim::kAll, "cluster") : entry(Aim::kLeader, "leader"));
    }
    if (group.size() == 1 || HasTarget(config, kLeaders) || IsSmallerJump(form.way) || IsRecipe(form.way)) continue;
    if (hits_all && form.way.empty()) others.push_back(entry(Aim::kAll, "cluster"));
    for (const std::string& node : group) others.push_back(entry(Aim::kNode, node));
  }
  first.insert(first.end(), others.begin(), others.end());
  return first;
}

// Whether the entry repeats, on one replica, a fault that the leader gets too.
bool IsRepeat(const PlanEntry& entry) { return entry.aim == Aim::kNode && entry.group.size() > 1; }

bool IsDependency(const PlanEntry& entry, const EpisodeConfig& config) {
  return entry.group.size() == 1 && std::ranges::any_of(config.links, [&](const auto& link) {
           return link.second == entry.node && std::ranges::contains(config.dependents, link.first);
         });
}

// A turn is a seed that follows the plan. Turns come in three stages:
// 1. The short entries. These turns also try the long ones, which cost little in a system that rests while it is idle.
// 2. The long entries at any cost.
// 3. Pairs.
// The turns of optional kinds begin as soon as only repeats are left of the short entries. Such a turn has one kind,
// whose entries come last in the run, so that their failure hides nothing.
struct PlanStages {
  PlanStages(const std::vector<PlanEntry>& plan, const EpisodeConfig& config)
      : can_extend(config.longest_outage > kLongestOrdinaryHold), share(config.plan_share) {
    const bool has_long = std::ranges::any_of(plan, &PlanEntry::is_long);
    shorts_per_turn = can_extend ? 4 : has_long ? 1 : 2;
    for (const PlanEntry& entry : plan) {
      if (entry.is_long || !entry.kind->is_optional) {
        (!entry.is_long ? shorts : entry.kind->is_optional ? optional_longs : longs).push_back(entry);
        continue;
      }
      const bool joins = !optional_turns.empty() && optional_turns.back().size() < shorts_per_turn &&
                         optional_turns.back()[0].entry.kind == entry.kind;
      (joins ? optional_turns.back() : optional_turns.emplace_back()).push_back({entry});
    }
    const auto turns_of = [&](uint64_t entries) { return (entries + shorts_per_turn - 1) / shorts_per_turn; };
    second = turns_of(shorts.size());
    first_optional = turns_of(std::ranges::size(shorts | std::views::reverse | std::views::drop_while(IsRepeat)));
    third = second + std::max(longs.size(), optional_turns.size()) + optional_longs.size();
    // One seed with only random faults comes before this turn, and has the first start crash.
    mixed = second + std::max<uint64_t>(optional_turns.size(), share.turns);
    // A job that starts at a round number begins with the cheap entries too, and gets new pairs.
    constexpr uint64_t kSeedsPerRound = 1000;
    period = kSeedsPerRound * (1 + SeedsOf(third + 1) * 3 / kSeedsPerRound);
  }

  bool IsRandom(uint64_t seed) const { return (seed - 1) % period % share.cycle >= share.turns; }
  // The number of earlier turns in the seed's round.
  uint64_t TurnOf(uint64_t seed) const {
    const uint64_t earlier = (seed - 1) % period;
    return earlier / share.cycle * share.turns + std::min(earlier % share.cycle, share.turns);
  }
  // The number of seeds until so many turns are over. REQUIRES: turns > 0.
  uint64_t SeedsOf(uint64_t turns) const {
    return (turns - 1) / share.turns * share.cycle + (turns - 1) % share.turns + 1;
  }

  const bool can_extend;
  const PlanShare share;
  uint64_t shorts_per_turn = 0;
  std::vector<PlanEntry> shorts;
  std::vector<PlanEntry> longs;
  std::vector<std::vector<PlanStep>> optional_turns;
  std::vector<PlanEntry> optional_longs;
  uint64_t first_optional = 0;
  // The first turns of the later stages, and the first that may have several optional kinds.
  uint64_t second = 0;
  uint64_t third = 0;
  uint64_t mixed = 0;
  uint64_t period = 0;  // in seeds
};

// Goes through all ordered pairs of `entries`. Both halves change with each number.
PlanStep PairOf(uint64_t number, const std::vector<PlanEntry>& entries) {
  const uint64_t count = entries.size();
  const uint64_t first = number % count;
  return {entries[first], entries[(2 * first + 1 + number / count) % count]};
}

std::vector<PlanStep> ShortStepsOf(uint64_t turn, const std::vector<PlanEntry>& shorts, uint64_t per_turn) {
  std::vector<PlanStep> steps;
  const uint64_t count = std::min<uint64_t>(shorts.size(), per_turn);
  for (uint64_t i = 0; i < count; ++i) steps.push_back({shorts[(turn * count + i) % shorts.size()]});
  return steps;
}

std::vector<PlanStep> StepsOfFirstStages(uint64_t turn, const PlanStages& stages, const EpisodeConfig& config) {
  const uint64_t left = stages.third - turn;
  const auto at_any_cost = [](const PlanEntry& entry) { return PlanStep{.entry = entry, .may_end_early = false}; };
  if (left <= stages.optional_longs.size())
    return {at_any_cost(*(stages.optional_longs.end() - static_cast<ptrdiff_t>(left)))};
  const uint64_t optional = std::min(turn - std::min(turn, stages.first_optional), stages.optional_turns.size());
  const bool is_optional = turn >= stages.first_optional && optional < stages.optional_turns.size();
  std::vector<PlanStep> steps = is_optional ? stages.optional_turns[optional]
                                            : ShortStepsOf(turn - optional, stages.shorts, stages.shorts_per_turn);
  const std::vector<PlanEntry>& longs = stages.longs;
  if (turn >= stages.second && turn - stages.second < longs.size())
    steps.insert(is_optional ? steps.begin() : steps.end(), at_any_cost(longs[turn % longs.size()]));
  // A single server rarely needs a long entry, which would double the cost of its first seeds.
  if (turn < stages.second && !is_optional && config.dependents.size() != 1 && !longs.empty())
    steps.push_back({longs[(turn - optional) % longs.size()]});
  return steps;
}

std::vector<PlanStep> StepsOfThirdStage(uint64_t seed, const std::vector<PlanEntry>& plan, const PlanStages& stages,
                                        const EpisodeConfig& config) {
  constexpr uint64_t kPairsPerLongEntry = 3;
  const uint64_t turn = stages.TurnOf(seed);
  std::vector<PlanEntry> shorts;
  std::vector<PlanEntry> longs;
  std::vector<PlanEntry> pairable;
  for (const PlanEntry& entry : plan) {
    (entry.is_long ? longs : shorts).push_back(entry);
    const bool is_single = entry.way != kAtFileChanges && !IsRecipe(entry.way);
    if (!entry.is_long && is_single && !IsSmallerJump(entry.way)) pairable.push_back(entry);
  }
  const bool has_pairs = !HasTarget(config, kMinority);
  const uint64_t number = (seed - 1) / stages.period * (stages.period / 4) + turn - stages.third;
  std::vector<PlanStep> steps = ShortStepsOf(turn, shorts,
                                             !has_pairs          ? stages.shorts_per_turn
                                             : stages.can_extend ? 1
                                                                 : 0);
  if (has_pairs) steps.insert(steps.begin(), PairOf(number, pairable));
  if (longs.empty() || turn % kPairsPerLongEntry != 0) return steps;
  PlanStep& step = steps.emplace_back(PlanStep{longs[turn / kPairsPerLongEntry % longs.size()]});
  if (has_pairs && step.entry.way != kAtFileChanges)
    step.inside = pairable[Draw(seed, "inside", 0).Below(pairable.size())];
  return steps;
}

void SetClockJump(const PlanEntry& entry, const std::string& node, const EpisodeConfig& config, Draw& draw,
                  Fault* fault) {
  const JumpSize& size = *FindJumpSize(entry.way);
  const int64_t jump = std::min(DrawMagnitude(size.least.ns(), size.most.ns(), draw),
                                config.options.largest_jump.value_or(size.most).ns());
  const Json clock = Json::ObjectOf({{"jump", entry.way == size.ahead ? jump : -jump}});
  fault->details.Set("clocks", Json::ObjectOf({{node, clock}}));
}

void SetReset(const PlanEntry& entry, Draw& draw, Fault* fault) {
  const auto magnitude = [&](Duration least, Duration most) { return DrawMagnitude(least.ns(), most.ns(), draw); };
  if (entry.way == kClosing) {
    fault->details.Set("closes", true);
    fault->details.Set("lookup", magnitude(Milliseconds(1), Milliseconds(64)));
  } else if (entry.way == kSlowDns) {
    fault->details.Set("lookup", magnitude(Milliseconds(250), Seconds(4)));  // resolvers give up after 5 s
  } else {
    fault->details.Set("cuts", DrawCuts(draw));
    fault->details.Set("later-cuts", 1);
    if (entry.is_long) fault->details.Set("every", magnitude(Milliseconds(500), Seconds(8)));
  }
}

void SetPartition(const PlanEntry& entry, const std::string& node, const EpisodeConfig& config, Fault* fault) {
  Isolate(node, config, fault);
  if (entry.way.empty() || IsRecipe(entry.way)) return;
  Json grudge = *fault->details.Find("grudge");
  std::erase_if(grudge.AsObject(), [&](const auto& deaf) { return (deaf.first == node) != (entry.way == "into"); });
  fault->kind = "one-way";
  fault->details.Set("grudge", std::move(grudge));
}

}  // namespace

std::vector<PlanEntry> PlanOf(const EpisodeConfig& config) {
  // The first form reaches all targets about as soon as the first target gets all forms. It reaches each dependency of
  // a stack at once.
  constexpr size_t kFormsPerTarget = 3;
  std::multimap<std::tuple<bool, bool, size_t>, PlanEntry> by_rank;
  for (const bool is_long : {false, true}) {
    if (is_long && PlannedOutageOf(config) <= kLongestOrdinaryHold && config.groups.size() == 1) continue;
    const std::vector<FaultForm> forms = FormsOf(is_long, config);
    for (size_t form = 0; form < forms.size(); ++form) {
      size_t target = 0;
      for (PlanEntry& entry : TargetsOfForm(forms[form], is_long, config)) {
        const bool is_optional = entry.kind->is_optional;
        ++target;
        const size_t rank = form * target + kFormsPerTarget * (IsDependency(entry, config) ? 1 : target);
        by_rank.emplace(std::tuple(is_long, is_optional, is_optional ? form : rank), std::move(entry));
      }
    }
  }
  std::vector<PlanEntry> plan;
  for (auto& [rank, entry] : by_rank) plan.push_back(std::move(entry));
  return plan;
}

std::vector<PlanStep> StepsOf(uint64_t seed, const std::vector<PlanEntry>& plan, const EpisodeConfig& config) {
  const PlanStages stages(plan, config);
  if (plan.empty() || stages.IsRandom(seed)) return {};
  const uint64_t turn = stages.TurnOf(seed);
  return turn < stages.third ? StepsOfFirstStages(turn, stages, config) : StepsOfThirdStage(seed, plan, stages, config);
}

uint64_t SeedsOfPlan(const std::vector<PlanEntry>& plan, const EpisodeConfig& config) {
  const PlanStages stages(plan, config);
  return plan.empty() ? 0 : stages.SeedsOf(stages.third);
}

std::vector<const Nemesis*> RandomKindsOf(uint64_t seed, const EpisodeConfig& config) {
  std::vector<const Nemesis*> kinds = UsableKinds(config);
  const PlanStages stages(PlanOf(config), config);
  if (!stages.shorts.empty() && stages.TurnOf(seed) < stages.mixed)
    std::erase_if(kinds, std::mem_fn(&Nemesis::is_optional));
  // One surge costs as much as all other operations of a run, so random faults leave surges to the plan.
  if (kinds.size() > 1) std::erase(kinds, &NemesisOf(nemesis_name::kSurge));
  return kinds;
}

// A failed start ends its run, so no turn of the first two stages has one.
std::optional<uint64_t> StartCrashNumberOf(uint64_t seed, const EpisodeConfig& config) {
  constexpr uint64_t kSeedsPerStartCrash = 3;
  const PlanStages stages(PlanOf(config), config);
  const auto has_crash = [&](uint64_t each) {
    const uint64_t turn = stages.TurnOf(each);
    if (turn >= std::max(stages.third, stages.mixed)) return each % kSeedsPerStartCrash == 0;
    return turn >= std::max<uint64_t>(stages.second, 1) && stages.IsRandom(each);
  };
  if (!has_crash(seed)) return std::nullopt;
  uint64_t number = 0;
  for (uint64_t earlier = seed - (seed - 1) % stages.period; earlier != seed; ++earlier)
    number += has_crash(earlier) ? 1 : 0;
  return number;
}

NodeNameList TargetsOf(const PlanEntry& entry, const EpisodeConfig& config, const SystemView& view) {
  return AffectedIn(entry.aim == Aim::kNode ? NodeNameList{entry.node} : entry.group, *entry.kind, config, view);
}

Fault DrawPlannedFault(const PlanEntry& entry, const std::string& node, const EpisodeConfig& config, Draw& draw) {
  if (entry.way == kIdle) return {{}, entry.kind->begin.f, kClients, Json::ObjectOf({{kClients, true}})};
  Fault fault = DrawAimedFault(*entry.kind, entry.group, node, config, draw);
  const std::string_view kind = entry.kind->name;
  const Json nodes =
      entry.aim == Aim::kAll ? Json::Array(entry.group.begin(), entry.group.end()) : Json::Array{Json(node)};
  const auto magnitude = [&](Duration least, Duration most) { return DrawMagnitude(least.ns(), most.ns(), draw); };
  if (entry.aim == Aim::kAll) fault.kind = "all";
  // An idle node reaches no crash point.
  if (entry.kind->restarts_nodes) fault.details = Json::ObjectOf({{kNodes, nodes}});
  if (kind == nemesis_name::kChildProcess) fault.details.Set("signal", entry.way);
  if (kind == nemesis_name::kClock) SetClockJump(entry, node, config, draw, &fault);
  if (kind == nemesis_name::kPartition && config.options.partition_kinds.empty())
    SetPartition(entry, node, config, &fault);
  if (kind == nemesis_name::kReset) {
    fault.details = Json::ObjectOf({{kNodes, nodes}});
    SetReset(entry, draw, &fault);
  }
  if (kind == nemesis_name::kLag && (entry.is_long || entry.group.size() == 1)) {
    const int64_t by = entry.is_long ? magnitude(Seconds(1), Seconds(16)) : magnitude(Milliseconds(200), Seconds(2));
    fault.details = Json::ObjectOf({{kNodes, nodes}, {"way", *fault.details.Find("way")}, {"by", by}});
  }
  if (kind == nemesis_name::kLag && !entry.way.empty()) fault.details.Set("way", entry.way);
  return fault;
}

}  // namespace gyre
