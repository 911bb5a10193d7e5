#include "tools/web/windows.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/json.h"
#include "sim/faults/nemesis.h"
#include "tools/explain/story/phrases.h"
#include "tools/trace/chains.h"

namespace gyre {
namespace {

constexpr size_t kMostBody = 256u << 10;  // bytes given of one body
constexpr size_t kMostUnderWay = 200;

bool Shown(const Window& window, const TraceMessage& message) {
  const auto hidden = [&](uint32_t node) {
    return std::binary_search(window.hidden_nodes.begin(), window.hidden_nodes.end(), node);
  };
  if (!window.hidden_nodes.empty() && (hidden(message.from) || hidden(message.to))) return false;
  return window.types.empty() || std::binary_search(window.types.begin(), window.types.end(), message.type);
}

bool Touches(const Window& window, const TraceMessage& message) {
  return message.sent < window.to && (message.ended >= window.from || message.sent >= window.from);
}

Json::Array TextList(const std::vector<std::string>& texts) { return Json::Array(texts.begin(), texts.end()); }

}  // namespace

int SampleLevel(size_t message) {
  // The multiples of the golden ratio, without what is before the point, fill the span from 0 to 1 evenly.
  constexpr uint32_t kGoldenRatio = 0x9e3779b9;  // times 2^32
  return std::countl_zero(static_cast<uint32_t>(message) * kGoldenRatio);
}

std::string WindowJson(const Trace& trace, const Window& window) {
  const std::vector<TraceMessage>& messages = trace.messages;
  const size_t begin = trace.FirstUnderWay(window.from);
  const size_t end = trace.FirstSent(window.to);
  size_t total = 0;
  for (size_t i = begin; i < end; ++i) total += Touches(window, messages[i]) && Shown(window, messages[i]);
  int level = 0;
  while (total >> level > window.most) ++level;

  std::string out = Concat("{\"from\":", window.from, ",\"to\":", window.to, ",\"total\":", total,
                           ",\"stride\":", size_t{1} << level, ",\"messages\":[");
  // By bucket, then endpoint. The last bucket also has what rounding leaves.
  std::vector<uint64_t> density(static_cast<size_t>(kWindowBuckets) * trace.endpoints.size());
  const int64_t width = std::max<int64_t>((window.to - window.from) / kWindowBuckets, 1);
  bool first = true;
  for (size_t i = begin; i < end; ++i) {
    const TraceMessage& m = messages[i];
    if (!Touches(window, m) || !Shown(window, m)) continue;
    if (m.sent >= window.from) {
      const int64_t bucket = std::min((m.sent - window.from) / width, kWindowBuckets - 1);
      ++density[static_cast<size_t>(bucket) * trace.endpoints.size() + m.from];
    }
    const int own_level = SampleLevel(i);
    if (own_level < level) continue;
    absl::StrAppend(&out, first ? "" : ",", i, ",", m.sent - window.from, ",", m.ended - m.sent, ",", m.from);
    absl::StrAppend(&out, ",", m.to, ",", m.type, ",", static_cast<int>(m.fate), ",", own_level);
    first = false;
  }
  out += "],\"density\":[";
  first = true;
  for (size_t i = 0; i < density.size(); ++i) {
    if (density[i] == 0) continue;
    const size_t bucket = i / trace.endpoints.size();
    absl::StrAppend(&out, first ? "" : ",", bucket, ",", i % trace.endpoints.size(), ",", density[i]);
    first = false;
  }
  return out + "]}";
}

std::string OverviewJson(const Trace& trace, const Wording& wording) {
  Json::Array endpoints;
  for (const TraceEndpoint& endpoint : trace.endpoints) {
    const char* role = endpoint.role == NodeRole::kServer ? "server"
                       : endpoint.role == NodeRole::kClient ? "client" : "service";
    endpoints.push_back(Json::ObjectOf({{"name", endpoint.name}, {"role", role}, {"messages", endpoint.messages}}));
  }
  Json::Array events;
  for (const TraceEvent& event : trace.events) {
    events.push_back(Json::ObjectOf({{"time", event.time.ns()},
                                     {"kind", ToString(event.kind)},
                                     {"node", uint64_t{event.node}},
                                     {"text", InWords(event, trace, wording)}}));
  }
  Json::Array nemeses;
  for (const Nemesis& nemesis : Nemeses()) {
    nemeses.push_back(
        Json::ObjectOf({{"name", nemesis.name}, {"begins", nemesis.begin.f}, {"ends", nemesis.end.f}}));
  }
  return Json::ObjectOf({{"state", "ready"},
                         {"nemeses", std::move(nemeses)},
                         {"endpoints", std::move(endpoints)},
                         {"events", std::move(events)},
                         {"eventsLeftOut", trace.events_left_out},
                         {"types", TextList(trace.types)},
                         {"reasons", TextList(trace.reasons)},
                         {"records", trace.records},
                         {"messages", uint64_t{trace.messages.size()}},
                         {"end", trace.end},
                         {"damage", trace.damage}})
      .Dump();
}

std::string MessageJson(const Trace& trace, size_t number) {
  CHECK(number < trace.messages.size());
  const TraceMessage& m = trace.messages[number];
  const absl::StatusOr<std::string> body = trace.Body(number);
  const uint32_t root = RootOf(trace, static_cast<uint32_t>(number));
  constexpr const char* kFates[] = {"taken", "lost", "under way at the end"};
  Json json = Json::ObjectOf({{"number", uint64_t{number}},
                              {"id", Concat(m.id)},  // as text: more than 2^53
                              {"from", trace.endpoints[m.from].name},
                              {"to", trace.endpoints[m.to].name},
                              {"sent", m.sent},
                              {"ended", m.ended},
                              {"fate", kFates[static_cast<size_t>(m.fate)]},
                              {"reason", m.fate == Fate::kLost ? trace.reasons[m.lost] : ""},
                              {"type", trace.types[m.type]},
                              {"cause", m.cause == kNoMessageNumber ? Json() : Json(uint64_t{m.cause})},
                              {"root", root == kNoMessageNumber ? Json() : Json(uint64_t{root})}});
  if (root != kNoMessageNumber) {
    json.Set("client", trace.endpoints[trace.messages[root].from].name);
    json.Set("asked", trace.messages[root].sent);
  }
  const std::string words = body.ok() ? BodyInWords(trace, number, *body) : "";
  json.Set("body", body.ok() ? words.substr(0, kMostBody) : std::string(body.status().message()));
  json.Set("bodySize", uint64_t{words.size()});
  if (m.sent_again) json.Set("lostAtFirst", trace.reasons[m.lost]);
  return json.Dump();
}

std::string UnderWayJson(const Trace& trace, int64_t time) {
  std::vector<uint32_t> numbers;
  const size_t end = trace.FirstSent(time + 1);
  for (size_t i = trace.FirstUnderWay(time); i < end; ++i) {
    const TraceMessage& m = trace.messages[i];
    if (m.fate != Fate::kUnderWay && m.ended > time) numbers.push_back(static_cast<uint32_t>(i));
  }
  std::reverse(numbers.begin(), numbers.end());
  const size_t count = numbers.size();
  if (count > kMostUnderWay) numbers.resize(kMostUnderWay);
  std::string rows;
  for (const uint32_t number : numbers) {
    const TraceMessage& m = trace.messages[number];
    absl::StrAppend(&rows, rows.empty() ? "" : ",", number, ",", m.sent, ",", m.ended, ",", m.from);
    absl::StrAppend(&rows, ",", m.to, ",", m.type, ",", static_cast<int>(m.fate));
  }
  return Concat("{\"count\":", count, ",\"messages\":[", rows, "]}");
}

}  // namespace gyre
