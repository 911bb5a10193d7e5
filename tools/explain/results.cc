#include "tools/explain/results.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "checkers/stats.h"
#include "sim/base/concat.h"
#include "sim/clients/recovery.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/nemesis.h"
#include "tools/base/console.h"
#include "tools/base/decimal.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/base/time_words.h"
#include "tools/explain/command_hints.h"
#include "tools/explain/story/story.h"
#include "tools/explain/sweep_exercise.h"
#include "tools/explain/sweep_labels.h"
#include "tools/explain/trials_text.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/findings.h"
#include "tools/resolve/run_options.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/properties.h"
#include "tools/run/run.h"
#include "tools/run/thread_schedule.h"
#include "tools/search/changes.h"
#include "tools/store/store.h"

namespace gyre {
namespace {

constexpr size_t kFindingsShown = 8;  // groups

std::string Indented(std::string_view text) {
  return absl::StrReplaceAll(EscapeLines(ToStd(absl::StripTrailingAsciiWhitespace(ToAbsl(text)))), {{"\n", "\n    "}});
}

Paint PaintOf(Validity validity) {
  if (validity == Validity::kUnknown) return Paint::kUnknown;
  return validity == Validity::kValid ? Paint::kValid : Paint::kInvalid;
}

// How many anomalies of a kind the workload's checker counted, which lists only the first ones; 0 if it does not say.
size_t CountOf(const std::string& kind, const RunResult& result) {
  const Json* workload = result.results.Find("workload");
  const Json* count = workload == nullptr || !workload->is_object() ? nullptr : workload->Find(Concat(kind, "-count"));
  return count != nullptr && IsCount(*count) ? count->AsUint() : 0;
}

// The first in full; of the others how many of which kind.
std::string Anomalies(const RunConfig& config, const RunResult& result, std::string_view heading, bool colour) {
  if (result.anomalies.empty()) return "";
  const Anomaly& first = result.anomalies[0];
  const std::string headline = HeadlineOf(first, config, result.simulation.history);
  std::string out = Concat("\n", Painted(Paint::kStrong, heading, colour), "\n",
                           headline.empty() ? "" : Concat("  ", headline, "\n"), "  ",
                           Painted(PaintOf(result.valid), EscapeForTerminal(first.kind), colour), ": ",
                           Indented(TextOf(first, result.simulation.history, CheckOptionsOf(config))), "\n");
  if (const std::string deadline = DeadlineInWords(first.witness); !deadline.empty())
    out += Concat("  ", deadline, "\n");
  std::map<std::string, size_t> counts;
  for (const Anomaly& anomaly : result.anomalies) ++counts[anomaly.kind];
  size_t others = 0;
  std::string kinds;
  for (const auto& [kind, listed] : counts) {
    const size_t more = std::max(listed, CountOf(kind, result)) - (kind == first.kind ? 1 : 0);
    if (more > 0) kinds += Concat(kinds.empty() ? "" : ", ", more, " ", EscapeForTerminal(kind));
    others += more;
  }
  if (others == 0) return out;
  if (counts.size() == 1) return Concat(out, "  and ", others, " more like it in results.json\n");
  return Concat(out, "  and ", Counted(others, "more anomaly", "more anomalies"), " in results.json: ", kinds, "\n");
}

// Findings of one kind that say the same, or are of one node.
struct FindingGroup {
  const RunFinding* first;
  bool is_told = false;  // as what ended the run
  size_t more = 0;
  std::vector<std::string> nodes;

  explicit FindingGroup(const RunFinding* finding) : first(finding), nodes{finding->node} {}
  bool Takes(const RunFinding& finding) const {
    const bool of_node = std::find(nodes.begin(), nodes.end(), finding.node) != nodes.end();
    return first->kind == finding.kind && (of_node || (Shares(finding, "what") && Shares(finding, "request")));
  }

