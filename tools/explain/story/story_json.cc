#include "tools/explain/story/story_json.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/base/concat.h"
#include "sim/history/packet_text.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/explain/story/cause_words.h"
#include "tools/explain/story/excerpt.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/report_events.h"
#include "tools/explain/story/report_json.h"
#include "tools/explain/story/request_story.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/findings.h"
#include "tools/resolve/run_options.h"
#include "tools/trace/log_line.h"
#include "tools/trace/traffic.h"
#include "tools/wire/exchange.h"

namespace gyre {
namespace {

constexpr size_t kMostBody = kMaxWireText;  // bytes given of one body
constexpr size_t kMostCommon = 40;  // lines
constexpr size_t kMostRare = 16;    // packets between two moments
constexpr size_t kMostExcerpts = 3;  // stories that get one: each reads thousands of bodies
constexpr size_t kPacketColumns = 100;
constexpr size_t kParts = 240;  // of a run in its strip

constexpr const char* kMomentKinds[] = {"operation", "fault", "log", "wrong", "cause"};
constexpr const char* kFates[] = {"taken", "lost", "under way"};

// The headline cut where its emphasis changes.
Json HeadlineOf(const Story& story) {
  Json::Array parts;
  size_t at = 0;
  const auto add = [&](size_t end, const char* is) {
    if (end > at) parts.push_back(Json::ObjectOf({{"text", story.headline.text.substr(at, end - at)}, {"is", is}}));
    at = std::max(at, end);
  };
  for (const Emphasis& emphasis : story.headline.marks) {
    add(emphasis.begin, "");
    add(emphasis.begin + emphasis.size, emphasis.wrong ? "wrong" : "right");
  }
  add(story.headline.text.size(), "");
  return parts;
}

Json MomentsOf(const Story& story) {
  Json::Array moments;
  for (const Moment& moment : story.moments) {
    moments.push_back(Json::ObjectOf({{"time", moment.time.ns()},
                                      {"kind", kMomentKinds[static_cast<size_t>(moment.kind)]},
                                      {"text", moment.text}}));
    if (!moment.node.empty()) moments.back().Set("node", moment.node);
  }
  return moments;
}

std::string DoesAndEnds(const Operation& operation, const Evidence& evidence) {
  return Concat(evidence.Does(operation),
                operation.status == 0 ? "" : Concat(", which exits with status ", operation.status));
}

Json OperationsOf(const Story& story, const Evidence& evidence) {
  Json::Array operations;
  for (size_t i = 0; i < story.operations.size(); ++i) {
    const uint32_t invoke = story.operations[i];
    const Operation operation = evidence.OperationAt(invoke);
    const bool is_command = !operation.command.empty();  // its container is the one that asks others
    const std::string& asks = is_command ? operation.node : operation.client;
    const std::string does = DoesAndEnds(operation, evidence);
    operations.push_back(Json::ObjectOf({{"position", uint64_t{invoke}},
                                         {"name", i < story.names.size() ? story.names[i] : asks},
                                         {"client", asks},
                                         {"node", is_command ? "" : operation.node},
                                         {"from", operation.from.ns()},
                                         {"to", operation.to.ns()},
                                         {"f", operation.f},
                                         {"words", i < story.words.size() ? story.words[i] : does},
                                         {"end", ToString(operation.end)}}));
  }
  return operations;
}

Json SightsOf(const Story& story) {
  Json::Array sights;
  for (const Sight& sight : story.sights) {
    sights.push_back(Json::ObjectOf({{"from", uint64_t{sight.from}},
                                     {"to", uint64_t{sight.to}},
                                     {"text", sight.text},
                                     {"type", sight.type},
                                     {"why", sight.why},
                                     {"missed", sight.missed}}));
  }
  return sights;
}

// `end`: of the story. What will be sent again after it is lost as far as it goes.
Json MessagesOf(const Evidence& evidence, const std::vector<uint32_t>& numbers, int64_t end) {
  if (evidence.trace() == nullptr) return Json::Array();
  const Trace& trace = *evidence.trace();
  Json::Array messages;
  for (const uint32_t number : numbers) {
    const TraceMessage& m = trace.messages[number];
    const std::string body = evidence.BodyOf(number);
    const bool is_lost = m.fate == Fate::kLost || (m.sent_again && (m.fate != Fate::kTaken || m.ended > end));
    Json json = Json::ObjectOf({{"number", uint64_t{number}},
                                {"sent", m.sent},
                                {"ended", is_lost && m.is_packet ? m.sent : m.ended},
                                {"from", trace.endpoints[m.from].name},
                                {"to", trace.endpoints[m.to].name},
                                {"label", LabelOf(trace, number, body)},
                                {"news", HasNews(trace, number, body)},
                                {"body", BodyInWords(trace, number, body).substr(0, kMostBody)},
                                {"fate", kFates[static_cast<size_t>(is_lost ? Fate::kLost : m.fate)]},
                                {"reason", is_lost || m.sent_again ? trace.reasons[m.lost] : ""}});
    for (const uint32_t end_of_it : {m.from, m.to}) {
      const TraceEndpoint& endpoint = trace.endpoints[end_of_it];
      if (endpoint.role == NodeRole::kClient) json.Set("client", endpoint.name);
    }
    if (PacketSummary packet; m.is_packet && ParseSummary(body, &packet)) {
      json.Set("port", PortOf(trace, m));
      json.Set("words", Shortened(PacketInWords(packet), kPacketColumns));
    }
    if (const uint32_t call = evidence.calls().CallOf(number); call != kNoCall) {
      json.Set("call", Json::Array{evidence.calls().calls[call].sent, evidence.calls().calls[call].ended});
    }
    messages.push_back(std::move(json));
  }
  return messages;
}

Json LineOf(const LogLine& line, bool rare, const Evidence& evidence) {
  return Json::ObjectOf({{"time", line.time.ns()},
                         {"node", evidence.config().nodes[line.node].name},
                         {"text", AsText(line).substr(0, kMostBody)},
                         {"meaning", MeaningOfLogLine(AsText(line))},
                         {"rare", rare}});
}

// What the nodes logged from the first rare line or operation to the last moment. Of the common lines between two rare
// ones only the last are given.
Json LinesOf(const Story& story, const Evidence& evidence) {
  Json::Array lines;
  const std::vector<LogLine>& log = evidence.log();
  if (story.moments.empty() || log.empty()) return lines;
  Instant from = story.lines.empty() ? story.moments.back().time : log[story.lines.front()].time;
  for (const uint32_t invoke : story.operations) from = std::min(from, evidence.OperationAt(invoke).from);
  const auto earlier = [](const LogLine& line, Instant time) { return line.time < time; };
  size_t next = static_cast<size_t>(std::lower_bound(log.begin(), log.end(), from, earlier) - log.begin());
  const auto add_common = [&](size_t end) {
    if (end > next + kMostCommon) {
      lines.push_back(Json::ObjectOf({{"left_out", uint64_t{end - next - kMostCommon}}}));
      next = end - kMostCommon;
    }
    for (; next < end; ++next) lines.push_back(LineOf(log[next], false, evidence));
  };
  for (const uint32_t rare : story.lines) {
    add_common(rare);
    lines.push_back(LineOf(log[rare], true, evidence));
    next = rare + 1;
  }
  const Instant last = story.moments.back().time + Nanoseconds(1);
  add_common(static_cast<size_t>(std::lower_bound(log.begin(), log.end(), last, earlier) - log.begin()));
  return lines;
}

// From the story's first moment on.
Json ValuesOf(const Story& story) {
  Json::Array all;
  for (size_t i = 0; i < story.values.size() && !story.moments.empty(); ++i) {
    if (i + 1 < story.values.size() && story.values[i + 1].from <= story.moments.front().time) continue;
    const PossibleValues& possible = story.values[i];
    all.push_back(Json::ObjectOf({{"from", possible.from.ns()},
                                  {"text", OneOf(possible.values)},
                                  {"count", uint64_t{possible.values.size()}}}));
  }
  return all;
}

Json FaultsOf(const Story& story, const Evidence& evidence) {
  Json::Array faults;
  if (story.moments.empty()) return faults;
  for (const FaultSpan& fault : evidence.faults()) {
    if (fault.to < story.moments.front().time || fault.from > story.moments.back().time) continue;
    faults.push_back(Json::ObjectOf({{"from", fault.from.ns()},
                                     {"to", fault.to.ns()},
                                     {"name", fault.name},
                                     {"text", InWords(fault)},
                                     {"f", fault.fault.f},
                                     {"details", fault.fault.details}}));
  }
  return faults;
}

// What else was sent between nodes that have sockets, from each moment to the next.
Json TrafficBetween(const Story& story, const Evidence& evidence) {
  if (evidence.trace() == nullptr) return Json::Array();
  const Trace& trace = *evidence.trace();
  Json::Array parts;
  for (size_t i = 0; i + 1 < story.moments.size() && trace.has_packets; ++i) {
    const Instant from = story.moments[i].time;
    const Instant to = story.moments[i + 1].time;
    const std::vector<uint32_t> rare = RarePackets(trace, from, to, story.messages, kMostRare);
    std::vector<uint32_t> shown;
    std::merge(rare.begin(), rare.end(), story.messages.begin(), story.messages.end(), std::back_inserter(shown));
    Json::Array directions;
    uint64_t packets = 0;
    for (const Traffic& traffic : TrafficOf(trace, from, to, shown)) {
      packets += traffic.packets;
      directions.push_back(Json::ObjectOf({{"from", trace.endpoints[traffic.from].name},
                                           {"to", trace.endpoints[traffic.to].name},
                                           {"port", traffic.port},
                                           {"words", InWords(traffic)}}));
    }
    parts.push_back(Json::ObjectOf({{"from", from.ns()},
                                    {"to", to.ns()},
                                    {"rare", MessagesOf(evidence, rare, story.moments.back().time.ns())},
                                    {"packets", packets},
                                    {"directions", std::move(directions)}}));
  }
  return parts;
}

// The whole run in few numbers: in each of kParts equal stretches how many operations ended, by how; all faults.
Json WholeRun(const Evidence& evidence) {
  const History& history = evidence.history();
  int64_t end = evidence.trace() != nullptr ? evidence.trace()->end : 1;
  for (const Op& op : history.ops()) end = std::max(end, op.time.ns());
  Json::Array ends;
  for (const OpType type : {OpType::kOk, OpType::kInfo, OpType::kFail}) {
    std::vector<uint64_t> counts(kParts);
    for (const Op& op : history.ops()) {
      if (op.type != type || op.process == kNemesis) continue;
      ++counts[std::min(static_cast<size_t>(static_cast<double>(op.time.ns()) / static_cast<double>(end) * kParts),
                        kParts - 1)];
    }
    ends.push_back(Json::Array(counts.begin(), counts.end()));
  }
  Json::Array faults;
  for (const FaultSpan& fault : evidence.faults()) {
    faults.push_back(Json::ObjectOf(
        {{"from", fault.from.ns()}, {"to", std::min(fault.to.ns(), end)}, {"text", InWords(fault)}}));
  }
  return Json::ObjectOf({{"end", end}, {"ends", std::move(ends)}, {"faults", std::move(faults)}});
}

Json ExcerptIn(Story story, const Evidence& evidence) {
  if (evidence.trace() == nullptr || evidence.trace()->has_packets) return {};
  const ValueTrail trail = FollowValues(story, evidence);
  story.messages.insert(story.messages.end(), trail.messages.begin(), trail.messages.end());
  const Excerpt excerpt = ExcerptOf(story, evidence);
  if (excerpt.messages.empty()) return {};
  const Trace& trace = *evidence.trace();
  Json::Array messages;
  for (const auto& [number, repeats] : excerpt.messages) {
    messages.push_back(MessagesOf(evidence, {number}, INT64_MAX).AsArray()[0]);
    messages.back().Set("repeats", repeats);
    messages.back().Set("note", DeliveryNote(trace, number, trail));
  }
  Json::Array events;
  const auto add = [&](Instant time, const std::string& node, const std::string& text) {
    events.push_back(Json::ObjectOf({{"time", time.ns()}, {"node", node}, {"text", text}}));
  };
  for (const FaultSpan& fault : evidence.faults()) {
    if (fault.to < excerpt.from || fault.from > excerpt.to) continue;
    add(fault.from, "fault begins", InWords(fault));
    if (fault.to <= excerpt.to) add(fault.to, "fault ends", InWords(fault));
  }
  for (const uint32_t place : excerpt.events) {
    const TraceEvent& event = trace.events[place];
    add(event.time, event.node < trace.endpoints.size() ? trace.endpoints[event.node].name : "",
        event.kind == TraceEvent::Kind::kStart ? "starts" : InWords(event, trace, WordingOf(evidence.config())));
  }
  Json::Array lines;
  for (const uint32_t place : excerpt.lines) lines.push_back(LineOf(evidence.log()[place], false, evidence));
  return Json::ObjectOf({{"of", uint64_t{trace.messages.size()}},
                         {"messages", std::move(messages)},
                         {"events", std::move(events)},
                         {"lines", std::move(lines)}});
}

}  // namespace

Json ToJson(const Story& story, const Evidence& evidence) {
  const int64_t end = story.moments.empty() ? INT64_MAX : story.moments.back().time.ns();
  const NodeConfig* driver = FindNode(evidence.config().nodes, &NodeTraits::defines_operations);
  Json::Array blamed;
  for (const uint32_t number : story.blamed) blamed.emplace_back(uint64_t{number});
  return Json::ObjectOf({{"kind", story.kind},
                         {"blamed", std::move(blamed)},
                         {"subject", story.subject},
                         {"headline", HeadlineOf(story)},
                         {"printed", story.printed},
                         {"why", story.why},
                         {"deadline", DeadlineInWords(story.witness)},
                         {"needed_faults", story.cause.has_value() ? NeededFaultsInWords(*story.cause) : ""},
                         {"faults_note", story.faults_note},
                         {"evidence", BlocksToJson(story)},
                         {"driver", driver == nullptr ? "" : driver->name},
                         {"reason", story.reason},
                         {"expected", story.expected},
                         {"values", ValuesOf(story)},
                         {"moments", MomentsOf(story)},
                         {"operations", OperationsOf(story, evidence)},
                         {"sights", SightsOf(story)},
                         {"messages", MessagesOf(evidence, story.messages, end)},
                         {"lines", LinesOf(story, evidence)},
                         {"traffic", TrafficBetween(story, evidence)},
                         {"requests", RequestsToJson(story, evidence)},
                         {"faults", FaultsOf(story, evidence)}});
}

Json ToJson(const std::vector<Story>& stories, const Evidence& evidence, const std::string& directory) {
  const RunConfig& config = evidence.config();
  Json::Array told;
  for (const Story& story : stories) {
    told.push_back(ToJson(story, evidence));
    if (told.size() <= kMostExcerpts) told.back().Set("excerpt", ExcerptIn(story, evidence));
  }
  Json::Array commands = {""};
  if (HasShellCommand(config)) commands.emplace_back(ShellCommand(config));
  Json json = Json::ObjectOf({{"workload", config.workload},
                              {"seed", config.seed},
                              {"varied", config.is_varied},
                              {"program", config.program.bin.substr(config.program.bin.rfind('/') + 1)},
                              {"nodes", ShowOption({}, config.nodes)},
                              {"directory", directory},
                              {"commands", std::move(commands)},
                              {"whole", WholeRun(evidence)},
                              {"stories", std::move(told)}});
  SetDirectory(directory, &json);
  return json;
}

void SetDirectory(const std::string& directory, Json* stories) {
  stories->Set("directory", directory);
  Json::Array commands;
  if (const Json* old = stories->Find("commands"); old != nullptr && old->is_array()) commands = old->AsArray();
  if (commands.empty()) commands.emplace_back();
  commands[0] = Concat(ProgramName(), " replay ", RunWord(directory));
  stories->Set("commands", std::move(commands));
}

}  // namespace gyre
