#include "tools/debug/run_map.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/base/concat.h"
#include "tools/run/run.h"
#include "tools/run/summary.h"
#include "tools/trace/operation.h"

namespace gyre::debug {
namespace {

// The end of the stretch's last segment after which its thread still exists. None if it has no such segment.
Place EndOfStretch(const Stretch& stretch) {
  if (stretch.is_fatal && stretch.first == stretch.last) return {};
  return {Position::EndOf(stretch.last - (stretch.is_fatal ? 1 : 0)), stretch.thread, stretch.time};
}

template <typename Predicate>
Place LastPlace(const RunIndex& index, const Predicate& matches) {
  for (auto stretch = index.stretches.rbegin(); stretch != index.stretches.rend(); ++stretch) {
    if (matches(*stretch) && EndOfStretch(*stretch).exists()) return EndOfStretch(*stretch);
  }
  return {};
}

class RunMapper {
 public:
  RunMapper(const RunConfig& config, const RunResult& result, RunMap* map)
      : config_(config), result_(result), map_(*map), index_(map->index) {
    for (const Delivery& delivery : index_.deliveries) {
      responses_[{index_.endpoints[delivery.to], delivery.time}] = &delivery;
      requests_[index_.endpoints[delivery.from]].push_back(&delivery);
    }
  }

  void MapHistory() {
    const History& history = result_.simulation.history;
    map_.history.resize(history.size());
    for (const Operation& operation : OperationsIn(history, CheckOptionsOf(config_))) {
      const std::string name = Concat(operation.name(), " of ", operation.client);
      const Delivery* request = RequestOf(operation);
      if (request != nullptr) {
        map_.history[operation.invoke] = {Concat("where ", index_.endpoints[request->to], " receives the ", name),
                                          FirstPlaceAfter(*request)};
      }
      if (operation.completion == History::kNone) continue;
      const auto response = responses_.find({operation.client, operation.to.ns()});
      HistoryPlace& end = map_.history[operation.completion];
      if (!operation.command.empty()) end = FailingExit(operation.node, operation.from, operation.to);
      if (!end.place.exists() && response != responses_.end()) {
        end = {Concat("where ", index_.endpoints[response->second->from], " responds to the ", name),
               response->second->sent};
      }
    }
  }

  HistoryPlace Failure() const {
    const FirstProblem problem = FirstProblemOf(result_);
    if (const NodeConfig* test = FindNode(config_.nodes, &NodeTraits::runs_test); test && !HangsOrCrashes(test->name)) {
      if (HistoryPlace exit = FailingExit(test->name, Instant(), Instant::Max()); exit.place.exists()) return exit;
    }
    if (problem.anomaly != nullptr) {
      if (HistoryPlace shown = PlaceOfAnomaly(*problem.anomaly); shown.place.exists()) return shown;
    }
    const auto& findings = result_.simulation.findings;
    const auto first = std::ranges::find_if(
        findings, [](const RunFinding& each) { return each.invalidates || each.casts_doubt || each.kind == "stuck"; });
    const RunFinding* finding = problem.finding != nullptr ? problem.finding
                                : first == findings.end()  ? nullptr
                                                           : &*first;
    if (finding != nullptr) return PlaceOfFinding(*finding);
    return {"at the end of the run", map_.PlaceAt(INT64_MAX, std::nullopt)};
  }

 private:
  uint32_t NodeNamed(const std::string& name) const {
    return static_cast<uint32_t>(std::ranges::find(index_.endpoints, name) - index_.endpoints.begin());
  }

  // Whether the test hangs, or another node has failed by itself.
  bool HangsOrCrashes(const std::string& test) const {
    return std::ranges::any_of(result_.simulation.findings, [&](const RunFinding& each) {
      return each.kind == "deadlock" || each.kind == "time-limit" || each.kind == "stuck" ||
             (each.invalidates && each.node != test);
    });
  }

  const Delivery* RequestOf(const Operation& operation) const {
    const auto sent = requests_.find(operation.client);
    if (sent == requests_.end()) return nullptr;
    const auto first = std::ranges::lower_bound(sent->second, operation.from.ns(), {}, &Delivery::time);
    return first == sent->second.end() || (*first)->time > operation.to.ns() ? nullptr : *first;
  }

  Place FirstPlaceAfter(const Delivery& delivery) const {
    auto stretch = std::ranges::lower_bound(index_.stretches, delivery.next_segment, {}, &Stretch::first);
    if (stretch == index_.stretches.end() || stretch->thread.node != delivery.to) return {};
    return {{stretch->first}, stretch->thread, stretch->time};
  }

  // The last process that fails in this time. If it exits because its last child has failed, that child, and so on.
  HistoryPlace FailingExit(const std::string& name, Instant from, Instant to) const {
    const uint32_t node = NodeNamed(name);
    const ProcessExit* found = nullptr;
    for (auto exit = index_.exits.rbegin(); exit != index_.exits.rend() && exit->place.time >= from.ns(); ++exit) {
      if (exit->place.thread.node != node || exit->place.time > to.ns()) continue;
      if (found != nullptr && found->place.thread.incarnation != exit->place.thread.incarnation) break;
      if (found != nullptr && exit->parent_pid != found->pid) continue;
      if (found != nullptr && (!exit->has_failed || found->is_crash)) break;
      if (exit->has_failed) found = &*exit;
    }
    if (found == nullptr) return {};
    return {Concat("where process ", found->pid, " of ", name, found->is_crash ? " crashes" : " exits with an error"),
            found->place};
  }

