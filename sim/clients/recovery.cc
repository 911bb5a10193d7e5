// Each node is probed, with one operation at a time, until it has answered or its time is over. The pauses grow with
// the time that has passed, so a wait of minutes costs few operations. A workload draws its own operations, so a rare
// kind may not come up: a subject that has not failed yet gets only a limited number of probes. An operation may also
// usually fail, so an unproven outage gets more probes when its time is over.
//
// An operation that times out may only be slow. So in the middle of the check, probes are patient until one of them has
// decided that. If none has, they are again after the deadline.
#include "sim/clients/recovery.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/faults/active_faults.h"
#include "sim/faults/some_nodes.h"
#include "sim/history/message.h"

namespace gyre {
namespace {

constexpr Duration kGapBetweenProbes = Milliseconds(10);
// The probes of one node, as multiples of ProbePlan::per_node.
constexpr uint64_t kProbesForUntriedSubject = 8;
constexpr uint64_t kMaxProbes = 60;

// More probes could not change the verdict.
bool IsSettled(const Outage& outage) {
  return outage.is_proven() ? !outage.may_be_slow : outage.last.wait == Attempt::Wait::kLate;
}

class ProbeGenerator : public Generator {
 public:
  ProbeGenerator(std::shared_ptr<Generator> workload, const RecoveryWatch* watch, const ProbePlan& plan)
      : workload_(std::move(workload)), watch_(watch), plan_(plan) {}

  Generated Next(const GeneratorContext& context) override {
    if (lanes_.empty()) {
      lanes_.resize(plan_.is_per_client ? context.concurrency : std::min(context.nodes, context.concurrency));
      start_ = last_ = context.now;
    }
    const std::vector<Outage> outages = watch_->Outages();
    std::vector<Instant> due;
    for (uint32_t i = 0; i < lanes_.size(); ++i) due.push_back(DueTimeOf(i, outages, context));
    if (std::ranges::min(due) == Instant::Max()) return Exhausted{};
    offered_ = context;
    offered_.is_probing = true;
    offered_.free_threads.clear();
    Instant wake = Instant::Max();
    for (const int32_t thread : context.free_threads) {
      const size_t lane = LaneOf(thread);
      if (lanes_[lane].is_busy) continue;
      if (due[lane] <= context.now) offered_.free_threads.push_back(thread);
      if (due[lane] > context.now) wake = std::min(wake, due[lane]);
    }
    if (offered_.free_threads.empty()) return Pending{wake};
    Generated next = workload_->Next(offered_);
    if (Emit* emit = std::get_if<Emit>(&next)) emit->patience = PatienceAt(context.now, outages);
    const Pending* pending = std::get_if<Pending>(&next);
    if (pending == nullptr) return next;
    if (context.now >= plan_.deadline) return Exhausted{};
    return Pending{std::min({pending->until, wake, plan_.deadline})};
  }

  void Taken(const GeneratorContext& context, const Emit& emit) override {
    workload_->Taken(offered_, emit);
    Lane& lane = lanes_[LaneOf(emit.thread)];
    lane = {lane.probes + 1, context.now, true};
    last_ = context.now;
  }

  void Update(const GeneratorContext& context, const Op& op, int32_t thread) override {
    if (op.type != OpType::kInvoke) lanes_[LaneOf(thread)].is_busy = false;
    workload_->Update(context, op, thread);
  }

  GeneratorPtr Clone(std::string) const override { CHECK_THAT(false, "probes cannot be cloned"); }

 private:
  // The clients of one node, or one client that must recover.
  struct Lane {
    uint64_t probes = 0;
    Instant last;
    bool is_busy = false;
  };

  size_t LaneOf(int32_t thread) const { return static_cast<size_t>(thread) % lanes_.size(); }

  // A patient probe ends well before the deadline, so that ordinary ones still notice a late recovery.
  Duration PatienceAt(Instant now, const std::vector<Outage>& outages) const {
    const Duration left = plan_.deadline - now;
    const bool is_time = left <= Duration() || (left >= plan_.patience * 2 && left <= plan_.patience * 3);
    const bool is_needed = std::ranges::any_of(outages, &Outage::is_proven) && std::ranges::none_of(outages, IsSettled);
    return is_time && is_needed ? plan_.patience : Duration();
  }

  // Instant::Max() if the lane needs no more probes.
  Instant DueTimeOf(uint32_t index, const std::vector<Outage>& outages, const GeneratorContext& context) const {
    const Lane& lane = lanes_[index];
    if (context.now >= plan_.deadline && std::ranges::any_of(outages, IsSettled)) return Instant::Max();
    bool is_untried = lane.probes == 0 || (plan_.follows_faults && lane.probes < plan_.per_node);
    // An operation may be waiting for one at another node, so a lasting outage concerns all lanes.
    bool is_failing = std::ranges::any_of(outages, &Outage::is_established);
    for (const Outage& outage : outages) {
      const auto& [thread, node, f] = outage.subject;
      if (thread.value_or(index) != index || node.value_or(index % context.nodes) != index % context.nodes) continue;
      (outage.weight == Outage::Weight::kUntried ? is_untried : is_failing) = true;
    }
    const Instant soonest = last_ + kGapBetweenProbes;
    if (is_failing && (context.now < plan_.deadline || lane.probes < kMaxProbes * plan_.per_node)) {
      const Duration pause = (lane.last - start_) / static_cast<int64_t>(2 * plan_.per_node);
      return std::max(soonest, std::min(lane.last + std::max(pause, Duration()), plan_.deadline));
    }
    return is_untried && lane.probes < kProbesForUntriedSubject * plan_.per_node ? soonest : Instant::Max();
  }

