// The methods of Servers that look into a node which may have stopped working (servers.h).
#include <algorithm>
#include <utility>

#include "sim/base/colors.h"
#include "sim/base/concat.h"
#include "sim/loop/servers.h"
#include "sim/net/envelope.h"
#include "sim/test_output/runners.h"

namespace gyre {
namespace {

constexpr Duration kLongUnread = Seconds(1);
constexpr uint64_t kManyEmptyPolls = 50'000;  // a second of wall time, more or less
constexpr size_t kLastLogLines = 6;

}  // namespace

NodeExamination Servers::Examine(uint32_t node, bool is_last, Instant now) {
  Server& server = servers_[node];
  const NodeProgress progress = server.node->progress();
  const bool is_long_unread = now - server.clock.ToTrue(progress.unread_since) >= kLongUnread;
  return {.node = names_[node],
          .time = now,
          .clock = server.clock,
          .inspection = MachineOf(node).Inspect(is_last),
          .errors = Errors(node),
          .unread_lines = is_long_unread ? progress.lines_unread : 0,
          .last_read = server.clock.ToTrue(progress.last_read),
          .abandoned = traffic_.AbandonedAt(node),
          .cut_off = traffic_.CutOffAt(node),
          .longest_wait = traffic_.LongestWaitAt(node)};
}

Json Servers::LogFacts(uint32_t node) {
  const std::string log = WithoutColors(servers_[node].log_tail);
  std::vector<std::string_view> lines = test_output::SplitLines(log);
  std::erase(lines, "");
  if (lines.empty()) return {};
  Json::Array last;
  for (size_t i = lines.size() - std::min(lines.size(), kLastLogLines); i < lines.size(); ++i) {
    last.emplace_back(Excerpt(lines[i]));
  }
  Json facts = Json::ObjectOf({{"what", "last-log-lines"}, {"node", names_[node]}, {"lines", std::move(last)}});
  const std::vector<RepeatedError>& errors = Errors(node);
  const auto death = std::ranges::find_if(errors, [](const RepeatedError& each) { return each.logged.ends_thread; });
  if (death != errors.end()) facts.Set("death", DeathFacts(names_[node], death->logged, death->first));
  return facts;
}

Json Servers::CycleFacts(const TrafficCycle& cycle) const {
  Json::Array hops;
  for (const auto& [src, dest, type] : cycle.hops) {
    hops.push_back(Json::ObjectOf({{"what", "hop"}, {"src", name(src)}, {"dest", name(dest)}, {"name", type}}));
  }
  return Json::ObjectOf({{"what", "endless-traffic"},
                         {"node", name(cycle.hops[0].src)},
                         {"name", cycle.hops[0].name},
                         {"hops", std::move(hops)},
                         {"per_second", cycle.per_second},
                         {"since_ns", cycle.since.ns()}});
}

uint64_t Servers::Backlog() const {
  uint64_t backlog = queue_->size();
  for (uint32_t node = 0; node < servers_.size(); ++node) {
    if (IsRunning(node)) backlog += servers_[node].inbox.size() + progress(node).lines_unread;
  }
  return backlog;
}

std::string Servers::DescribeWork() const {
  // A message also causes steps and system calls.
  constexpr double kMaxEventsPerMessage = 10;
  const uint32_t node = budget_.BusiestNode();
  const WorkBudget::Account& account = budget_.account(node);
  const std::optional<TrafficCycle::Hop>& hop = traffic_.commonest();
  if (hop.has_value() && account.messages * kMaxEventsPerMessage >= account.all) {
    return Concat("The commonest message is \"", Excerpt(hop->name), "\", as from ", name(hop->src), " to ",
                  name(hop->dest));
  }
  return Concat(name(node) == config_->test ? "The test" : name(node), " keeps running",
                account.place.empty() ? "" : " in ", account.place);
}

void Servers::ReportHabits(Instant now) {
  for (uint32_t node = 0; node < servers_.size(); ++node) {
    if (!IsRunning(node)) continue;
    const Server& server = servers_[node];
    const NodeProgress progress = server.node->progress();
    if (progress.lines_unread > 0 && now - server.clock.ToTrue(progress.unread_since) >= kLongUnread) {
      Json facts = Json::ObjectOf({{"what", progress.lines_unread == 1 ? "unread-line" : "unread-lines"},
                                   {"read_ns", server.clock.ToTrue(progress.last_read).ns()},
                                   {"lines", progress.lines_unread}});
      AddFinding(node, {"unread-input", std::move(facts)}, now);
    }
    if (!progress.spinning_thread.empty()) {
      RunFinding finding{now, names_[node], "loop",
                         Json::ObjectOf({{"what", "still-spinning"}, {"thread", progress.spinning_thread}}), false};
      finding.casts_doubt = true;
      findings_->Add(ids_[node], std::move(finding));
    }
    if (progress.empty_polls >= kManyEmptyPolls) {
      AddFinding(node, {"busy-loop", Json::ObjectOf({{"what", "busy-loop"}, {"polls", progress.empty_polls}})}, now);
    }
  }
}

}  // namespace gyre
