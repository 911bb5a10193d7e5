#include "sim/faults/outage_plan.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/base/concat.h"
#include "sim/faults/aimed_faults.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/long_outage.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

using Aim = PlanEntry::Aim;

struct FaultForm {
  std::string_view kind;
  std::string_view way = {};
};

// Forms with different symptoms come first. A kind that is not listed follows these, with one form.
constexpr FaultForm kShortForms[] = {{"kill"},
                                     {"reset"},
                                     {"pause"},
                                     {"power"},
                                     {"replace"},
                                     {"clock", "ahead"},
                                     {"partition"},
                                     {"child-process", "kill"},
                                     {"kill", kAtFileChanges},
                                     {"lag", "out-of"},
                                     {"restart"},
                                     {"hang-up"},
                                     {"power", kAtFileChanges},
                                     {"lag", "into"},
                                     {"clock", "back"},
                                     {"partition", "into"},
                                     {"partition", "out-of"},
                                     {"child-process", "stop"}};
constexpr FaultForm kLongForms[] = {{"partition"},
                                    {"kill"},
                                    {"reset"},
                                    {"pause"},
                                    {"clock", "ahead"},
                                    {"kill", kAtFileChanges},
                                    {"lag"},
                                    {"power", kAtFileChanges},
                                    {"restart"},
                                    {"power"}};

std::vector<FaultForm> FormsOf(bool is_long, const EpisodeConfig& config) {
  const std::vector<const Nemesis*> usable = UsableKinds(config);
  const auto has = [&](std::string_view kind) { return std::ranges::count(usable, &NemesisOf(kind)) > 0; };
  std::vector<FaultForm> forms;
  for (const FaultForm& form : is_long ? absl::MakeConstSpan(kLongForms) : absl::MakeConstSpan(kShortForms)) {
    const bool is_tour = form.way == kAtFileChanges;
    if (!has(form.kind)) continue;
    if (is_tour && form.kind == nemesis_name::kKill && config.options.crash_at != "call") continue;
    if (form.kind == nemesis_name::kPartition && !form.way.empty() && !config.options.partition_kinds.empty()) continue;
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
    if (group.empty()) continue;
    const auto entry = [&](Aim aim, const std::string& target) {
      const std::string name = Concat(aim != Aim::kNode && groups.size() > 1 ? group[0] + "'s " : "", target, " ",
                                      form.kind, form.way.empty() ? "" : " ", form.way, is_long ? " long" : "");
      return PlanEntry{name, &kind, form.way, is_long, group, aim, target};
    };
    first.push_back(group.size() == 1 ? entry(Aim::kNode, group[0]) : entry(Aim::kLeader, "leader"));
    if (group.size() == 1 || HasTarget(config, kLeaders)) continue;
    // A replica that keeps running hides what the others have forgotten.
    if (kind.restarts_nodes && !is_long && form.way.empty() && !HasTarget(config, kMinority))
      others.push_back(entry(Aim::kAll, "cluster"));
    for (const std::string& node : group) others.push_back(entry(Aim::kNode, node));
  }
  first.insert(first.end(), others.begin(), others.end());
  return first;
}

// The number of earlier seeds that follow the plan, among those that `position` counts.
std::optional<uint64_t> TurnAt(uint64_t position, const EpisodeConfig& config) {
  if ((position + 1) % config.seeds_per_random_seed == 0) return std::nullopt;
  return position - position / config.seeds_per_random_seed;
}

// Goes through all ordered pairs of `entries`. Both halves change with each number.
PlanStep PairOf(uint64_t number, const std::vector<PlanEntry>& entries) {
  const uint64_t count = entries.size();
  const uint64_t first = number % count;
  return {entries[first], entries[(2 * first + 1 + number / count) % count]};
}

void SetClockJump(const PlanEntry& entry, const std::string& node, const EpisodeConfig& config, Draw& draw,
                  Fault* fault) {
  // The jump must exceed most expiry times. Random episodes have the small ones.
  constexpr Duration kSmallest = Seconds(600);
  const Duration largest = config.options.largest_jump.value_or(kYear * 10);
  const int64_t jump = largest > kSmallest ? DrawMagnitude(kSmallest.ns(), largest.ns(), draw) : largest.ns();
  const Json clock = Json::ObjectOf({{"jump", entry.way == "ahead" ? jump : -jump}});
  fault->details.Set("clocks", Json::ObjectOf({{node, clock}}));
}

void SetPartition(const PlanEntry& entry, const std::string& node, const EpisodeConfig& config, Fault* fault) {
  Isolate(node, config, fault);
  if (entry.way.empty()) return;
  Json grudge = *fault->details.Find("grudge");
  std::erase_if(grudge.AsObject(), [&](const auto& deaf) { return (deaf.first == node) != (entry.way == "into"); });
  fault->kind = "one-way";
  fault->details.Set("grudge", std::move(grudge));
}

}  // namespace

