// Unmodified programs pass no trace context, so the parent of a call is inferred. Virtual time makes that reliable: a
// node computes in almost no time, so a call starts right after the packet that caused it.
//
// 1. A call is made for a request that its node is handling. Among several, it is the one that the last packet belonged
//    to, directly or through an earlier call. After a timer, it is the one that shares the most tokens with the call.
// 2. A Redis call that takes a job from a list, stream or channel is a child of the call that added the job.
// 3. The calls of a node that handles no request are made for its current job, until it asks for the next one.
//
// The links select and arrange evidence. They never decide a verdict.
#include "tools/trace/call_graph.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <utility>

#include "absl/strings/ascii.h"
#include "tools/trace/tokens.h"

namespace gyre {
namespace {

constexpr size_t kMaxOpenCalls = 64;     // per node
constexpr size_t kMaxQueuedJobs = 1000;  // searched for the one that a worker took

bool IsRedisCommand(const ServiceCall& call, std::initializer_list<std::string_view> names) {
  if (call.protocol != "redis") return false;
  const std::string name = absl::AsciiStrToUpper(call.request.substr(0, call.request.find(' ')));
  return std::find(names.begin(), names.end(), name) != names.end();
}

bool AddsJob(const ServiceCall& call) { return IsRedisCommand(call, {"LPUSH", "PUBLISH", "RPUSH", "XADD", "ZADD"}); }

bool AsksForJob(const ServiceCall& call) {
  return IsRedisCommand(call, {"BLMOVE", "BLMPOP", "BLPOP", "BRPOP", "BRPOPLPUSH", "BZPOPMIN", "LMOVE", "LMPOP", "LPOP",
                               "MESSAGE", "PMESSAGE", "RPOP", "RPOPLPUSH", "XREAD", "XREADGROUP", "ZPOPMIN"});
}

class CallLinker {
 public:
  CallLinker(const Trace& trace, CallGraph* graph)
      : trace_(trace), graph_(*graph), calls_(graph->calls), nodes_(trace.endpoints.size()) {}

  // REQUIRES: calls are added in the order of StartOf. A parent is always an earlier call, so there are no cycles.
  void Add(uint32_t number) {
    const ServiceCall& call = calls_[number];
    CallLinks& links = graph_.links[number];
    ForgetDeadNodes(graph_.StartOf(number));
    NodeCalls& node = nodes_[call.from];
    const uint32_t trigger = graph_.CallOf(trace_.messages[call.packets[0]].read);
    if (trigger < number && calls_[trigger].from == call.from) links.previous = trigger;
    const bool is_push = call.outcome == ServiceCall::Outcome::kOneWay;
    if (!is_push || !links.takes_job) links.parent = RequestBehind(call, trigger, &node);
    if (links.parent == kNoCall && AsksForJob(call)) {
      if (links.takes_job) links.parent = ProducerOf(call);
      if (!is_push) node.job = links.takes_job ? number : kNoCall;
    } else if (links.parent == kNoCall) {
      // A subscriber never asks for its next job, so only its immediate reaction counts.
      const bool is_reaction = trigger < number && graph_.links[trigger].takes_job &&
                               calls_[trigger].outcome == ServiceCall::Outcome::kOneWay;
      links.parent = is_reaction ? trigger : JobBehind(links.previous, node);
    }
    if (links.parent != kNoCall) graph_.links[links.parent].children.push_back(number);
    if (call.received == ServiceCall::kNever || AsksForJob(call)) return;
    if (AddsJob(call)) producers_.push_back(number);
    if (!is_push) nodes_[call.to].open.push_back(number);
  }

 private:
  struct NodeCalls {
    std::vector<uint32_t> open;  // calls to the node
    uint32_t job = kNoCall;
  };

  void ForgetDeadNodes(int64_t now) {
    for (; next_event_ < trace_.size() && trace_[next_event_].time.ns() < now; ++next_event_) {
      const TraceEvent& event = trace_[next_event_];
      if (event.kind != TraceEvent::Kind::kDeath || event.node >= nodes_.size()) continue;
      nodes_[event.node].job = kNoCall;
      std::erase_if(nodes_[event.node].open, [&](uint32_t i) { return calls_[i].received <= event.time.ns(); });
    }
  }

