#include "tools/explain/story/request_trace.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "tools/trace/tokens.h"

namespace gyre {
namespace {

constexpr size_t kMaxTracedCalls = 50'000;
constexpr Duration kSlowCall = Milliseconds(200);
constexpr Duration kJobAfterLastCall = Seconds(2);  // a worker that dies within this time was still at its job
constexpr Duration kRestartTime = Seconds(5);       // a server may fail requests this long after its restart

// The node that makes the children of a call.
uint32_t HandlerOf(const CallGraph& graph, uint32_t call) {
  return graph.links[call].takes_job ? graph.calls[call].from : graph.calls[call].to;
}

class CallFaults {
 public:
  explicit CallFaults(const Evidence& evidence)
      : graph_(evidence.calls()),
        trace_(*evidence.trace()),
        faults_(evidence.faults()),
        deaths_(DeathsOf(faults_, trace_)) {
    if (deaths_.empty() || !HasContainers(evidence.config().nodes)) return;
    for (uint32_t i = 0; i < graph_.calls.size(); ++i) {
      for (const uint32_t child : graph_.links[i].children) callees_.emplace(RouteOf(i), graph_.calls[child].to);
    }
  }

  // A fault hit a call if it was in force at one of the call's ends, and the call failed or was delayed.
  std::optional<size_t> Hitting(uint32_t number) const {
    const ServiceCall& call = graph_.calls[number];
    const CallLinks& links = graph_.links[number];
    const int64_t start = graph_.StartOf(number);
    if (const std::optional<size_t> death = DeathDuringJob(number)) return death;
    const bool is_slow = call.ended - start > kSlowCall.ns() && call.response != "(nil)";
    if (!call.has_failed() && call.dropped.empty() && !is_slow) return std::nullopt;
    // The request arrived and was still waiting at the end of the run, as a blocking read does.
    if (call.outcome == ServiceCall::Outcome::kNoResponse && call.dropped.empty() && call.protocol == "redis")
      return std::nullopt;
    for (size_t i = 0; i < call.packets.size() && !call.dropped.empty(); ++i) {
      if (const auto fault = FaultThatDropped(trace_.messages[call.packets[i]], faults_, trace_)) return fault;
    }
    // The first fault in force is the one that made the call wait, unless an end died.
    std::optional<size_t> first;
    for (size_t i = 0; i < faults_.size() && faults_[i].from.ns() <= call.ended; ++i) {
      if (faults_[i].to.ns() < start || faults_[i].name == nemesis_name::kPartition) continue;
      if (!Targets(i, call.from) && !Targets(i, call.to)) continue;
      if (std::ranges::count(deaths_, i, &DeathByFault::fault) > 0) return i;
      first = first.value_or(i);
    }
    if (first.has_value()) return first;
    // A pooled connection fails at its first use after the server's death, however much later that is.
    for (size_t i = deaths_.size(); call.has_failed() && links.children.empty() && i-- > 0;) {
      const DeathByFault& death = deaths_[i];
      const bool is_recent =
          call.outcome <= ServiceCall::Outcome::kRefused && start - kRestartTime.ns() <= faults_[death.fault].to.ns();
      if (death.node == call.to && death.time <= start && (is_recent || call.outcome == ServiceCall::Outcome::kClosed))
        return death.fault;
    }
    return std::nullopt;
  }

  // The name of a stopped container does not resolve, so an attempt to call it sends no packet. The attempt shows only
  // as a call that other requests of the same route make, and this request lacks.
  void MarkSkippedCall(CallSpan* span) const {
    const ServiceCall& call = graph_.calls[span->call];
    if (call.received == ServiceCall::kNever) return;
    const std::vector<uint32_t>& children = graph_.links[span->call].children;
    for (const DeathByFault& death : deaths_) {
      if (death.time > call.ended || faults_[death.fault].to.ns() < graph_.StartOf(span->call)) continue;
      const auto is_to_dead = [&](uint32_t child) { return graph_.calls[child].to == death.node; };
      if (std::any_of(children.begin(), children.end(), is_to_dead)) continue;
      if (!callees_.contains({RouteOf(span->call), death.node})) continue;
      span->fault = death.fault;
      span->skipped = death.node;
      return;
    }
  }

