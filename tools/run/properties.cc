#include "tools/run/properties.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "checkers/recovery_operations.h"
#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/manifest.h"
#include "tools/base/console.h"
#include "tools/run/pack_root.h"
#include "tools/run/workload_program.h"
#include "tools/secrets/masking.h"
#include "workloads/program_check.h"
#include "workloads/program_script.h"

namespace gyre {
namespace {

constexpr size_t kMaxWitnessEvents = 20;
constexpr size_t kWitnessFieldColumns = 1000;
constexpr size_t kMaxLabels = 1000;    // of one run
constexpr size_t kMaxShapes = 10'000;  // of one run

using EventList = std::vector<const RunEvent*>;

Environment WithOwnEnvironment(const Environment& added) {
  std::map<std::string, std::string> variables(added.begin(), added.end());
  for (char** each = environ; *each != nullptr; ++each) {
    const std::string_view text = *each;
    if (const size_t equals = text.find('='); equals != std::string_view::npos)
      variables.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  return {variables.begin(), variables.end()};
}

// Shortens the long fields of a large body, so that a line of a report has room for its other fields.
std::string OutlineOf(const Json& body) {
  constexpr size_t kWholeBytes = 110;
  constexpr size_t kLongFieldBytes = 30;
  if (std::string whole = body.Dump(); whole.size() <= kWholeBytes) return whole;
  std::vector<std::string> fields;
  for (const auto& [name, value] : body.AsObject()) {
    const std::string text = value.Dump();
    const char* const gap = value.is_array() ? "[...]" : value.is_object() ? "{...}" : nullptr;
    fields.insert(name == "type" ? fields.begin() : fields.end(),
                  Concat(Json(name).Dump(), ":", gap != nullptr && text.size() > kLongFieldBytes ? gap : text));
  }
  return Concat("{", absl::StrJoin(fields, ","), "}");
}

// Nested values become text. Reports search a witness for keys and elements, and must not find those of a body.
Json EventInWitness(const RunEvent& event, size_t index) {
  std::string text;
  AppendEvent(event, index, event.masked_fields.empty() ? event.fields : event.masked_fields, &text);
  Json json = ParseJson(text).value_or(Json(Json::Object()));
  for (auto& [name, value] : json.AsObject()) {
    if (!value.is_string() && !value.is_object()) continue;
    value = Shortened(value.is_string() ? value.AsString() : OutlineOf(value), kWitnessFieldColumns);
  }
  std::erase_if(json.AsObject(),
                [](const auto& field) { return field.first == "parameters" || field.first == "rows"; });
  json.Set("time_ns", event.time.ns());
  return json;
}

// A fix may remove a forbidden kind of event altogether. But if the check had accepted an earlier event of the same
// shape, that shape is ordinary traffic, and a run without it does not test the property.
Json::Array NeededShapes(const EventList& events, const std::set<size_t>& named) {
  std::set<std::string_view> earlier;
  for (size_t i = 0; !named.empty() && i < *named.rbegin(); ++i) earlier.insert(events[i]->shape);
  Json::Array shapes = {kAnyEventShape};
  for (const size_t index : named) {
    if (!events[index]->shape.empty() && earlier.erase(events[index]->shape) > 0)
      shapes.emplace_back(events[index]->shape);
  }
  return shapes;
}

void AddWitness(const EventList& events, std::set<size_t> named, const History& history, Json* witness) {
  while (named.size() > kMaxWitnessEvents) named.erase(std::next(named.begin(), kMaxWitnessEvents / 2));
  Json::Array listed;
  Json::Array operations;
  Instant last;
  for (const size_t index : named) {
    const RunEvent& event = *events[index];
    last = std::max({last, event.time, event.end});
    if (event.invocation != History::kNone) {
      operations.push_back(Positions(history, event.invocation));
    } else {
      listed.push_back(EventInWitness(event, index));
    }
  }
  witness->Set("ops", std::move(operations));
  witness->Set("events", std::move(listed));
  witness->Set("shapes", NeededShapes(events, named));
  if (named.empty()) return;
  witness->Set("last_event_ns", last.ns());
  const size_t recovery = StartOfRecovery(history);
  if (recovery < history.size() && last >= history[recovery].time) witness->Set("in-recovery", true);
}

// Empty if the program got an event of a kind that a working system has, or wants no such kind.
std::string WhyNothingWasChecked(const EventList& events, const EventScope& scope) {
  const EventKinds& kinds = scope.kinds;
  const auto is_traffic = [](const RunEvent* each) {
    return each->kind < RunEvent::Kind::kDrop && !each->shape.empty();
  };
  std::vector<std::string> names;
  for (size_t i = 0; i < static_cast<size_t>(RunEvent::Kind::kDrop); ++i) {
    if (kinds[i]) names.emplace_back(kRunEventKinds[i]);
  }
  if (names.empty() || std::ranges::any_of(events, is_traffic)) return "";
  const char* const advice =
      Has(kinds, RunEvent::Kind::kRequest)
          ? (scope.services.empty() ? ". gyre sees only requests between nodes"
                                    : ". In event_services, list the services that receive the requests")
      : Has(kinds, RunEvent::Kind::kLog)
          ? ""
          : ". Only nodes that speak JSON lines send messages; for sockets, use the kind request";
  return Concat("check_events got no event of the kind ", absl::StrJoin(names, " or "), ", so it checked nothing",
                advice);
}

Verdict VerdictOfProperties(Validity valid, size_t events, const std::string& doubt = "") {
  Verdict verdict;
  verdict.valid = valid;
  verdict.details = Json::ObjectOf({{"valid?", ToJson(valid)}, {"events", uint64_t{events}}});
  if (!doubt.empty()) verdict.anomalies.push_back({kEventsNotChecked, Json::ObjectOf({{"reason", doubt}})});
  return verdict;
}

// A check could blame the end of such a run for missing events.
Verdict VerdictOfEarlyEnd() {
  return VerdictOfProperties(Validity::kUnknown, 0, "the run ended early, so check_events did not run");
}

absl::StatusOr<Verdict> CheckWithOne(WorkloadProgram& program, const EventScope& scope, const EventRecorder& recorder,
                                     const std::vector<RunEvent>& all, const History& history) {
  EventList events;
  for (const RunEvent& event : all) {
    if (recorder.IsIn(scope, event)) events.push_back(&event);
  }
  std::string text = "[";
  for (size_t i = 0; i < events.size(); ++i) {
    if (i > 0) text += ',';
    AppendEvent(*events[i], i, events[i]->fields, &text);
  }
  const absl::StatusOr<Json> violation = program.CheckEvents(text += ']');
  if (!violation.ok()) return violation.status();
  if (violation->is_null()) {
    std::string doubt = recorder.WhyIncomplete(scope);
    if (doubt.empty()) doubt = WhyNothingWasChecked(events, scope);
    return VerdictOfProperties(doubt.empty() ? Validity::kValid : Validity::kUnknown, events.size(), doubt);
  }
  absl::StatusOr<Anomaly> anomaly = AnomalyOfViolation(*violation, "events", events.size());
  if (!anomaly.ok()) return anomaly.status();
  std::set<size_t> named;
  for (const Json& index : violation->Find("events")->AsArray()) named.insert(index.AsUint());
  AddWitness(events, std::move(named), history, &anomaly->witness);
  Verdict verdict = VerdictOfProperties(Validity::kInvalid, events.size());
  verdict.anomalies.push_back(*std::move(anomaly));
  return verdict;
}

}  // namespace

absl::StatusOr<std::unique_ptr<WorkloadProgram>> StartPropertiesProgram(const RunConfig& config,
                                                                        const std::function<void()>& before_exec) {
  const ScopedPackRoot root(config.pack);
  if (!root.status().ok()) return root.status();
  Program program = config.relocation.WithRealArguments(config.properties->program);
  program.env = WithOwnEnvironment(program.env);
  absl::StatusOr<std::unique_ptr<WorkloadProgram>> started = WorkloadProgram::Start(
      program, config.properties->directory, config.step_wall_limit, before_exec, "properties program");
  if (absl::StrContains(started.status().message(), "No module named 'gyre'")) {
    return EscapedMistake(absl::InvalidArgumentError(
        "The properties program cannot import gyre. Copy gyre.py next to it; `gyre new python workload DIR` writes "
        "that file."));
  }
  if (!started.ok()) return EscapedMistake(started.status());
  const WorkloadDescription& description = (*started)->description();
  absl::Status status = EventScopeOf(description).status();
  if (status.ok() && !description.checks_events) {
    status = absl::InvalidArgumentError("The properties program has no check_events method.");
  } else if (description.checks_history()) {
    status = absl::InvalidArgumentError(
        "The properties program has a model, a check or a checker, which only -w runs. Give it to -w, or check the "
        "events of the kind operation instead.");
  }
  if (!status.ok()) return EscapedMistake(status);
  return started;
}

std::string PrintedText(std::string_view printed) {
  std::string text;
  for (const absl::string_view line : absl::StrSplit(ToAbsl(printed), '\n', absl::SkipEmpty()))
    text += Concat("    ", EscapeForTerminal(ToStd(line)), "\n");
  return text.empty() ? "" : Concat("check_events printed:\n", text);
}

void AddProperties(const Verdict& properties, Verdict* verdict) {
  // A doubt does not explain a run that is invalid anyway.
  if (properties.valid >= verdict->valid)
    verdict->anomalies.insert(verdict->anomalies.begin(), properties.anomalies.begin(), properties.anomalies.end());
  verdict->valid = Merge(verdict->valid, properties.valid);
  verdict->details.Set("properties", properties.details);
  verdict->details.Set("valid?", ToJson(verdict->valid));
}

PropertyRun::PropertyRun(const RunConfig* config, WorkloadProgram* workload, WorkloadProgram* properties)
    : config_(*config), properties_(properties) {
  std::vector<EventScope> scopes;
  for (WorkloadProgram* program : {properties, workload}) {
    if (program == nullptr) continue;
    programs_.push_back(program);
    if (program->description().checks_events)
      scopes.push_back(EventScopeOf(program->description()).value_or(EventScope()));
  }
  if (!scopes.empty()) recorder_.emplace(config, std::move(scopes));
}

void PropertyRun::Watch(const NodeList* nodes, std::function<void(const JournalRecord&)> recorded,
                        SimulationHooks* hooks) {
  if (!checks_events()) return;
  hooks->journal->Listen([this, recorded = std::move(recorded)](const JournalRecord& record) {
    if (recorded) recorded(record);
    recorder_->Record(record);
  });
  hooks->log = [this, nodes, log = std::move(hooks->log)](size_t node, Instant time, std::string_view bytes) {
    log(node, time, bytes);
    recorder_->Log((*nodes)[node].name, time, bytes);
  };
}

// Returns the verdict of the first program that does not pass.
absl::StatusOr<Verdict> PropertyRun::CheckEvents(const absl::StatusOr<std::vector<RunEvent>>& events,
                                                 const History& history, std::set<std::string>* shapes) {
  if (absl::IsResourceExhausted(events.status()))
    return VerdictOfProperties(Validity::kUnknown, 0, std::string(events.status().message()));
  if (!events.ok()) return events.status();
  shapes->insert(kAnyEventShape);
  for (const RunEvent& event : *events) {
    shapes->emplace(kRunEventKinds[static_cast<size_t>(event.kind)]);
    if (shapes->size() < kMaxShapes) shapes->insert(event.shape);
  }
  // The program got the credentials of the requests as they were sent.
  const auto masked = [&](std::string text) {
    recorder_->masker().Mask(&text);
    return text;
  };
  Verdict worst = VerdictOfProperties(Validity::kValid, events->size());
  for (WorkloadProgram* program : programs_) {
    const absl::StatusOr<EventScope> scope = EventScopeOf(program->description());
    if (!scope.ok()) return EscapedMistake(scope.status());
    if (scope->kinds.none()) continue;
    absl::StatusOr<Verdict> verdict = CheckWithOne(*program, *scope, *recorder_, *events, history);
    if (!verdict.ok())
      return EscapedMistake(absl::InvalidArgumentError(masked(std::string(verdict.status().message()))));
    printed_ += masked(program->printed());
    if (verdict->valid > worst.valid) worst = *std::move(verdict);
  }
  if (recorder_->masked_requests() > 0) worst.details.Set("masked_requests", uint64_t{recorder_->masked_requests()});
  if (worst.valid == Validity::kInvalid) {
    Json& witness = worst.anomalies[0].witness;
    std::string message = witness.Find("message")->AsString();
    recorder_->masker().Mask(&message);
    MaskCredentials(&message);
    witness.Set("message", std::move(message));
  }
  return worst;
}

absl::StatusOr<Verdict> PropertyRun::CheckStored(const std::string& directory, const History& history) {
  const std::string path = Concat(directory, "/results.json");
  const absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return text.status();
  const Json results = ParseJson(*text).value_or(Json());
  if (!results.is_object()) return absl::DataLossError(Concat(EscapeForTerminal(path), " is damaged"));
  if (results.Find("end") != nullptr || results.Find("skips_final") != nullptr) return VerdictOfEarlyEnd();
  std::set<std::string> shapes;
  absl::StatusOr<Verdict> verdict = CheckEvents(recorder_->ReadStored(directory, history), history, &shapes);
  if (!verdict.ok() || verdict->valid != Validity::kInvalid || recorder_->masked_requests() == 0) return verdict;
  const Json& witness = verdict->anomalies[0].witness;
  if (!witness.Dump().contains(kMasked)) return verdict;
  return VerdictOfProperties(
      Validity::kUnknown, static_cast<size_t>(verdict->details.IntField("events")),
      Concat("the stored run has *** in place of some values, which may be the cause of this violation: ",
             witness.StringField("message"), ". Run the test again with the property"));
}

absl::StatusOr<std::vector<AssertionSeen>> PropertyRun::Labels(const History& history) const {
  std::map<std::pair<std::string_view, std::string>, uint64_t> invoked;
  std::map<std::string, AssertionSeen> labels;
  for (const WorkloadProgram* program : programs_) {
    const CountedLabels& counted = program->labels();
    const auto add = [&](const LabelCounts& counts, uint64_t times) {
      for (const auto& [name, count] : counts) labels[name].count += count * times;
    };
    for (const auto& [type, counts] : counted.by_checks) add(counts, 1);
    for (size_t i = 0; i < history.size() && !counted.by_generate.empty(); ++i) {
      if (history[i].type == OpType::kInvoke) ++invoked[{history[i].f.text(), history[i].value.Dump()}];
    }
    for (const auto& [op, counts] : counted.by_generate) {
      if (!CheckUserOp(op, program->description(), "generate").ok()) continue;
      const auto [f, value] = InvocationOf(op, program->description());
      if (const auto found = invoked.find({f.text(), value.Dump()}); found != invoked.end()) add(counts, found->second);
    }
    for (const std::string& name : program->description().required_labels) labels[name].kind = kRequiredLabel;
  }
  if (labels.size() > kMaxLabels) {
    return EscapedMistake(absl::InvalidArgumentError(
        Concat("The run has more than ", kMaxLabels, " different labels, such as ", Quoted(Json(labels.begin()->first)),
               ". Leave ids and values out of a label.")));
  }
  std::vector<AssertionSeen> seen;
  for (auto& [name, label] : labels) {
    seen.push_back({label.kind.empty() ? kLabel : label.kind, name, "", label.count > 0, label.count});
    if (recorder_.has_value()) recorder_->masker().Mask(&seen.back().message);
  }
  return seen;
}

absl::Status PropertyRun::Check(RunResult* result) {
  SimulationResult& simulation = result->simulation;
  if (checks_events()) {
    absl::StatusOr<Verdict> verdict = VerdictOfEarlyEnd();
    if (simulation.reason == EndReason::kCompleted && !simulation.skips_final)
      verdict = CheckEvents(recorder_->Finish(simulation.history), simulation.history, &result->event_shapes);
    result->mistake = verdict.status();
    result->properties =
        std::move(verdict).value_or(VerdictOfProperties(Validity::kUnknown, 0, "check_events has a mistake"));
    result->printed = printed_;
  }
  const absl::StatusOr<std::vector<AssertionSeen>> labels = Labels(simulation.history);
  if (!labels.ok() || labels->empty()) return labels.status();
  std::vector<AssertionSeen>& assertions = simulation.coverage.assertions;
  assertions.insert(assertions.end(), labels->begin(), labels->end());
  std::ranges::sort(assertions);
  return absl::OkStatus();
}

std::vector<std::pair<std::string, std::string>> PropertyRun::WithFiles(
    std::vector<std::pair<std::string, std::string>> manifest) const {
  if (properties_ == nullptr) return manifest;
  const Program program = config_.relocation.WithRealArguments(config_.properties->program);
  std::vector<std::string> names = properties_->description().files;
  names.insert(names.end(), program.args.begin(), program.args.end());
  names.push_back(program.bin);
  std::map<std::string, std::string> files(manifest.begin(), manifest.end());
  for (const std::string& name : names) {
    const std::string path = (std::filesystem::path(config_.properties->directory) / name).lexically_normal();
    if (Exists(path) && !IsDirectory(path)) files[path] = HashOfInput(path);
  }
  return {files.begin(), files.end()};
}

}  // namespace gyre
