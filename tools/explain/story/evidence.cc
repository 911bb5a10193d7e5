#include "tools/explain/story/evidence.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "checkers/commands.h"
#include "checkers/user_call.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/faults/nemesis.h"
#include "sim/faults/some_nodes.h"
#include "sim/history/packet.h"
#include "tools/base/console.h"
#include "tools/explain/story/call_words.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/statement_source.h"
#include "tools/run/run.h"
#include "tools/run/run_files.h"
#include "tools/secrets/masking.h"
#include "tools/trace/chains.h"
#include "tools/trace/log_line.h"
#include "tools/trace/tokens.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

// "." of one that ended well.
std::string EndOfCommand(const Operation& operation) {
  if (operation.end != OpType::kOk) return ", which does not finish.";
  return operation.status == 0 ? "." : Concat(", which exits with status ", operation.status, ".");
}

std::vector<uint32_t> PacketsOf(const std::vector<CommandRequest>& requests) {
  std::vector<uint32_t> packets;
  for (const CommandRequest& request : requests) {
    packets.push_back(request.asked);
    if (request.answer != kNoMessageNumber) packets.push_back(request.answer);
  }
  std::sort(packets.begin(), packets.end());
  return packets;
}

// Whether the line has all of the body, and little more than an envelope and a timestamp.
bool OnlyRepeats(std::string_view line, std::string_view body) {
  constexpr size_t kMaxOtherTokens = 14;
  std::vector<std::string_view> logged = TokensOf(line);
  std::vector<std::string_view> sent = TokensOf(body);
  // Each language prints these in its own way.
  std::erase_if(sent, [](std::string_view token) { return token == "true" || token == "false" || token == "null"; });
  if (sent.empty() || logged.size() > sent.size() + kMaxOtherTokens) return false;
  std::sort(logged.begin(), logged.end());
  std::sort(sent.begin(), sent.end());
  return std::includes(logged.begin(), logged.end(), sent.begin(), sent.end());
}

}  // namespace

Evidence::Evidence(const RunConfig& config, const History& history, const Trace* trace, const std::string& directory,
                   CallGraph calls, std::vector<CodeEvent> code)
    : config_(config),
      history_(history),
      trace_(trace),
      options_(CheckOptionsOf(config)),
      calls_(std::move(calls)),
      code_(std::move(code)),
      script_lines_(FindStatementsInScripts(SourceDirectoryOf(config), calls_.calls, code_)) {
  if (!directory.empty()) log_ = ReadNodeLogs(Concat(directory, "/", kNodeLogs), ServerNames(config.nodes));
  faults_ = FaultSpansOf(config.faults, history, trace);
  // An access log has the credentials of a URL too.
  for (size_t i = 0; i < log_.size() && !calls_.calls.empty(); ++i) MaskCredentials(&log_[i].text);
}

std::string Evidence::ScriptLineOf(const ServiceCall& call) const {
  const auto line = script_lines_.find(call.request);
  return line == script_lines_.end() ? "" : line->second;
}

bool Evidence::HasCredentials(uint32_t packet) const {
  return calls_.CallOf(packet) != kNoCall && calls_.calls[calls_.CallOf(packet)].has_credentials;
}

std::string Evidence::BodyOf(uint32_t message) const {
  CHECK(trace_ != nullptr);
  std::string body = trace_->Body(message).value_or("");
  PacketSummary packet;
  if (!HasCredentials(message) || !ParseSummary(body, &packet)) return body;
  packet.start = {};
  return ToText(packet);
}

std::optional<std::string> Evidence::DecodedTextOf(uint32_t packet) const {
  if (calls_.CallOf(packet) == kNoCall || trace_->messages[packet].size == 0) return std::nullopt;
  const ServiceCall& call = calls_.calls[calls_.CallOf(packet)];
  if (call.is_opaque()) return std::nullopt;
  if (trace_->messages[packet].from == call.from) return RequestInWords(call);
  // One packet of a stream says more than the whole stream.
  const bool is_whole = call.outcome <= ServiceCall::Outcome::kError && trace_->messages[packet].sent == call.answered;
  return is_whole ? std::optional(ResponseInWords(call)) : std::nullopt;
}

bool Evidence::IsInternal(uint32_t message) const {
  const NodeConfig* driver = FindNode(config_.nodes, &NodeTraits::defines_operations);
  const TraceMessage& m = trace_->messages[message];
  const auto is_between = [&](uint32_t node, uint32_t client) {
    return trace_->endpoints[node].name == driver->name && client >= config_.nodes.size() && trace_->IsClient(client);
  };
  return driver != nullptr && !m.is_packet && (is_between(m.from, m.to) || is_between(m.to, m.from));
}

bool Evidence::RepeatsMessage(const LogLine& line) const {
  if (trace_ == nullptr) return false;
  constexpr size_t kMaxSent = 64;
  std::vector<uint32_t> near = CausesOf(*trace_, line.node, line.time.ns(), 1);
  const size_t first = trace_->FirstSent((line.time - kReaction).ns());
  const size_t end = std::min(first + kMaxSent, trace_->FirstSent((line.time + kReaction).ns()));
  for (auto i = static_cast<uint32_t>(first); i < end; ++i) {
    if (trace_->messages[i].from == line.node) near.push_back(i);
  }
  return std::any_of(near.begin(), near.end(), [&](uint32_t number) {
    if (!trace_->messages[number].is_packet) return OnlyRepeats(line.text, BodyOf(number));
    return calls_.CallOf(number) != kNoCall && IsAccessLogLine(line.text);
  });
}

