#include "tools/variants/timing.h"

#include <algorithm>
#include <set>
#include <span>
#include <vector>

#include "sim/faults/active_faults.h"
#include "sim/faults/fault_names.h"
#include "tools/search/changes.h"
#include "tools/search/node_map.h"
#include "tools/variants/cues.h"

namespace gyre {
namespace {

constexpr Duration kTightGap = Milliseconds(50);  // a shorter gap is probably part of a race, so it is not stretched
constexpr Duration kMaxRoom = Milliseconds(300);
constexpr int64_t kMaxExtensionMs = 4000;            // of a fault
constexpr Duration kLongestDrawnFault = Seconds(5);  // that every schedule draws

// The time between two steps or cues.
struct TimeGap {
  Duration from;
  Duration saved;
  Duration length;  // in the variant
  bool has_fault = false;
};

bool HasFaultAt(const RunConfig& config, Duration time) {
  ActiveFaults active;
  for (const Fault& fault : config.faults) {
    if (fault.at > time) break;
    if (IsBeginning(fault)) active.Begin(fault);
    if (!IsBeginning(fault)) active.End(fault);
  }
  return std::ranges::any_of(Nemeses(), [&](const Nemesis& nemesis) { return !active.Of(nemesis).empty(); });
}

std::vector<TimeGap> GapsOf(const Variant& variant) {
  const RunConfig& config = variant.config;
  const std::vector<Duration> steps = StepTimesOf(config);
  std::set<Duration> times(steps.begin(), steps.end());
  times.insert({Duration(), config.time_limit});
  for (const Fault& fault : config.faults) times.insert(fault.at);
  for (const Cue& cue : variant.cues) times.insert(cue.at);
  std::vector<TimeGap> gaps;
  for (auto from = times.begin(), to = std::next(from); to != times.end(); from = to++) {
    gaps.push_back({*from, *to - *from, *to - *from, HasFaultAt(config, *from)});
  }
  return gaps;
}

// An operation may have succeeded only just, such as right after an election.
void AddRoom(const RunConfig& config, Draw& draw, std::vector<TimeGap>* gaps) {
  std::set<Duration> roomy;
  for (size_t i = 0; HasShortScript(config) && i < config.script->main.size(); ++i) {
    if (i == 0 || config.script->main[i - 1].overlaps == 0) roomy.insert(config.script->main[i].at);
  }
  const int64_t percent = draw.Between(110, 200);
  for (TimeGap& gap : *gaps) {
    if (gap.saved >= kTightGap) gap.length = gap.saved / 100 * percent;
    if (roomy.contains(gap.from + gap.saved)) gap.length = gap.length + Duration(draw.Between(0, kMaxRoom.ns()));
  }
}

// `outage` has the gaps from the start of a fault until no fault is active. A user's test may rightly fail if that
// lasts longer than any fault that it was written for. So may any program after a fault from a file.
void SetOutageLength(const RunConfig& config, Duration extra, bool is_limited, std::span<TimeGap> outage) {
  Duration saved;
  Duration length;
  for (const TimeGap& gap : outage) {
    saved = saved + gap.saved;
    length = length + gap.length;
  }
  if (is_limited) {
    const Duration drawn = config.nemesis.interval.has_value() ? *config.nemesis.interval * 2 : kLongestDrawnFault;
    const Duration limit = HasFaultsByHand(config) ? saved : std::max(saved, drawn);
    for (TimeGap& gap : outage) gap.length = length > limit ? gap.saved : gap.length;
    extra = std::min(extra, limit - (length > limit ? saved : length));
  }
  TimeGap& widest = *std::ranges::max_element(outage, {}, &TimeGap::saved);
  widest.length = widest.length + extra;
}

// Only the last fault gets a wait, so that a long scenario stays cheap.
void WaitAfterFaults(Duration wait, Variant* variant) {
  const RunConfig& config = variant->config;
  if (!config.script.has_value() || config.script->main.empty()) return;
  const std::vector<ScriptedOp>& ops = config.script->main;
  Duration healed;
  for (const Fault& fault : config.faults) {
    if (fault.at <= ops.back().at && !HasFaultAt(config, fault.at)) healed = fault.at;
  }
  const auto next = std::ranges::lower_bound(ops, healed, {}, &ScriptedOp::at);
  if (!HasFaultAt(config, next->at)) InsertWait(next - ops.begin(), wait, variant);
}

}  // namespace

bool MayWaitAt(const RunConfig& config, Duration time) { return !HasUsersTest(config) || !HasFaultAt(config, time); }

void InsertWait(size_t op, Duration wait, Variant* variant) {
  RunConfig& config = variant->config;
  std::vector<ScriptedOp>& ops = config.script->main;
  const Duration from = ops[op].at;
  for (Fault& fault : config.faults) {
    if (fault.at > from) fault.at = fault.at + wait;
  }
  for (Cue& cue : variant->cues) {
    // Cues at time 0 belong to the setup.
    if (cue.at >= from && cue.at > Duration()) cue.at = cue.at + wait;
  }
  for (size_t i = op; i < ops.size(); ++i) ops[i].at = ops[i].at + wait;
  config.time_limit = config.time_limit + wait;
}

Duration LongestWaitAt(const RunConfig& config, Duration time, Duration length) {
  if (!MayWaitAt(config, time) || (HasFaultsByHand(config) && HasFaultAt(config, time))) return {};
  // A run ends after its recovery check, so its length covers the slowest restart.
  const Duration rounded_up = Seconds((length.ns() + Seconds(1).ns() - 1) / Seconds(1).ns());
  return std::max(Milliseconds(kMaxExtensionMs), HasFaultAt(config, time) ? Duration() : rounded_up);
}

bool AllowsAnyOutage(const RunConfig& config, const Failure& failure) {
  constexpr std::string_view kMayBeTimeouts[] = {"assertion",   "availability", "exit",
                                                 "no-recovery", "restart",      "signal"};
  const auto is_outage = [](const Fault& fault) {
    const std::string_view name = NemesisOf(fault).name;
    return name == nemesis_name::kKill || name == nemesis_name::kRestart ||
           (name == nemesis_name::kPartition && fault.kind != "by-hand");
  };
  return !HasUsersTest(config) && std::ranges::count(kMayBeTimeouts, failure.anomaly) == 0 &&
         std::ranges::all_of(config.faults, is_outage);
}

void Retime(Timing timing, Draw& draw, Variant* variant) {
  RunConfig& config = variant->config;
  if (timing == Timing::kSettled) return WaitAfterFaults(Seconds(draw.Between(6, 12)), variant);
  std::vector<TimeGap> gaps = GapsOf(*variant);
  if (timing == Timing::kRoomy) AddRoom(config, draw, &gaps);
  for (TimeGap& gap : gaps) {
    if (timing == Timing::kJittered) gap.length = std::max(gap.saved / 100 * draw.Between(75, 133), Nanoseconds(1));
  }
  const Duration extra = timing == Timing::kLongFaults ? Milliseconds(draw.Between(1000, kMaxExtensionMs))
                         : timing == Timing::kOutages  ? Seconds(draw.Between(12, 20))
                                                       : Duration();
  for (auto from = gaps.begin();
       (from = std::ranges::find(from, gaps.end(), true, &TimeGap::has_fault)) != gaps.end();) {
    const auto to = std::ranges::find(from, gaps.end(), false, &TimeGap::has_fault);
    SetOutageLength(config, extra, timing != Timing::kOutages && (HasUsersTest(config) || HasFaultsByHand(config)),
                    {from, to});
    from = to;
  }
  std::vector<Duration> starts = {Duration()};
  for (const TimeGap& gap : gaps) starts.push_back(starts.back() + gap.length);
  const auto move = [&](Duration* time) {
    if (gaps.empty()) return;
    const auto gap = std::ranges::upper_bound(gaps, *time, {}, &TimeGap::from) - 1;
    const __int128_t part = __int128_t{(*time - gap->from).ns()} * gap->length.ns() / gap->saved.ns();
    *time = starts[gap - gaps.begin()] + Duration(static_cast<int64_t>(part));
  };
  for (Fault& fault : config.faults) move(&fault.at);
  for (Duration& change : config.pace_changes) move(&change);
  for (Cue& cue : variant->cues) move(&cue.at);
  for (size_t i = 0; config.script.has_value() && i < config.script->main.size(); ++i) move(&config.script->main[i].at);
  move(&config.time_limit);
}

}  // namespace gyre
