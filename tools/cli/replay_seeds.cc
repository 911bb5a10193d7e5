#include "tools/cli/replay_seeds.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/cli/replay_judge.h"
#include "tools/cli/saved_test.h"
#include "tools/cli/stored_run.h"
#include "tools/explain/command_hints.h"
#include "tools/explain/replay_judgement.h"
#include "tools/explain/variant_text.h"
#include "tools/run/worker_pool.h"
#include "tools/store/seed_directory.h"
#include "tools/store/seed_file.h"

namespace gyre {
namespace {

constexpr size_t kChangedNamed = 3;

struct SeedOutcome {
  // A child sends these.
  ExitStatus status = ExitStatus::kUsage;  // of the replay itself, until Conclude compares the result with `expect`
  Reproduction reproduction = Reproduction::kIncomparable;
  std::string text;
  ReplayOutcome replay = ReplayOutcome::kDecided;
  RunSummary result = {};

  bool fixed = false;     // another program than the recorded one is valid where that was not
  bool outdated = false;  // it does not fail as expected, and need not, since gyre's rules have changed
  bool is_weak = false;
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

std::string JudgementInWords(const ReplayJudgement& judgement) {
  switch (judgement.reproduction) {
    case Reproduction::kReproduced:
      return "reproduced";
    case Reproduction::kOtherCalls:
      return "reproduced, with different system calls";
    case Reproduction::kChanged:
      return Concat("digests not compared, changed: ",
                    judgement.changed.empty() ? "the program" : ChangedNames(judgement.changed));
    case Reproduction::kOtherRules:
      return "digests not compared, gyre's rules have changed";
    case Reproduction::kNotReproduced:
      return "NOT REPRODUCED: the same program behaved differently";
    case Reproduction::kIncomparable:
      return "digests not compared, the run was cut short";
  }
  return "";
}

struct OpenedSeed {
  Recorded recorded;
  RunConfig config;
  std::vector<std::string> notes;
};

absl::StatusOr<OpenedSeed> OpenSeed(const std::string& path, const StackOfReplay& stack) {
  absl::StatusOr<Recorded> recorded = IsSeedFile(path) ? ReadRecorded(path) : ReadSeedFile(path).status();
  if (!recorded.ok()) return recorded.status();
  std::vector<std::string> notes;
  absl::StatusOr<RunConfig> config = CurrentRunOf(*recorded, stack, false, &notes);
  if (!config.ok()) return config.status();
  for (const Program* program : ProgramsOf(*config)) {
    if (Exists(program->bin)) continue;
    return absl::NotFoundError(Concat("its program, ", EscapeForTerminal(program->bin), ", does not exist"));
  }
  return OpenedSeed{*std::move(recorded), *std::move(config), std::move(notes)};
}

SeedOutcome Replayed(const std::string& path, int core, const ReplaySeedsOptions& given) {
  const absl::StatusOr<OpenedSeed> seed = OpenSeed(path, given.judge.stack);
  if (!seed.ok()) return {.text = std::string(seed.status().message())};
  StoredRunOptions options;
  options.surroundings.core = core;
  options.surroundings.command = Concat(ProgramName(), " replay ", ShellWord(path));
  const absl::StatusOr<StoredRun> run = RunAndWrite(seed->config, options);
  if (!run.ok()) return {.text = std::string(run.status().message())};
  const ReplayJudgement judgement = JudgeReplay(seed->recorded.record, "", run->record, "", false);
  const bool differs = judgement.reproduction == Reproduction::kNotReproduced ||
                       (judgement.reproduction == Reproduction::kOtherCalls && given.strict);
  SeedOutcome outcome{differs ? ExitStatus::kNotReproduced : ExitStatus::kValid, judgement.reproduction,
                      JudgementInWords(judgement), OutcomeOfReplay(seed->recorded, *run, judgement),
                      run->record.result};
  for (const std::string& note : seed->notes) outcome.text += Concat(". ", note);
  return outcome;
}

std::string Send(const SeedOutcome& outcome) {
  return Json::ObjectOf({{"status", static_cast<int>(outcome.status)},
                         {"reproduction", static_cast<int>(outcome.reproduction)},
                         {"text", outcome.text},
                         {"replay", static_cast<int>(outcome.replay)},
                         {"result", ToJson(outcome.result)}})
      .Dump();
}

SeedOutcome Receive(const std::string& line) {
  const absl::StatusOr<Json> json = ParseJson(line);
  if (!json.ok()) return {.status = ExitStatus::kBug, .text = "ended by a bug in gyre; see the message above"};
  return {static_cast<ExitStatus>(json->Find("status")->AsInt()),
          static_cast<Reproduction>(json->Find("reproduction")->AsInt()), json->Find("text")->AsString(),
          static_cast<ReplayOutcome>(json->Find("replay")->AsInt()), *SummaryFromJson(*json->Find("result"))};
}

// Returns the lines about the judge's runs.
std::string JudgeSeed(const OpenedSeed& seed, ReplayJudge* judge, SeedOutcome* outcome) {
  const ReplayVerdict verdict = judge->Judge(seed.recorded, seed.config, outcome->result, outcome->replay);
  RunSummary& result = outcome->result =
      verdict.Applied(verdict.deciding ? verdict.deciding->summary : outcome->result);
  const VariantSearch search = verdict.search.value_or(VariantSearch());
  if (const auto& failed = search.same.has_value() ? search.same : search.different)
    result.store = StoreVariant(failed->config);
  verdict.AddTo(seed.recorded, seed.config, result.store, &outcome->judged);
  if (!verdict.search.has_value()) return "";
  const bool passes = verdict.answer == ReplayAnswer::kPasses;
  outcome->is_weak = passes && !search.doubt.empty();
  return verdict.Text(*seed.recorded.failure, seed.config, result.store) +
         (passes ? UnpausedWarning(result.unpaused) : "");
}

// Runs the variants that the replay calls for, and compares the result with the file's expectation.
void Conclude(const std::string& path, const ReplaySeedsOptions& options, ReplayJudge* judge, SeedOutcome* outcome) {
  if (outcome->status == ExitStatus::kUsage || outcome->status == ExitStatus::kBug) return;
  const absl::StatusOr<OpenedSeed> seed = OpenSeed(path, options.judge.stack);
  if (!seed.ok()) {
    *outcome = {.text = std::string(seed.status().message())};
    return;
  }
  std::string lines = JudgeSeed(*seed, judge, outcome);
  const Recorded& recorded = seed->recorded;
  if (recorded.failure.has_value()) lines.insert(0, DescribeOtherFailure(*recorded.failure, outcome->result));
  const SeedExpectation got = ExpectationOf(outcome->result);
  const bool as_expected = got == *recorded.expect;
  outcome->fixed = LooksFixed(outcome->reproduction, *recorded.expect, got);
  outcome->outdated = !as_expected && !MustHold(*recorded.expect, recorded.record);
  if (!as_expected && !outcome->outdated) outcome->status = Worst(outcome->status, ExitStatus::kDisagrees);
  const std::string other =
      Concat(outcome->outdated ? ", formerly " : ", NOT AS EXPECTED: should be ", ToString(*recorded.expect));
  outcome->text = Concat(ToString(got), as_expected ? ", as expected" : other, "; ", outcome->text);
  for (const absl::string_view line : absl::StrSplit(lines, '\n', absl::SkipEmpty())) {
    outcome->text += Concat("\n  ", ToStd(line));
  }
}

Json ToJson(const std::string& path, const SeedOutcome& outcome) {
  const bool has_run = outcome.status != ExitStatus::kUsage && outcome.status != ExitStatus::kBug;
  Json json = has_run ? ToJson(outcome.result) : Json::ObjectOf({{"error", outcome.text}});
  json.Set("file", path);
  json.Set("status", static_cast<int>(outcome.status));
  for (const auto& [name, value] : outcome.judged.AsObject()) json.Set(name, value);
  return json;
}

// What all came to: counts of what happened, nothing of what did not.
std::string Summary(const std::map<size_t, SeedOutcome>& outcomes) {
  struct Row {
    const char* what;
    bool (*counts)(const SeedOutcome& outcome);
  };
  constexpr Row kRows[] = {
      {"as expected", [](const SeedOutcome& o) { return o.status == ExitStatus::kValid && !o.outdated; }},
      {"not as expected", [](const SeedOutcome& o) { return o.status == ExitStatus::kDisagrees; }},
      {"not reproduced", [](const SeedOutcome& o) { return o.status == ExitStatus::kNotReproduced; }},
      {"not run", [](const SeedOutcome& o) { return o.status == ExitStatus::kUsage; }},
      {"ended by a bug in gyre", [](const SeedOutcome& o) { return o.status == ExitStatus::kBug; }},
      {"with a changed program (digests not compared)",
       [](const SeedOutcome& o) { return o.reproduction == Reproduction::kChanged; }},
      {"outdated by a change of gyre's rules", [](const SeedOutcome& o) { return o.outdated; }},
      {"with only weak evidence of a fix", [](const SeedOutcome& o) { return o.is_weak; }},
  };
  std::vector<std::string> parts;
  for (const Row& row : kRows) {
    const auto count =
        std::count_if(outcomes.begin(), outcomes.end(), [&](const auto& each) { return row.counts(each.second); });
    if (count > 0) parts.push_back(Concat(count, " ", row.what));
  }
  std::string text =
      Concat("\n", Counted(outcomes.size(), "seed"), ": ", absl::StrJoin(parts, ", "), "\n");
  if (std::any_of(outcomes.begin(), outcomes.end(), [](const auto& each) { return each.second.fixed; })) {
    text += kFixedSeedHint;
  }
  if (std::any_of(outcomes.begin(), outcomes.end(), [](const auto& each) { return each.second.outdated; })) {
    text += "An outdated seed may pass even though the bug is still there. Find a new failing seed with `gyre sweep`, "
            "and save it with `gyre save DIR FILE --update`.\n";
  }
  return text;
}

}  // namespace

ExitStatus ReplaySeeds(const std::string& directory, const ReplaySeedsOptions& options, const Console& console) {
  const absl::StatusOr<std::vector<std::string>> paths = SeedFilesIn(directory);
  absl::Status status = paths.status();
  if (!status.ok()) {
    console.Complain(status);
    return ExitStatus::kUsage;
  }
  WorkerPool pool(options.judge.pool.count(),
                  [&](uint64_t i, int core) { return Send(Replayed((*paths)[i], core, options)); });
  std::map<size_t, SeedOutcome> replayed;
  std::map<size_t, SeedOutcome> outcomes;
  Json::Array files;
  ReplayJudge judge(options.judge, &console);
  size_t started = 0;
  while (status.ok() && !Interrupted() && outcomes.size() < paths->size()) {
    const size_t next = outcomes.size();
    // Variants use all jobs, so they wait until the pool is idle.
    if (replayed.contains(next) && (pool.idle() || !judge.Searches(replayed[next].result, replayed[next].replay))) {
      Conclude((*paths)[next], options, &judge, &replayed[next]);
      if (Interrupted()) break;
      files.push_back(ToJson((*paths)[next], outcomes[next] = replayed[next]));
      console.PrintLines(Concat(EscapeForTerminal((*paths)[next]), "  ", outcomes[next].text, "\n"));
    } else if (started < paths->size() && !pool.full() && !replayed.contains(next)) {
      status = pool.Start(started++);
    } else if (WorkerPool::Ended ended; pool.WaitOne(&ended)) {
      replayed[ended.job] = Receive(ended.line);
    }
  }
  pool.KillAll();
  ExitStatus worst = ExitStatus::kValid;
  for (const auto& [i, outcome] : outcomes) worst = Worst(worst, outcome.status);
  if (!status.ok()) {
    console.Complain(status);
    worst = Worst(worst, ExitStatus::kUsage);
  }
  if (Interrupted()) worst = Worst(worst, StatusOfInterrupt());
  console.Print(Summary(outcomes));
  if (options.json) {
    console.PrintLines(Concat(Json::ObjectOf({{"status", static_cast<int>(worst)}, {"files", files}}).Dump(), "\n"));
  }
  return worst;
}

}  // namespace gyre
