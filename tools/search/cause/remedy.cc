#include "tools/search/cause/remedy.h"

#include <algorithm>
#include <utility>

#include "sim/faults/fault_names.h"
#include "sim/faults/fault_plan.h"

namespace gyre {
namespace {

constexpr Duration kJustBefore = Microseconds(1);

}  // namespace

RunConfig Remedy::AppliedTo(RunConfig config) const {
  config.overrides.insert(config.overrides.end(), overrides.begin(), overrides.end());
  if (faults.has_value()) config.faults = *faults;
  return config;
}

bool Remedy::UndoesBadLuck() const {
  return faults.has_value() || how == "arrives" || how == "in-order" || how == "in-time" || how == "lost" ||
         how == "once" || how == "only-this";
}

std::string Remedy::Identity() const {
  std::string identity;
  for (const Decision& decision : overrides) AppendJsonLine(decision, &identity);
  for (const Fault& fault : faults.value_or(std::vector<Fault>())) ToJson(fault).AppendTo(identity);
  return identity;
}

void Remedies::Delay(const char* how, EventId about, const TraceEvent& send, Duration delay) {
  if (send.key.empty() || delay.ns() == send.value) return;
  all_.push_back({how, about, {{"loss", send.key, 0, 0}, {"delay", send.key, delay.ns(), 0}}});
}

void Remedies::InOrder(EventId delivery, EventId other) {
  if (delivery == kNoEvent || other == kNoEvent) return;
  const TraceEvent& late = trace_[trace_[delivery].send];
  const TraceEvent& early = trace_[trace_[other].send];
  // A busy node reads a message later than it arrives, and a lag adds to its delay: the larger gap covers both.
  const Duration gap = kJustBefore + std::max(trace_[delivery].time - trace_[other].time,
                                              late.time - early.time + Duration(late.value - early.value));
  if (gap.ns() < late.value) return Delay("in-order", delivery, late, Duration(late.value) - gap);
  Delay("in-order", delivery, early, Duration(early.value) + gap);
}

void Remedies::RightAfter(EventId delivery, EventId other) {
  const TraceEvent& send = trace_[trace_[delivery].send];
  const Duration gap = trace_[delivery].time - trace_[other].time - kJustBefore;
  if (gap > Duration() && gap.ns() < send.value) Delay("right-after", delivery, send, Duration(send.value) - gap);
}

void Remedies::HeldBack(EventId delivery, EventId other) {
  const TraceEvent& send = trace_[trace_[delivery].send];
  Delay("held-back", delivery, send, Duration(send.value) + (trace_[other].time - trace_[delivery].time) + kJustBefore);
}

void Remedies::NearlyHeldBack(EventId delivery, EventId other) {
  const TraceEvent& send = trace_[trace_[delivery].send];
  const Duration gap = trace_[other].time - trace_[delivery].time - kReaction;
  if (gap > Duration()) Delay("nearly-held-back", delivery, send, Duration(send.value) + gap);
}

void Remedies::Belated(EventId drop) {
  if (trace_[drop].text != "loss") return;
  Delay("belated", drop, trace_[trace_[drop].send], config_.network.latency + kPostponed);
}

void Remedies::InTime(EventId end) {
  if (end == kNoEvent) return;
  const TraceEvent& event = trace_[end];
  const TraceEvent& send = trace_[event.send];
  if (event.kind == TraceEvent::Kind::kReceive) {
    // No override shortens the time that a lag or a pause adds.
    if (2 * send.value >= (event.time - send.time).ns()) Delay("at-once", end, send, kJustBefore);
    return;
  }
  if (event.text == "loss") {
    return Delay("arrives", end, send, config_.network.latency + config_.network.jitter / 2 + kJustBefore);
  }
  const std::optional<size_t> place = PlaceInPlan(LastFault(trace_, end, act_name::kStartPartition));
  if (event.text != "partition" || !place.has_value()) return;
  // Partitions are checked on arrival, so healing one for a nanosecond lets this message through.
  const Duration at = event.time - trace_.main_start;
  Fault again = config_.faults[*place];
  again.at = at + Nanoseconds(1);
  all_.push_back({"arrives", end, {}, Merged(config_.faults, {EndOf(NemesisOf(again), at, again.id), again})});
}

void Remedies::Hurried(EventId end) {
  const size_t before = all_.size();
  InTime(end);
  if (end == kNoEvent || all_.size() > before) return;
  const EventId lag = LastFault(trace_, trace_[end].send, act_name::kStartLag);
  const EventId over = LastFault(trace_, trace_[end].send, act_name::kStopLag);
  if (over == kNoEvent || over < lag) Without(lag);
}

void Remedies::JustInTime(EventId end, EventId again) {
  const TraceEvent& send = trace_[trace_[end].send];
  const Duration delay = trace_[again].time - send.time - kReaction;
  const bool is_by_chance = trace_[end].text == "loss" || 2 * send.value >= (trace_[end].time - send.time).ns();
  if (trace_[end].text != "partition" && is_by_chance && delay > Duration()) Delay("in-time", end, send, delay);
}

void Remedies::Healed(EventId end) {
  if (end == kNoEvent) return;
  Fault heal{trace_[end].time - trace_.main_start, act_name::kStopPartition, ""};
  const std::optional<size_t> place = PlaceInPlan(LastFault(trace_, end, act_name::kStartPartition));
  if (place.has_value()) heal.id = config_.faults[*place].id;
  all_.push_back({"healed", end, {}, Merged(config_.faults, {heal})});
}

void Remedies::Once(EventId delivery) {
  const std::string& key = trace_[trace_[delivery].send].key;
  if (!key.empty()) all_.push_back({"once", delivery, {{"duplicate", key, 0, 0}}});
}

void Remedies::OnlyCopy(EventId copy) {
  const TraceEvent& send = trace_[trace_[copy].send];
  const int64_t delay = send.value + (trace_[copy].time - trace_[send.end].time).ns();
  if (send.key.empty()) return;
  all_.push_back({"only-copy", copy, {{"duplicate", send.key, 0, 0}, {"delay", send.key, delay, 0}}});
}

void Remedies::OnlyThis(EventId delivery) {
  EventId last = trace_[delivery].send;
  for (EventId id = last; id < trace_.size(); ++id) {
    if (trace_[id].repeats == last) last = id;
  }
  Remedy remedy{"only-this", delivery};
  for (EventId id = last; id != kNoEvent; id = trace_[id].repeats) {
    const std::string& key = trace_[id].key;
    if (id == trace_[delivery].send || key.empty()) continue;
    remedy.overrides.insert(remedy.overrides.end(), {{"loss", key, 1, 0}, {"duplicate", key, 0, 0}});
  }
  if (!remedy.overrides.empty()) all_.push_back(std::move(remedy));
}

void Remedies::Lost(EventId delivery) {
  if (delivery == kNoEvent || trace_[delivery].kind != TraceEvent::Kind::kReceive) return;
  const TraceEvent& send = trace_[trace_[delivery].send];
  // TCP would send a packet again, and a client without an answer sees nothing.
  if (send.key.empty() || send.kind != TraceEvent::Kind::kSend || !trace_.IsBetweenNodes(send)) return;
  all_.push_back({"lost", delivery, {{"loss", send.key, 1, 0}, {"duplicate", send.key, 0, 0}}});
}

void Remedies::Default(const char* how, const std::vector<EventId>& decisions) {
  if (decisions.empty()) return;
  Remedy& remedy = all_.emplace_back(Remedy{how, decisions.front()});
  for (const EventId id : decisions) remedy.overrides.push_back({trace_[id].text, trace_[id].key, 0, 0});
}

void Remedies::After(EventId request, EventId other) {
  const TraceEvent& send = trace_[request];
  const EventId answer = trace_[other].answer;
  if (answer == kNoEvent || send.end == kNoEvent || answer < send.end) return;
  Delay("one-by-one", request, send, trace_[answer].time - send.time + kJustBefore);
}

void Remedies::LeftOut(EventId request) {
  all_.push_back({"left-out", request, {{"operation", trace_[request].operation, 0, 0}}});
}

std::optional<size_t> Remedies::PlaceInPlan(EventId fault) const {
  if (fault == kNoEvent) return std::nullopt;
  const Json details = DetailsOf(trace_[fault]);
  for (size_t i = 0; i < config_.faults.size(); ++i) {
    const Fault& planned = config_.faults[i];
    if (trace_.main_start + planned.at == trace_[fault].time && details.StringField("f") == planned.f) return i;
  }
  return std::nullopt;
}

void Remedies::Without(EventId fault) {
  const std::optional<size_t> place = PlaceInPlan(fault);
  if (!place.has_value()) return;
  std::vector<Fault> faults = config_.faults;
  faults.erase(faults.begin() + static_cast<std::ptrdiff_t>(*place));
  all_.push_back({"without", fault, {}, std::move(faults)});
}

void Remedies::Spares(EventId fault, uint32_t node) {
  const std::optional<size_t> place = PlaceInPlan(fault);
  if (!place.has_value()) return;
  const std::optional<Fault> rest = WithoutNode(trace_.endpoints[node].name, config_.faults[*place]);
  if (!rest.has_value()) return Without(fault);
  std::vector<Fault> faults = config_.faults;
  faults[*place] = *rest;
  if (faults != config_.faults) all_.push_back({"spares", fault, {}, std::move(faults), trace_.endpoints[node].name});
}

void Remedies::Later(EventId fault) {
  const std::optional<size_t> place = PlaceInPlan(fault);
  // Faults after the time limit are never injected.
  if (!place.has_value() || config_.faults[*place].at + kPostponed >= config_.time_limit) return;
  std::vector<Fault> faults = config_.faults;
  for (size_t i = *place; i < faults.size(); ++i) faults[i].at = faults[i].at + kPostponed;
  all_.push_back({"later", fault, {}, std::move(faults)});
}

// A fault that targeted a dead node would now hit a live one, so all such faults are removed.
std::vector<Fault> Remedies::WithoutDeaths(EventId from, std::optional<uint32_t> node) const {
  std::vector<Fault> faults;
  for (const Fault& fault : config_.faults) {
    const bool is_later = trace_.main_start + fault.at >= trace_[from].time;
    const bool ends = is_later && (fault.f == act_name::kKill || fault.f == act_name::kPowerOff);
    if (!ends) faults.push_back(fault);
    if (!ends || !node.has_value()) continue;
    if (const std::optional<Fault> rest = WithoutNode(trace_.endpoints[*node].name, fault)) faults.push_back(*rest);
  }
  return faults;
}

// A `resume` ends all pauses, so if nodes restart one by one, the first restart ends them.
std::vector<Fault> Remedies::WithPauses(EventId from, std::optional<uint32_t> node) const {
  std::vector<Fault> faults = WithoutDeaths(from, node);
  for (EventId id = from; id < trace_.size(); ++id) {
    const TraceEvent& death = trace_[id];
    if (death.kind != TraceEvent::Kind::kDeath || death.node != node.value_or(death.node)) continue;
    const auto start = std::find_if(trace_.events.begin() + id, trace_.events.end(), [&](const TraceEvent& event) {
      return event.kind == TraceEvent::Kind::kStart && event.node == death.node;
    });
    if (start == trace_.events.end()) continue;
    const Json nodes = Json::ObjectOf({{"nodes", Json::Array{trace_.endpoints[death.node].name}}});
    faults = Merged(std::move(faults), {{death.time - trace_.main_start, act_name::kPause, "one", nodes},
                                        {start->time - trace_.main_start, act_name::kResume, ""}});
  }
  return faults;
}

void Remedies::Paused(EventId death, std::optional<uint32_t> node) {
  const EventId fault = FaultOfDeath(trace_, death);
  const std::optional<size_t> place = PlaceInPlan(fault);
  // A fault after the time limit only affects a run that waits for its last operations.
  if (!place.has_value() || config_.faults[*place].at >= config_.time_limit) return;
  const std::string name = node.has_value() ? trace_.endpoints[*node].name : "";
  Remedy remedy{node.has_value() ? "paused" : "all-paused", fault, {}, WithPauses(fault, node), name};
  // A paused node would later read the messages that a dead node misses.
  for (EventId id = fault; id < trace_.size(); ++id) {
    const TraceEvent& drop = trace_[id];
    if (drop.kind != TraceEvent::Kind::kDrop || (drop.text != "node-down" && drop.text != "node-restarted")) continue;
    const TraceEvent& send = trace_[drop.send];
    if (drop.node != node.value_or(drop.node) || send.kind != TraceEvent::Kind::kSend || send.key.empty()) continue;
    remedy.overrides.push_back({"loss", send.key, 1, 0});
  }
  all_.push_back(std::move(remedy));
}

Json DetailsOf(const TraceEvent& event) {
  if (event.kind != TraceEvent::Kind::kFault && event.kind != TraceEvent::Kind::kFinding) return {};
  return ParseJson(event.kind == TraceEvent::Kind::kFault ? event.text : event.facts).value_or(Json());
}

EventId LastFault(const Trace& trace, EventId event, std::string_view f, std::optional<uint32_t> node) {
  for (EventId id = event; id-- > 0;) {
    if (trace[id].kind != TraceEvent::Kind::kFault) continue;
    const Json fault = DetailsOf(trace[id]);
    if (fault.StringField("f") != f) continue;
    const Json* nodes = fault.Find("nodes");
    if (!node.has_value() || nodes == nullptr) return id;
    if (std::count(nodes->AsArray().begin(), nodes->AsArray().end(), Json(trace.endpoints[*node].name)) > 0) return id;
  }
  return kNoEvent;
}

EventId FaultOfDeath(const Trace& trace, EventId death) {
  if (death == kNoEvent) return kNoEvent;
  const EventId kill = LastFault(trace, death, act_name::kKill, trace[death].node);
  const EventId power = LastFault(trace, death, act_name::kPowerOff, trace[death].node);
  return kill == kNoEvent ? power : power == kNoEvent ? kill : std::max(kill, power);
}

}  // namespace gyre
