#include "tools/run/summary.h"

#include <algorithm>
#include <type_traits>

#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "sim/test_output/error_line.h"
#include "sim/test_output/test_failure.h"
#include "tools/base/console.h"
#include "tools/run/run_coverage.h"

namespace gyre {
namespace {

constexpr size_t kSiteColumns = 200;

const std::string& TextIn(const Json& facts, std::string_view name) {
  static const std::string* const none = new std::string;
  const Json* fact = facts.Find(name);
  return fact != nullptr && fact->is_string() ? fact->AsString() : *none;
}

// How a program ended, and a line that it wrote: "exit 3: cannot open nodes.conf". Numbers are #, since they are pids,
// lines of a trace, addresses, and differ between two deaths at one place.
std::string SiteOf(const std::string& how, std::string_view line) {
  if (line.empty()) return how;
  std::string last;
  for (const char c : line) {
    if (c < '0' || c > '9') {
      last.push_back(c);
    } else if (last.empty() || last.back() != '#') {
      last.push_back('#');
    }
  }
  return Shortened(Concat(how, ": ", last), kSiteColumns);
}

// Which of several mistakes of one kind it is: the message of an assertion, or the site of a death.
std::string SiteOf(const RunFinding& finding, std::string_view (*line_of)(std::string_view log)) {
  if (finding.kind == "assertion") return Shortened(TextIn(finding.facts, "message"), kSiteColumns);
  if (finding.kind != "exit" && finding.kind != "signal") return "";
  if (const std::string identity = FailureField(finding.facts, "identity"); !identity.empty()) {
    return Concat(finding.node, ": ", identity);
  }
  return SiteOf(TextIn(finding.facts, "how"), line_of(TextIn(finding.facts, "stderr")));
}

// The command's name with its failed test and assertion, or with its exit status if its output names neither.
std::string SiteOfCommand(const Json& witness) {
  const std::string& command = TextIn(witness, "command");
  const std::string identity = FailureField(witness, "identity");
  // Without the container's name: replicas hold the same commands.
  return Concat(command.substr(command.find('/') + 1), ": ",
                identity.empty() ? Concat("exit ", witness.Find("status")->AsInt()) : identity);
}

void NameFirst(const RunResult& result, RunSummary* summary) {
  const FirstProblem first = FirstProblemOf(result);
  if (first.anomaly != nullptr) {
    summary->anomaly = first.anomaly->kind;
    if (summary->anomaly == "command-failed") summary->site = SiteOfCommand(first.anomaly->witness);
    if (summary->anomaly == "invariant-violated") summary->site = TextIn(first.anomaly->witness, "where");
  } else if (first.ended_early) {
    summary->anomaly = summary->reason;
  } else if (first.finding != nullptr) {
    summary->anomaly = first.finding->kind;
    const std::string& assertion = TextIn(first.finding->facts, "assertion");
    summary->site = assertion.empty() ? SiteOf(*first.finding, ErrorLineOf)
                                      : SiteOf(TextIn(first.finding->facts, "how"), assertion);
    summary->site_by_last_line = SiteOf(*first.finding, LastLineOf);
  } else if (result.valid != Validity::kValid) {
    summary->anomaly = std::string(ToString(result.valid));
  }
}

bool ShownAtEnd(const RunConfig& config, const RunResult& result) {
  if (result.anomalies.empty()) return false;
  const History& history = result.simulation.history;
  const std::vector<int64_t> named = NamedOperations(result.anomalies[0].witness);
  return std::any_of(named.begin(), named.end(), [&](int64_t position) {
    const size_t at = static_cast<size_t>(position);
    return at < history.size() && history[at].type == OpType::kInvoke &&
           history[at].time >= result.simulation.main_start + config.time_limit;
  });
}

void AddIntegers(const Json& json, std::vector<int64_t>* integers) {
  if (json.is_int()) integers->push_back(json.AsInt());
  if (!json.is_array()) return;
  for (const Json& each : json.AsArray()) AddIntegers(each, integers);
}

// The member `name` if it is of the kind that T needs.
template <typename T>
bool Read(const Json& json, const char* name, T* place) {
  const Json* value = json.Find(name);
  if (value == nullptr) return false;
  if constexpr (std::is_same_v<T, std::string>) {
    if (value->is_null()) return true;
    if (!value->is_string()) return false;
    *place = value->AsString();
  } else if constexpr (std::is_same_v<T, uint64_t>) {
    if (!IsCount(*value)) return false;
    *place = value->AsUint();
  } else {
    if (!value->is_number() || value->kind() == Json::Kind::kBigInteger) return false;
    *place = value->AsDouble();
  }
  return true;
}

bool ReadValidity(const Json& json, Validity* valid) {
  const Json* value = json.Find("valid");
  if (value == nullptr) return false;
  for (const Validity each : {Validity::kValid, Validity::kUnknown, Validity::kInvalid}) {
    if (!(*value == ToJson(each))) continue;
    *valid = each;
    return true;
  }
  return false;
}

Json TextOrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }

}  // namespace

