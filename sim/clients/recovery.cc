#include "sim/clients/recovery.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/base/check.h"
#include "sim/history/message.h"

namespace gyre {
namespace {

constexpr Duration kGapBetweenProbes = Milliseconds(10);
constexpr Duration kShortestPauseBetweenRounds = Milliseconds(250);
// One or two failures may be bad luck, such as message loss or a transaction conflict.
constexpr uint64_t kFewestFailedProbes = 5;
// Faults may have kept a rare kind of operation from ever getting an answer. One round may not include that kind.
constexpr uint64_t kMaxRoundsForAnswer = 6;

class ProbeGenerator : public Generator {
 public:
  ProbeGenerator(std::shared_ptr<Generator> workload, const ServiceWatch* watch, uint64_t round, Instant deadline)
      : workload_(std::move(workload)), watch_(watch), round_(round), left_(round), deadline_(deadline) {}

  Generated Next(const GeneratorContext& context) override {
    if (!start_.has_value()) start_ = context.now;
    if (left_ == 0) {
      if (context.free_threads.size() < context.all_threads.size()) return Pending{};
      const bool lacks_answer = ++rounds_ < kMaxRoundsForAnswer && watch_->HasUnansweredKind();
      if ((watch_->Outages().empty() && !lacks_answer) || context.now >= deadline_) return Exhausted{};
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
  }

  void Update(const GeneratorContext& context, const Op& op, int32_t thread) override {
    workload_->Update(context, op, thread);
  }

  GeneratorPtr Clone(std::string) const override { CHECK_THAT(false, "probes cannot be cloned"); }

 private:
  const std::shared_ptr<Generator> workload_;
  const ServiceWatch* const watch_;
  const uint64_t round_;
  uint64_t left_;  // in this round
  uint64_t rounds_ = 0;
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

// ["temporarily-unavailable", "no leader"] becomes "temporarily-unavailable: no leader".
std::string ErrorAsText(const Json& error) {
  if (error.is_string()) return error.AsString();
  if (!error.is_array()) return error.Dump();
  std::string text;
  for (const Json& part : error.AsArray()) {
    if (!part.is_null()) text += (text.empty() ? "" : ": ") + ErrorAsText(part);
  }
  return text;
}

}  // namespace

GeneratorPtr Probes(std::shared_ptr<Generator> workload, const ServiceWatch* watch, uint64_t round, Instant deadline) {
  return std::make_unique<ProbeGenerator>(std::move(workload), watch, round, deadline);
}

std::vector<RunFinding> OutageFindings(const std::vector<Outage>& outages, const std::vector<std::string>& asked,
                                       const RecoveryCheck& check) {
  std::vector<RunFinding> findings;
  std::set<uint32_t> reported;
  for (const Outage& outage : outages) {
    const uint32_t node = outage.node.value_or(0);
    if (outage.attempts < kFewestFailedProbes || !reported.insert(node).second) continue;
    const char* const what = check.repeats_test          ? "test-never-passes"
                             : outage.thread.has_value() ? "client-never-recovers"
                             : outage.node.has_value()   ? "node-never-recovers"
                                                         : "never-recovers";
    Json facts = Json::ObjectOf({{"what", what},
                                 {"f", outage.f},
                                 {"attempts", outage.attempts},
                                 {"served_ns", outage.last_served.ns()},
                                 {"error", ErrorAsText(outage.error)}});
    if (outage.thread.has_value()) facts.Set("client", ClientName(*outage.thread + 1));
    findings.push_back(RecoveryFinding(asked[node], std::move(facts), check));
    if (!outage.node.has_value()) break;
  }
  return findings;
}

RunFinding CrashLoopFinding(const std::string& node, const RecoveryCheck& check) {
  return RecoveryFinding(node, Json::ObjectOf({{"what", "crash-loop"}}), check);
}

RunFinding UnhealthyFinding(const std::string& node, const Json& output, const RecoveryCheck& check) {
  Json facts = Json::ObjectOf({{"what", "never-healthy-again"}});
  if (output.is_string() && !output.AsString().empty()) facts.Set("output", output);
  return RecoveryFinding(node, std::move(facts), check);
}

}  // namespace gyre
