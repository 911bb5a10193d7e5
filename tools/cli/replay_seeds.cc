#include "tools/cli/replay_seeds.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/cli/stored_run.h"
#include "tools/explain/replay_judgement.h"
#include "tools/run/store/seed_file.h"
#include "tools/run/worker_pool.h"

namespace gyre {
namespace {

constexpr size_t kChangedNamed = 3;

// What a child sends: the result, and the line to print.
struct SeedOutcome {
  ExitStatus status = ExitStatus::kUsage;
  Reproduction reproduction = Reproduction::kReproduced;
  std::string text;
  bool fixed = false;     // another program than the recorded one is valid where that was not
  bool outdated = false;  // it does not fail as expected, and need not, since gyre's rules have changed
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

SeedOutcome Replayed(const std::string& path, int core, bool strict, const StackOfReplay& stack) {
  absl::StatusOr<SeedFile> seed = ReadSeedFile(path);
  if (!seed.ok()) return {ExitStatus::kUsage, Reproduction::kIncomparable, std::string(seed.status().message())};
  std::vector<std::string> notes;
  const absl::StatusOr<RunConfig> current = ConfigOfReplay(seed->record.config, stack, &notes);
  if (!current.ok()) return {ExitStatus::kUsage, Reproduction::kIncomparable, std::string(current.status().message())};
  const RunConfig& config = *current;
  for (const Program* program : ProgramsOf(config)) {
    if (Exists(program->bin)) continue;
    return {ExitStatus::kUsage, Reproduction::kIncomparable,
            Concat("its program, ", EscapeForTerminal(program->bin), ", does not exist")};
  }
  StoredRunOptions options;
  options.surroundings.core = core;
  options.surroundings.command = Concat(ProgramName(), " replay ", ShellWord(path));
  const absl::StatusOr<StoredRun> run = RunAndWrite(config, options);
  if (!run.ok()) return {ExitStatus::kUsage, Reproduction::kIncomparable, std::string(run.status().message())};
  const ReplayJudgement judgement = JudgeReplay(seed->record, "", run->record, "", false);
  const SeedExpectation got = ExpectationOf(run->record.result);
  SeedOutcome outcome{ExitStatus::kValid, judgement.reproduction, ""};
  outcome.fixed = judgement.reproduction == Reproduction::kChanged && got.valid == Validity::kValid &&
                   seed->expect.valid == Validity::kInvalid;
  const bool as_expected = got == seed->expect;
  outcome.outdated = !as_expected && !MustHold(seed->expect, seed->record);
  const std::string other =
      Concat(outcome.outdated ? ", formerly " : ", NOT AS EXPECTED: should be ", ToString(seed->expect));
  outcome.text = Concat(ToString(got), as_expected ? ", as expected" : other, "; ", JudgementInWords(judgement));
  for (const std::string& note : notes) outcome.text += Concat(". ", note);
  if (judgement.reproduction == Reproduction::kNotReproduced ||
      (judgement.reproduction == Reproduction::kOtherCalls && strict)) {
    outcome.status = ExitStatus::kNotReproduced;
  }
  if (!as_expected && !outcome.outdated) outcome.status = Worst(outcome.status, ExitStatus::kDisagrees);
  return outcome;
}

std::string Send(const SeedOutcome& outcome) {
  return Json::ObjectOf({{"status", static_cast<int>(outcome.status)},
                         {"reproduction", static_cast<int>(outcome.reproduction)},
                         {"text", outcome.text},
                         {"fixed", outcome.fixed},
                         {"outdated", outcome.outdated}})
      .Dump();
}

SeedOutcome Receive(const std::string& line) {
  const absl::StatusOr<Json> json = ParseJson(line);
  if (!json.ok()) {
    return {ExitStatus::kBug, Reproduction::kIncomparable, "ended by a bug in gyre; see the message above"};
  }
  return {static_cast<ExitStatus>(json->Find("status")->AsInt()),
          static_cast<Reproduction>(json->Find("reproduction")->AsInt()), json->Find("text")->AsString(),
          json->Find("fixed")->AsBool(), json->Find("outdated")->AsBool()};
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
  };
  std::vector<std::string> parts;
  for (const Row& row : kRows) {
    const auto count =
        std::count_if(outcomes.begin(), outcomes.end(), [&](const auto& each) { return row.counts(each.second); });
    if (count > 0) parts.push_back(Concat(count, " ", row.what));
  }
  std::string text =
      Concat("\n", outcomes.size(), outcomes.size() == 1 ? " seed: " : " seeds: ", absl::StrJoin(parts, ", "), "\n");
  if (std::any_of(outcomes.begin(), outcomes.end(), [](const auto& each) { return each.second.fixed; })) {
    text += "If that program was fixed, keep its seed as a test: set \"expect\" in the file to "
            "{\"valid\": true, \"anomaly\": null}.\n";
  }
  if (std::any_of(outcomes.begin(), outcomes.end(), [](const auto& each) { return each.second.outdated; })) {
    text += "An outdated seed may pass even though the bug is still there. Find a new failing seed with `gyre sweep`, "
            "and save it with `gyre save DIR FILE --update`.\n";
  }
  return text;
}

}  // namespace

ExitStatus ReplaySeeds(const std::string& directory, const JobOptions& jobs, bool strict, const StackOfReplay& stack,
                       const Console& console) {
  const absl::StatusOr<std::vector<std::string>> paths = SeedFilesIn(directory);
  absl::Status status = paths.status();
  if (!status.ok()) {
    console.Complain(status);
    return ExitStatus::kUsage;
  }
  WorkerPool pool(jobs.count(),
                 [&](uint64_t i, int core) { return Send(Replayed((*paths)[i], core, strict, stack)); });
  std::map<size_t, SeedOutcome> outcomes;
  size_t started = 0;
  size_t told = 0;
  while (status.ok() && !Interrupted() && (started < paths->size() || !pool.idle())) {
    if (started < paths->size() && !pool.full()) {
      status = pool.Start(started++);
      continue;
    }
    WorkerPool::Ended ended;
    if (!pool.WaitOne(&ended)) continue;
    outcomes[ended.job] = Receive(ended.line);
    for (; outcomes.contains(told); ++told) {
      console.PrintLines(Concat(EscapeForTerminal((*paths)[told]), "  ", outcomes[told].text, "\n"));
    }
  }
  pool.KillAll();
  ExitStatus worst = ExitStatus::kValid;
  for (const auto& [i, outcome] : outcomes) worst = Worst(worst, outcome.status);
  if (!status.ok()) {
    console.Complain(status);
    worst = Worst(worst, ExitStatus::kUsage);
  }
  if (Interrupted()) worst = Worst(worst, ExitStatus::kInterrupted);
  console.Print(Summary(outcomes));
  return worst;
}

}  // namespace gyre
