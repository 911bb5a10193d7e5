// `gyre shrink`: of a failing run a smaller one, stored like any other, and its story on one screen.
#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "tools/base/decimal.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/cli/command.h"
#include "tools/cli/shrink.h"
#include "tools/explain/search_text.h"
#include "tools/explain/story/markdown.h"
#include "tools/explain/sweep_exercise.h"
#include "tools/explain/told_run.h"
#include "tools/search/pauses.h"
#include "tools/store/recorded.h"
#include "tools/store/store.h"
#include "tools/workflow/pause_cause.h"

namespace gyre {
namespace {

struct ShrinkOptions {
  SearchOptions search;
  SnapshotOptions snapshots;
  StoreOptions place;
  bool json = Option(&json, false, {.name = "json", .help = "Print the result as JSON on the last line"});
  bool no_timeline = Option(&no_timeline, false, {.name = "no-timeline", .help = "Omit the report and next steps"});
};

Json RunSizeToJson(const RunSize& size) {
  return Json::ObjectOf(
      {{"operations", size.operations}, {"faults", size.fault_acts}, {"nodes", size.nodes}, {"time", size.time.ns()}});
}

std::string ThresholdLines(const std::vector<Threshold>& thresholds) {
  std::string lines;
  for (const Threshold& threshold : thresholds) {
    const auto amount = [](Duration time) {
      const std::string seconds = Concat(FormatDuration(Milliseconds(time.ns() / 100'000'000 * 100), Seconds(1)), " s");
      return time < Seconds(1) ? RoughTime(time) : seconds;
    };
    const FaultSize& failing = threshold.failing;
    const std::string rough = failing.size < Seconds(600) ? "" : Concat(" (", RoughTime(failing.size), ")");
    const std::string subject = failing.kind == FaultSize::Kind::kLength
                                    ? Concat("the ", threshold.noun, " lasts ")
                                    : Concat("the clock of ", EscapeForTerminal(failing.node), " jumps ",
                                             threshold.is_backwards ? "back" : "forwards", " by ");
    lines += Concat("Threshold: the run fails if ", subject, amount(failing.size), rough, ", but not with ",
                    amount(threshold.passing), ".\n");
  }
  return lines.empty() ? lines : lines + "\n";
}

std::string ReportOf(const std::string& run) {
  const absl::StatusOr<std::unique_ptr<ToldRun>> told = TellRun(run);
  if (!told.ok() || (*told)->stories.empty()) return Concat(told.status().message(), "\n");
  return ToMarkdown((*told)->stories[0], *(*told)->evidence, {run, ReportRequest::Length::kInline});
}

Json ThresholdsToJson(const std::vector<Threshold>& thresholds) {
  Json::Array all;
  for (const Threshold& threshold : thresholds) {
    const FaultSize& failing = threshold.failing;
    all.push_back(Json::ObjectOf({{"of", failing.kind == FaultSize::Kind::kLength ? "length" : "jump"},
                                  {"fault", threshold.noun},
                                  {"fails_ns", failing.size.ns()},
                                  {"passes_ns", threshold.passing.ns()}}));
  }
  return all;
}

Json TalliesToJson(const std::vector<PassTally>& tallies) {
  Json::Array all;
  for (const auto& [name, runs, successes] : tallies) {
    if (runs > 0) all.push_back(Json::ObjectOf({{"name", name}, {"runs", runs}, {"successes", successes}}));
  }
  return all;
}

// `shrunk` is nullptr for a user's command, which has only pauses to remove.
std::string JsonLine(const std::string& run, const ShrunkRun* shrunk) {
  Json json = Json::ObjectOf({{"store", run}, {"before", Json()}, {"after", Json()}});
  if (shrunk != nullptr) {
    json.Set("before", RunSizeToJson(shrunk->before));
    json.Set("after", RunSizeToJson(shrunk->after));
    json.Set("finished", shrunk->is_finished);
    json.Set("passes", TalliesToJson(shrunk->passes));
    if (!shrunk->thresholds.empty()) json.Set("thresholds", ThresholdsToJson(shrunk->thresholds));
  }
  return Concat(json.Dump(), "\n");
}

struct ShrinkOutput {
  bool is_step = false;  // of a sweep, which prints less
  bool has_report = true;
  bool has_json = false;
};

void PrintSizes(const ShrunkRun& shrunk, const ShrinkOutput& output, const Console& console) {
  if (!shrunk.search_error.ok()) {
    console.Complain(Concat("The search ended early: ", shrunk.search_error.message(), "; this is the best so far."));
  } else if (!shrunk.is_finished) {
    console.Print(Concat(Interrupted() ? "Interrupted" : "The time budget ran out", ": this is the best so far.\n"));
  }
  const RunSize& before = shrunk.before;
  const std::string from =
      before.operations > 0 ? Counted(before.operations, "operation") : Counted(before.faults, "fault");
  console.Print(ToString(shrunk.after) +
                (output.is_step ? Concat("; shrunk from ", from, "\n")
                                : absl::StrFormat("\nshrunk from %s, in %s, %.1f s\n", ToString(before),
                                                  Counted(shrunk.runs, "run"), shrunk.seconds)));
}

ExitStatus ShrinkAndPrint(const std::string& place, ShrinkRequest request, const ShrinkOutput& output,
                          const Console& console) {
  const absl::StatusOr<Recorded> recorded = ReadRecorded(place);
  if (!recorded.ok()) return Refuse(recorded.status(), console);
  const auto fail = [&](const absl::Status& why) {
    const bool has_failed = recorded->record.result.valid == Validity::kInvalid;
    return Fail(has_failed && IsPassingRun(why) ? absl::AbortedError(why.message()) : why, console);
  };
  // The search would be for nothing.
  const absl::Status can_store = StoreEntry::Create(request.store, recorded->record.config.workload).status();
  const absl::StatusOr<RunConfig> config = can_store.ok() ? WithSecrets(recorded->record.config) : can_store;
  if (!config.ok()) return fail(config.status());
  if (HasNode(*config, &NodeTraits::is_standalone)) {
    const absl::StatusOr<StoredCause> found = FindPauseCause(*config, {request.search, request.store}, console);
    if (const absl::Status status = PrintPauseCause(found, request.store, console); !status.ok()) return fail(status);
    if (output.has_json) console.PrintLines(JsonLine(*found->run, nullptr));
    return ExitStatus::kInvalid;
  }
  if (recorded->record.rules != kRules) console.Print(Concat(kOtherRules, ", so it may behave differently now.\n"));
  request.on_started = [&] {
    if (!output.is_step || !console.terminal) console.Print(Concat("Shrinking ", ShellWord(place), "\n"));
  };
  request.on_shrunk = [&](const ShrunkRun& shrunk) { PrintSizes(shrunk, output, console); };
  const absl::StatusOr<ShrunkRun> shrunk = ShrinkStored(place, *recorded, *config, request, console);
  if (!shrunk.ok()) return fail(shrunk.status());
  const std::string& run = shrunk->directory;
  console.Print(Concat("\n", output.has_report ? ReportOf(run) : "", ThresholdLines(shrunk->thresholds)));
  if (output.has_report && !output.is_step) {
    console.Print(Concat("Keep: ", ProgramName(), " save ", ShellWord(run), " seeds/NAME.json\n"));
  }
  if (!shrunk->is_finished) console.PrintLines(AdviceToContinue(run, request.store, request.search));
  if (output.has_json) console.PrintLines(JsonLine(run, &*shrunk));
  return Worst(ExitStatus::kInvalid, StatusOf(shrunk->search_error));
}

ExitStatus Shrink(CommandLine<ShrinkOptions>& line, const Console& console) {
  const ShrinkOptions& options = line.options;
  CatchInterrupts();
  return ShrinkAndPrint(line.positional[0], {options.search, options.place.store, !options.snapshots.is_off},
                        {.has_report = !options.no_timeline, .has_json = options.json}, console);
}

const Subcommand<ShrinkOptions> kShrinkCommand(
    {.name = "shrink",
     .words = "[DIR|FILE]",
     .summary = "Find a smaller run that fails the same way, and explain it",
     .about = "Searches for a smaller run with the same failure as the stored run in DIR (default: store/latest) or "
              "the seed file FILE. A smaller run has fewer faults, operations and nodes, less time, and constant "
              "delays. Stores that run and prints its report. After --time-budget or Ctrl-C it keeps the "
              "smallest run found so far.",
     .example = "gyre shrink",
     .takes_run = true,
     .most = 1,
     .question = "Which run? Give a run directory or a seed file: gyre shrink store/latest"},
    Shrink);

}  // namespace

ExitStatus ShrinkAndReport(const std::string& place, const ShrinkRequest& request, const Console& console) {
  return ShrinkAndPrint(place, request, {.is_step = true}, console);
}

}  // namespace gyre