bool IsCount(const Json& json) {
  return json.kind() == Json::Kind::kUint || (json.is_int() && json.AsInt() >= 0);
}

std::vector<int64_t> NamedOperations(const Json& witness) {
  std::vector<int64_t> positions;
  for (const std::string_view name : kOperationMembers) {
    if (const Json* named = witness.is_object() ? witness.Find(name) : nullptr) AddIntegers(*named, &positions);
  }
  std::sort(positions.begin(), positions.end());
  return positions;
}

FirstProblem FirstProblemOf(const RunResult& result) {
  const bool storm = result.simulation.reason == EndReason::kMessageStorm;  // which explains whatever clients saw
  if (!result.anomalies.empty() && !storm) return {.anomaly = result.anomalies.data()};
  if (result.simulation.reason != EndReason::kCompleted) return {.ended_early = true};
  for (const auto matters : {&RunFinding::invalidates, &RunFinding::casts_doubt}) {
    for (const RunFinding& finding : result.simulation.findings) {
      if (finding.*matters) return {.finding = &finding};
    }
  }
  return {};
}

RunSummary Summarize(const RunConfig& config, const RunResult& result) {
  RunSummary summary;
  summary.seed = config.seed;
  summary.is_varied = config.is_varied;
  summary.valid = result.valid;
  summary.reason = std::string(ToString(result.simulation.reason));
  summary.grade = result.grade;
  summary.leak = result.leak;
  if (result.simulation.reason != EndReason::kStuck && result.simulation.reason != EndReason::kInterrupted) {
    summary.digest = result.simulation.digest.Hex();
    summary.call_digest = result.call_digest;
  }
  summary.virtual_time = Duration(result.simulation.end.ns());
  summary.wall_seconds = result.wall_seconds;
  for (const Op& op : result.simulation.history.ops()) {
    if (op.type == OpType::kInvoke && op.process != kNemesis) ++summary.operations;
  }
  summary.messages = result.simulation.net.all.messages;
  summary.packets = result.simulation.packets;
  summary.coverage = CoverageOf(config, result.simulation);
  summary.text = result.text;
  summary.failed_tests = result.failed_tests;
  summary.docker = result.docker;
  summary.unpaused = result.unpaused;
  NameFirst(result, &summary);
  const ValueMasker masker = MaskerOf(config.secrets);
  for (std::string* text : {&summary.text, &summary.site, &summary.site_by_last_line}) masker.Mask(text);
  summary.at_end = ShownAtEnd(config, result);
  return summary;
}

