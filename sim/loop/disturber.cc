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
