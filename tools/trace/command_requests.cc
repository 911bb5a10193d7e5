#include "tools/trace/command_requests.h"

#include <map>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "sim/history/packet_text.h"
#include "tools/base/console.h"
#include "tools/trace/traffic.h"

namespace gyre {
namespace {

constexpr size_t kWordsColumns = 40;
constexpr int kStepsToAgree = 4;                // to the leader, to the followers, back, and the commit
constexpr int64_t kLatestNews = 1'000'000'000;  // ns
constexpr size_t kMaxPackets = 20'000;          // to examine

// Follows the connections of one command.
class RequestReader {
 public:
  RequestReader(const Trace& trace, const CommandSpan& command) : trace_(trace), command_(command) {
    own_.insert(command.order);
  }

  void Take(uint32_t number) {
    const TraceMessage& m = trace_.messages[number];
    const absl::StatusOr<std::string> body = trace_.Body(number);
    PacketSummary packet;
    if (!body.ok() || !ParseSummary(*body, &packet)) return;
    if (packet.kind == Packet::Kind::kSyn && m.from == command_.node && IsOwn(m)) {
      open_[packet.connection] = requests_.size();
      requests_.push_back({m.to, PortOf(trace_, m), number});
    }
    const auto found = open_.find(packet.connection);
    if (found == open_.end()) return;
    own_.insert(number);
    if (m.from == command_.node) {
      OnAsked(packet, number, &found->second);
    } else if (m.fate == Fate::kTaken && m.ended <= command_.to) {
      OnAnswered(packet, number, &requests_[found->second]);
    }
  }

  std::vector<CommandRequest> requests() && { return std::move(requests_); }

 private:
  bool IsOwn(const TraceMessage& connect) const {
    return own_.contains(connect.read) || (command_.alone && connect.read == kNoMessageNumber);
  }

  // The first bytes after a response start a new request. `open` is the connection's latest request.
  void OnAsked(const PacketSummary& packet, uint32_t number, size_t* open) {
    const std::string_view bytes = packet.kind == Packet::Kind::kData ? ContentOf(packet).start : std::string_view();
    if (bytes.empty()) return;
    const bool is_next = requests_[*open].answer != kNoMessageNumber;
    if (!is_next && trace_.messages[requests_[*open].asked].size > 0) return;  // more of the same
    if (is_next) {
      *open = requests_.size();
      requests_.push_back({trace_.messages[number].to, PortOf(trace_, trace_.messages[number]), number});
    }
    const std::string text = TextIn(bytes);
    requests_[*open].asked = number;
    if (!text.empty()) requests_[*open].words = Shortened(EscapeForTerminal(text), kWordsColumns);
  }

  static void OnAnswered(const PacketSummary& packet, uint32_t number, CommandRequest* request) {
    if (request->end != CommandRequest::End::kNone) return;
    if (packet.kind == Packet::Kind::kRefuse) request->end = CommandRequest::End::kRefused;
    if (packet.kind == Packet::Kind::kReset) request->end = CommandRequest::End::kReset;
    if (packet.kind == Packet::Kind::kData && packet.size > 0) request->end = CommandRequest::End::kAnswered;
    if (request->end != CommandRequest::End::kNone) request->answer = number;
  }

  const Trace& trace_;
  const CommandSpan command_;
  std::vector<CommandRequest> requests_;
  std::map<ConnectionId, size_t> open_;  // the last request of each connection
  absl::flat_hash_set<uint32_t> own_;    // messages and packets of the command; looked up only
};

}  // namespace

std::vector<CommandRequest> RequestsOf(const Trace& trace, const CommandSpan& command) {
  RequestReader reader(trace, command);
  size_t packets = 0;
  for (uint32_t i = command.order + 1; i < trace.messages.size() && packets < kMaxPackets; ++i) {
    const TraceMessage& m = trace.messages[i];
    if (m.sent > command.to) break;
    if (!m.is_packet || (m.from != command.node && m.to != command.node)) continue;
    reader.Take(i);
    ++packets;
  }
  return std::move(reader).requests();
}

News NewsOf(const Trace& trace, uint32_t request, uint32_t node, int64_t time) {
  News news;
  const std::vector<TraceMessage>& messages = trace.messages;
  // The distance in hops from the request, by node and time of delivery. Never iterated.
  absl::flat_hash_map<std::pair<uint32_t, int64_t>, int> steps;
  steps[{messages[request].to, messages[request].ended}] = 1;
  for (uint32_t i = request + 1; i < messages.size(); ++i) {
    const TraceMessage& m = messages[i];
    if (m.sent >= time + kLatestNews || news.late != kNoMessageNumber) break;
    if (!m.is_packet || m.read == kNoMessageNumber) continue;
    const auto known = steps.find({m.from, messages[m.read].ended});
    if (known == steps.end() || known->second > kStepsToAgree) continue;
    const int step = known->second + 1;  // inserting invalidates `known`
    steps.try_emplace({m.to, m.ended}, step);
    if (m.to != node || m.size == 0) continue;
    const bool has_arrived = m.fate == Fate::kTaken && m.ended <= time;
    news.arrived = news.arrived || has_arrived;
    if (!has_arrived) news.late = i;
  }
  return news;
}

}  // namespace gyre
