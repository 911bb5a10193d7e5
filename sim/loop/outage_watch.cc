#include "sim/loop/outage_watch.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/plain_words.h"
#include "sim/base/utf8.h"
#include "sim/faults/active_faults.h"
#include "sim/faults/crash_point.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr uint32_t kRareLineCount = 3;  // a line is rare until the cluster has written it this often
constexpr size_t kMaxLineKinds = 100'000;
// Fewer failures in a row may all come from the clients of the node that is down.
constexpr uint64_t kFailuresOfStall = 8;
constexpr size_t kEvidenceBytes = 70;
constexpr Duration kTimeToFailOver = Seconds(60);

// The position of a phrase with which a server announces that it has become the leader, or npos.
size_t FindClaim(absl::string_view line) {
  constexpr std::string_view kClaims[] = {
      "became leader",       "became the leader",    "became primary", "becoming leader",
      "election won",        "won the election",     "is now leader",  "is now the leader",
      "leadership acquired", "leader election took", "promoted self",  "promoted to",
      "+switch-master",      "taking over",          "took over",      "transition to primary complete"};
  const std::string lower = absl::AsciiStrToLower(line);
  size_t found = std::string::npos;
  for (const std::string_view claim : kClaims) found = std::min(found, lower.find(claim));
  // ZooKeeper's followers also log the time of an election.
  return absl::StrContains(lower, "following") ? std::string::npos : found;
}

// Skips the timestamp and the fields before the message.
std::string Quote(const std::string& node, absl::string_view line, size_t from) {
  const absl::string_view text = ToAbsl(Utf8Prefix(ToStd(line.substr(from)), kEvidenceBytes));
  return Concat(node, " logged \"", ToStd(absl::StripAsciiWhitespace(text.substr(0, text.find('"')))), "\"");
}

// The start of the first two plain words in a row.
size_t FindMessage(absl::string_view line) {
  size_t letters = 0;
  for (size_t i = 0; i + 1 < line.size(); ++i) {
    if (line[i] == ' ' && letters > 1 && absl::ascii_islower(line[i + 1])) return i - letters;
    letters = absl::ascii_isalpha(line[i]) ? letters + 1 : 0;
  }
  return 0;
}

}  // namespace

void OutageWatch::Begin(const Fault& fault, const Json& done, Instant now) {
  const Nemesis& nemesis = NemesisOf(fault);
  if (nemesis.is_of_network) End(fault, now);  // it replaces the fault with the same id
  if (nemesis.is_outage && !IdlesClients(fault)) active_outages_.push_back(fault);
  for (size_t i = 0; i < records_.size(); ++i) {
    const std::string& name = (*nodes_)[i];
    if (done.is_object() ? done.Find(name) == nullptr : !NamesNode({fault}, name)) continue;
    Record& record = records_[i];
    record.seen.faults.insert(nemesis.name);
    if (!nemesis.is_outage) continue;
    if (record.outages.empty()) record.down_since = now;
    record.outages.emplace(&nemesis, fault.id);
  }
  changed_ = now;
  failures_in_a_row_.clear();
}

void OutageWatch::End(const Fault& fault, Instant now) {
  std::erase_if(active_outages_, [&](const Fault& each) { return each.f == fault.f && each.id == fault.id; });
  for (Record& record : records_) {
    if (record.outages.erase({&NemesisOf(fault), fault.id}) == 0) continue;
    record.seen.longest_outage = std::max(record.seen.longest_outage, now - record.down_since);
  }
  changed_ = now;
  failures_in_a_row_.clear();
}

std::optional<Instant> OutageWatch::DownSince() const {
  std::optional<Instant> since;
  for (const Record& record : records_) {
    if (!record.outages.empty()) since = std::min(since.value_or(record.down_since), record.down_since);
  }
  return since;
}

