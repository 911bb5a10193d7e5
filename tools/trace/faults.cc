#include "tools/trace/faults.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/faults/fault_names.h"
#include "sim/faults/fault_plan.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

// A restarted node is not paused, so a pause is over when the last of its nodes has died.
void EndPauseByDeaths(const Trace& trace, FaultSpan* span) {
  std::vector<uint32_t> paused;
  for (const std::string& name : NamesIn(span->fault)) paused.push_back(trace.EndpointOf(name));
  for (const TraceEvent& event : trace.events) {
    if (event.kind != TraceEvent::Kind::kDeath || event.time < span->from) continue;
    if (std::erase(paused, event.node) > 0 && paused.empty()) span->to = std::min(span->to, event.time);
  }
}

bool MentionsNode(const Json& json, const std::string& node) {
  if (json.is_array()) {
    return std::ranges::any_of(json.AsArray(), [&](const Json& each) { return MentionsNode(each, node); });
  }
  if (!json.is_object()) return json.is_string() && json.AsString() == node;
  return std::ranges::any_of(json.AsObject(), [&](const Json::Member& member) {
    return member.first == node || MentionsNode(member.second, node);
  });
}

// The id of a request that has none. As an end, it ends all faults of its nemesis.
constexpr char kRequestId[] = "\n";

// The heal at the end of the main phase is only in the history. `known` has the times of the other ends.
void EndByHeal(const History& history, const std::multiset<Instant>& known, FaultSpan* span) {
  constexpr size_t kEntriesPerAct = 2;
  const std::string_view end = NemesisOf(span->fault).end.f;
  const std::vector<Op>& ops = history.ops();
  std::map<Instant, size_t> entries;
  auto op = std::partition_point(ops.begin(), ops.end(), [&](const Op& each) { return each.time <= span->from; });
  for (; op != ops.end() && op->time < span->to; ++op) {
    if (op->process != kNemesis || op->f.text() != end) continue;
    if (++entries[op->time] > kEntriesPerAct * known.count(op->time)) span->to = op->time;
  }
}

// Nearly every test stops its containers and then removes them. That is cleanup, unless a node has tried to connect
// to the container in between. A client that closes an old connection often sends a last request on it.
bool IsCleanup(const Op& end, Instant begun, const Trace& trace) {
  const Op& outcome = (&end)[1];  // the nemesis records the request and then the outcome
  if (!outcome.value.is_object() || outcome.value.AsObject().size() != 1) return false;
  const auto& [name, word] = outcome.value.AsObject()[0];
  if (word != Json(kContainerRemoved)) return false;
  const uint32_t node = trace.EndpointOf(name);
  const auto first = trace.messages.begin() + static_cast<ptrdiff_t>(trace.FirstSent(begun.ns()));
  return std::none_of(first, trace.messages.end(), [&](const TraceMessage& message) {
    return message.sent <= end.time.ns() && message.to == node && message.size == 0 &&
           trace.types[message.type].ends_with(" connect");
  });
}

// The faults that a test has injected with `gyre-fault`. Only the history has them.
std::vector<Fault> RequestedFaults(const History& history, const Trace& trace) {
  std::vector<std::string> nodes;
  for (const TraceEndpoint& endpoint : trace.endpoints) nodes.push_back(endpoint.name);
  std::vector<Fault> faults;
  for (const Op& op : history.ops()) {
    if (op.process != kNemesis || op.value.Find("f") == nullptr) continue;
    Json json = op.value;
    json.Set("at", 0);
    absl::StatusOr<Fault> fault = FaultFromJson(json, nodes);
    if (!fault.ok()) continue;
    fault->at = op.time - trace.main_start;
    if (fault->id.empty()) fault->id = kRequestId;
    const auto is_same = [&](const Fault& each) { return each.id == fault->id; };
    const auto begun = std::find_if(faults.rbegin(), faults.rend(), is_same);
    const bool has_outcome = &op != &history.ops().back();
    if (begun != faults.rend() && has_outcome && IsCleanup(op, trace.main_start + begun->at, trace)) {
      faults.erase(std::next(begun).base());
    } else {
      faults.push_back(*std::move(fault));
    }
  }
  return faults;
}

}  // namespace

