#include "tools/search/sweep/variation.h"

#include <algorithm>
#include <map>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/rng.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"
#include "tools/base/console.h"
#include "tools/base/decimal.h"
#include "tools/resolve/run_options.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/standard_faults.h"

namespace gyre {
namespace {

// What a sweep draws. Which bugs show depends more on these than on any cleverness in the choice of seeds.
struct UsualChoice {
  const char* name;
  const char* values;  // each as often as it stands here; "-": the default
  const char* fault;   // drawn only with this fault, or "any"; empty: always
};
constexpr UsualChoice kUsual[] = {
    {"concurrency", "1n 2n 4n", ""},
    {"crash-at", "call", nemesis_name::kKill},
    {"hot-start", "- - 1 - - - - -", ""},
    {"kv-load", "- unique unique", "any"},
    {"latency", "1 5 10 20 50", ""},
    {"latency-dist", "exponential", ""},
    {"loss-scope", "partitions", nemesis_name::kPartition},
    {"nemesis-interval", "- - 2 5", "any"},
    {"nemesis-schedule", "episodes", "any"},
    {"p-loss", "0 0 0.01 0.05", nemesis_name::kPartition},  // only nodes that stand partitions need to stand losses
    {"rate", "10 30 100", ""},
    {"reorder", "- 0.02 0.05", nemesis_name::kLag},
    {"thread-schedule", "- brief -", ""},
};

// Trials set their own pace, and aim their own delays and faults.
constexpr UsualChoice kOfTrials[] = {
    {"concurrency", "2n", ""},
    {"crash-at", "call", nemesis_name::kKill},
    {"latency", "1", ""},
    {"latency-dist", "exponential", ""},
    {"thread-schedule", "brief brief -", ""},
};

// With a workload program, each hundred seeds begin small and grow, as in QuickCheck. Most bugs of an application need
// few operations, and a small failing run is also cheap to shrink. A burst restarts a server dozens of times.
constexpr uint64_t kSeedsPerGrowth = 100;
constexpr struct {
  std::string_view name, value, smaller;
  uint64_t small_seeds;
} kGrowth[] = {{"nemesis-schedule", "bursts", "episodes", 8}, {"rate", "100", "30", 8}, {"rate", "30", "10", 4}};

constexpr size_t kMaxKindsOfTimetable = 5;
constexpr int64_t kFinest = 1'000'000;

// `text` in units of 1 / scale.
bool Scaled(std::string_view text, int64_t scale, int64_t* value) {
  const absl::StatusOr<Ratio> ratio = ParseDecimal(text);
  if (!ratio.ok() || ratio->num > INT32_MAX || static_cast<uint64_t>(scale) % ratio->den != 0) return false;
  *value = static_cast<int64_t>(ratio->num * (static_cast<uint64_t>(scale) / ratio->den));
  return true;
}

std::string Decimal(int64_t value, int64_t scale) {
  return FormatDecimal(Ratio{static_cast<uint64_t>(value), static_cast<uint64_t>(scale)});
}

bool IsSet(std::string_view name, const std::vector<std::string>& given, const std::vector<OptionRange>& ranges) {
  return std::ranges::contains(given, name) || std::ranges::contains(ranges, name, &OptionRange::name);
}

// Overload would exceed the user's rate, and count against availability.
bool BoundsLoad(const std::vector<std::string>& given, const std::vector<OptionRange>& ranges) {
  return IsSet("rate", given, ranges) || IsSet("availability", given, ranges);
}

// A timetable does not wait. Real servers need seconds to recover, and many kinds of fault leave no time to work.
// A cluster walks instead.
bool SuitsTimetable(const RunConfig& config) {
  return !HasRealServers(config) && !CanWalk(config) && config.nemesis.faults.size() <= kMaxKindsOfTimetable &&
         !std::ranges::contains(config.nemesis.targets, kMinority) && config.old_nodes.empty() &&
         !HasSeveralServices(config);
}

bool HasBursts(const RunConfig& config) { return !HasContainers(config.nodes) && !HasSeveralServices(config); }

// An interval belongs to a timetable. Upgrades and --fault-targets minority keep their episodes. Loss would affect all
// nodes at once.
bool MayVary(std::string_view name, const RunConfig& config, const std::vector<std::string>& given,
             const std::vector<OptionRange>& ranges) {
  const bool spares_majority = std::ranges::contains(config.nemesis.targets, kMinority);
  const bool has_schedule = IsSet("nemesis-schedule", given, ranges);
  if (name == "hot-start") return CanSurge(config) && !BoundsLoad(given, ranges);
  if (name == "concurrency") return !IsSet("steady-clients", given, ranges);
  if (name == "p-loss") return !spares_majority;
  if (name == "crash-at") return HasRealServers(config);  // these keep files
  if (name == "reorder") return !HasRealServers(config);  // packets keep their order
  if (name == "kv-load") return config.workload == "lin-kv";
  if (name == "nemesis-interval") return has_schedule ? config.nemesis_schedule == kTimetable : SuitsTimetable(config);
  return name != "nemesis-schedule" ||
         ((HasBursts(config) || CanWalk(config)) && !spares_majority && config.old_nodes.empty() &&
          !config.nemesis.interval.has_value() && !IsSet("nemesis-interval", given, ranges));
}

// The seeds that follow the plan need episodes (EpisodeConfig::plan_share).
const char* SchedulesOf(const RunConfig& config) {
  if (SuitsTimetable(config)) return "episodes episodes bursts timetable";
  if (!HasRealServers(config))
    return CanWalk(config) ? "episodes walk episodes walk episodes walk episodes bursts" : "episodes bursts";
  if (!CanWalk(config)) return "episodes episodes episodes episodes episodes episodes episodes bursts";
  return HasBursts(config) ? "episodes episodes episodes walk episodes episodes episodes bursts"
                           : "episodes episodes episodes walk episodes episodes episodes episodes";
}

const char* ValuesOf(const UsualChoice& usual, const RunConfig& config) {
  const std::string_view name = usual.name;
  // In a stack, most races are between statements, and need no thread pause.
  if (config.has_trials) return name == "thread-schedule" && HasSeveralServices(config) ? "- - brief" : usual.values;
  if (name == "concurrency" && AskedNodes(config).size() == 1) return "4n 2n 4n";
  if (name == "hot-start" && NeedsSurges(config)) return "1 - - - - - - -";
  // A request makes many round trips inside a stack, so slow links only time it out.
  if (name == "latency" && HasSeveralServices(config)) return "1 1 2 5 20";
  return name == "nemesis-schedule" ? SchedulesOf(config) : usual.values;
}

bool AffectsStart(std::string_view option) {
  const OptionSpec* const spec = FindOption(EntriesOf<RunOptions>(), option);
  return spec != nullptr && spec->affects_start;
}

size_t IndexOfChoice(const OptionChoice& choice, DrawSeeds seeds) {
  const size_t count = choice.values.size();
  // Schedules rotate, so that even a short sweep pauses threads.
  if (choice.name == "thread-schedule") return (seeds.start - 1) / seeds.seeds_per_start % count;
  Draw draw(seeds.For(choice.name), "vary", Key(choice.name).hash());
  if (choice.name != "nemesis-schedule" && choice.name != "hot-start") return draw.Below(count);
  if (choice.values.back() != kTimetable) return (seeds.own - 1) % count;
  return seeds.own % 2 == 1 ? 0 : count / 2 + draw.Below(count / 2);
}

}  // namespace

absl::StatusOr<std::vector<OptionRange>> ParseRanges(const std::vector<std::string>& texts) {
  std::vector<std::string> names;
  for (const OptionEntry& entry : EntriesOf<RunOptions>()) {
    if (entry.spec.can_vary) names.emplace_back(entry.spec.name);
  }
  std::vector<OptionRange> ranges;
  for (const std::string& part : texts) {
    const std::pair<std::string, std::string> sides = absl::StrSplit(part, absl::MaxSplits('=', 1));
    const std::pair<std::string, std::string> ends = absl::StrSplit(sides.second, absl::MaxSplits("..", 1));
    if (std::ranges::count(names, sides.first) == 0) {
      return absl::InvalidArgumentError(
          Concat("'", EscapeForTerminal(sides.first), "' is not one of ", absl::StrJoin(names, ", ")));
    }
    OptionRange range;
    range.name = sides.first;
    // As fine as the ends are written.
    while (range.scale < kFinest &&
           !(Scaled(ends.first, range.scale, &range.low) && Scaled(ends.second, range.scale, &range.high))) {
      range.scale *= 10;
    }
    if (!Scaled(ends.first, range.scale, &range.low) || !Scaled(ends.second, range.scale, &range.high) ||
        range.low > range.high) {
      return absl::InvalidArgumentError(
          Concat("'", EscapeForTerminal(part), "' is not a range such as latency=0..200 or p-loss=0..0.05"));
    }
    ranges.push_back(std::move(range));
  }
  return ranges;
}

absl::Status CheckRange(const std::string& text) { return ParseRanges({text}).status(); }

uint64_t DrawSeeds::For(std::string_view option) const { return AffectsStart(option) ? start : own; }

Settings DrawFromRanges(const std::vector<OptionRange>& ranges, DrawSeeds seeds) {
  Settings drawn;
  for (const OptionRange& range : ranges) {
    Draw draw(seeds.For(range.name), "vary", Key(range.name).hash());
    drawn.push_back(OptionSetting::Of(range.name, Decimal(draw.Between(range.low, range.high), range.scale)));
  }
  return drawn;
}

std::vector<OptionChoice> UsualChoices(const RunConfig& config, const std::vector<std::string>& given,
                                       const std::vector<OptionRange>& ranges) {
  std::vector<OptionChoice> choices;
  // A limit on a figure is stated for one load and one network.
  if (config.parity == "maelstrom" || !config.at_most.empty()) return choices;
  const std::vector<std::string>& faults = config.nemesis.faults;
  for (const UsualChoice& usual : config.has_trials ? absl::MakeConstSpan(kOfTrials) : absl::MakeConstSpan(kUsual)) {
    const std::string fault = usual.fault;
    const bool matters = fault.empty() || (fault == "any" ? !faults.empty()
                                                          : std::count(faults.begin(), faults.end(), fault) > 0);
    if (!matters || IsSet(usual.name, given, ranges) || !MayVary(usual.name, config, given, ranges)) continue;
    choices.push_back(
        {usual.name, absl::StrSplit(ValuesOf(usual, config), ' '), HasNode(config, &NodeTraits::defines_operations)});
  }
  const bool may_surge =
      HasSurgeClients(config) || (std::ranges::contains(faults, nemesis_name::kSurge) && !BoundsLoad(given, ranges));
  const auto clients = std::ranges::find(choices, "concurrency", &OptionChoice::name);
  if (may_surge && clients != choices.end()) {
    clients->name = "steady-clients";
    choices.push_back({"concurrency", {Concat(kClientsOfSurge)}});
  }
  return choices;
}

bool DrawsStartCrashes(const RunConfig& config, const std::vector<std::string>& given,
                       const std::vector<OptionRange>& ranges) {
  // A snapshot cannot hold such a start.
  return config.parity != "maelstrom" && config.seeds_per_start == 1 && std::ranges::count(given, "start-crash") == 0 &&
         (config.nemesis.crash_at == "call" || std::ranges::count(given, "crash-at") == 0) &&
         std::ranges::count(ranges, "node-count", &OptionRange::name) == 0;
}

Settings DrawFromChoices(const std::vector<OptionChoice>& choices, DrawSeeds seeds) {
  std::map<std::string, std::string> values;
  for (const OptionChoice& choice : choices) {
    std::string value = choice.values[IndexOfChoice(choice, seeds)];
    for (const auto& row : kGrowth) {
      const bool is_early = choice.grows && (seeds.own - 1) % kSeedsPerGrowth < row.small_seeds;
      if (is_early && choice.name == row.name && value == row.value) value = row.smaller;
    }
    if (value != "-") values[choice.name] = value;
  }
  const auto is = [&](const char* name, const char* value) { return values.contains(name) && values[name] == value; };
  const auto redraw = [&](const char* name, const char* value) {
    const bool is_shared = seeds.seeds_per_start > 1 && AffectsStart(name);
    if (is_shared || !std::ranges::contains(choices, name, &OptionChoice::name)) return;
    values[name] = value;
  };
  // These schedules need many writes within one failover, and show nothing new in a slow network.
  if (is("nemesis-schedule", kWalk) || is("nemesis-schedule", kBursts)) {
    redraw("kv-load", "unique");
    redraw("rate", "30");
    redraw("latency", Draw(seeds.own, "vary", Key("latency").hash()).Below(2) == 0 ? "1" : "5");
    values.erase("hot-start");
  }
  if (is("nemesis-schedule", kWalk)) {
    redraw("thread-schedule", "fifo");
    redraw("p-loss", "0");
  }
  if (!is("nemesis-schedule", kWalk)) values.erase("reorder");
  if (values.contains("nemesis-schedule") && !is("nemesis-schedule", kTimetable)) values.erase("nemesis-interval");
  if (is("hot-start", "1")) redraw("latency", "1");
  if (!values.contains("p-loss") || is("p-loss", "0")) values.erase("loss-scope");
  const char* const clients = values.contains("steady-clients") ? "steady-clients" : "concurrency";
  // A race needs two clients of one node.
  if ((is("thread-schedule", kBriefSchedule) && is(clients, "1n")) || values.contains("hot-start"))
    redraw(clients, "4n");
  // Unique values do not contend, so more clients only keep a node observed while requests time out.
  if (is("kv-load", "unique")) redraw(clients, "12n");
  Settings drawn;
  for (const auto& [name, value] : values) drawn.push_back(OptionSetting::Of(name, value));
  return drawn;
}

void TurnOffSome(DrawSeeds seeds, RunConfig* config) {
  const auto is_off = [](uint64_t seed, std::string_view what) {
    return Draw(seed, "swarm", Key(what).hash()).Below(2) == 0;
  };
  const auto off = [&](std::string_view option) { return is_off(seeds.For(option), option); };
  if (off("client-latency")) config->network.client_latency = Duration();
  if (off("concurrency")) config->concurrency = static_cast<uint32_t>(ServerNames(config->nodes).size());
  if (off("latency")) config->network.latency = Duration();
  if (off("max-txn-length")) config->txn.max_length = 1;
  if (off("p-duplicate")) config->network.duplicate = Ratio();
  if (off("p-loss")) config->network.loss = Ratio();
  if (off("reorder")) config->network.reorder = Ratio();
  if (off("start-crash")) config->start_crash.clear();
  if (off("thread-schedule")) config->thread_schedule = "fifo";
  std::erase_if(config->nemesis.faults, [&](const std::string& fault) {
    // These faults need a disk or an address that the start has prepared.
    const bool affects_start =
        fault == nemesis_name::kDisk || fault == nemesis_name::kPower || fault == nemesis_name::kReplace;
    return is_off(affects_start ? seeds.start : seeds.own, Concat("nemesis ", fault));
  });
}

}  // namespace gyre
