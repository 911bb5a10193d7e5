#include "sim/events/findings.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"

namespace gyre {
namespace {

constexpr uint64_t kMostFindings = 20;  // of one kind and node, kept in full

bool IsNumbered(const std::string& name) { return !name.empty() && name.back() >= '0' && name.back() <= '9'; }

}  // namespace

std::string NameNodes(const std::vector<std::string>& all, const std::vector<std::string>& chosen) {
  std::vector<std::string> parts;
  const auto is_chosen = [&](size_t i) {
    return i < all.size() && std::find(chosen.begin(), chosen.end(), all[i]) != chosen.end();
  };
  for (size_t i = 0; i < all.size(); ++i) {
    if (!is_chosen(i)) continue;
    size_t last = i;
    while (is_chosen(last + 1) && IsNumbered(all[last]) && IsNumbered(all[last + 1])) ++last;
    if (last < i + 2) last = i;
    parts.push_back(last == i ? all[i] : Concat(all[i], " to ", all[last]));
    i = last;
  }
  std::string text;
  for (size_t i = 0; i < parts.size(); ++i) {
    text += Concat(i == 0 ? "" : i + 1 < parts.size() ? ", " : " and ", parts[i]);
  }
  return text;
}

std::string Fingerprint(std::string_view bytes) { return absl::StrFormat("%d %016x", bytes.size(), Hash64(bytes)); }

void Findings::Add(NodeId node, RunFinding finding) {
  const std::string text = Concat(finding.kind, finding.identity.empty() ? "" : " ", finding.identity);
  const std::string facts = finding.facts.Dump();
  JournalRecord record;
  record.kind = JournalRecord::Kind::kFinding;
  record.node = node;
  record.time = finding.time;
  record.text = text;
  record.facts = facts;
  journal_->Append(record);
  invalidated_ = invalidated_ || finding.invalidates;
  has_crash_ = has_crash_ || (finding.invalidates && (finding.kind == "exit" || finding.kind == "signal"));
  Counted& counted = counts_[{node.value(), finding.kind}];
  counted.node = finding.node;
  if (++counted.count <= kMostFindings) findings_.push_back(std::move(finding));
}

std::vector<RunFinding> Findings::Take(Instant now) {
  for (const auto& [key, counted] : counts_) {
    if (counted.count <= kMostFindings) continue;
    Json facts = Json::ObjectOf(
        {{"what", "more-findings"}, {"count", counted.count}, {"kind", key.second}, {"listed", kMostFindings}});
    findings_.push_back({now, counted.node, "more-findings", std::move(facts), false});
  }
  return std::move(findings_);
}

}  // namespace gyre