std::vector<PlanEntry> PlanOf(const EpisodeConfig& config) {
  // The first form reaches all targets about as soon as the first target gets all forms.
  std::multimap<std::pair<bool, size_t>, PlanEntry> by_rank;
  for (const bool is_long : {false, true}) {
    if (is_long && PlannedOutageOf(config) <= kLongestOrdinaryHold && config.groups.size() == 1) continue;
    const std::vector<FaultForm> forms = FormsOf(is_long, config);
    for (size_t form = 0; form < forms.size(); ++form) {
      size_t target = 0;
      for (PlanEntry& entry : TargetsOfForm(forms[form], is_long, config))
        by_rank.emplace(std::pair(is_long, (form + 3) * ++target), std::move(entry));
    }
  }
  std::vector<PlanEntry> plan;
  for (auto& [rank, entry] : by_rank) plan.push_back(std::move(entry));
  return plan;
}

// Turns come in three stages: the short entries, the long ones at any cost, and pairs. The first stage also tries the
// long entries, because those cost little in a system that rests while it is idle.
std::vector<PlanStep> StepsOf(uint64_t seed, const std::vector<PlanEntry>& plan, const EpisodeConfig& config) {
  constexpr uint64_t kSeedsPerRound = 1000;
  constexpr uint64_t kPairsPerLongEntry = 3;
  if (plan.empty()) return {};
  const auto longs = static_cast<uint64_t>(std::ranges::count_if(plan, &PlanEntry::is_long));
  const uint64_t shorts = plan.size() - longs;
  const bool can_extend = config.longest_outage > kLongestOrdinaryHold;
  const uint64_t shorts_per_turn = std::min<uint64_t>(shorts, can_extend ? 4 : longs == 0 ? 2 : 1);
  const uint64_t short_turns = (shorts + shorts_per_turn - 1) / shorts_per_turn;
  // A job that starts at a round number begins with the cheap entries too, and gets new pairs.
  const uint64_t period = kSeedsPerRound * (1 + (short_turns + longs) * 4 / kSeedsPerRound);
  const std::optional<uint64_t> turn = TurnAt((seed - 1) % period, config);
  if (!turn.has_value()) return {};

  std::vector<PlanEntry> pairable = plan;
  std::erase_if(pairable, [](const PlanEntry& entry) { return entry.is_long || entry.way == kAtFileChanges; });
  const bool is_past_singles = *turn >= short_turns + longs;
  std::vector<PlanStep> steps;
  if (is_past_singles && !HasTarget(config, kMinority)) {
    steps.push_back(PairOf((seed - 1) / period * (period / 4) + *turn - short_turns - longs, pairable));
    if (can_extend) steps.push_back({plan[*turn % shorts]});
  } else {
    for (uint64_t i = 0; i < shorts_per_turn; ++i) steps.push_back({plan[(*turn * shorts_per_turn + i) % shorts]});
  }
  // A single server rarely needs a long entry, which would double the cost of its first seeds.
  if (config.dependents.size() == 1 && *turn < short_turns) return steps;
  if (longs > 0 && (!is_past_singles || *turn % kPairsPerLongEntry == 0)) {
    const uint64_t number = is_past_singles ? *turn / kPairsPerLongEntry : *turn;
    steps.push_back({.entry = plan[shorts + number % longs], .may_end_early = *turn < short_turns || is_past_singles});
  }
  return steps;
}

NodeNameList TargetsOf(const PlanEntry& entry, const EpisodeConfig& config, const SystemView& view) {
  return AffectedIn(entry.aim == Aim::kNode ? NodeNameList{entry.node} : entry.group, *entry.kind, config, view);
}

Fault DrawPlannedFault(const PlanEntry& entry, const std::string& node, const EpisodeConfig& config, Draw& draw) {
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
    fault.details = Json::ObjectOf({{kNodes, nodes}, {"cuts", DrawCuts(draw)}, {"later-cuts", 1}});
    if (entry.is_long) fault.details.Set("every", magnitude(Milliseconds(500), Seconds(8)));
  }
  if (kind == nemesis_name::kLag && (entry.is_long || entry.group.size() == 1)) {
    const int64_t by = entry.is_long ? magnitude(Seconds(1), Seconds(16)) : magnitude(Milliseconds(200), Seconds(2));
    fault.details = Json::ObjectOf({{kNodes, nodes}, {"way", *fault.details.Find("way")}, {"by", by}});
  }
  if (kind == nemesis_name::kLag && !entry.way.empty()) fault.details.Set("way", entry.way);
  return fault;
}

}  // namespace gyre