 private:
  bool Shares(const RunFinding& finding, std::string_view fact) const {
    const Json* a = first->facts.Find(fact);
    const Json* b = finding.facts.Find(fact);
    return a == nullptr || b == nullptr ? a == b : *a == *b;
  }
};

// Whether the reason for which the run ended early names the finding. Of nodes that wrote other things than an answer
// it names the first.
bool IsToldBy(const Json& end, const RunFinding& finding) {
  if (finding.facts == end) return true;
  const Json* failures = end.Find("failures");
  if (failures == nullptr) return false;
  for (const Json& failure : failures->AsArray()) {
    if (const Json* wrote = failure.Find("wrote")) return *wrote == finding.facts;
  }
  return false;
}

// Whether it explains what clients saw, or the verdict.
bool IsCause(const RunFinding& finding) {
  return finding.invalidates || finding.casts_doubt || finding.kind == "unread-input" || finding.kind == kStall;
}

// By what they say: nodes run one program, so that one that prints a greeting before each message is to blame once.
// Causes come first.
std::vector<FindingGroup> GroupsOf(const RunResult& result) {
  std::vector<FindingGroup> groups;
  for (const RunFinding& finding : result.simulation.findings) {
    if (finding.kind == "more-findings") continue;  // which says where to find those that results.json lacks
    if (result.valid == Validity::kValid && IsWarningOfPass(finding)) continue;
    auto same =
        std::find_if(groups.begin(), groups.end(), [&](const FindingGroup& group) { return group.Takes(finding); });
    if (same == groups.end()) {
      same = groups.emplace(same, &finding);
    } else {
      ++same->more;
      if (same->nodes.back() != finding.node) same->nodes.push_back(finding.node);
    }
    same->is_told = same->is_told || IsToldBy(result.simulation.end_facts, finding);
  }
  std::erase_if(groups, [](const FindingGroup& group) { return group.is_told; });
  const auto is_cause = [](const FindingGroup& group) { return IsCause(*group.first); };
  std::stable_partition(groups.begin(), groups.end(), is_cause);
  return groups;
}

std::string WhatNodesDid(const RunConfig& config, const std::vector<FindingGroup>& groups, std::string_view heading) {
  if (groups.empty()) return "";
  std::string out = Concat("\n", heading, "\n");
  for (size_t i = 0; i < std::min(kFindingsShown, groups.size()); ++i) {
    const FindingGroup& group = groups[i];
    const RunFinding* finding = group.first;
    // A cause names its own node, which need not be the silent one.
    const bool names_node = !finding->node.empty() && finding->facts.Find("cause") == nullptr;
    out += Concat("  ", TimeInWords(finding->time), " ", names_node ? finding->node + " " : "", finding->kind,
                  IsCause(*finding) ? ": " : " (not counted as an error): ",
                  Indented(DeedInWords(*finding, WordingOf(config))), "\n");
    if (group.more == 0) continue;
    out +=
        Concat("    and ", group.more, " more like it in results.json",
               group.nodes.size() == 1 ? "" : Concat(", on ", NameNodes(ServerNames(config.nodes), group.nodes)), "\n");
  }
  if (groups.size() > kFindingsShown) {
    out += Concat("  and ", groups.size() - kFindingsShown, " other findings in results.json\n");
  }
  return out;
}

// What went wrong, the cause first: a node that does not keep to the protocol explains what clients saw.
std::string WhatWentWrong(const RunConfig& config, const RunResult& result, bool colour) {
  constexpr std::string_view kFirst = "Look at this first:";
  const std::vector<FindingGroup> groups = GroupsOf(result);
  if (result.anomalies.empty() || groups.empty() || !IsCause(*groups[0].first)) {
    return Concat(Anomalies(config, result, kFirst, colour), WhatNodesDid(config, groups, "Problems of nodes:"));
  }
  return Concat(WhatNodesDid(config, groups, Painted(Paint::kStrong, kFirst, colour)),
                Anomalies(config, result, "Anomalies that clients saw:", colour));
}

// The first finding of each kind.
std::string WarningsOfPass(const RunConfig& config, const RunResult& result, bool colour) {
  std::string out;
  std::set<std::string> kinds;
  for (const RunFinding& finding : result.simulation.findings) {
    if (!IsWarningOfPass(finding) || !kinds.insert(finding.kind).second) continue;
    out += Concat("\n", Painted(Paint::kUnknown, "Warning:", colour), " ",
                  Indented(InWords(finding, WordingOf(config))), "\n");
  }
  for (const Fault& fault : config.faults_by_hand) {
    // The faults after the time limit got their note before the run.
    if (!IsBeginning(fault) || fault.at >= config.time_limit) continue;
    if (WasInjected(fault, result.simulation.history, result.simulation.main_start)) continue;
    out += Concat("\n", Painted(Paint::kUnknown, "Warning:", colour), " the main phase ended before the ",
                  NemesisOf(fault).noun, " at ", ToString(fault.at), " of --faults. Raise --time-limit.\n");
    break;
  }
  for (const std::string& warning : WarningsOfTrials(result.simulation.coverage.trials))
    out += Concat("\n", Painted(Paint::kUnknown, "Warning:", colour), " ", warning, "\n");
  return out;
}

// Empty if an anomaly, a finding or the end of the run gives the reason.
std::string WhyUnknown(const RunResult& result) {
  const FirstProblem first = FirstProblemOf(result);
  if (result.valid != Validity::kUnknown || first.anomaly || first.finding || first.ended_early) return "";
  std::string text = result.text;
  if (!text.empty()) text[0] = absl::ascii_toupper(static_cast<unsigned char>(text[0]));
  return Concat("\n", EscapeForTerminal(text), ".\n");
}

// "violated: history; unchecked: nodes; met: finished, processes"
std::string ObligationsText(const Obligations& obligations) {
  using enum Obligation::State;
  std::vector<std::string> groups;
  for (const Obligation::State state : {kViolated, kUnchecked, kMet}) {
    std::vector<std::string> names;
    for (const Obligation& each : obligations) {
      if (each.state == state) names.push_back(each.name);
    }
    if (!names.empty()) groups.push_back(Concat(ToString(state), ": ", absl::StrJoin(names, ", ")));
  }
  return absl::StrJoin(groups, "; ");
}

// What clients made nothing of, but for replies that did not fit, which are findings: from the checker's groups, the
// first of each kind in full.
std::string Exceptions(const RunResult& result) {
  const Json* checked = result.results.Find("exceptions");
  const Json* groups = checked == nullptr ? nullptr : checked->Find("exceptions");
  if (groups == nullptr) return "";
  std::string out;
  for (const Json& group : groups->AsArray()) {
    if (*group.Find("class") == Json("malformed-reply")) continue;
    const Json* example = group.Find("example");
    const Json* exception = example->Find("exception");
    const Json* message = exception == nullptr ? nullptr : exception->Find("message");
    const int64_t more = group.Find("count")->AsInt() - 1;
    const Instant time(example->Find("time")->AsInt());
    out += Concat("  ", TimeInWords(time), " ",
                  message == nullptr ? group.Find("class")->Dump() : Indented(message->AsString()), "\n");
    if (more > 0) out += Concat("    and ", more, " more like it later\n");
  }
  return out.empty() ? out : "\nResponses that clients could not parse:\n" + out;
}

// "996 (990 ok, 2 fail, 4 unknown)", from the history itself.
std::string Operations(const RunResult& result, const RunSummary& summary) {
  size_t counts[4] = {};
  for (const Op& op : result.simulation.history.ops()) {
    if (op.process != kNemesis && (!op.recovery || summary.in_recovery)) ++counts[static_cast<size_t>(op.type)];
  }
  return absl::StrFormat("%d (%d ok, %d fail, %d unknown)", summary.operations, counts[1], counts[2], counts[3]);
}

// Only a pass needs this warning.
std::string Clients(const RunConfig& config, const RunSummary& summary) {
  uint64_t count = 0;
  for (const OutcomesSeen& seen : summary.coverage.outcomes) count += seen.unknown;
  return summary.valid == Validity::kValid && ReplacesClients(config) ? ReplacedClientsText(count) : "";
}

// The numbers of the workload's own checker: "attempt-count 998, lost-count 0, ...".
std::string Checker(const RunResult& result) {
  const Json* workload = result.results.Find("workload");
  if (workload == nullptr || !workload->is_object()) return "";
  std::string out;
  for (const auto& [name, value] : workload->AsObject()) {
    if (value.is_number()) out += Concat(out.empty() ? "" : ", ", name, " ", value.Dump());
  }
  return out;
}

// How long it took until all reads had an element, where the checker says it.
std::string StableLatencies(const RunResult& result) {
  const Json* workload = result.results.Find("workload");
  const Json* latencies = workload == nullptr ? nullptr : workload->Find("stable-latencies");
  if (latencies == nullptr) return "";
  const auto ms = [&](const char* quantile) { return Concat(latencies->Find(quantile)->AsInt(), " ms"); };
  return Concat("after ", ms("0.5"), " (median), ", ms("0.95"), " (95%), ", ms("1"), " (maximum)");
}

// "3; not reached in this run: sometimes "a leader is deposed" (raft.py:88)"
std::string AssertionsText(const RunResult& result) {
  std::vector<AssertionSeen> all = result.simulation.coverage.assertions;
  std::erase_if(all, IsLabel);
  std::string unmet;
  for (const AssertionSeen& seen : all) {
    if (seen.met || !MustBeMet(seen)) continue;
    unmet += Concat(unmet.empty() ? "; not reached in this run: " : ", ", NameOf(seen));
  }
  return all.empty() ? "" : Concat(all.size(), EscapeForTerminal(unmet));
}

// " (2.50 per operation)"
std::string PerOperation(uint64_t count, const RunSummary& summary) {
  if (summary.operations == 0) return "";
  return absl::StrFormat(" (%.2f per operation)", static_cast<double>(count) / static_cast<double>(summary.operations));
}

// Empty for nodes that use only sockets. Their messages are those between gyre and its clients.
std::string Messages(const RunResult& result, const RunSummary& summary) {
  const uint64_t between = result.simulation.net.servers.messages;
  if (between == 0 && result.simulation.packets > 0) return "";
  return Concat(summary.messages, " in total, ", between, " between nodes", PerOperation(between, summary));
}

std::string Packets(const RunResult& result, const RunSummary& summary) {
  const uint64_t packets = result.simulation.packets;
  return packets == 0 ? "" : Concat(packets, PerOperation(packets, summary));
}

// A test usually stops each container before it removes the container. That is not worth counting as a fault.
bool EndsByRemoval(const Op& op, const Nemesis& nemesis) {
  return op.process == kNemesis && op.f.text() == nemesis.end.f && op.value.is_object() &&
         op.value.AsObject().size() == 1 && op.value.AsObject()[0].second == Json(kContainerRemoved);
}

// "injected: 3 partition, 1 kill", and whether any of them changed the run.
std::string FaultCounts(const RunConfig& config, const SimulationResult& simulation) {
  std::vector<std::string> counts;
  const auto& ops = simulation.history.ops();
  // Coverage omits the acts of a test on its containers.
  const bool knows_effect = !HasNode(config, &NodeTraits::creates_containers);
  for (const Nemesis& nemesis : Nemeses()) {
    // The history has two entries for each act.
    const auto begins = [&](const Op& op) { return op.process == kNemesis && op.f.text() == nemesis.begin.f; };
    const auto is_cleanup = [&](const Op& op) { return EndsByRemoval(op, nemesis); };
    const auto count = std::ranges::count_if(ops, begins) / 2 - std::ranges::count_if(ops, is_cleanup);
    const std::vector<std::string>& effective = simulation.coverage.faults;
    const auto is_this = [&](const std::string& name) { return name.substr(0, name.find(' ')) == nemesis.name; };
    const bool is_idle = knows_effect && !effective.empty() && std::ranges::none_of(effective, is_this);
    if (count > 0) counts.push_back(Concat(nemesis.name, " x", count, is_idle ? " (no effect)" : ""));
  }
  const NetworkConfig& network = config.network;
  for (const auto& [name, ratio] :
       {std::pair("message loss", network.loss), std::pair("duplication", network.duplicate),
        std::pair("reordering", network.reorder)}) {
    if (ratio.num > 0) counts.push_back(Concat(name, " (p=", FormatDecimal(ratio), ")"));
  }
  if (counts.empty()) return "none injected";
  const bool is_idle = knows_effect && simulation.coverage.faults.empty();
  return Concat(absl::StrJoin(counts, ", "), is_idle ? "; none took effect" : "");
}

std::string Time(const RunSummary& summary) {
  const double virtual_seconds = static_cast<double>(summary.virtual_time.ns()) / 1e9;
  std::string out = absl::StrFormat("%.3f s virtual in %.2f s", virtual_seconds, summary.wall_seconds);
  if (summary.wall_seconds > 0) {
    absl::StrAppendFormat(&out, ", %.1fx real time", virtual_seconds / summary.wall_seconds);
  }
  return out;
}

std::string Grade(const RunSummary& summary) {
  if (summary.digest.empty()) return Concat("no digest: the run ended early (", summary.reason, ")");
  std::string out = Concat(summary.grade, ", digest ", summary.digest);
  if (!summary.leak.empty()) out += Concat("\n", Hanging("  first leak  ", EscapeForTerminal(summary.leak)));
  return out;
}

// Where a run is, and the commands that look into it: `place` is its directory or the link to it.
std::string WhereToLook(const RunConfig& config, const RunResult& result, const std::string& place,
                        const RunNames& names, bool colour) {
  const std::string store = StoreOptions().store;
  // Commands take the last run of this directory's store where none is named.
  const std::string run = place == LatestIn(store) ? "" : Concat(" ", RunWord(place));
  const auto line = [&](const char* what, const char* command, const std::string& word) {
    return Concat(what, ": ", ProgramName(), " ", command, EscapeForTerminal(word), "\n");
  };
  std::string out =
      Concat("Results and node logs: ", Painted(Paint::kStrong, EscapeForTerminal(ShellWord(place)), colour), "\n");
  if (!names.picture.empty()) out += Concat("Picture: ", EscapeForTerminal(ShellWord(place + names.picture)), "\n");
  // Before a node has answered init, nothing happens that needs more words, or could be less.
  if (result.valid != Validity::kInvalid || result.simulation.reason == EndReason::kSetupFailed) {
    return out + line("All messages", "journal", run);
  }
  out += line("What happened", "explain", run);
  return IsReduced(config) ? out : out + line("A smaller run with this failure", "shrink", run);
}

}  // namespace

std::string FormatStart(const RunConfig& config) {
  if (HasNode(config, &NodeTraits::is_standalone)) {
    return Concat("Seed ", config.seed, ": ", ShellWord(config.program.bin), " in ",
                  ShellWord(TestDirectoryOf(config)), "\n");
  }
  // Saved operations have their own times, so the rate does not apply.
  const std::string load =
      config.script.has_value()
          ? Counted(config.script->main.size(), config.has_trials ? "saved trial" : "saved operation")
      : config.has_trials
          ? "serial checker"
          : Concat(FormatDuration(config.time_limit, Seconds(1)), " s at ", FormatDecimal(config.rate), "/s");
  return Concat(
      "Seed ", ToString(SeedOf(config)), ": ", config.workload, ", ", Counted(ServerNames(config.nodes).size(), "node"),
      ", ", Counted(SteadyClientsOf(config), "client"),
      HasSurgeClients(config) ? Concat(" (", config.concurrency, " in a surge)") : "", ", ", load, "\n",
      HasShellCommand(config) && config.pack.empty() ? Concat("Run it again: ", ShellCommand(config), "\n") : "");
}

std::string HowToReplay(const RunConfig& config, const RunSummary& summary) {
  if (!summary.store.empty()) return Concat(ProgramName(), " replay ", RunWord(summary.store));
  // Forced decisions are in a file of the caller's.
  return HasShellCommand(config) ? ShellCommand(config) : "repeat this command, with its --override FILE";
}

std::string FormatDoublecheck(const RunSummary& summary, const Comparison& comparison) {
  if (summary.doublecheck == "equal") {
    return "Doublecheck: a second run in a different environment was identical.\n";
  }
  if (summary.doublecheck == "impossible") return Concat("Doublecheck: ", comparison.text);
  if (summary.doublecheck != "different") return "";
  return Concat("Doublecheck: NOT REPRODUCED by a second run in a different environment.\n", comparison.text,
                "A node depends on something that gyre does not control. Check what the node reads at that point.\n");
}

std::string FormatResults(const RunConfig& config, const RunResult& result, const RunSummary& summary,
                          const Comparison& doublecheck, bool colour, const RunNames& names) {
  const std::string verdict = absl::AsciiStrToUpper(ToAbsl(ToString(result.valid)));
  std::string out = Concat(PrintedText(result.printed), "\n", Painted(PaintOf(result.valid), verdict, colour), "  ",
                           config.workload, "\n");
  if (result.valid == Validity::kValid) out += UnpausedWarning(result.unpaused);
  const bool lacks_pauses = result.paused_threads == false && !HasPauses(config) && !config.script.has_value();
  if (result.valid == Validity::kValid && lacks_pauses) out += kNoPausesNote;
  const History& history = result.simulation.history;
  if (const std::optional<Anomaly> doubt = WhyValidMeansLittle(history);
      result.valid == Validity::kValid && doubt.has_value()) {
    out += Concat("\n", Painted(Paint::kUnknown, "Warning:", colour), " this result proves little. ",
                  EscapeForTerminal(TextOf(*doubt, history, CheckOptionsOf(config))), ".\n");
  }
  if (result.valid == Validity::kValid) out += WarningsOfPass(config, result, colour);
  if (!result.simulation.end_facts.is_null()) {
    out += Concat("\nThe run ended early, at ", TimeInWords(result.simulation.end), " (", summary.reason,
                  "): ", Indented(EndInWords(result.simulation.end_facts, WordingOf(config))), "\n");
  }
  out += Concat(WhyUnknown(result), WhatWentWrong(config, result, colour), Exceptions(result), "\n");
  for (const auto& [label, text] :
       {std::pair("obligations", ObligationsText(result.obligations)),
        std::pair("operations", Operations(result, summary)), std::pair("clients", Clients(config, summary)),
        std::pair("errors", ErrorsText(summary.coverage.errors)), std::pair("checker", Checker(result)),
        std::pair("overlaps", OverlapsText(summary.coverage.trials)),
        std::pair("masked", ListInSummary(summary.coverage.trials.masked)),
        std::pair("ignored", ListInSummary(summary.coverage.trials.ignored)),
        std::pair("retried", RetriedText(summary.coverage.trials)), std::pair("stable", StableLatencies(result)),
        std::pair("assertions", AssertionsText(result)),
        std::pair("properties", result.properties ? CheckedEventsText(*result.properties) : ""),
        std::pair("labels", LabelsText(result.simulation.coverage.assertions, result.valid)),
        std::pair("messages", Messages(result, summary)), std::pair("packets", Packets(result, summary)),
        std::pair("faults", FaultCounts(config, result.simulation)), std::pair("time", Time(summary))}) {
    if (!text.empty()) out += Concat(Hanging(absl::StrFormat("  %-12s", label), text), "\n");
  }
  out += Concat("  determinism ", Grade(summary), "\n\n");
  out += FormatDoublecheck(summary, doublecheck);
  if (!summary.store.empty()) {
    out += WhereToLook(config, result, names.latest.empty() ? summary.store : names.latest, names, colour);
  } else if (!names.keep.empty()) {
    out += result.valid == Validity::kValid
               ? Concat("This run is not stored. To store it: ", names.keep, "\n")
               : Concat("This run is not stored. To explain it: ", names.keep, "; ", ProgramName(), " explain\n");
  }
  const std::string replay = EscapeForTerminal(names.again.empty() ? HowToReplay(config, summary) : names.again);
  out += Concat("Seed ", ToString(SeedOf(config)), ". Replay: ", Painted(Paint::kStrong, replay, colour), "\n");
  return out;
}

}  // namespace gyre
