#include "sim/loop/disturber.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "sim/faults/aimed_faults.h"
#include "sim/faults/fault_plan.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr Duration kShortestDelay = Microseconds(100);
constexpr Duration kLongestBriefDelay = Milliseconds(2);
constexpr Duration kShortestFault = Milliseconds(50);
constexpr Duration kLongestFault = Seconds(5);
constexpr Duration kLongestStartUp = Seconds(10);  // without its delays, for a container that gets no request
constexpr const char* kStepNames[] = {"exec", "listen", "fork"};  // in the order of StartStep::Kind

int64_t DrawDelay(Duration shortest, Duration longest, Draw& draw) {
  shortest = std::max(shortest, kShortestDelay);
  return longest <= shortest ? longest.ns() : DrawMagnitude(shortest.ns(), longest.ns(), draw);
}

}  // namespace

Disturber::Disturber(const SimulationConfig* config, const std::vector<std::string>* names, Decisions* decisions,
                     FaultInjector* faults, EngineSite* site, const ContainerEngine* engine)
    : config_(config), names_(names), decisions_(decisions), faults_(faults), site_(site), engine_(engine) {
  Draw draw(config->seed, "disturbances", 0);
  style_ = draw.Below(4);
  calm_requests_ = uint64_t{2} << (2 * draw.Below(4));
  has_slow_starts_ = draw.Below(2) == 0;
}

Duration Disturber::Choose(Disturbance disturbance, uint64_t key, absl::FunctionRef<int64_t(Draw&)> draw) {
  const std::string_view kind = kDisturbanceKinds[static_cast<size_t>(disturbance.kind)];
  const Duration length(std::clamp<int64_t>(decisions_->Choose(kind, key, disturbance.time, 0, draw), 0, kYear.ns()));
  disturbance.length = length;
  if (length > Duration()) disturbances_.push_back(std::move(disturbance));
  return length;
}

// A quarter of the seeds each delay packets not at all, briefly, moderately or long. Moderate and long delays get rarer
// as the run goes on. Their sum then grows with the logarithm of the traffic, and does not trip a test's timeout.
int64_t Disturber::DrawPacketDelay(Draw& draw) const {
  const Duration longest = config_->longest_delay;
  const Duration moderate(longest.ns() / 10);
  switch (style_) {
    case 1:
      return draw.Below(4) == 0 ? DrawDelay({}, std::min(kLongestBriefDelay, longest), draw) : 0;
    case 2:
      return draw.Below(3 + packets_ / 16) == 0 ? DrawDelay(kLongestBriefDelay, moderate, draw) : 0;
    case 3:
      return draw.Below(3 + packets_ / 4) == 0 ? DrawDelay(moderate, longest, draw) : 0;
    default:
      return 0;
  }
}

Duration Disturber::OnData(const Packet& packet, MessageId id, uint64_t key, Instant now) {
  ++packets_;
  Disturbance disturbance = {
      .time = now, .length = {}, .node = (*names_)[packet.dest], .sender = (*names_)[packet.src], .packet = id.value()};
  const bool is_request = packet.connection.initiator == packet.src && packet.dest != 0;
  if (const auto start = start_ups_.find(packet.dest); is_request && start != start_ups_.end()) {
    start->second.has_request = true;
  }
  if (is_request && ready_.contains(packet.src) && engine_->IsServing(packet.dest)) {
    OfferFault(disturbance, packet.dest, key);
  }
  return Choose(std::move(disturbance), key, [&](Draw& draw) { return DrawPacketDelay(draw); });
}

Duration Disturber::StartDelay(uint32_t node) {
  const Disturbance start = {
      .kind = Disturbance::Kind::kSlowStart, .time = site_->now(), .length = {}, .node = (*names_)[node]};
  return Choose(start, Key(start.node).Add(++starts_).hash(),
                [&](Draw& draw) { return draw.Below(2) == 0 ? 0 : DrawDelay({}, config_->longest_delay, draw); });
}