std::string Evidence::Does(const Operation& operation) const {
  if (!operation.command.empty()) return Concat("runs ", operation.command);
  if (HasNode(config_, &NodeTraits::defines_operations)) {
    const std::string call = EscapeForTerminal(CallText(operation.f, *operation.asked));
    if (operation.end != OpType::kOk) return Concat("calls ", call);
    const Json& result = UserResultOf(*operation.asked, *operation.value);
    // For an operation without a return value, "gets null" would read like a failure.
    if (result.is_null()) return Concat("completes ", call, " with the result null");
    return Concat("gets ", Brief(result), " from ", call);
  }
  const WorkloadRow* row = FindWorkload(config_.workload);
  return InWords(row == nullptr ? "" : row->phrases, operation.f, *operation.value, operation.end);
}

std::string Evidence::Tell(const Operation& operation, const std::string& does) const {
  if (!operation.command.empty()) return Concat(operation.node, " ", does, EndOfCommand(operation));
  const char* end = operation.end == OpType::kOk     ? "."
                    : operation.end == OpType::kFail ? ", which fails."
                                                : ", with an unknown outcome.";
  return Concat("Client ", operation.client, " ", does, " at ", operation.node, end);
}

std::vector<uint32_t> Evidence::MessagesOf(const Operation& operation, Instant until) const {
  if (!operation.command.empty()) return PacketsOf(RequestsOf(operation));
  const uint32_t client = trace_ == nullptr ? kNoEndpoint : trace_->EndpointOf(operation.client);
  if (client == kNoEndpoint) return {};
  return ChainOf(*trace_, client, operation.from.ns(), operation.to.ns(), until.ns());
}

std::vector<CommandRequest> Evidence::RequestsOf(const Operation& command) const {
  CHECK(!command.command.empty());
  const uint32_t node = trace_ == nullptr ? kNoEndpoint : trace_->EndpointOf(command.node);
  if (node == kNoEndpoint) return {};
  const uint32_t client = trace_->EndpointOf(command.client);
  size_t order = trace_->FirstSent(command.from.ns());
  const std::vector<TraceMessage>& messages = trace_->messages;
  while (order < messages.size() && (messages[order].from != client || messages[order].to != node)) ++order;
  if (order == messages.size() || messages[order].sent > command.to.ns()) return {};
  bool alone = true;
  for (size_t i = 0; i < history_.size() && history_[i].time <= command.to; ++i) {
    if (i == command.invoke || history_[i].type != OpType::kInvoke || history_[i].process == kNemesis) continue;
    const uint32_t end = history_.pair(i);
    if (end != History::kNone && history_[end].time < command.from) continue;
    const std::optional<CommandRun> other = ParseCommandRun(history_[i]);
    alone = alone && (!other.has_value() || other->node != command.node);
  }
  std::vector<CommandRequest> requests =
      gyre::RequestsOf(*trace_, {node, static_cast<uint32_t>(order), command.to.ns(), alone});
  for (CommandRequest& request : requests) {
    if (!HasCredentials(request.asked)) continue;
    constexpr size_t kRequestColumns = 40;
    request.words = Shortened(EscapeForTerminal(calls_.calls[calls_.CallOf(request.asked)].request), kRequestColumns);
  }
  return requests;
}

std::vector<uint32_t> Evidence::NodesReachedBy(const Operation& operation) const {
  std::vector<uint32_t> nodes;
  for (const uint32_t number : MessagesOf(operation)) {
    const TraceMessage& message = trace_->messages[number];
    if (message.fate == Fate::kTaken && message.sent >= operation.from.ns() && message.ended <= operation.to.ns() &&
        trace_->endpoints[message.to].role == NodeRole::kServer) {
      nodes.push_back(message.to);
    }
  }
  std::sort(nodes.begin(), nodes.end());
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
}

std::string InWords(const FaultSpan& span) {
  const std::string words = FindNemesisAct(span.fault.f)->words(span.fault);
  // A run does not record whose clock such a fault changed.
  const bool lists_candidates = span.fault.kind == kLeaders && span.fault.details.Find(kNodes) == nullptr;
  return Concat(span.name, lists_candidates ? " (leaders only)" : "", words.empty() ? "" : ": ", words);
}

std::string LengthInWords(Duration length) {
  const double ns = static_cast<double>(std::max<int64_t>(length.ns(), 0));
  constexpr std::pair<double, const char*> kUnits[] = {{1e9, "s"}, {1e6, "ms"}, {1e3, "µs"}, {1, "ns"}};
  for (const auto& [size, unit] : kUnits) {
    if (ns >= size) return absl::StrFormat("%.*f %s", ns >= 10 * size ? 0 : 1, ns / size, unit);
  }
  return "0 s";
}

}  // namespace gyre
