// Kills: some nodes end at once, as by SIGKILL, and start again later, each after a time of its own, with their files
// or without.
#include <algorithm>

#include "sim/base/concat.h"
#include "sim/faults/crash_point.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr char kFiles[] = "files";
constexpr char kKept[] = "kept";
constexpr char kWiped[] = "wiped";
constexpr char kAfter[] = "after";

// How long a node takes to come back, beside its own start.
constexpr Duration kShortestWait = Milliseconds(1);
constexpr Duration kLongestWait = Seconds(2);

std::vector<std::string> KillCoverage(const NemesisOptions& options, size_t) {
  std::vector<std::string> names = CoverageOfChoices("kill", options);
  if (options.restart_files != kKept) names.emplace_back("wipe");
  return names;
}

absl::StatusOr<NemesisRecord> Kill(const Fault& fault, Cluster& cluster) {
  const uint64_t changes = CrashPointOf(fault);
  Json killed = ActOnNodes(fault, cluster, changes > 0 ? "killed-at-change" : "killed",
                           [&](uint32_t node) { return cluster.End(node, CrashOf(fault)); });
  if (!killed.AsObject().empty()) cluster.TookPlace(Concat("kill ", fault.kind));
  return NemesisRecord{fault.kind, std::move(killed)};
}

void DrawKill(const std::vector<std::string>& nodes, const NemesisOptions& options, Draw& draw, Fault* fault) {
  DrawNodes(nodes, options, draw, fault);
  DrawCrashPoint(options, draw, fault);
}

std::string ProblemWithKill(const Fault& fault, const std::vector<std::string>& nodes) {
  const std::string problem = ProblemWithNodes(fault, nodes);
  return problem.empty() ? ProblemWithCrashPoint(fault) : problem;
}

void DrawStart(const std::vector<std::string>& nodes, const NemesisOptions& options, Draw& draw, Fault* fault) {
  const bool wiped = options.restart_files == kWiped || (options.restart_files == "either" && draw.Below(2) == 1);
  fault->details.Set(kFiles, wiped ? kWiped : kKept);
  Json::Object after;
  for (const std::string& node : nodes) {
    after.emplace_back(node, DrawMagnitude(kShortestWait.ns(), kLongestWait.ns(), draw));
  }
  if (!after.empty()) fault->details.Set(kAfter, std::move(after));
}

bool AreWiped(const Fault& fault) { return *fault.details.Find(kFiles) == Json(kWiped); }

std::string ProblemWithStart(const Fault& fault, const std::vector<std::string>& nodes) {
  const Json* files = fault.details.Find(kFiles);
  if (files == nullptr || (*files != Json(kKept) && *files != Json(kWiped))) {
    return "needs \"files\", either kept or wiped";
  }
  const Json* after = fault.details.Find(kAfter);
  if (after == nullptr) return "";
  const auto is_wait = [&](const Json::Member& member) {
    return std::find(nodes.begin(), nodes.end(), member.first) != nodes.end() && member.second.is_int() &&
           member.second.AsInt() >= 0 && member.second.AsInt() <= kYear.ns();
  };
  const bool fine = after->is_object() && std::all_of(after->AsObject().begin(), after->AsObject().end(), is_wait);
  return fine ? "" : "has an \"after\" that does not map the run's nodes to nanoseconds";
}

// "with empty files, n1 after 0.120s, n2 after 1.250s"
std::string StartInWords(const Fault& fault) {
  std::string words = AreWiped(fault) ? "with empty files" : "";
  const Json* after = fault.details.Find(kAfter);
  if (after == nullptr) return words;
  for (const auto& [name, wait] : after->AsObject()) {
    words += Concat(words.empty() ? "" : ", ", name, " after ", ToString(Duration(wait.AsInt())));
  }
  return words;
}

absl::StatusOr<bool> StartNode(uint32_t node, bool wiped, Cluster& cluster) {
  const absl::StatusOr<bool> started = cluster.Start(node, wiped ? Files::kEmpty : Files::kKept);
  if (wiped && started.value_or(false)) cluster.TookPlace("wipe");
  return started;
}

absl::StatusOr<NemesisRecord> Start(const Fault& fault, Cluster& cluster) {
  const bool wiped = AreWiped(fault);
  const Json* after = fault.details.Find(kAfter);
  Json::Object done;
  for (uint32_t node = 0; node < cluster.nodes().size(); ++node) {
    if (!cluster.Concerns(node)) continue;
    const std::string& name = cluster.nodes()[node];
    const Json* wait = after == nullptr ? nullptr : after->Find(name);
    if (wait == nullptr) {
      const absl::StatusOr<bool> started = StartNode(node, wiped, cluster);
      if (!started.ok()) return started.status();
      if (*started) done.emplace_back(name, wiped ? "started-empty" : "started");
    } else if (cluster.IsKilled(node)) {
      const Duration time(wait->AsInt());
      cluster.Later(time, [=](Cluster& later) { return StartNode(node, wiped, later).status(); });
      done.emplace_back(name, Concat(wiped ? "starts-empty" : "starts", " after ", ToString(time)));
    }
  }
  return NemesisRecord{"all", std::move(done)};
}

}  // namespace

extern constinit const Nemesis kKillNemesis{
    .name = nemesis_name::kKill,
    .noun = "kill",
    .effect = "Kills nodes with SIGKILL, and restarts them with their files",
    .excluded_by = "kill",
    .coverage = KillCoverage,
    .begin = {.f = act_name::kKill,
              .example = R"({"at": 0, "f": "kill", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes changes site",
              .apply = Kill,
              .draw = DrawKill,
              .problem = ProblemWithKill,
              .words = CrashInWords},
    .end = {.f = "start",
            .example = R"({"at": 0, "f": "start", "files": "kept"})",
            .members = "files after",
            .apply = Start,
            .draw = DrawStart,
            .problem = ProblemWithStart,
            .words = StartInWords},
    .strikes_again = true,
    .is_standard = true,
    .is_outage = true,
    .restarts_nodes = true,
    .needs_operator = [](const Fault& fault) {
      return std::string(!IsBeginning(fault) && AreWiped(fault) ? "a restart without files" : "");
    },
    .may_damage = [](const NemesisOptions& options) { return options.restart_files != kKept; },
    .verb = "kill",
};

}  // namespace gyre
