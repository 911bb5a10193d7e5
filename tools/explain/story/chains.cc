#include "tools/explain/story/chains.h"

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
bool Continues(const JournalIndex& index, const IndexedMessage& m) {
  return !m.is_packet || !index.messages()[m.cause].is_packet;
}

// The packets that the sender of `answer` had waited for: what it read last, what that followed from, and so on.
void AddWaits(const JournalIndex& index, const IndexedMessage& answer, int64_t asked, std::vector<uint32_t>* chain) {
  uint32_t next = answer.read;
  for (int waits = 0, earlier = 0; waits < kMostWaits && earlier < kMostEarlier && next != kNoMessageIndex; ++waits) {
    const IndexedMessage& m = index.messages()[next];
    if (!m.is_packet) break;
    earlier += m.sent < asked;
    chain->push_back(next);
    next = m.read;
  }
}

}  // namespace

std::string ClientOf(const JournalIndex& index, ProcessId process, size_t concurrency) {
  const std::string own = ClientOf(false, process, concurrency);
  return index.EndpointOf(own) != kNoEndpoint ? own : ClientOf(true, process, concurrency);
}

std::string ClientOf(bool keeps_clients, ProcessId process, size_t concurrency) {
  const size_t number = static_cast<size_t>(process.value());
  return ClientName((keeps_clients ? number % std::max<size_t>(concurrency, 1) : number) + 1);
}

uint32_t RootOf(const JournalIndex& index, uint32_t message) {
  // Causes come before what followed from them, so this ends.
  for (int steps = 0; steps < kMostSteps && message != kNoMessageIndex; ++steps) {
    const IndexedEndpoint& from = index.endpoints()[index.messages()[message].from];
    if (from.role == NodeRole::kClient && from.name != kHarness) return message;
    message = index.messages()[message].cause;
  }
  return kNoMessageIndex;
}

std::vector<uint32_t> ChainOf(const JournalIndex& index, uint32_t client, int64_t from, int64_t to, int64_t until) {
  std::vector<uint32_t> chain;
  absl::flat_hash_set<uint32_t> members;  // looked up only
  for (size_t i = index.FirstSent(from); i < index.messages().size() && chain.size() < kMostChain; ++i) {
    const IndexedMessage& m = index.messages()[i];
    if (m.sent > until) break;
    // What a client sends as it has its answer is its next request.
    const bool belongs = m.from == client ? m.sent < to || m.sent == from
                                          : members.contains(m.cause) && Continues(index, m);
    if (!belongs) continue;
    members.insert(static_cast<uint32_t>(i));
    chain.push_back(static_cast<uint32_t>(i));
    if (m.to == client) AddWaits(index, m, from, &chain);
  }
  std::sort(chain.begin(), chain.end());
  chain.erase(std::unique(chain.begin(), chain.end()), chain.end());
  return chain;
}

std::vector<uint32_t> CausesOf(const JournalIndex& index, uint32_t node, int64_t time, size_t most) {
  uint32_t last = kNoMessageIndex;
  size_t i = index.FirstSent(time + 1);
  for (const size_t stop = i > kMostChain ? i - kMostChain : 0; i-- > stop;) {
    const IndexedMessage& m = index.messages()[i];
    if (m.to != node || m.fate != Fate::kTaken || m.ended > time || m.ended < time - kReaction.ns()) continue;
    if (last == kNoMessageIndex || index.messages()[last].ended < m.ended) last = static_cast<uint32_t>(i);
  }
  std::vector<uint32_t> causes;
  for (; last != kNoMessageIndex && causes.size() < most; last = index.messages()[last].cause) causes.push_back(last);
  std::reverse(causes.begin(), causes.end());
  return causes;
}

}  // namespace gyre
