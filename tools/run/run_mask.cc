#include "tools/run/run_mask.h"

#include <algorithm>
#include <optional>
#include <set>

#include "sim/history/packet.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"

namespace gyre {
namespace {

constexpr size_t kMaxOpenLineBytes = 1 << 20;
// A secret that begins in the stored start of a packet is searched this far.
constexpr size_t kSearchedPacketBytes = 4 * PacketSummary::kStartBytes;

// Masks each text of its arguments.
class FieldMask {
 public:
  explicit FieldMask(const ValueMasker* masker) : masker_(masker) {}
  void operator()(auto&... fields) const { (Mask(fields), ...); }

 private:
  void Mask(std::string& text) const { masker_->Mask(&text); }
  void Mask(Json& json) const { masker_->Mask(&json); }
  void Mask(Anomaly& anomaly) const { (*this)(anomaly.witness, anomaly.subject); }
  void Mask(Verdict& verdict) const { (*this)(verdict.details, verdict.anomalies, verdict.doubt); }
  void Mask(RunFinding& finding) const { (*this)(finding.facts, finding.identity); }
  void Mask(AssertionSeen& assertion) const { Mask(assertion.message); }
  void Mask(ServiceSeen& service) const { Mask(service.evidence); }
  void Mask(NodeReport& node) const { (*this)(node.leak, node.connects); }
  void Mask(CodeEvent& event) const { Mask(event.what); }
  void Mask(DockerUse& docker) const { Mask(docker.notes); }
  void Mask(std::pair<std::string, std::string>& pair) const { (*this)(pair.first, pair.second); }
  void Mask(std::set<std::string>& texts) const {
    std::vector<std::string> list(texts.begin(), texts.end());
    Mask(list);
    texts = {list.begin(), list.end()};
  }
  template <typename T>
  void Mask(std::vector<T>& list) const {
    for (T& each : list) Mask(each);
  }
  template <typename T>
  void Mask(std::optional<T>& value) const {
    if (value.has_value()) Mask(*value);
  }

  const ValueMasker* masker_;
};

}  // namespace

RunMask::RunMask(const RunConfig* config) : config_(*config), masker_(MaskerOf(config->secrets)) {
  // An invented password is often the name of its service, and reports must still find that node.
  for (const NodeConfig& node : config->nodes) masker_.KeepInJson(node.name);
}

RunMask::JournalListener RunMask::Watch(JournalListener recorded, SimulationHooks* hooks) {
  if (masker_.empty()) return recorded;
  log_ = std::exchange(hooks->log, std::bind_front(&RunMask::Log, this));
  hooks->progress = [this, report = hooks->progress](Progress progress) {
    masker_.Mask(&progress.busiest);
    report(progress);
  };
  recorded = [this, journal = std::exchange(hooks->journal, &digested_)](const JournalRecord& record) {
    Record(record, journal);
  };
  digested_.Listen(recorded);
  return recorded;
}

// No checker compares the outputs of test commands.
MaskStyle RunMask::StyleOfValues() const {
  return config_.workload == kCommandsWorkload ? MaskStyle::kShort : MaskStyle::kDistinct;
}

// The `facts` of a packet stay real for the decoders, and are never written.
void RunMask::Record(JournalRecord record, JournalWriter* journal) const {
  std::string masked;
  if (record.kind == JournalRecord::Kind::kPacket) {
    masked = record.facts.substr(0, kSearchedPacketBytes);
    if (masker_.Mask(&masked, MaskStyle::kSameLength)) {
      masked.resize(std::min(masked.size(), PacketSummary::kStartBytes));
      record.text = masked.insert(0, record.text.substr(0, record.text.size() - masked.size()));
    }
  } else if (const bool is_send = record.kind == JournalRecord::Kind::kSend;
             is_send || record.kind == JournalRecord::Kind::kFinding) {
    if (std::string_view& text = is_send ? record.text : record.facts; masker_.HasValue(text)) {
      Json json = ParseJson(text).value_or(Json(Json::Object()));
      masker_.Mask(&json, is_send ? StyleOfValues() : MaskStyle::kShort);
      text = masked = json.Dump();
    }
  }
  journal->Append(record);
}

void RunMask::Log(size_t node, Instant time, std::string_view bytes) {
  OpenLine& line = lines_[node];
  const size_t complete = bytes.rfind('\n') + 1;
  for (const std::string_view part : {bytes.substr(0, complete), bytes.substr(complete)}) {
    if (part.empty()) continue;
    line.text += part;
    line.writes.emplace_back(time, part.size());
    if (part.ends_with('\n') || line.text.size() > kMaxOpenLineBytes) Flush(node);
  }
}

void RunMask::Flush(size_t node) {
  OpenLine line = std::exchange(lines_[node], {});
  masker_.Mask(&line.text, MaskStyle::kSameLength);
  std::string_view rest = line.text;
  for (const auto& [time, size] : line.writes) {
    log_(node, time, rest.substr(0, size));
    rest.remove_prefix(size);
  }
}

void RunMask::FlushLogs() {
  for (const auto& [node, line] : lines_) Flush(node);
}

void RunMask::MaskHistory(RunResult* result) const {
  std::vector<Op> ops = result->simulation.history.ops();
  bool is_masked = false;
  for (Op& op : ops) {
    if (op.process == kNemesis) continue;
    is_masked |= masker_.Mask(&op.value, StyleOfValues());
    for (Json* json : {&op.error, &op.exception}) is_masked |= masker_.Mask(json);
  }
  if (is_masked) result->real_history = std::exchange(result->simulation.history, *History::Make(std::move(ops)));
}

void RunMask::Mask(RunResult* result) const {
  if (masker_.empty()) return;
  MaskHistory(result);
  SimulationResult& simulation = result->simulation;
  Coverage& coverage = simulation.coverage;
  FailedTests& failed = result->failed_tests;
  const FieldMask mask(&masker_);
  mask(simulation.findings, simulation.end_facts, result->results, result->anomalies, result->doubt, result->properties,
       result->extra_members, result->event_shapes, result->nodes, result->code_events, result->docker);
  mask(coverage.pairs, coverage.assertions, coverage.services, coverage.errors.first, coverage.errors.logged,
       coverage.trials.retried, coverage.trials.masked, coverage.trials.ignored, coverage.trials.unstable);
  mask(failed.names, failed.parents, failed.tolerated, failed.assertions, failed.signatures, failed.unfinished,
       result->tests.ran, result->tests.skipped, result->tests.tolerated);
}

absl::Status RunMask::Masked(const absl::Status& error) const {
  std::string text(error.message());
  return masker_.Mask(&text) ? absl::Status(error.code(), text) : error;
}

RunSurroundings RunMask::WithMaskedConsole(RunSurroundings surroundings) const {
  if (!surroundings.console) return surroundings;
  surroundings.console = [this, console = surroundings.console](std::string_view line) {
    std::string text(line);
    masker_.Mask(&text);
    console(text);
  };
  return surroundings;
}

}  // namespace gyre
