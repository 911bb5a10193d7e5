// A summary names the faults that a bisection needs, or those of a finished shrink. Otherwise it names the one fault
// that broke the failing value's path: it dropped the value's messages, failed a request with it, or killed all servers
// between the write and the read.
//
// Most faults of a run do no harm, so being near the failure in time is not evidence. Neither is crossing the value's
// path if another fault crossed it too. The timeline still has all of these faults.
#include "tools/explain/story/fault_moments.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/base/probe.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/explain/story/tellers.h"
#include "tools/explain/words/template.h"
#include "tools/search/changes.h"

namespace gyre {
namespace {

constexpr size_t kMaxFaultMoments = 3;
constexpr size_t kFaultColumns = 90;

// By nemesis. {details} is the fault's own description, which names its nodes.
constexpr std::pair<std::string_view, std::string_view> kFaultSentences[] = {
    {nemesis_name::kChildProcess, "gyre sends {details}."},
    {nemesis_name::kClock, "The clock of {details}."},
    {nemesis_name::kDisk, "gyre injects a disk fault on {details}."},
    {nemesis_name::kHangUp, "Clients start to hang up on {details}."},
    {nemesis_name::kKill, "gyre kills {details}."},
    {nemesis_name::kLag, "gyre delays messages {details}."},
    {nemesis_name::kMember, "gyre asks {details} to leave the cluster."},
    {nemesis_name::kPartition, "gyre partitions the network: {details}."},
    {nemesis_name::kPause, "gyre pauses {details}."},
    {nemesis_name::kPower, "gyre cuts the power of {details}."},
    {"reassign", "gyre stops {details} to reassign addresses."},
    {"replace", "gyre stops {details} to change addresses."},
    {nemesis_name::kReset, "gyre resets the connections of {details}."},
    {nemesis_name::kRestart, "gyre restarts {details}."},
    {nemesis_name::kSlow, "gyre slows {details}."},
    {nemesis_name::kSurge, "A surge of clients begins."},
    {"upgrade", "gyre upgrades {details}."},
};

// A value that was written before all servers died, and read afterward, has crossed that fault wherever it was.
void CrossTotalOutages(const Evidence& evidence, Story* story) {
  if (evidence.trace() == nullptr || story->operations.size() < 2) return;
  Instant written = Instant::Max();
  Instant read;
  for (const uint32_t invoke : story->operations) {
    written = std::min(written, evidence.OperationAt(invoke).to);
    read = std::max(read, evidence.OperationAt(invoke).from);
  }
  std::map<size_t, std::set<uint32_t>> dead;  // by fault
  for (const DeathByFault& death : DeathsOf(evidence.faults(), *evidence.trace())) {
    if (written.ns() <= death.time && death.time <= read.ns()) dead[death.fault].insert(death.node);
  }
  for (const auto& [fault, nodes] : dead) {
    const bool is_total = nodes.size() >= ServerNames(evidence.config().nodes).size();
    if (PROBE_IF("story: a value crossed a total outage", is_total)) story->crossed.insert(fault);
  }
}

std::string NoteOnFaults(size_t count, bool is_crossed, bool is_shrunk, const RunConfig& config) {
  const std::string began = Concat(Counted(count, "fault"), " began before the failure");
  const std::string shrink = Concat("`", ProgramName(), " shrink`");
  if (is_shrunk) return Concat(shrink, " could not remove ", count == 1 ? "the fault." : Concat(count, " faults."));
  const std::string note = Concat(began, is_crossed ? ", and this one crossed its path." : ".");
  if (IsReduced(config)) return note;
  return Concat(note, " ", shrink, " will tell ", count == 1 ? "whether it is needed." : "which are needed.");
}

// The shrinker has also made each jump about as small as the failure allows.
Assumptions AssumptionsOf(const Evidence& evidence, bool is_shrunk, const Story& story) {
  RunConfig needed = evidence.config();
  std::erase_if(needed.faults, [&](const Fault& fault) {
    return std::ranges::none_of(story.needed_faults, [&](size_t i) {
      return evidence.faults()[i].fault.at == fault.at && evidence.faults()[i].fault.f == fault.f;
    });
  });
  if (!is_shrunk) needed.start_crash.clear();
  Assumptions assumptions = AssumptionsBrokenBy(needed);
  for (Assumption& each : assumptions) {
    // Half of the jump leaves room for the precision of the shrinker.
    if (const std::vector<int64_t> limits = LimitsBelow(each.jump_ns / 2); is_shrunk && !limits.empty()) {
      each.limit_ns = limits[0];
    }
  }
  return assumptions;
}

}  // namespace

Moment MomentOfFault(const FaultSpan& span) {
  const auto* row = std::ranges::find(kFaultSentences, span.name, [](const auto& each) { return each.first; });
  if (row == std::end(kFaultSentences)) return {span.from, Moment::Kind::kFault, AsSentence(InWords(span))};
  std::string details = FindNemesisAct(span.fault.f)->words(span.fault);
  if (details.size() > kFaultColumns) {
    const size_t part = details.rfind("; ", kFaultColumns);  // between the blocked links of a partition
    details = part == std::string::npos ? Shortened(details, kFaultColumns) : details.substr(0, part) + "; and so on";
  }
  // A run does not record whose clock such a fault changed.
  if (span.fault.kind == kLeaders && span.fault.details.Find(kNodes) == nullptr) details += " (leaders only)";
  return {span.from, Moment::Kind::kFault, FillTemplate(row->second, [&](std::string_view) { return details; })->text};
}

std::string_view ResultWithout(const FaultSpan& fault, const Story& story) {
  if (!story.cause.has_value()) return FaultNeed::kUntested;
  const auto need = std::ranges::find(story.cause->faults, fault.from, &FaultNeed::at);
  return need == story.cause->faults.end() ? std::string_view(FaultNeed::kUntested) : need->without;
}

void AddFaultMoments(const Evidence& evidence, bool is_shrunk, Story* story) {
  if (story->moments.empty()) return;
  CrossTotalOutages(evidence, story);
  std::vector<const FaultSpan*> needed;
  std::vector<const FaultSpan*> crossed;
  size_t count = 0;
  bool is_tested = false;
  for (size_t i = 0; i < evidence.faults().size(); ++i) {
    const FaultSpan& fault = evidence.faults()[i];
    if (fault.from > story->moments.back().time) break;
    ++count;
    const std::string_view without = ResultWithout(fault, *story);
    is_tested |= without != FaultNeed::kUntested;
    const bool was_removed = !story->experiments.without.empty() && story->experiments.from == fault.from;
    if (is_shrunk || was_removed || without == FaultNeed::kPasses) story->needed_faults.push_back(i);
    if (story->crossed.contains(i) && without != FaultNeed::kFails) crossed.push_back(&fault);
  }
  story->assumes = AssumptionsOf(evidence, is_shrunk, *story);
  for (const size_t i : story->needed_faults) needed.push_back(&evidence.faults()[i]);
  if (count > 0 && !is_tested) {
    story->faults_note = NoteOnFaults(count, crossed.size() == 1, is_shrunk, evidence.config());
  }
  if (needed.empty() && crossed.size() == 1) needed = crossed;
  if (needed.size() > kMaxFaultMoments && !is_shrunk) return;
  for (const FaultSpan* fault : needed) {
    const Moment moment = MomentOfFault(*fault);
    std::erase_if(story->moments,
                  [&](const Moment& each) { return each.time == moment.time && each.text == moment.text; });
    story->moments.insert(story->moments.begin(), moment);
  }
  std::ranges::stable_sort(story->moments, {}, &Moment::time);
}

}  // namespace gyre