// An entrypoint may run hundreds of programs, so delays get rarer within a phase. Each takes at most half of the time
// that is left, so that late phases get delays too. Once the port is open, a test may rightly send a request with a
// short timeout.
int64_t Disturber::DrawStepDelay(const StartStep& step, const StartUp& start, Draw& draw) const {
  if (!has_slow_starts_ || draw.Below(2 + (step.is_port_open ? start.steps / 4 : 4 * start.steps)) != 0) return 0;
  const Duration late = config_->longest_delay;
  const Duration left(std::max<int64_t>(late.ns() * kSlowStartFactor - start.delayed.ns(), 0));
  const Duration longest = step.is_port_open ? late : Duration(left.ns() / 2);
  return DrawDelay(Duration(longest.ns() / 16), longest, draw);
}

Duration Disturber::StepDelay(uint32_t node, const StartStep& step) {
  const StartUp fresh = {.incarnation = step.incarnation, .end = step.time + kLongestStartUp};
  StartUp& start = start_ups_.try_emplace(node, fresh).first->second;
  if (start.incarnation != step.incarnation) start = fresh;
  if (start.has_request || step.time >= start.end + start.delayed) return {};
  if (step.kind == StartStep::Kind::kListen || step.is_main_process) start.steps = 0;
  const Disturbance slow = {.kind = Disturbance::Kind::kSlowStart,
                            .time = step.time,
                            .length = {},
                            .node = (*names_)[node],
                            .step = kStepNames[static_cast<size_t>(step.kind)],
                            .program = step.program};
  Key key = Key(slow.node).Add(step.incarnation).Add(slow.step).Add(slow.program);
  const uint64_t visit = ++start.visits[key.hash()];
  const Duration delay =
      Choose(slow, key.Add(visit).hash(), [&](Draw& draw) { return DrawStepDelay(step, start, draw); });
  start.delayed = start.delayed + delay;
  ++start.steps;
  return delay;
}

void Disturber::OfferFault(Disturbance trigger, uint32_t node, uint64_t key) {
  const std::vector<std::string>& kinds = config_->container_faults;
  const bool is_first = ready_.insert(node).second;
  if (kinds.empty()) return;
  // An entrypoint syncs nothing, while a real server has been running for a while before its power fails.
  if (is_first) site_->Later({}, [this, node] { site_->Write(node, "sync"); });
  Draw details(config_->seed, "container fault", key);
  const Nemesis& nemesis = NemesisOf(kinds[details.Below(kinds.size())]);
  if (has_fault_ || (is_first && nemesis.disk_use.changes)) return;
  trigger.kind = Disturbance::Kind::kFault;
  trigger.fault = nemesis.noun;
  const uint64_t one_in = calm_requests_ + requests_++;
  const Duration length = Choose(std::move(trigger), key, [&](Draw& draw) {
    return draw.Below(one_in) == 0 ? DrawMagnitude(kShortestFault.ns(), kLongestFault.ns(), draw) : 0;
  });
  if (length == Duration()) return;
  has_fault_ = true;
  Fault fault = DrawFault(nemesis, node, details);
  fault.id = Concat(nemesis.name, " ", disturbances_.size());
  site_->Later({}, [this, fault] { faults_->OnRequest(fault, site_->now()); });
  site_->Later(length, [this, end = EndOf(nemesis, {}, fault.id)] {
    faults_->OnRequest(end, site_->now());
    has_fault_ = false;
  });
}

Fault Disturber::DrawFault(const Nemesis& nemesis, uint32_t node, Draw& draw) const {
  EpisodeConfig episodes;
  NodeNameList& allowed = episodes.allowed[nemesis.name];
  for (uint32_t i = 0; i < names_->size(); ++i) {
    if (i == 0 || engine_->IsServing(i)) allowed.push_back((*names_)[i]);
  }
  const std::string& name = (*names_)[node];
  return DrawAimedFault(nemesis, {name}, name, episodes, draw);
}

}  // namespace gyre
