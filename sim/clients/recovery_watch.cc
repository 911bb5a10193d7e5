// Each probe is evidence for its kind of operation, for that kind at its node, for the node, and for a client that must
// recover. Each of these subjects is an outage until a probe has shown that it works. Silence never shows that.
//
// A refusal does, in two cases. Each needs evidence from the run, because its text could mean anything:
//
//   - The node may be a follower. It is not one if two nodes took turns in serving that kind of operation before the
//     first fault, or if they do so now. In between, an old leader and a new one may both have served for a while.
//   - Other arguments avoid it, as with a seat that is taken. The node has then refused the same arguments twice,
//     has served other ones after each refusal, and has never served arguments that it had refused with that error.
//     Without the last success, the second refusal could be the start of an outage.
//
// Any other failure that depends on the data may still be correct, as with a shop that is sold out. It is an
// unproven outage. Timeouts are too, once a patient probe has got a result: a read may be slow because the data has
// grown, and not because of a fault.
#include "sim/clients/recovery_watch.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/base/digest.h"

namespace gyre {
namespace {

uint64_t HashOfError(const Json& error) {
  std::string text = error.Dump();
  std::erase_if(text, absl::ascii_isdigit);
  return Hash64(text);
}

}  // namespace

RecoveryWatch::RecoveryWatch(uint32_t nodes) {
  for (uint32_t node = 0; node < nodes; ++node) records_.try_emplace({std::nullopt, node, ""});
}

uint64_t RecoveryWatch::Kind::NodesWithTurns(uint64_t turns) const {
  return static_cast<uint64_t>(
      std::ranges::count_if(nodes, [&](const auto& each) { return each.second.turns >= turns; }));
}

// A node has a turn if it serves an operation right after another node did. One turn is only a change of the leader.
void RecoveryWatch::CountTurn(const Attempt& attempt, std::optional<Instant> calm_since, Kind* kind) {
  if (attempt.invoked < calm_since.value_or(Instant::Max())) return;
  if (std::exchange(kind->calm_since, calm_since) != calm_since) {
    for (auto& [node, habits] : kind->nodes) habits.turns = 0;
    kind->last_server.reset();
  }
  uint64_t& turns = kind->nodes[attempt.node].turns;
  if (attempt.answer != Answer::kServed) {
    turns = 0;
  } else if (std::exchange(kind->last_server, attempt.node).value_or(attempt.node) != attempt.node) {
    ++turns;
    kind->has_no_leader = kind->has_no_leader || (calm_since == Instant() && kind->NodesWithTurns(2) >= 2);
  }
}

bool RecoveryWatch::IsAvoidable(const Attempt& attempt, Habits* habits) {
  const auto earlier = habits->declined.find(attempt.arguments);
  const bool is_known = earlier != habits->declined.end();
  if (attempt.answer == Answer::kServed && is_known) habits->follows_arguments[earlier->second.error] = UINT64_MAX;
  if (attempt.answer != Answer::kDeclined) return false;
  const DeclinedArguments now = {records_[{std::nullopt, attempt.node, attempt.f}].served, HashOfError(attempt.error)};
  if (is_known && earlier->second.error == now.error && earlier->second.served < now.served) {
    habits->follows_arguments.try_emplace(now.error, now.served);
  }
  habits->declined[attempt.arguments] = now;
  return habits->follows_arguments.contains(now.error) && habits->follows_arguments[now.error] < now.served;
}

void RecoveryWatch::Add(const Attempt& attempt, std::optional<Instant> calm_since) {
  Kind& kind = kinds_[attempt.f];
  CountTurn(attempt, calm_since, &kind);
  if (attempt.wait == Attempt::Wait::kLate) late_ = attempt;
  if (late_.has_value() && late_->f == attempt.f && attempt.answer == Answer::kServed) late_.reset();
  // An exception passes for a refusal only while its kind of operation has never worked (ClientThreads::AnswerOf).
  if (attempt.answer == Answer::kServed && records_[{std::nullopt, std::nullopt, attempt.f}].served == 0) {
    for (auto& [subject, record] : records_) {
      const bool has_thrown = record.last.answer == Answer::kDeclined && !record.last.is_rejected;
      if (subject.f == attempt.f && has_thrown) record.best = record.last.answer = Answer::kNone;
    }
  }
  const Answer answer = IsAvoidable(attempt, &kind.nodes[attempt.node]) ? Answer::kServed : attempt.answer;
  const auto add = [&](const ProbeSubject& subject) {
    Record& record = records_[subject];
    record.failures = answer == Answer::kServed ? 0 : record.failures + 1;
    record.served += attempt.answer == Answer::kServed ? 1 : 0;
    if (answer == Answer::kServed) record.last_served = std::max(record.last_served, attempt.invoked);
    if (answer != Answer::kServed) record.last = attempt;
    if (!attempt.is_probe) return;
    // A node or a client may also fall silent during the check.
    if (subject.f.empty() && answer == Answer::kNone && std::exchange(record.best, answer) != answer) record.probes = 0;
    ++record.probes;
    record.has_waited = record.has_waited || attempt.wait == Attempt::Wait::kInVain;
    record.best = std::max(record.best, answer);
  };
  add({std::nullopt, std::nullopt, attempt.f});
  add({std::nullopt, attempt.node, attempt.f});
  add({std::nullopt, attempt.node, ""});
  if (attempt.thread.has_value()) add({attempt.thread, attempt.node, ""});
}

// Returns nullopt if the subject works.
std::optional<Outage::Weight> RecoveryWatch::WeightOf(const ProbeSubject& subject, const Record& record) const {
  using enum Outage::Weight;
  const auto weight_if = [](bool condition, Outage::Weight weight) {
    return condition ? std::optional(weight) : std::nullopt;
  };
  if (record.best == Answer::kServed) return std::nullopt;
  const Kind* const kind = subject.f.empty() ? nullptr : &kinds_.at(subject.f);
  const bool may_follow = kind == nullptr
                              ? records_.at({std::nullopt, subject.node, ""}).best != Answer::kServed
                              : subject.node.has_value() && !kind->has_no_leader && kind->NodesWithTurns(2) < 2;
  if (record.probes == 0) {
    const bool is_failing = record.failures > 0 && (record.last.answer == Answer::kNone || !may_follow);
    return weight_if(kind == nullptr || is_failing, kUntried);
  }
  if (record.best == Answer::kNone) return kProven;
  if (may_follow) return weight_if(kind != nullptr && kind->NodesWithTurns(1) > 0, kUntried);
  return record.best == Answer::kRefused && record.served > 0 ? kProven : kUnproven;
}

Outage RecoveryWatch::OutageOf(const ProbeSubject& subject, const Record& record, Outage::Weight weight) const {
  // Followers always refuse, so an outage at all nodes has the error of the node that served last.
  const Record* blamed = &record;
  for (const auto& [other, each] : records_) {
    const bool served_last = other.node && other.f == subject.f && each.last_served == record.last_served;
    if (!subject.node && served_last && each.served > 0 && each.failures > 0) blamed = &each;
  }
  // A report names the last kind of operation of a silent node, and so needs the last success of that kind.
  const auto of_kind = records_.find({subject.thread, subject.node, record.last.f});
  const Instant served = of_kind == records_.end() ? record.last_served : of_kind->second.last_served;
  const bool may_be_slow = !record.has_waited && record.last.wait != Attempt::Wait::kEnough;
  if (may_be_slow && late_.has_value()) {
    return {subject, std::min(weight, Outage::Weight::kUnproven), record.probes, served, *late_};
  }
  return {subject, weight, record.probes, served, blamed->last, may_be_slow};
}

std::vector<Outage> RecoveryWatch::Outages() const {
  std::vector<Outage> outages;
  for (const auto& [subject, record] : records_) {
    if (const auto weight = WeightOf(subject, record)) outages.push_back(OutageOf(subject, record, *weight));
  }
  return outages;
}

std::optional<Outage> RecoveryWatch::LastSilence(Instant since) const {
  for (const auto& [subject, record] : records_) {
    const bool is_silent = record.failures > 0 && record.last.answer == Answer::kNone && record.last.invoked >= since;
    if (is_silent && subject.node && !subject.f.empty()) return OutageOf(subject, record, Outage::Weight::kUnproven);
  }
  return std::nullopt;
}

bool RecoveryWatch::HasFailingOperation() const {
  return std::ranges::any_of(records_, [](const auto& each) { return each.second.failures > 0; });
}

}  // namespace gyre