bool OutageWatch::OnLog(uint32_t node, std::string_view text, Instant now) {
  bool has_rare_line = false;
  for (const absl::string_view line : absl::StrSplit(ToAbsl(text), '\n', absl::SkipEmpty())) {
    if (line_kinds_.size() >= kMaxLineKinds) break;
    const auto [kind, is_new] = line_kinds_.try_emplace(Hash64(PlainWordsOf(ToStd(line))));
    if (is_new) kind->second.claims_leadership = FindClaim(line) != std::string::npos;
    if (is_in_main_phase_ && ++kind->second.count <= kRareLineCount) has_rare_line = true;
    const size_t claim = kind->second.claims_leadership ? FindClaim(line) : std::string::npos;
    if (claim != std::string::npos) {
      OnClaim(node, Quote((*nodes_)[node], line, claim), now);
    } else if (is_new && DownSince().has_value()) {
      ++other_signs_;
      React(Reaction::kLogLine, Quote((*nodes_)[node], line, FindMessage(line)), now);
    }
  }
  return has_rare_line;
}

void OutageWatch::OnLeader(uint32_t node, Instant now) {
  // The first election is not a failover.
  if (!leader_.has_value()) leader_ = node;
  OnClaim(node, Concat((*nodes_)[node], " reported that it leads"), now);
}

// A failover is credited to the new leader, because the outage may be that of a service that the old leader needs.
void OutageWatch::OnClaim(uint32_t node, std::string evidence, Instant now) {
  ServiceSeen& seen = records_[node].seen;
  seen.has_leader = true;
  const std::optional<Instant> since = DownSince();
  if (std::exchange(leader_, node) == node || !since.has_value()) return;
  ++takeovers_;
  if (seen.reaction == Reaction::kFailover) return;
  seen.reaction = Reaction::kFailover;
  seen.reacted_after = now - *since;
  seen.evidence = std::move(evidence);
}

void OutageWatch::OnNewLink(uint32_t src, uint32_t dest, Instant now) {
  if (src >= nodes_->size() || dest >= nodes_->size() || !DownSince().has_value()) return;
  ++other_signs_;
  React(Reaction::kTraffic, Concat((*nodes_)[src], " first sent to ", (*nodes_)[dest]), now);
}

// The time that a failover takes does not count.
void OutageWatch::CountFailover(const Attempt& attempt) {
  // A node keeps running until its crash point.
  if (active_outages_.size() != 1 || CrashPointOf(active_outages_[0]) > 0) return;
  const std::string_view name = NemesisOf(active_outages_[0]).name;
  const bool is_silent =
      name == nemesis_name::kPause || name == nemesis_name::kPartition || name == nemesis_name::kPower;
  const bool is_served = attempt.is_served || attempt.is_rejected;
  const bool is_late = attempt.invoked >= changed_ + kTimeToFailOver;
  if (is_served) last_served_ = std::max(last_served_, attempt.invoked);
  if (!is_late && (name != nemesis_name::kKill || last_served_ < changed_)) return;
  const std::vector<std::string> targets = TargetsOf(active_outages_[0], *nodes_);
  if (targets.size() != 1 || (!is_silent && name != nemesis_name::kKill)) return;
  FailoversSeen::Share& share = is_silent ? failovers_[targets[0]].silent : failovers_[targets[0]].dead;
  ++share.attempts;
  share.served += is_served ? 1 : 0;
}

void OutageWatch::OnAttempt(const Attempt& attempt) {
  if (attempt.is_probe || attempt.invoked < changed_ || !DownSince().has_value()) return;
  CountFailover(attempt);
  uint64_t& failures = failures_in_a_row_[attempt.f];
  if (!attempt.is_served) {
    ++failures;
  } else if (std::exchange(failures, 0) >= kFailuresOfStall) {
    ++takeovers_;
    React(Reaction::kRecovery, Concat(attempt.f, " succeeded again"), attempt.invoked);
  }
}

void OutageWatch::React(Reaction reaction, const std::string& evidence, Instant now) {
  for (Record& record : records_) {
    if (record.outages.empty() || record.seen.reaction >= reaction) continue;
    record.seen.reaction = reaction;
    record.seen.reacted_after = now - record.down_since;
    record.seen.evidence = evidence;
  }
}

std::vector<ServiceSeen> OutageWatch::Finish(Instant end) {
  std::vector<ServiceSeen> services;
  for (size_t i = 0; i < records_.size(); ++i) {
    ServiceSeen seen = records_[i].seen;
    if (!records_[i].outages.empty()) seen.longest_outage = std::max(seen.longest_outage, end - records_[i].down_since);
    seen.name = (*nodes_)[i];
    if (!seen.faults.empty() || seen.has_leader) services.push_back(std::move(seen));
  }
  return services;
}

}  // namespace gyre