Fault AsApplied(Fault fault, Instant time, const History& history) {
  if (fault.kind != kLeaders || fault.details.Find(kNodes) == nullptr) return fault;
  const std::vector<Op>& ops = history.ops();
  auto op = std::partition_point(ops.begin(), ops.end(), [&](const Op& each) { return each.time < time; });
  for (; op != ops.end() && op->time == time; ++op) {
    // The nemesis records the outcome for each affected node: {"n1": "paused"}.
    if (op->process != kNemesis || op->f.text() != fault.f || !op->value.is_object()) continue;
    Json::Array nodes;
    for (const auto& [node, outcome] : op->value.AsObject()) nodes.emplace_back(node);
    fault.details.Set(kNodes, std::move(nodes));
    break;
  }
  return fault;
}

std::vector<FaultSpan> FaultSpansOf(const std::vector<Fault>& plan, const History& history, const Trace* trace) {
  const Instant main_start = trace == nullptr ? Instant() : trace->main_start;
  const Instant end = trace == nullptr ? Instant::Max() : Instant(trace->end);
  std::vector<FaultSpan> spans;
  std::map<std::string, std::vector<size_t>> open;     // by the name of the nemesis
  std::map<std::string, std::multiset<Instant>> ends;  // likewise
  for (const Fault& fault : trace == nullptr ? plan : Merged(plan, RequestedFaults(history, *trace))) {
    const NemesisAct* act = FindNemesisAct(fault.f);
    const Instant time = main_start + fault.at;
    if (act == nullptr || time > end) continue;
    const Nemesis& nemesis = NemesisOf(*act);
    if (act != &nemesis.begin) {
      ends[nemesis.name].insert(time);
      std::erase_if(open[nemesis.name], [&](size_t span) {
        if (fault.id != kRequestId && fault.id != spans[span].fault.id) return false;
        spans[span].to = time;
        return true;
      });
      continue;
    }
    Fault applied = AsApplied(fault, time, history);
    const Json* nodes = applied.details.Find(kNodes);
    if (nodes != nullptr && nodes->AsArray().empty()) continue;
    open[nemesis.name].push_back(spans.size());
    spans.push_back({time, end, nemesis.name, std::move(applied)});
  }
  for (FaultSpan& span : spans) {
    if (span.fault.id == kRequestId) span.fault.id.clear();
    if (trace != nullptr) EndByHeal(history, ends[span.name], &span);
    if (trace != nullptr && span.fault.f == act_name::kPause) EndPauseByDeaths(*trace, &span);
  }
  return spans;
}

bool Targets(const FaultSpan& span, const std::string& node) { return MentionsNode(span.fault.details, node); }

std::vector<DeathByFault> DeathsOf(const std::vector<FaultSpan>& faults, const Trace& trace) {
  std::vector<DeathByFault> deaths;
  for (const TraceEvent& event : trace.events) {
    if (event.kind != TraceEvent::Kind::kDeath || event.node >= trace.endpoints.size()) continue;
    // An earlier fault, such as a pause, may still be in force.
    for (size_t i = faults.size(); i-- > 0;) {
      const FaultSpan& span = faults[i];
      if (span.from > event.time || span.to < event.time || span.fault.details.Find(kNodes) == nullptr) continue;
      if (!Targets(span, trace.endpoints[event.node].name)) continue;
      deaths.push_back({event.time.ns(), event.node, i});
      break;
    }
  }
  return deaths;
}

std::optional<size_t> FaultThatDropped(const TraceMessage& message, const std::vector<FaultSpan>& faults,
                                       const Trace& trace) {
  if (message.fate != Fate::kLost && !message.sent_again) return std::nullopt;
  const std::string& reason = trace.reasons[message.lost];
  std::optional<size_t> found;
  if (reason.starts_with("node-")) {  // it is down, or has restarted
    for (const DeathByFault& death : DeathsOf(faults, trace)) {
      if (death.node == message.to && death.time <= message.ended) found = death.fault;
    }
  }
  // A packet is held from about its sending on, and any other message is dropped at once.
  const int64_t time = message.sent_again ? message.sent : message.ended;
  for (size_t i = 0; i < faults.size() && !found.has_value(); ++i) {
    const bool is_between =
        Targets(faults[i], trace.endpoints[message.from].name) && Targets(faults[i], trace.endpoints[message.to].name);
    if (reason.starts_with(faults[i].name) && faults[i].to.ns() > time && is_between) found = i;
  }
  return found;
}

}  // namespace gyre