 private:
  // The handler and the request without its values.
  std::string RouteOf(uint32_t number) const {
    const std::string_view request = graph_.calls[number].request;
    std::string route = Concat(HandlerOf(graph_, number));
    for (const std::string_view token : TokensOf(request.substr(0, request.find('?')))) {
      if (!HasDigit(token)) route += Concat(" ", token);
    }
    return route;
  }

  bool Targets(size_t fault, uint32_t node) const { return gyre::Targets(faults_[fault], trace_.endpoints[node].name); }

  std::optional<size_t> DeathDuringJob(uint32_t number) const {
    if (!graph_.links[number].takes_job) return std::nullopt;
    const std::vector<uint32_t>& children = graph_.links[number].children;
    const uint32_t last = children.empty() ? number : children.back();
    const ServiceCall& call = graph_.calls[last];
    for (const DeathByFault& death : deaths_) {
      if (death.node != call.from || death.time < call.sent || death.time > call.ended + kJobAfterLastCall.ns())
        continue;
      const auto next = std::find_if(graph_.calls.begin() + last + 1, graph_.calls.end(),
                                     [&](const ServiceCall& each) { return each.from == call.from; });
      if (next == graph_.calls.end() || next->sent > death.time) return death.fault;
    }
    return std::nullopt;
  }

  const CallGraph& graph_;
  const Trace& trace_;
  const std::vector<FaultSpan>& faults_;
  const std::vector<DeathByFault> deaths_;
  std::set<std::pair<std::string, uint32_t>> callees_;  // each route with the endpoints that its handler called
};

}  // namespace

std::vector<RequestTrace> RequestTracesOf(const Evidence& evidence, Instant until) {
  const CallGraph& graph = evidence.calls();
  if (graph.calls.empty()) return {};
  const CallFaults faults(evidence);
  std::vector<RequestTrace> requests;
  size_t traced = 0;
  for (auto root = static_cast<uint32_t>(graph.calls.size()); root-- > 0 && traced < kMaxTracedCalls;) {
    if (graph.links[root].parent != kNoCall || graph.StartOf(root) > until.ns()) continue;
    RequestTrace& request = requests.emplace_back();
    request.from = graph.StartOf(root);
    for (std::vector<CallSpan> stack = {{root}}; !stack.empty(); ++traced) {
      CallSpan& span = request.spans.emplace_back(stack.back());
      stack.pop_back();
      span.fault = faults.Hitting(span.call);
      if (!span.fault.has_value()) faults.MarkSkippedCall(&span);
      request.to = std::max(request.to, std::min(graph.calls[span.call].ended, until.ns()));
      const std::vector<uint32_t>& children = graph.links[span.call].children;
      for (size_t i = children.size(); i-- > 0;) {
        if (graph.StartOf(children[i]) <= until.ns()) stack.push_back({children[i], span.depth + 1});
      }
    }
  }
  std::reverse(requests.begin(), requests.end());
  return requests;
}

std::string SkippedCallInWords(const CallSpan& span, const Evidence& evidence) {
  const std::vector<TraceEndpoint>& nodes = evidence.trace()->endpoints;
  CHECK(span.skipped < nodes.size());
  return Concat(nodes[HandlerOf(evidence.calls(), span.call)].name, " did not call ", nodes[span.skipped].name,
                ", which was down");
}

const ServiceCall& MainCallOf(const RequestTrace& request, const Evidence& evidence) {
  const std::vector<ServiceCall>& calls = evidence.calls().calls;
  for (const CallSpan& span : request.spans) {
    if (!calls[span.call].is_opaque()) return calls[span.call];
  }
  return calls[request.spans[0].call];
}

}  // namespace gyre
