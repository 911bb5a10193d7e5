#include "tools/explain/story/evidence.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_format.h"
#include "checkers/commands.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/fault_plan.h"
#include "sim/faults/nemesis.h"
#include "sim/faults/some_nodes.h"
#include "tools/explain/story/chains.h"
#include "tools/explain/story/phrases.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

// When the main phase began, from which the times of faults count.
Instant MainStart(const JournalIndex* index) {
  if (index == nullptr) return Instant();
  for (const IndexedEvent& event : index->events()) {
    if (event.kind == JournalRecord::Kind::kPhase && event.text == "main") return Instant(event.time);
  }
  return Instant();
}

// "partition: n1 n2 do not hear n3" of "start-partition (one): n1 n2 do not hear n3".
std::string Caption(const Nemesis& nemesis, const Fault& fault) {
  const std::string words = nemesis.begin.words(fault);
  return Concat(nemesis.name, words.empty() ? "" : ": ", words);
}

// Each fault ends at the next act of the same nemesis that ends some.
std::vector<FaultSpan> SpansOf(const std::vector<Fault>& faults, Instant main_start, Instant end) {
  std::vector<FaultSpan> spans;
  std::map<std::string, std::vector<size_t>> open;  // by the nemesis' name
  for (const Fault& fault : faults) {
    const NemesisAct* act = FindNemesisAct(fault.f);
    if (act == nullptr || main_start + fault.at > end) continue;
    const Nemesis& nemesis = NemesisOf(*act);
    std::vector<size_t>& begun = open[nemesis.name];
    if (act == &nemesis.begin) {
      begun.push_back(spans.size());
      spans.push_back({main_start + fault.at, end, nemesis.name, Caption(nemesis, fault), &fault});
    } else {
      for (const size_t span : begun) spans[span].to = main_start + fault.at;
      begun.clear();
    }
  }
  return spans;
}

// A pause is over when the last of its nodes has died: what starts again is not paused.
void EndPauseByDeaths(const JournalIndex& index, FaultSpan* span) {
  if (span->fault->f != "pause") return;
  std::vector<uint32_t> paused;
  for (const std::string& name : NamesIn(*span->fault)) paused.push_back(index.EndpointOf(name));
  for (const IndexedEvent& event : index.events()) {
    if (event.kind != JournalRecord::Kind::kDeath || Instant(event.time) < span->from) continue;
    if (std::erase(paused, event.node) > 0 && paused.empty()) span->to = std::min(span->to, Instant(event.time));
  }
}

// "." of one that ended well.
std::string EndOfCommand(const Deed& deed) {
  if (deed.end != OpType::kOk) return ", which does not end.";
  return deed.status == 0 ? "." : Concat(", which ends with status ", deed.status, ".");
}

std::vector<uint32_t> PacketsOf(const std::vector<CommandRequest>& requests) {
  std::vector<uint32_t> packets;
  for (const CommandRequest& request : requests) {
    packets.push_back(request.asked);
    if (request.answer != kNoMessageIndex) packets.push_back(request.answer);
  }
  std::sort(packets.begin(), packets.end());
  return packets;
}

// Whether a process that takes the place of another has its client.
bool KeepsClients(std::string_view workload) {
  const WorkloadRow* row = FindWorkload(workload);
  WorkloadOptions options;
  options.nodes = {"n1"};
  return row != nullptr && row->make(options).client.reusable;
}

}  // namespace

Evidence::Evidence(const RunConfig& config, const History& history, const JournalIndex* index,
                   const std::string& directory)
    : config_(config), history_(history), index_(index) {
  if (index == nullptr) keeps_clients_ = KeepsClients(config.workload);
  if (!directory.empty()) log_ = ReadNodeLogs(directory, ServerNames(config.nodes));
  const Instant end = index_ != nullptr ? Instant(index_->end()) : Instant::Max();
  faults_ = SpansOf(config.faults, MainStart(index_), end);
  if (index_ == nullptr) return;
  for (FaultSpan& span : faults_) EndPauseByDeaths(*index_, &span);
}