  uint32_t RequestBehind(const ServiceCall& call, uint32_t trigger, NodeCalls* node) const {
    std::erase_if(node->open, [&](uint32_t i) {
      const ServiceCall& open = calls_[i];
      return (open.answered == ServiceCall::kNever ? std::max(open.ended, open.received) : open.answered) < call.sent;
    });
    std::vector<uint32_t> handled;
    for (size_t i = node->open.size() - std::min(node->open.size(), kMaxOpenCalls); i < node->open.size(); ++i) {
      if (calls_[node->open[i]].received <= call.sent) handled.push_back(node->open[i]);
    }
    if (handled.empty()) return kNoCall;
    const bool continues = trigger != kNoCall && calls_[trigger].from == call.from;
    const uint32_t triggered = continues ? graph_.links[trigger].parent : trigger;
    const std::vector<std::string_view> tokens = TokensOf(call);
    const auto rank = [&](uint32_t i) {
      const std::vector<uint32_t>& children = graph_.links[i].children;
      const bool is_waiting = !children.empty() && calls_[children.back()].ended > call.sent;
      const int64_t active = children.empty() ? calls_[i].received : calls_[children.back()].ended;
      const bool is_running = !is_waiting && call.sent - active <= kReaction.ns();
      const std::vector<std::string_view> own = TokensOf(calls_[i]);
      const auto shared = std::count_if(tokens.begin(), tokens.end(), [&](std::string_view token) {
        return HasDigit(token) && std::binary_search(own.begin(), own.end(), token);
      });
      return std::tuple(is_running || i == triggered, !is_waiting, shared, -active);
    };
    const uint32_t best =
        *std::max_element(handled.begin(), handled.end(), [&](uint32_t a, uint32_t b) { return rank(a) < rank(b); });
    // Background work, such as a health check, goes on while a request waits for one of its calls.
    return std::get<0>(rank(best)) || std::get<1>(rank(best)) ? best : kNoCall;
  }

  // A worker with several threads has several jobs at once.
  uint32_t JobBehind(uint32_t previous, const NodeCalls& node) const {
    if (previous == kNoCall) return node.job;
    if (graph_.links[previous].takes_job && graph_.links[previous].parent != kNoCall) return previous;
    const uint32_t parent = graph_.links[previous].parent;
    return parent != kNoCall && graph_.links[parent].takes_job ? parent : node.job;
  }

  // Returns the latest call that added this job to this queue.
  uint32_t ProducerOf(const ServiceCall& call) const {
    const std::vector<std::string_view> all = TokensOf(call);
    const std::vector<std::string_view> job = TokensOf(call.response.empty() ? call.request : call.response);
    for (size_t i = producers_.size(); i-- > producers_.size() - std::min(producers_.size(), kMaxQueuedJobs);) {
      const ServiceCall& producer = calls_[producers_[i]];
      const std::vector<std::string_view> added = TokensOf(producer.request);
      const auto is_taken = [&](std::string_view token) { return std::binary_search(all.begin(), all.end(), token); };
      const auto is_added = [&](std::string_view token) { return std::count(added.begin(), added.end(), token) > 0; };
      if (added.size() < 2 || job.empty() || !is_taken(added[1])) continue;
      // Either command may carry several jobs.
      if (std::all_of(job.begin(), job.end(), is_added) || (std::all_of(added.begin() + 1, added.end(), is_taken) &&
                                                            std::count(job.begin(), job.end(), added.back()) > 0)) {
        return producers_[i];
      }
    }
    return kNoCall;
  }

  const Trace& trace_;
  CallGraph& graph_;
  const std::vector<ServiceCall>& calls_;
  std::vector<NodeCalls> nodes_;  // by endpoint
  std::vector<uint32_t> producers_;
  EventId next_event_ = 0;
};

}  // namespace

std::vector<std::string_view> TokensOf(const ServiceCall& call) {
  std::vector<std::string_view> all;
  if (call.is_opaque()) return all;
  // The status of HTTP and SQL has numbers that are not the application's.
  const std::string_view response = call.protocol == "redis" || call.has_failed() ? call.response : std::string_view();
  for (const std::string_view text :
       std::initializer_list<std::string_view>{call.request, call.request_body, response, call.response_body}) {
    const std::vector<std::string_view> tokens = TokensOf(text);
    all.insert(all.end(), tokens.begin(), tokens.end());
  }
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

CallGraph LinkCalls(std::vector<ServiceCall> calls, const Trace& trace) {
  if (calls.empty()) return {};
  CallGraph graph{std::move(calls), {}, std::vector<uint32_t>(trace.messages.size(), kNoCall)};
  for (uint32_t i = 0; i < graph.calls.size(); ++i) {
    const ServiceCall& call = graph.calls[i];
    const bool has_job =
        call.outcome == ServiceCall::Outcome::kOneWay ||
        (!call.response.empty() && call.response != "(nil)" && call.outcome != ServiceCall::Outcome::kError);
    graph.links.push_back({.takes_job = has_job && AsksForJob(call)});
    for (const uint32_t packet : call.packets) {
      // Pipelined calls share a packet. Reports must know if any of them has credentials.
      uint32_t& known = graph.call_of_packet[packet];
      if (known == kNoCall || call.has_credentials) known = i;
    }
  }
  std::vector<uint32_t> order(graph.calls.size());
  std::iota(order.begin(), order.end(), 0);
  std::stable_sort(order.begin(), order.end(),
                   [&](uint32_t a, uint32_t b) { return graph.StartOf(a) < graph.StartOf(b); });
  CallLinker linker(trace, &graph);
  for (const uint32_t number : order) linker.Add(number);
  return graph;
}

}  // namespace gyre