Json ToJson(const RunSummary& summary) {
  Json json = Json::ObjectOf({{"valid", ToJson(summary.valid)},
                              {"seed", summary.seed},
                              {"varied", summary.is_varied},
                              {"grade", summary.grade},
                              {"digest", TextOrNull(summary.digest)},
                              {"call_digest", TextOrNull(summary.call_digest)},
                              {"virtual_s", static_cast<double>(summary.virtual_time.ns()) / 1e9},
                              {"wall_s", summary.wall_seconds},
                              {"operations", summary.operations},
                              {"messages", summary.messages},
                              {"packets", summary.packets},
                              {"store", TextOrNull(summary.store)},
                              {"reason", summary.reason},
                              {"leak", TextOrNull(summary.leak)},
                              {"doublecheck", TextOrNull(summary.doublecheck)},
                              {"site", TextOrNull(summary.site)},
                              {"anomaly", TextOrNull(summary.anomaly)},
                              {"text", TextOrNull(summary.text)}});
  if (!summary.unpaused.empty()) json.Set("unpaused", Json::Array(summary.unpaused.begin(), summary.unpaused.end()));
  if (const std::optional<DockerUse>& use = summary.docker; use.has_value()) {
    const Json::Array notes(use->notes.begin(), use->notes.end());
    json.Set("docker", Json::ObjectOf({{"containers", use->containers}, {"faults", use->faults}, {"notes", notes}}));
  }
  return json;
}

Json ToJsonWithCoverage(const RunSummary& summary) {
  Json json = ToJson(summary);
  json.Set("coverage", ToJson(summary.coverage));
  return json;
}

absl::StatusOr<RunSummary> SummaryFromJson(const Json& json) {
  RunSummary summary;
  double virtual_seconds = 0;
  if (!ReadValidity(json, &summary.valid) || !Read(json, "seed", &summary.seed) ||
      !Read(json, "grade", &summary.grade) || !Read(json, "digest", &summary.digest) ||
      !Read(json, "call_digest", &summary.call_digest) || !Read(json, "virtual_s", &virtual_seconds) ||
      !Read(json, "wall_s", &summary.wall_seconds) || !Read(json, "operations", &summary.operations) ||
      !Read(json, "messages", &summary.messages) ||
      (json.Find("packets") != nullptr && !Read(json, "packets", &summary.packets)) ||
      !Read(json, "store", &summary.store) || !Read(json, "reason", &summary.reason) ||
      !Read(json, "leak", &summary.leak) ||
      !Read(json, "doublecheck", &summary.doublecheck) || !Read(json, "anomaly", &summary.anomaly) ||
      !Read(json, "text", &summary.text) || (json.Find("site") != nullptr && !Read(json, "site", &summary.site))) {
    return absl::InvalidArgumentError("not the result of a run from this version of gyre");
  }
  summary.is_varied = json.Find("varied") != nullptr && *json.Find("varied") == Json(true);
  if (const Json* docker = json.Find("docker"); docker != nullptr) {
    DockerUse& use = summary.docker.emplace();
    Read(*docker, "containers", &use.containers);
    Read(*docker, "faults", &use.faults);
    if (const Json* notes = docker->Find("notes"); notes != nullptr) use.notes = TextsOf(*notes);
  }
  if (const Json* unpaused = json.Find("unpaused"); unpaused != nullptr) {
    for (const std::string& name : TextsOf(*unpaused)) summary.unpaused.insert(name);
  }
  constexpr double kLongest = 1e9;
  if (virtual_seconds < 0 || virtual_seconds > kLongest) return absl::InvalidArgumentError(
      "its virtual time is out of range");
  summary.virtual_time = Duration(static_cast<int64_t>(virtual_seconds * 1e9 + 0.5));
  if (const Json* member = json.Find("coverage"); member != nullptr) {
    absl::StatusOr<Coverage> coverage = CoverageFromJson(*member);
    if (!coverage.ok()) return coverage.status();
    summary.coverage = *std::move(coverage);
  }
  return summary;
}

std::string NameOfFailure(const RunSummary& summary) {
  return summary.site.empty() ? summary.anomaly : Concat(summary.anomaly, " (", summary.site, ")");
}

bool IsSameFailure(const RunSummary& failure, const RunSummary& run) {
  return run.valid == Validity::kInvalid && NameOfFailure(run) == NameOfFailure(failure);
}

ExitStatus StatusOf(const RunSummary& summary) {
  if (summary.reason == ToString(EndReason::kInterrupted)) return ExitStatus::kInterrupted;
  switch (summary.valid) {
    case Validity::kValid:
      return ExitStatus::kValid;
    case Validity::kInvalid:
      return ExitStatus::kInvalid;
    case Validity::kUnknown:
      return ExitStatus::kUnknown;
  }
  return ExitStatus::kUnknown;
}

}  // namespace gyre