  const std::shared_ptr<Generator> workload_;
  const RecoveryWatch* const watch_;
  const ProbePlan plan_;
  std::vector<Lane> lanes_;
  GeneratorContext offered_;  // in the last call of Next
  Instant start_;
  Instant last_;  // of any probe
};

// Names a fault after which even a correct system may need an operator. Empty if there was none.
std::string DestructiveFault(const std::vector<Fault>& faults) {
  for (const Fault& fault : faults) {
    if (std::string name = NemesisOf(fault).needs_operator(fault); !name.empty()) return name;
  }
  return "";
}

RunFinding RecoveryFinding(const std::string& node, Json facts, const RecoveryCheck& check) {
  const std::string excuse = DestructiveFault(check.faults);
  facts.Set("healed_ns", check.healed.ns());
  facts.Set("seconds", (check.now - check.healed).ns() / Seconds(1).ns());
  if (!excuse.empty()) facts.Set("excuse", excuse);
  return {check.now, node, kNoRecovery, std::move(facts), excuse.empty()};
}

}  // namespace

bool IsMalformedReply(const RunFinding& finding) { return finding.facts.Find("misfit") != nullptr; }

bool NeverAnswers(const RunFinding& finding) { return finding.facts.StringField("what") == "never-answers"; }

bool IsWarningOfPass(const RunFinding& finding) {
  constexpr std::string_view kKinds[] = {kEndlessTraffic,  kFailedAgain, kReconnectLoop,
                                         kSlowConvergence, kStall,       kThreadDied};
  return std::ranges::count(kKinds, finding.kind) > 0 || (IsMalformedReply(finding) && !finding.invalidates);
}

std::string ErrorAsText(const Json& error) {
  if (error.is_string()) return error.AsString();
  if (!error.is_array()) return error.Dump();
  std::string text;
  for (const Json& part : error.AsArray()) {
    if (!part.is_null()) text += (text.empty() ? "" : ": ") + ErrorAsText(part);
  }
  return text;
}

GeneratorPtr Probes(std::shared_ptr<Generator> workload, const RecoveryWatch* watch, const ProbePlan& plan) {
  return std::make_unique<ProbeGenerator>(std::move(workload), watch, plan);
}

std::vector<std::string> FaultsSince(const std::vector<Fault>& faults, Duration served,
                                     const std::vector<std::string>& nodes) {
  std::vector<Fault> suspects;
  ActiveFaults active;
  for (const Fault& fault : faults) {
    if (IsBeginning(fault)) {
      active.Begin(fault);
    } else if (std::vector<Fault> ended = active.End(fault); !ended.empty()) {
      if (fault.at < served) suspects.clear();
      suspects.insert(suspects.end(), ended.begin(), ended.end());
    }
  }
  for (const Nemesis& nemesis : Nemeses()) std::ranges::copy(active.Of(nemesis), std::back_inserter(suspects));
  std::set<std::string> names;
  for (const Fault& fault : suspects) {
    if (IsOfClients(fault)) names.insert(Concat(NemesisOf(fault).name, " ", kClients));
    for (const std::string& node : TargetsOf(fault, nodes)) {
      names.insert(Concat(NemesisOf(fault).name, " ", node.substr(0, node.find_last_not_of("0123456789-_") + 1)));
    }
  }
  return {names.begin(), names.end()};
}

RunFinding OutageFinding(const Outage& outage, const std::vector<std::string>& nodes, const RecoveryCheck& check) {
  const auto& [thread, node, f] = outage.subject;
  const bool is_proven = outage.is_proven();
  const bool is_of_one_node = node.has_value() && nodes.size() > 1;
  const bool is_slow = outage.last.wait == Attempt::Wait::kLate;
  const char* const what = is_slow                                                  ? "stays-slow"
                           : !is_proven                                             ? "keeps-failing"
                           : outage.last_served == Instant() && !thread.has_value() ? "never-answers"
                           : check.faults.empty()                                   ? "stops-answering"
                           : check.repeats_test                                     ? "test-never-passes"
                           : thread.has_value()                                     ? "client-never-recovers"
                           : is_of_one_node                                         ? "node-never-recovers"
                                                                                    : "never-recovers";
  Json facts = Json::ObjectOf({{"what", what},
                               {"f", thread.has_value() ? "operation" : outage.last.f},
                               {"attempts", outage.attempts},
                               {"served_ns", outage.last_served.ns()},
                               {"error", ErrorAsText(outage.last.error)}});
  if (is_slow) facts.Set("took_ns", (outage.last.completed - outage.last.invoked).ns());
  if (thread.has_value()) facts.Set("client", ClientName(*thread + 1));
  if (is_of_one_node) facts.Set("only_at", nodes[*node]);
  RunFinding finding = RecoveryFinding(nodes[node.value_or(outage.last.node)], std::move(facts), check);
  finding.casts_doubt = !is_proven && std::exchange(finding.invalidates, false);
  return finding;
}

RunFinding IgnoredRequestFinding(const std::string& node, bool is_test_unfinished, const RecoveryCheck& check) {
  return RecoveryFinding(node, Json::ObjectOf({{"what", is_test_unfinished ? "test-hangs" : "ignores-request"}}),
                         check);
}

RunFinding CrashLoopFinding(const std::string& node, const RecoveryCheck& check) {
  return RecoveryFinding(node, Json::ObjectOf({{"what", "crash-loop"}}), check);
}

RunFinding UnhealthyFinding(const std::string& node, const Json& output, const RecoveryCheck& check) {
  Json facts = Json::ObjectOf({{"what", check.faults.empty() ? "turns-unhealthy" : "never-healthy-again"}});
  if (output.is_string() && !output.AsString().empty()) facts.Set("output", output);
  return RecoveryFinding(node, std::move(facts), check);
}

}  // namespace gyre
