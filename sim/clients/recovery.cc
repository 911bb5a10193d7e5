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
constexpr Duration kShortestPauseBetweenRounds = Milliseconds(250);
// Faults may have kept a rare kind of operation from ever getting an answer. One round may not include that kind.
constexpr uint64_t kMaxRoundsForAnswer = 6;

class ProbeGenerator : public Generator {
 public:
  ProbeGenerator(std::shared_ptr<Generator> workload, const ServiceWatch* watch, uint64_t round, bool is_brief,
                 Instant deadline)
      : workload_(std::move(workload)),
        watch_(watch),
        round_(round),
        left_(round),
        is_brief_(is_brief),
        deadline_(deadline) {}

  Generated Next(const GeneratorContext& context) override {
    if (!start_.has_value()) {
      start_ = context.now;
      next_ = context.now + kGapBetweenProbes;
    }
    if (left_ == 0) {
      if (context.free_threads.size() < context.all_threads.size()) return Pending{};
      if (!NeedsAnotherRound(context.now)) return Exhausted{};
      left_ = round_;
      next_ = std::min(context.now + std::max(kShortestPauseBetweenRounds, (context.now - *start_) / 2), deadline_);
    }
    if (context.now < next_) return Pending{next_};
    Generated next = workload_->Next(context);
    Pending* pending = std::get_if<Pending>(&next);
    if (pending == nullptr) return next;
    if (context.now >= deadline_) return Exhausted{};
    pending->until = std::min(pending->until, deadline_);
    return next;
  }

  void Taken(const GeneratorContext& context, const Emit& emit) override {
    workload_->Taken(context, emit);
    next_ = context.now + kGapBetweenProbes;
    --left_;
    if (!is_brief_) return;
    probed_.insert(static_cast<uint32_t>(emit.thread) % context.nodes);
    if (probed_.size() == std::min(context.nodes, context.concurrency)) left_ = 0;
  }

  void Update(const GeneratorContext& context, const Op& op, int32_t thread) override {
    workload_->Update(context, op, thread);
  }

  GeneratorPtr Clone(std::string) const override { CHECK_THAT(false, "probes cannot be cloned"); }

 private:
  // Timeouts may use up a short limit before there are enough attempts for a verdict.
  bool NeedsAnotherRound(Instant now) {
    if (std::exchange(is_brief_, false)) return watch_->HasFailingOperation();
    const std::vector<Outage> outages = watch_->Outages();
    const bool has_rounds = ++rounds_ < kMaxRoundsForAnswer;
    if (now < deadline_) {
      return std::ranges::any_of(outages, &Outage::is_certain) ||
             (has_rounds && (!outages.empty() || watch_->HasUnansweredKind()));
    }
    const auto lacks_attempts = [](const Outage& outage) { return outage.attempts < kFewestFailedProbes; };
    return has_rounds && !outages.empty() && std::ranges::all_of(outages, lacks_attempts);
  }

  const std::shared_ptr<Generator> workload_;
  const ServiceWatch* const watch_;
  const uint64_t round_;
  uint64_t left_;  // in this round
  uint64_t rounds_ = 0;
  bool is_brief_;              // this round
  std::set<uint32_t> probed_;  // the nodes of a brief round
  const Instant deadline_;
  std::optional<Instant> start_;
  Instant next_;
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

bool IsWarningOfPass(const RunFinding& finding) {
  constexpr std::string_view kKinds[] = {kEndlessTraffic, kFailedAgain, kReconnectLoop,
                                         kSilentNode,     kStall,       kThreadDied};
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

GeneratorPtr Probes(std::shared_ptr<Generator> workload, const ServiceWatch* watch, uint64_t round, bool is_brief,
                    Instant deadline) {
  return std::make_unique<ProbeGenerator>(std::move(workload), watch, round, is_brief, deadline);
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
    if (IdlesClients(fault)) names.insert(Concat(NemesisOf(fault).name, " ", kClients));
    for (const std::string& node : TargetsOf(fault, nodes)) {
      names.insert(Concat(NemesisOf(fault).name, " ", node.substr(0, node.find_last_not_of("0123456789-_") + 1)));
    }
  }
  return {names.begin(), names.end()};
}

RunFinding OutageFinding(const Outage& outage, const std::string& node, const RecoveryCheck& check) {
  const bool has_faults = !check.faults.empty();
  const char* const what = outage.last_served == Instant() && !outage.thread.has_value() ? "never-answers"
                           : !has_faults                                                 ? "stops-answering"
                           : check.repeats_test                                          ? "test-never-passes"
                           : outage.thread.has_value()                                   ? "client-never-recovers"
                           : outage.node.has_value()                                     ? "node-never-recovers"
                                                                                         : "never-recovers";
  Json facts = Json::ObjectOf({{"what", what},
                               {"f", outage.f.empty() ? "operation" : outage.f},
                               {"attempts", outage.attempts},
                               {"served_ns", outage.last_served.ns()},
                               {"error", ErrorAsText(outage.error)}});
  if (outage.thread.has_value()) facts.Set("client", ClientName(*outage.thread + 1));
  if (outage.node.has_value()) facts.Set("only_at", node);
  return RecoveryFinding(node, std::move(facts), check);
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