  // The operation that completes last shows the anomaly.
  HistoryPlace PlaceOfAnomaly(const Anomaly& anomaly) const {
    const History& history = result_.simulation.history;
    HistoryPlace last;
    for (const int64_t position : NamedOperations(anomaly.witness)) {
      if (position < 0 || static_cast<size_t>(position) >= history.size()) continue;
      const Operation operation = OperationAt(history, static_cast<size_t>(position), CheckOptionsOf(config_));
      if (operation.completion == History::kNone) continue;
      const HistoryPlace& end = map_.history[operation.completion];
      if (end.place.position.segment > last.place.position.segment) last = end;
    }
    return last;
  }

  HistoryPlace PlaceOfFinding(const RunFinding& finding) const {
    const uint32_t node = NodeNamed(finding.node);
    if (finding.kind == "exit" || finding.kind == "signal") {
      if (HistoryPlace exit = FailingExit(finding.node, Instant(), finding.time); exit.place.exists()) return exit;
    }
    if (finding.kind == "assertion") {
      const auto write = std::find_if(index_.last_writes.rbegin(), index_.last_writes.rend(), [&](const Place& each) {
        return each.thread.node == node && each.time <= finding.time.ns();
      });
      if (write != index_.last_writes.rend()) return {Concat("where ", finding.node, " reports an assertion"), *write};
    }
    return {Concat("where ", finding.node, " last runs before the finding \"", finding.kind, "\""),
            map_.PlaceAt(finding.time.ns(), node)};
  }

  const RunConfig& config_;
  const RunResult& result_;
  RunMap& map_;
  const RunIndex& index_;
  std::map<std::pair<std::string, int64_t>, const Delivery*> responses_;  // by receiver and time
  std::map<std::string, std::vector<const Delivery*>> requests_;          // by sender
};

RunMap SurveyRun(const RunConfig& config) {
  Survey survey([] { return CurrentVirtualTime().ns(); });
  RunSurroundings surroundings;
  surroundings.needs_manifest = false;
  surroundings.driver = &survey;
  surroundings.recorded = [&](const JournalRecord& record) { survey.Record(record); };
  const absl::StatusOr<RunResult> result = Run(config, surroundings);
  RunMap map;
  map.error = std::string(result.status().message());
  if (!result.ok()) return map;
  map.index = survey.TakeIndex();
  map.digest = Summarize(config, *result).digest;
  RunMapper mapper(config, *result, &map);
  mapper.MapHistory();
  if (result->valid == Validity::kValid) return map;
  HistoryPlace failure = mapper.Failure();
  map.failure = std::move(failure.place);
  map.failure_text = std::move(failure.text);
  return map;
}

}  // namespace

Place RunMap::PlaceAt(int64_t time, std::optional<uint32_t> node) const {
  return LastPlace(index, [&](const Stretch& stretch) {
    if (stretch.time > time) return false;
    return !node.has_value() || (stretch.thread.node == *node && !index.programs[stretch.program].empty());
  });
}

Place RunMap::StartOf(const std::string& program) const {
  const auto first = std::ranges::find_if(index.stretches, [&](const Stretch& stretch) {
    const std::string& own = index.programs[stretch.program];
    return program.empty() ? !own.empty() : own == program;
  });
  return first == index.stretches.end() ? Place() : Place{{first->first}, first->thread, first->time};
}

Place RunMap::EndOf(const std::string& program) const {
  return LastPlace(index, [&](const Stretch& stretch) { return index.programs[stretch.program] == program; });
}

std::vector<const Delivery*> RunMap::LastDeliveries(uint32_t node, uint64_t segment) const {
  std::vector<const Delivery*> last;
  auto delivery = std::ranges::upper_bound(index.deliveries, segment, {}, &Delivery::next_segment);
  while (delivery != index.deliveries.begin() && (last.empty() || std::prev(delivery)->time == last[0]->time)) {
    if ((--delivery)->to == node) last.insert(last.begin(), &*delivery);
  }
  return last;
}

uint64_t RunMap::EarlierSegment(const ThreadId& thread, uint64_t segment, uint64_t count) const {
  uint64_t found = 0;
  auto stretch = std::ranges::lower_bound(index.stretches, segment, {}, &Stretch::first);
  while (stretch != index.stretches.begin() && count > 0) {
    if ((--stretch)->thread != thread) continue;
    const uint64_t end = std::min(stretch->last + 1, segment);
    const uint64_t taken = std::min(count, end - stretch->first);
    found = end - taken;
    count -= taken;
  }
  return found;
}

Position RunMap::NextFailure(const std::string& program, const Position& position) const {
  Position next;
  const auto consider = [&](const Place& place) {
    const Position& there = place.position;
    const bool is_later =
        there.segment > position.segment || (there.segment == position.segment && there.is_end() && !position.is_end());
    if (!is_later || (next.segment != 0 && next.segment <= there.segment)) return;
    const auto stretch = std::ranges::lower_bound(index.stretches, there.segment, {}, &Stretch::last);
    if (index.programs[stretch->program] == program) next = there;
  };
  consider(failure);
  for (const ProcessExit& exit : index.exits) {
    if (exit.is_crash) consider(exit.place);
  }
  return next;
}

absl::StatusOr<RunMap> MakeRunMap(const RunConfig& config) {
  ReplayProcess process([&](Channel* channel, const volatile int*) { channel->Send(SurveyRun(config)); });
  RunMap map;
  if (!process.channel().Receive(&map)) return absl::InternalError("The replay ended without a result.");
  if (!map.error.empty()) return absl::FailedPreconditionError(map.error);
  return map;
}

}  // namespace gyre::debug