std::string Evidence::ClientOf(ProcessId process) const {
  return index_ != nullptr ? gyre::ClientOf(*index_, process, config_.concurrency)
                           : gyre::ClientOf(keeps_clients_, process, config_.concurrency);
}

Deed Evidence::DeedAt(size_t position) const {
  CHECK(position < history_.size() && history_[position].process != kNemesis);
  uint32_t invoke = static_cast<uint32_t>(position);
  uint32_t completion = history_.pair(position);
  if (history_[position].type != OpType::kInvoke) {
    std::swap(invoke, completion);
    if (invoke == History::kNone) invoke = completion;  // of a transcribed history
  }
  const Op& asked = history_[invoke];
  const bool ended = completion != History::kNone;
  const Op& told = ended && history_[completion].type == OpType::kOk ? history_[completion] : asked;
  const size_t thread = static_cast<size_t>(asked.process.value()) % std::max<size_t>(config_.concurrency, 1);
  const std::optional<CommandRun> run = ParseCommandRun(told);
  const std::string node = config_.nodes.empty() ? "" : config_.nodes[thread % config_.nodes.size()].name;
  return {invoke,
          ended ? history_[completion].type : OpType::kInfo,
          ClientOf(asked.process),
          run.has_value() ? std::string(run->node) : node,
          run.has_value() ? std::string(run->command) : "",
          run.has_value() ? run->status : 0,
          asked.time,
          ended ? history_[completion].time : history_[history_.size() - 1].time,
          asked.f.text(),
          &told.value,
          &asked.value};
}

std::string Evidence::Does(const Deed& deed) const {
  if (!deed.command.empty()) return Concat("runs ", deed.command);
  const WorkloadRow* row = FindWorkload(config_.workload);
  return InWords(row == nullptr ? "" : row->phrases, deed.f, *deed.value,
                 deed.end == OpType::kOk ? "nothing" : "something");
}

std::string Evidence::Tell(const Deed& deed, const std::string& does) const {
  if (!deed.command.empty()) return Concat(deed.node, " ", does, EndOfCommand(deed));
  const char* end = deed.end == OpType::kOk     ? "."
                    : deed.end == OpType::kFail ? ", and is refused."
                                                : ", and gets no answer.";
  return Concat("Client ", deed.client, " ", does, " at ", deed.node, end);
}

std::vector<uint32_t> Evidence::MessagesOf(const Deed& deed, Instant until) const {
  if (!deed.command.empty()) return PacketsOf(RequestsOf(deed));
  const uint32_t client = index_ == nullptr ? kNoEndpoint : index_->EndpointOf(deed.client);
  if (client == kNoEndpoint) return {};
  return ChainOf(*index_, client, deed.from.ns(), deed.to.ns(), until.ns());
}

std::vector<CommandRequest> Evidence::RequestsOf(const Deed& command) const {
  CHECK(!command.command.empty());
  const uint32_t node = index_ == nullptr ? kNoEndpoint : index_->EndpointOf(command.node);
  if (node == kNoEndpoint) return {};
  const uint32_t client = index_->EndpointOf(command.client);
  size_t order = index_->FirstSent(command.from.ns());
  const std::vector<IndexedMessage>& messages = index_->messages();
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
  return gyre::RequestsOf(*index_, {node, static_cast<uint32_t>(order), command.to.ns(), alone});
}

std::vector<uint32_t> Evidence::NodesReachedBy(const Deed& deed) const {
  std::vector<uint32_t> nodes;
  for (const uint32_t number : MessagesOf(deed)) {
    const IndexedMessage& message = index_->messages()[number];
    if (message.fate == Fate::kTaken && message.sent >= deed.from.ns() && message.ended <= deed.to.ns() &&
        index_->endpoints()[message.to].role == NodeRole::kServer) {
      nodes.push_back(message.to);
    }
  }
  std::sort(nodes.begin(), nodes.end());
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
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
