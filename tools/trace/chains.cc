#include "tools/trace/chains.h"

#include <algorithm>

#include "absl/container/flat_hash_set.h"

namespace gyre {
namespace {

constexpr size_t kMostChain = 2'000;
constexpr int kMostSteps = 10'000;  // from a message back to its root
constexpr std::string_view kHarness = "c0";
constexpr int kMostWaits = 8;    // packets that an answer had to wait for, one after the other
constexpr int kMostEarlier = 2;  // of them before the request: a late answer, and what it answers

// Busy servers answer packets by packets all the time, so that a chain has only those that a message led to.
bool Continues(const Trace& trace, const TraceMessage& m) {
  return !m.is_packet || !trace.messages[m.cause].is_packet;
}

// The packets that the sender of `answer` had waited for: what it read last, what that followed from, and so on.
void AddWaits(const Trace& trace, const TraceMessage& answer, int64_t asked, std::vector<uint32_t>* chain) {
  uint32_t next = answer.read;
  for (int waits = 0, earlier = 0; waits < kMostWaits && earlier < kMostEarlier && next != kNoMessageNumber; ++waits) {
    const TraceMessage& m = trace.messages[next];
    if (!m.is_packet) break;
    earlier += m.sent < asked;
    chain->push_back(next);
    next = m.read;
  }
}

}  // namespace

uint32_t RootOf(const Trace& trace, uint32_t message) {
  // Causes come before what followed from them, so this ends.
  for (int steps = 0; steps < kMostSteps && message != kNoMessageNumber; ++steps) {
    const TraceEndpoint& from = trace.endpoints[trace.messages[message].from];
    if (from.role == NodeRole::kClient && from.name != kHarness) return message;
    message = trace.messages[message].cause;
  }
  return kNoMessageNumber;
}

std::vector<uint32_t> ChainOf(const Trace& trace, uint32_t client, int64_t from, int64_t to, int64_t until) {
  std::vector<uint32_t> chain;
  absl::flat_hash_set<uint32_t> members;  // looked up only
  for (size_t i = trace.FirstSent(from); i < trace.messages.size() && chain.size() < kMostChain; ++i) {
    const TraceMessage& m = trace.messages[i];
    if (m.sent > until) break;
    // What a client sends as it has its answer is its next request.
    const bool belongs = m.from == client ? m.sent < to || m.sent == from
                                          : members.contains(m.cause) && Continues(trace, m);
    if (!belongs) continue;
    members.insert(static_cast<uint32_t>(i));
    chain.push_back(static_cast<uint32_t>(i));
    if (m.to == client) AddWaits(trace, m, from, &chain);
  }
  std::sort(chain.begin(), chain.end());
  chain.erase(std::unique(chain.begin(), chain.end()), chain.end());
  return chain;
}

std::vector<uint32_t> CausesOf(const Trace& trace, uint32_t node, int64_t time, size_t most) {
  uint32_t last = kNoMessageNumber;
  size_t i = trace.FirstSent(time + 1);
  for (const size_t stop = i > kMostChain ? i - kMostChain : 0; i-- > stop;) {
    const TraceMessage& m = trace.messages[i];
    if (m.to != node || m.fate != Fate::kTaken || m.ended > time || m.ended < time - kReaction.ns()) continue;
    if (last == kNoMessageNumber || trace.messages[last].ended < m.ended) last = static_cast<uint32_t>(i);
  }
  std::vector<uint32_t> causes;
  for (; last != kNoMessageNumber && causes.size() < most; last = trace.messages[last].cause) causes.push_back(last);
  std::reverse(causes.begin(), causes.end());
  return causes;
}

}  // namespace gyre
