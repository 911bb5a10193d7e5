#include "tools/workflow/replay_seeds.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/explain/command_hints.h"
#include "tools/explain/digest_comparison.h"
#include "tools/explain/variant_text.h"
#include "tools/run/worker_pool.h"
#include "tools/store/seed_directory.h"
#include "tools/store/seed_file.h"
#include "tools/workflow/replay.h"

namespace gyre {
namespace {

constexpr size_t kChangedNamed = 3;

struct SeedOutcome {
  // A child sends these.
  ExitStatus status = ExitStatus::kUsage;  // of the replay itself, until Conclude compares the result with `expect`
  std::string text;
  ScenarioRun run = ScenarioRun();  // with braces, GCC reports an uninitialized member
  bool has_edits = false;

  bool outdated = false;  // it does not fail as expected, and need not, since gyre's rules have changed
  bool is_weak = false;
  bool is_fixed = false;     // the failure is gone after an edit, on strong evidence
  uint64_t variants = 0;     // that passed
  uint64_t fresh_seeds = 0;  // that passed
  std::optional<Obligation> fix = {};            // of a file with a failure
  std::map<std::string, VariantRun> known = {};  // as in VariantSearch
  Json judged = Json::ObjectOf({{"variants", Json()}});
};

std::string ChangedNames(const std::vector<std::string>& changed) {
  std::vector<std::string> names;
  for (size_t i = 0; i < std::min(changed.size(), kChangedNamed); ++i) {
    names.push_back(EscapeForTerminal(changed[i].substr(changed[i].starts_with('/') ? changed[i].rfind('/') + 1 : 0)));
  }
  std::string text = absl::StrJoin(names, ", ");
  if (changed.size() > kChangedNamed) text += Concat(" and ", changed.size() - kChangedNamed, " more");
  return text;
}

std::string DigestsInWords(const DigestComparison& digests) {
  switch (digests.reproduction) {
    case Reproduction::kReproduced:
      return "reproduced";
    case Reproduction::kOtherCalls:
      return "reproduced, with different system calls";
    case Reproduction::kChanged:
      return Concat("digests not compared, changed: ",
                    digests.changed.empty() ? "the program" : ChangedNames(digests.changed));
    case Reproduction::kOtherRules:
      return "digests not compared, gyre's rules have changed";
    case Reproduction::kNotReproduced:
      return "NOT REPRODUCED: the same program behaved differently";
    case Reproduction::kIncomparable:
      return "digests not compared, the run was cut short";
  }
  return "";
}

SeedOutcome Replayed(const std::string& path, int core, const ReplaySeedsOptions& given) {
  const absl::StatusOr<OpenedSeed> seed = OpenSeed(path, given.stack);
  if (!seed.ok()) return {.text = std::string(seed.status().message())};
  RunSurroundings surroundings;
  surroundings.core = core;
  surroundings.command = Concat(ProgramName(), " replay ", ShellWord(path));
  const absl::StatusOr<ComparedReplay> replay = ReplaySeed(*seed, surroundings);
  if (!replay.ok()) return {.text = std::string(replay.status().message())};
  const DigestComparison& digests = replay->digests;
  SeedOutcome outcome{digests.IsReproduced(given.strict) ? ExitStatus::kValid : ExitStatus::kNotReproduced,
                      DigestsInWords(digests), replay->scenario, digests.has_edits};
  for (const std::string& note : seed->notes) outcome.text += Concat(". ", note);
  return outcome;
}

std::string Send(const SeedOutcome& outcome) {
  return Json::ObjectOf({{"status", static_cast<int>(outcome.status)},
                         {"text", outcome.text},
                         {"end", static_cast<int>(outcome.run.end)},
                         {"did_less", outcome.run.did_less},
                         {"has_edits", outcome.has_edits},
                         {"in_recovery", outcome.run.summary.in_recovery},
                         {"has_costly_start", outcome.run.summary.has_costly_start},
                         {"failed_tests", ToJson(outcome.run.summary.failed_tests)},
                         {"result", ToJson(outcome.run.summary)}})
      .Dump();
}

SeedOutcome Receive(const std::string& line) {
  const absl::StatusOr<Json> json = ParseJson(line);
  if (!json.ok()) return {.status = ExitStatus::kBug, .text = "ended by a bug in gyre; see the message above"};
  ScenarioRun run = {*SummaryFromJson(*json->Find("result")), static_cast<ScenarioRun::End>(json->Find("end")->AsInt()),
                     json->Find("did_less")->AsBool()};
  run.summary.in_recovery = json->Find("in_recovery")->AsBool();
  run.summary.has_costly_start = json->Find("has_costly_start")->AsBool();
  run.summary.failed_tests = FailedTestsFromJson(*json->Find("failed_tests"));
  return {static_cast<ExitStatus>(json->Find("status")->AsInt()), json->Find("text")->AsString(), run,
          json->Find("has_edits")->AsBool()};
}

// Returns the lines about the judge's runs.
std::string ApplyVerdict(const OpenedSeed& seed, const ReplayVerdict& verdict, SeedOutcome* outcome) {
  RunSummary& result = outcome->run.summary;
  result = verdict.Applied(verdict.deciding ? verdict.deciding->summary : result);
  const VariantSearch search = verdict.search.value_or(VariantSearch());
  if (search.problem().has_value()) result.store = StoreVariant(search.problem()->config);
  AddToJson(verdict, seed.recorded, seed.config, result.store, &outcome->judged);
  if (!seed.recorded.failure.has_value()) return "";
  outcome->fix = FixObligationOf(verdict, *seed.recorded.failure, result);
  outcome->known = search.known;
  const bool passes = verdict.search && verdict.answer == ReplayAnswer::kPasses;
  outcome->is_weak = passes && !search.doubt.empty();
  outcome->is_fixed = passes && !outcome->is_weak && (outcome->has_edits || search.uses_proof);
  outcome->variants = search.passed;
  outcome->fresh_seeds = search.fresh_passed;
  return Concat(DescribeOtherFailure(*seed.recorded.failure, result),
                DescribeVerdict(verdict, *seed.recorded.failure, seed.config, result.store, outcome->has_edits),
                passes ? UnpausedWarning(result.unpaused) : "");
}

// Runs the variants that the replay calls for, and compares the result with the file's expectation.
void Conclude(const std::string& path, const ReplaySeedsOptions& options, const Console& console,
              SeedOutcome* outcome) {
  if (outcome->status == ExitStatus::kUsage || outcome->status == ExitStatus::kBug) return;
  const absl::StatusOr<OpenedSeed> seed = OpenSeed(path, options.stack);
  if (!seed.ok()) {
    *outcome = {.text = std::string(seed.status().message())};
    return;
  }
  const Recorded& recorded = seed->recorded;
  const ReplayVerdict verdict =
      JudgeRecorded(path, recorded, seed->config, outcome->run, options.search, options.stack, console);
  std::string lines = ApplyVerdict(*seed, verdict, outcome);
  if (outcome->has_edits) lines += AdviceToRecordFix(verdict, recorded, path);
  const RunSummary& result = outcome->run.summary;
  const bool is_different = verdict.answer == ReplayAnswer::kFailsDifferently;
  if (is_different && result.store.empty())
    lines += Concat("That run: ", ProgramName(), " replay ", EscapeForTerminal(ShellWord(path)), "\n");
  const bool as_expected = IsAsExpected(recorded, verdict.answer, result);
  outcome->status =
      StatusOfReplay(ReplayMode::kDirectory, recorded, verdict.answer, result, outcome->status == ExitStatus::kValid);
  // New rules may rename the failure of an unchanged program, but they do not excuse one that an edit has brought.
  if (is_different && outcome->has_edits && !as_expected)
    outcome->status = Worst(outcome->status, ExitStatus::kDisagrees);
  outcome->outdated = !as_expected && outcome->status == ExitStatus::kValid;
  outcome->is_fixed = outcome->is_fixed && as_expected && outcome->status == ExitStatus::kValid;
  const std::string other =
      Concat(outcome->outdated ? ", formerly " : ", NOT AS EXPECTED: should be ", ToString(*recorded.expect));
  const std::string answer = Concat(ToString(ExpectationOf(result)), as_expected ? ", as expected" : other);
  outcome->text = Concat(outcome->is_fixed ? "fixed" : answer, "; ", outcome->text);
  for (const absl::string_view line : absl::StrSplit(lines, '\n', absl::SkipEmpty())) {
    outcome->text += Concat("\n  ", ToStd(line));
  }
}

// A seed file excuses its failure in the runs of other files. That failure is then not fixed, although the file's own
// runs may lack it. Returns the lines that correct such files.
std::string RevokeFixes(const std::vector<std::string>& paths, std::map<size_t, SeedOutcome>* outcomes) {
  std::string text;
  for (auto& [i, outcome] : *outcomes) {
    if (!outcome.fix || outcome.fix->state != Obligation::State::kMet || outcome.status != ExitStatus::kValid) continue;
    const std::string file = RealPathOf(paths[i]);
    const auto other =
        std::ranges::find_if(*outcomes, [&](const auto& each) { return each.second.known.contains(file); });
    if (other == outcomes->end()) continue;
    const VariantRun& run = other->second.known.at(file);
    outcome.run.summary = run.summary;
    const std::string& store = outcome.run.summary.store = StoreVariant(run.config);
    outcome.fix = {"fix", Obligation::State::kViolated,
                   Concat("Still fails, in ", run.name, " of ", paths[other->first], ".")};
    outcome.status = ExitStatus::kDisagrees;
    outcome.is_fixed = outcome.is_weak = outcome.outdated = false;
    outcome.judged.Set("answer", "still-fails");
    text += Concat(EscapeForTerminal(paths[i]), "  NOT AS EXPECTED after all\n  ",
                   EscapeForTerminal(outcome.fix->evidence), "\n");
    if (!store.empty()) text += Concat("  That run: ", ProgramName(), " explain ", ShellWord(store), "\n");
  }
  return text;
}

Json ToJson(const std::string& path, const SeedOutcome& outcome) {
  const bool has_run = outcome.status != ExitStatus::kUsage && outcome.status != ExitStatus::kBug;
  Json json = has_run ? ToJson(outcome.run.summary) : Json::ObjectOf({{"error", outcome.text}});
  json.Set("file", path);
  json.Set("status", static_cast<int>(outcome.status));
  for (const auto& [name, value] : outcome.judged.AsObject()) json.Set(name, value);
  if (outcome.fix.has_value()) AddToJson(*outcome.fix, &json);
  return json;
}

// Empty if no failure is fixed.
std::string EvidenceOfFixes(const std::map<size_t, SeedOutcome>& outcomes) {
  size_t fixes = 0;
  uint64_t variants = UINT64_MAX;
  uint64_t fresh_seeds = UINT64_MAX;
  for (const auto& [number, outcome] : outcomes) {
    if (!outcome.is_fixed) continue;
    ++fixes;
    variants = std::min(variants, outcome.variants);
    fresh_seeds = std::min(fresh_seeds, outcome.fresh_seeds);
  }
  if (fixes == 0) return "";
  return Concat(fixes == 1 ? "The fix passed the saved run" : "Each fix passed its saved run",
                fresh_seeds > 0 ? ", " : " and ", fixes == 1 ? "" : "at least ", Counted(variants, "variant"),
                fresh_seeds > 0 ? Concat(" and ", Counted(fresh_seeds, "fresh seed")) : "", ".\n");
}

// What all came to: counts of what happened, nothing of what did not.
std::string Summary(const std::map<size_t, SeedOutcome>& outcomes) {
  struct Row {
    const char* what;
    bool (*counts)(const SeedOutcome& outcome);
  };
  constexpr Row kRows[] = {
      {"fixed", [](const SeedOutcome& o) { return o.is_fixed; }},
      {"as expected",
       [](const SeedOutcome& o) { return o.status == ExitStatus::kValid && !o.outdated && !o.is_fixed; }},
      {"not as expected", [](const SeedOutcome& o) { return o.status == ExitStatus::kDisagrees; }},
      {"not reproduced", [](const SeedOutcome& o) { return o.status == ExitStatus::kNotReproduced; }},
      {"not run", [](const SeedOutcome& o) { return o.status == ExitStatus::kUsage; }},
      {"ended by a bug in gyre", [](const SeedOutcome& o) { return o.status == ExitStatus::kBug; }},
      {"outdated by a change of gyre's rules", [](const SeedOutcome& o) { return o.outdated; }},
      {"with only weak evidence of a fix", [](const SeedOutcome& o) { return o.is_weak; }},
  };
  std::vector<std::string> parts;
  for (const Row& row : kRows) {
    const auto count =
        std::count_if(outcomes.begin(), outcomes.end(), [&](const auto& each) { return row.counts(each.second); });
    if (count > 0) parts.push_back(Concat(count, " ", row.what));
  }
  std::string text = Concat("\n", Counted(outcomes.size(), "seed"), ": ", absl::StrJoin(parts, ", "), "\n",
                            EvidenceOfFixes(outcomes));
  if (std::any_of(outcomes.begin(), outcomes.end(), [](const auto& each) { return each.second.outdated; })) {
    text += "An outdated seed may pass even though the bug is still there. Find a new failing seed with `gyre sweep`, "
            "and save it with `gyre save DIR FILE --update`.\n";
  }
  return text;
}

void CountFixedFiles(const std::vector<std::string>& paths, VariantSearchOptions* options) {
  std::set<std::pair<std::string, Words>> tests;
  size_t files = 0;
  for (const std::string& path : paths) {
    const absl::StatusOr<SeedFile> seed = ReadSeedFile(path);
    if (!seed.ok() || !seed->failure || !seed->failure->fixed) continue;
    ++files;
    const FoundBy& by = seed->record.config.found_by;
    tests.emplace(Concat(by.test, by.without_faults ? " without faults" : ""), by.words);
  }
  options->fixed_files = std::max<size_t>(files, 1);
  options->fixed_tests = std::max<size_t>(tests.size(), 1);
}

}  // namespace

ExitStatus ReplaySeeds(const std::string& directory, ReplaySeedsOptions options, const Console& console) {
  const absl::StatusOr<std::vector<std::string>> paths = SeedFilesIn(directory);
  absl::Status status = paths.status();
  if (!status.ok()) {
    console.Complain(status);
    return ExitStatus::kUsage;
  }
  WorkerPool pool(options.search.pool.count(),
                  [&](uint64_t i, int core) { return Send(Replayed((*paths)[i], core, options)); });
  std::map<size_t, SeedOutcome> replayed;
  std::map<size_t, SeedOutcome> outcomes;
  FreshSeeds fresh_seeds;
  options.search.fresh_seeds = &fresh_seeds;
  CountFixedFiles(*paths, &options.search);
  size_t started = 0;
  while (status.ok() && !Interrupted() && outcomes.size() < paths->size()) {
    const size_t next = outcomes.size();
    // Variants use all jobs, so they wait until the pool is idle.
    if (replayed.contains(next) && (pool.idle() || replayed[next].run.end == ScenarioRun::End::kDecided)) {
      Conclude((*paths)[next], options, console, &replayed[next]);
      if (Interrupted()) break;
      outcomes[next] = std::move(replayed[next]);
      console.PrintLines(Concat(EscapeForTerminal((*paths)[next]), "  ", outcomes[next].text, "\n"));
    } else if (started < paths->size() && !pool.full() && !replayed.contains(next)) {
      status = pool.Start(started++);
    } else if (WorkerPool::Ended ended; pool.WaitOne(&ended)) {
      replayed[ended.job] = Receive(ended.line);
    }
  }
  pool.KillAll();
  if (!Interrupted()) console.PrintLines(RevokeFixes(*paths, &outcomes));
  ExitStatus worst = ExitStatus::kValid;
  Json::Array files;
  for (const auto& [i, outcome] : outcomes) {
    worst = Worst(worst, outcome.status);
    files.push_back(ToJson((*paths)[i], outcome));
  }
  if (!status.ok()) {
    console.Complain(status);
    worst = Worst(worst, ExitStatus::kUsage);
  }
  if (Interrupted()) worst = Worst(worst, StatusOfInterrupt());
  if (!outcomes.empty()) console.Print(Summary(outcomes));
  if (Interrupted()) {
    console.Print(Concat("Interrupted: no verdict for ", Counted(paths->size() - outcomes.size(), "seed"), ".\n"));
  }
  if (options.json) {
    console.PrintLines(Concat(Json::ObjectOf({{"status", static_cast<int>(worst)}, {"files", files}}).Dump(), "\n"));
  }
  return worst;
}

}  // namespace gyre
