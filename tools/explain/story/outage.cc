// The story of a system that never recovered. The finding comes minutes after the damage, so the story shows the time
// at which the system stopped working.
#include <algorithm>
#include <optional>

#include "tools/explain/story/tellers.h"

namespace gyre {
namespace {

// The invocation of the last operation that worked, and of the next one of the same kind.
std::vector<uint32_t> OperationsAround(const RunFinding& finding, Instant served, const Evidence& evidence) {
  const bool is_of_one_node = *finding.facts.Find("what") == Json("node-never-recovers");
  const Json* f = finding.facts.Find("f");
  std::vector<uint32_t> found;
  for (uint32_t i = 0; f != nullptr && i < evidence.history().size() && found.size() < 2; ++i) {
    const Op& op = evidence.history()[i];
    if (op.process == kNemesis || op.type != OpType::kInvoke || Json(std::string(op.f.text())) != *f) continue;
    if (op.time < served || (is_of_one_node && !finding.node.starts_with(evidence.OperationAt(i).node))) continue;
    found.push_back(i);
  }
  return found;
}

}  // namespace

void TellOutage(const RunFinding& finding, const Evidence& evidence, Story* story) {
  std::optional<Instant> served;
  if (const Json* ns = finding.facts.Find("served_ns"); ns != nullptr && ns->is_int()) served = Instant(ns->AsInt());
  story->moments.clear();
  story->messages.clear();
  if (served.has_value()) story->operations = OperationsAround(finding, *served, evidence);
  for (const uint32_t invoke : story->operations) {
    story->moments.push_back(MomentOf(evidence, evidence.OperationAt(invoke)));
  }
  // The faults that were in force after the last success. Any of them may have prevented the recovery.
  for (size_t i = 0; i < evidence.faults().size(); ++i) {
    if (evidence.faults()[i].to > served.value_or(Instant())) story->crossed.insert(i);
  }
  std::stable_sort(story->moments.begin(), story->moments.end(),
                   [](const Moment& a, const Moment& b) { return a.time < b.time; });
}

}  // namespace gyre
