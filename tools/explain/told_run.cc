#include "tools/explain/told_run.h"

#include <unistd.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "absl/strings/str_join.h"
#include "checkers/serial/trial.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/history/history_files.h"
#include "tools/base/console.h"
#include "tools/explain/story/damage.h"
#include "tools/explain/story/fault_context.h"
#include "tools/explain/story/fault_moments.h"
#include "tools/explain/story/items.h"
#include "tools/explain/story/pause_story.h"
#include "tools/explain/story/request_story.h"
#include "tools/explain/story/stack_story.h"
#include "tools/explain/story/statements.h"
#include "tools/explain/story/story_json.h"
#include "tools/explain/story/tellers.h"
#include "tools/explain/words/findings.h"
#include "tools/run/run_files.h"
#include "tools/search/changes.h"
#include "tools/search/pauses.h"
#include "tools/search/shrinker.h"
#include "tools/store/migrate.h"
#include "tools/trace/stacks_file.h"

namespace gyre {
namespace {

constexpr size_t kMostStories = 20;
// In a run from which `gyre shrink` could remove no more operations or faults. Each line is one of its tested_kinds.
constexpr char kShrunkFile[] = "/shrunk";
constexpr char kStoryFile[] = "/story.json";
// That file is a cache. Raise this with each change of story_json.cc that the page relies on.
constexpr int kStoryVersion = 2;

std::string TextIn(const Json& json, std::string_view member) {
  const Json* value = json.Find(member);
  return value != nullptr && value->is_string() ? value->AsString() : "";
}

const Json::Array& ListIn(const Json& json, std::string_view member) {
  static const Json::Array* const none = new Json::Array;
  const Json* value = json.Find(member);
  return value != nullptr && value->is_array() ? value->AsArray() : *none;
}

Anomaly AnomalyIn(const Json& json) {
  const Json* witness = json.Find("witness");
  return {TextIn(json, "kind"), witness == nullptr ? Json() : *witness};
}

RunFinding FindingIn(Json json) {
  MigrateFinding(&json);
  const Json* time = json.Find("time");
  const Json* invalidates = json.Find("invalidates");
  RunFinding finding;
  finding.time = Instant(time != nullptr && time->is_int() ? time->AsInt() : 0);
  finding.node = TextIn(json, "node");
  finding.kind = TextIn(json, "kind");
  if (const Json* facts = json.Find("facts")) finding.facts = *facts;
  finding.invalidates = invalidates == nullptr || !invalidates->is_bool() || invalidates->AsBool();
  return finding;
}

// From cause.json or pauses.json. NotFound: nobody has looked for one.
absl::StatusOr<Cause> ReadCause(const std::string& directory, const RunConfig& config) {
  const bool has_pauses = Exists(Concat(directory, "/", kPausesFile));
  const std::string path = Concat(directory, "/", has_pauses ? kPausesFile : kCauseFile);
  const absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return text.status();
  const absl::StatusOr<Json> json = ParseJson(*text);
  absl::StatusOr<Cause> cause = !json.ok()   ? json.status()
                                : has_pauses ? PausesFromJson(*json, EmptyPauseCause(config))
                                             : CauseFromJson(*json);
  if (cause.ok()) return cause;
  return absl::DataLossError(
      Concat(path, " cannot be read: ", cause.status().message(), "; remove it, or run `gyre bisect` again"));
}

void AddCause(const Cause& cause, Story* story) {
  if (!cause.pauses.has_value() && story->kind != cause.anomaly) return;
  story->cause = cause;
  if (cause.pauses.has_value()) AddPauses(*cause.pauses, story);
  if (cause.stored_answer.empty()) return;
  story->stacks.push_back({"The pattern search of an earlier release stored this answer:", cause.stored_answer, true});
}

// The requests file is optional.
absl::StatusOr<CallGraph> ReadCallGraph(const std::string& directory, const Trace* trace) {
  const std::string path = Concat(directory, "/", kRequestsFile);
  if (trace == nullptr || !Exists(path)) return CallGraph();
  absl::StatusOr<std::vector<ServiceCall>> calls = ReadServiceCalls(path, *trace);
  if (!calls.ok()) return calls.status();
  return LinkCalls(*std::move(calls), *trace);
}

// The user's own assertion or exception points to a line of code, so it comes before the anomalies that follow from it.
bool IsUsersOwn(const Story& story) {
  if (story.kind == "exit" || story.kind == "signal") return !story.assertion.empty();
  return story.kind == "assertion" || story.kind == "command-failed" || story.kind == "invariant-violated";
}

// The name of a file that lost writes or was damaged often explains the failure, and so does a crash in the first
// start. With many losses, none stands out.
void AddLostWrites(const std::vector<RunFinding>& findings, Story* story) {
  constexpr size_t kMaxLosses = 2;
  if (story->moments.empty()) return;
  std::vector<Moment> losses;
  for (const RunFinding& finding : findings) {
    const bool is_flip = finding.facts.Find("bit") != nullptr;  // its sentence names the node last
    if (finding.kind != "power" && finding.kind != "start-crash" && !is_flip) continue;
    if (finding.time > story->moments.back().time) continue;
    const std::string text = Concat(is_flip ? "" : finding.node + " ", DeedInWords(finding));
    losses.push_back({finding.time, Moment::Kind::kFault, AsSentence(Shortened(EscapeForTerminal(text), 200))});
  }
  for (size_t i = 0; i < losses.size() && losses.size() <= kMaxLosses; ++i) {
    story->moments.insert(std::ranges::upper_bound(story->moments, losses[i].time, {}, &Moment::time), losses[i]);
  }
}

// When the server sent its last data for the operation. Without an answer from a server, `otherwise`.
Instant ServerTimeOf(const Operation& operation, Instant otherwise, const Evidence& evidence) {
  const Trace& trace = *evidence.trace();
  for (const uint32_t number : evidence.MessagesOf(operation)) {
    const TraceMessage& m = trace.messages[number];
    const bool has_data = !m.is_packet || m.size > 0;
    if (has_data && trace.IsServer(m.from) && trace.IsClient(m.to) && m.ended <= operation.to.ns())
      otherwise = Instant(m.sent);
  }
  return otherwise;
}

// A slow response can reach its client after a later operation or fault. If that happened, operations get the times at
// which the server responded. The failure stays last.
void OrderAsAtServer(const Evidence& evidence, Story* story) {
  if (evidence.trace() == nullptr || story->moments.size() < 3) return;
  std::vector<Moment> moments(story->moments.begin(), story->moments.end() - 1);
  for (Moment& moment : moments) {
    const std::vector<Op>& ops = evidence.history().ops();
    for (auto op = std::ranges::lower_bound(ops, moment.time, {}, &Op::time);
         op != ops.end() && op->time == moment.time; ++op) {
      if (op->process == kNemesis || op->type != OpType::kOk) continue;
      const Operation operation = evidence.OperationAt(static_cast<size_t>(op - ops.begin()));
      if (operation.command.empty() && evidence.Tell(operation) == moment.text)
        moment.time = ServerTimeOf(operation, moment.time, evidence);
    }
  }
  if (std::ranges::is_sorted(moments, {}, &Moment::time)) return;
  std::ranges::stable_sort(moments, {}, &Moment::time);
  std::ranges::move(moments, story->moments.begin());
}

absl::Status AddEvidence(const std::string& directory, const std::vector<RunFinding>& findings, ToldRun* told) {
  const absl::StatusOr<Experiments> experiments = ReadExperiments(directory);
  if (!experiments.ok()) return experiments.status();
  const absl::StatusOr<std::string> tested_kinds = ReadFile(directory + kShrunkFile);
  const bool is_shrunk = tested_kinds.ok();
  const Evidence& evidence = *told->evidence;
  for (Story& story : told->stories) {
    const bool is_first = &story == told->stories.data();
    if (is_first) story.experiments = *experiments;
    // The rarest log line is only a guess at what the comparison knows.
    if (!story.experiments.without.empty() && std::ranges::none_of(evidence.log(), &LogLine::is_known)) {
      std::erase_if(story.moments, [](const Moment& moment) { return moment.kind == Moment::Kind::kLog; });
    }
    const RunConfig& config = told->record.config;
    const bool has_items = is_first && IsReduced(config) && !HasNode(config, &NodeTraits::is_standalone);
    const auto own_blocks = std::ssize(story.stacks);
    // The story of a trial omits the serial runs.
    if (has_items && !IsOfTrial(story.witness)) AddOperationItems(evidence, &story);
    AddRequests(evidence, &story);
    std::vector<std::string_view> kinds;
    if (has_items) {
      const auto decisions = ParseOverrides(ReadFile(Concat(directory, "/", kDecisionsFile)).value_or(""));
      if (decisions.ok()) kinds = AddDecisionItems(*decisions, evidence, &story);
    }
    // Stacks say more than these, and a short report keeps only the first blocks.
    const std::vector<EvidenceBlock> long_lists(story.stacks.begin() + own_blocks, story.stacks.end());
    story.stacks.resize(story.stacks.size() - long_lists.size());
    AddFaultMoments(evidence, is_shrunk && (is_first || story.kind == told->record.result.failure.anomaly), &story);
    // `gyre bisect` has tested the items itself.
    if (has_items && !story.cause.has_value()) NoteUntestedItems(kinds, tested_kinds, &story);
    AddLostWrites(findings, &story);
    AddFaultContext(evidence, &story);
    AddStacks(evidence, &story);
    if (is_first) AddStatements(evidence, &story);
    story.stacks.insert(story.stacks.end(), long_lists.begin(), long_lists.end());
    OrderAsAtServer(evidence, &story);
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::unique_ptr<ToldRun>> TellRun(const std::string& directory, const Trace* trace,
                                                 const History* history) {
  auto told = std::make_unique<ToldRun>();
  absl::StatusOr<RunRecord> record = ReadRecord(directory);
  if (!record.ok()) return record.status();
  told->record = *std::move(record);
  if (history == nullptr) {
    absl::StatusOr<History> read = ReadHistory(Concat(directory, "/history.jsonl"));
    if (!read.ok()) return read.status();
    told->history = *std::move(read);
    history = &told->history;
  }
  const absl::StatusOr<std::string> text = ReadFile(Concat(directory, "/results.json"));
  if (!text.ok()) return text.status();
  const absl::StatusOr<Json> results = ParseJson(*text);
  if (!results.ok()) {
    return absl::DataLossError(Concat(directory, "/results.json is damaged: ", results.status().message()));
  }

  if (trace == nullptr) {
    absl::StatusOr<std::unique_ptr<Trace>> built = ReadTrace(Concat(directory, "/", kJournalFile));
    if (built.ok()) told->trace = *std::move(built);
    trace = told->trace.get();
  }
  absl::StatusOr<CallGraph> calls = ReadCallGraph(directory, trace);
  if (!calls.ok()) return calls.status();
  absl::StatusOr<std::vector<CodeEvent>> code = ReadStacks(directory);
  if (!code.ok()) return code.status();
  told->evidence =
      std::make_unique<Evidence>(told->record.config, *history, trace, directory, *std::move(calls), *std::move(code));
  std::vector<Story>& stories = told->stories;
  std::vector<RunFinding> findings;
  for (const Json& json : ListIn(*results, "findings")) findings.push_back(FindingIn(json));
  const bool has_finding = std::any_of(findings.begin(), findings.end(), std::mem_fn(&RunFinding::invalidates));
  for (const Json& anomaly : ListIn(*results, "anomalies")) {
    if (stories.size() == kMostStories - (has_finding ? 1 : 0)) break;
    stories.push_back(TellAnomaly(AnomalyIn(anomaly), TextIn(anomaly, "text"), *told->evidence));
    TellWhyNoSuccess(findings, *told->evidence, &stories.back());
    AddDamage(*told->evidence, &stories.back());
  }
  for (const RunFinding& finding : findings) {
    if (finding.invalidates && stories.size() < kMostStories) {
      stories.push_back(TellFinding(finding, *told->evidence));
    }
  }
  const RunSummary& summary = told->record.result;
  std::stable_partition(stories.begin(), stories.end(),
                        [&](const Story& story) { return story.kind == summary.failure.anomaly; });
  const Json* facts = results->Find("end");
  const bool is_cut_off = summary.valid == Validity::kUnknown && summary.reason != ToString(EndReason::kCompleted);
  if (is_cut_off || (stories.empty() && summary.valid != Validity::kValid)) {
    const RunFinding end{Instant() + summary.virtual_time, "", is_cut_off ? summary.reason : summary.failure.anomaly,
                         facts != nullptr ? *facts : Said(summary.text)};
    stories.insert(stories.begin(), TellFinding(end, *told->evidence));
  }
  absl::StatusOr<Cause> cause = ReadCause(directory, told->record.config);
  if (!cause.ok() && !absl::IsNotFound(cause.status())) return cause.status();
  if (cause.ok() && !stories.empty()) AddCause(*cause, stories.data());
  if (summary.failure.symptom.empty()) std::stable_partition(stories.begin(), stories.end(), IsUsersOwn);
  if (absl::Status status = AddEvidence(directory, findings, told.get()); !status.ok()) return status;
  return told;
}

absl::StatusOr<std::string> StoriesOf(const std::string& directory, const Trace* trace, const History* history) {
  absl::StatusOr<std::string> stored = StoredStoriesOf(directory);
  if (stored.ok()) return stored;
  const absl::StatusOr<std::unique_ptr<ToldRun>> told = TellRun(directory, trace, history);
  if (!told.ok()) return told.status();
  Json stories = ToJson((*told)->stories, *(*told)->evidence, directory);
  stories.Set("version", kStoryVersion);
  return stories.Dump();
}

absl::StatusOr<std::string> StoredStoriesOf(const std::string& directory) {
  const absl::StatusOr<std::string> text = ReadFile(Concat(directory, kStoryFile));
  if (!text.ok()) return text.status();
  Json stories = ParseJson(*text).value_or(Json());
  const Json* version = stories.Find("version");
  if (version == nullptr || *version != kStoryVersion) return absl::NotFoundError("story.json is out of date");
  SetDirectory(directory, &stories);  // a run gets its name when it is whole, and may be copied
  return stories.Dump();
}

absl::Status WriteStories(const std::string& directory) {
  const absl::StatusOr<std::string> stories = StoriesOf(directory);
  return stories.ok() ? WriteFileAtomically(Concat(directory, kStoryFile), *stories) : stories.status();
}

absl::Status UpdateStories(const std::string& directory) {
  return unlink(Concat(directory, kStoryFile).c_str()) == 0 ? WriteStories(directory) : absl::OkStatus();
}

absl::Status WriteTestedItems(const std::string& directory, const Shrinker& shrinker) {
  if (!shrinker.has_minimal_faults) return absl::OkStatus();
  return WriteFileAtomically(directory + kShrunkFile, absl::StrJoin(shrinker.tested_kinds, "\n"));
}

absl::Status WritePauses(const std::string& directory, const PauseCause& cause) {
  const absl::Status written = WriteFileAtomically(Concat(directory, "/", kPausesFile), ToJson(cause).Dump());
  return written.ok() ? UpdateStories(directory) : written;
}

absl::Status WriteCause(const std::string& directory, const Cause& cause) {
  const absl::Status written = WriteFileAtomically(Concat(directory, "/", kCauseFile), ToJson(cause).Dump());
  return written.ok() ? UpdateStories(directory) : written;
}

}  // namespace gyre
