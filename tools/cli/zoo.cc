// `gyre zoo`: every wrong node of a table is convicted, its run shrunk and bisected; no right one is.
#include <algorithm>
#include <cmath>
#include <map>
#include <optional>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/text_file.h"
#include "tools/base/interrupt.h"
#include "tools/cli/command.h"
#include "tools/explain/describe.h"
#include "tools/explain/search_text.h"
#include "tools/explain/story/cause_words.h"
#include "tools/resolve/provenance.h"
#include "tools/run/seed_range.h"
#include "tools/search/bisector.h"
#include "tools/search/chance.h"
#include "tools/search/shrinker.h"
#include "tools/search/zoo_table.h"
#include "tools/store/run_record.h"
#include "tools/store/seed_file.h"
#include "tools/workflow/stored_run.h"

namespace gyre {
namespace {

struct ZooOptions {
  SearchOptions search;
  bool convict_only = Option(&convict_only, false, {.name = "convict-only", .help = "Do not shrink or bisect"});
  std::vector<std::string> measure = Option(&measure, {}, {.name = "measure",
                                                           .takes = "OPTIONS",
                                                           .help = "Measure failure rates with OPTIONS (repeatable)",
                                                           .form = ListForm::kRepeated});
  uint64_t rounds = Option(&rounds, 1, {.name = "rounds",
                                        .takes = "N",
                                        .help = "Number of consecutive seed ranges to try",
                                        .min = 1,
                                        .max = 100});
  std::string save = Option(&save, "", {.name = "save",
                                        .takes = "DIR",
                                        .help = "Save the shrunk runs as seed files in DIR"});
  SeedRange seeds = Option(&seeds, {1, 1000}, {.name = "seeds",
                                               .takes = "A-B",
                                               .help = "Range of seeds to try (inclusive)"});
};

double Since(Trials::Clock::time_point start) {
  return std::chrono::duration<double>(Trials::Clock::now() - start).count();
}

uint64_t Median(std::vector<uint64_t> numbers) {
  if (numbers.empty()) return 0;
  std::sort(numbers.begin(), numbers.end());
  return numbers[(numbers.size() - 1) / 2];
}

class Zoo {
 public:
  Zoo(const ZooOptions& options, std::vector<ZooRow> rows, const Console& console)
      : options_(options), rows_(std::move(rows)), seeds_(options.seeds), console_(console) {}

  // Measures each row with each set of options, and compares the first with the others.
  ExitStatus MeasureAll() {
    for (const ZooRow& row : rows_) {
      if (Interrupted()) break;
      console_.PrintLines(Concat(Label(row), "\n"));
      std::vector<double> costs;
      for (const std::string& options : options_.measure) costs.push_back(Measure(row, options));
      for (size_t i = 1; i < costs.size(); ++i) {
        if (costs[0] > 0 && costs[i] > 0) ratios_[i].push_back(costs[i] / costs[0]);
      }
    }
    for (const auto& [i, ratios] : ratios_) {
      double logarithms = 0;
      for (const double ratio : ratios) logarithms += std::log(ratio);
      console_.PrintLines(absl::StrFormat("\n%s needs %.2f times the CPU time of %s (geometric mean of %d bugs)\n",
                                     NameOfSet(i), std::exp(logarithms / static_cast<double>(ratios.size())),
                                     NameOfSet(0), ratios.size()));
    }
    if (Interrupted()) return ExitStatus::kInterrupted;
    return failed_ ? ExitStatus::kDisagrees : ExitStatus::kValid;
  }

  ExitStatus RunAll() {
    console_.PrintLines(absl::StrFormat("%-42s %6s %7s  %-34s %s\n", "bug", "seeds", "seconds", "shrunk", "bisected"));
    for (const ZooRow& row : rows_) {
      if (Interrupted()) break;
      if (row.anomalies.empty()) {
        Acquit(row);
      } else {
        Convict(row);
      }
    }
    console_.PrintLines(Summary());
    if (Interrupted()) return ExitStatus::kInterrupted;
    return failed_ ? ExitStatus::kDisagrees : ExitStatus::kValid;
  }

 private:
  std::string NameOfSet(size_t i) const { return options_.measure[i].empty() ? "(defaults)" : options_.measure[i]; }

  // The processor time of a conviction; 0 if there was none. A right node must have no failure.
  double Measure(const ZooRow& row, const std::string& options) {
    Trials trials(options_.search);
    const absl::StatusOr<Chance> chance =
        MeasureChance(row, absl::StrSplit(options, ' ', absl::SkipEmpty()), seeds_, &trials);
    const std::string name = options.empty() ? "(defaults)" : options;
    if (!chance.ok()) {
      failed_ = true;
      console_.PrintLines(absl::StrFormat("  %-40s %s\n", name, EscapeForTerminal(ToStd(chance.status().message()))));
      return 0;
    }
    const bool is_right = row.anomalies.empty();
    const std::string first = chance->failures > 0 ? Concat(", first seed ", chance->first_failure) : "";
    failed_ = failed_ || (is_right && chance->failures > 0);
    console_.PrintLines(absl::StrFormat("  %-40s %s%s%s\n", name, is_right && !first.empty() ? "FALSE ALARMS: " : "",
                                   ToString(*chance), first));
    return is_right || chance->failures == 0 ? 0 : chance->cpu_seconds / static_cast<double>(chance->failures);
  }

  void Acquit(const ZooRow& row) {
    const uint64_t count = seeds_.last - seeds_.first + 1;
    const auto start = Trials::Clock::now();
    Trials trials(options_.search.pool, Trials::Clock::time_point::max());
    const std::optional<size_t> wrong = trials.First(
        count, [&](size_t i) { return row.test->At({seeds_.first + i}); },
        [](const Trial& run) { return run.summary.valid != Validity::kValid; });
    const bool all_ran = trials.runs() == count;
    const bool acquitted = all_ran && trials.failure().ok() && !wrong.has_value();
    acquitted_ += acquitted ? trials.runs() : 0;
    failed_ = failed_ || !acquitted;
    const std::string end = wrong.has_value()          ? Concat("FALSE ALARM at seed ", seeds_.first + *wrong)
                            : !trials.failure().ok() ? NoResult(trials)
                            : all_ran                ? "correct: no alarm"
                                                     : "interrupted";
    console_.PrintLines(absl::StrFormat("%-42s %6d %7.1f  %s\n", Label(row), trials.runs(), Since(start), end));
  }

  static std::string NoResult(const Trials& trials) {
    return Concat("NO RESULT: ", EscapeForTerminal(ToStd(trials.failure().message())));
  }

  static std::string Label(const ZooRow& row) { return Shortened(Concat(row.name, " (", row.group, ")"), 42); }

  void Convict(const ZooRow& row) {
    ++bugs_;
    if (row.depth >= 3) ++deep_;
    std::vector<uint64_t> needed;
    std::optional<uint64_t> first;
    double seconds = 0;
    for (uint64_t round = 0; round < options_.rounds && !Interrupted(); ++round) {
      const uint64_t count = seeds_.last - seeds_.first + 1;
      const uint64_t from = seeds_.first + round * count;
      Trials trials(options_.search);
      const auto start = Trials::Clock::now();
      const std::optional<size_t> found = trials.First(
          count, [&](size_t i) { return row.test->At({from + i}); },
          [&](const Trial& run) { return IsExpected(row, run.summary); });
      if (round == 0) seconds = Since(start);
      if (!found.has_value()) {
        failed_ = true;
        const std::string why = trials.failure().ok()
                                    ? Concat("NOT DETECTED: ", absl::StrJoin(row.anomalies, " or "))
                                    : NoResult(trials);
        console_.PrintLines(absl::StrFormat("%-42s %6d %7.1f  %s\n", Label(row), trials.runs(), Since(start), why));
        return;
      }
      needed.push_back(*found + 1);
      if (!first.has_value()) first = from + *found;
    }
    if (!first.has_value()) return;
    ++convicted_;
    needed_.insert(needed_.end(), needed.begin(), needed.end());
    const std::string seeds = needed.size() == 1
                                  ? Concat(needed[0])
                                  : Concat(Median(needed), "/", *std::max_element(needed.begin(), needed.end()));
    const std::string searched = options_.convict_only ? "" : Search(row, *first);
    console_.PrintLines(absl::StrFormat("%-42s %6s %7.1f  %s\n", Label(row), seeds, seconds, searched));
  }

  // Shrinks and bisects the run; what came of it.
  std::string Search(const ZooRow& row, uint64_t seed) {
    Trials shrinking(options_.search);
    auto start = Trials::Clock::now();
    RunConfig config = row.test->At({seed});
    if (config.awaits_episodes) {
      const absl::StatusOr<RunResult> run = gyre::Run(config, {});
      if (!run.ok()) return Concat("not shrunk: ", run.status().message());
      config = WithInjectedFaults(config, run->simulation);
    }
    Shrinker shrinker(config, &shrinking);
    if (const absl::Status status = shrinker.Begin(); !status.ok()) return Concat("not shrunk: ", status.message());
    shrinker.Shrink();
    if (!shrinking.failure().ok()) {
      failed_ = true;
      return NoResult(shrinking);
    }
    const RunSize& size = shrinker.size();
    sizes_.push_back(size.operations + size.faults);
    shrink_seconds_.push_back(static_cast<uint64_t>(Since(start) + 0.5));
    std::string text =
        absl::StrFormat("%d ops + %d faults of %d + %d, %.1f s", size.operations, size.faults,
                        shrinker.original_size().operations, shrinker.original_size().faults, Since(start));
    start = Trials::Clock::now();
    Trials bisecting(options_.search);
    Bisector bisector(shrinker.Result(), &bisecting, LocateFailure);
    const absl::Status status = bisector.FindCause();
    if (status.ok()) bisector.FindBounds();
    failed_ = failed_ || !bisecting.failure().ok();
    const std::string flip = !bisecting.failure().ok() ? NoResult(bisecting)
                             : status.ok()             ? Flipped(bisector)
                                                       : std::string(status.message());
    Save(row, shrinker.Result(), flip);
    return absl::StrFormat("%-34s %.1f s: %s", text, Since(start), EscapeForTerminal(Shortened(flip, 100)));
  }

  // The decision, or why there is none.
  std::string Flipped(const Bisector& bisector) {
    const Cause& cause = bisector.cause();
    if (!bisector.runs().has_value()) return "only the operations that show the failure";
    ++single_;
    const std::string why = InWords(cause).why;
    return cause.blame.has_value() ? why.substr(0, why.rfind('.')) : bisector.runs()->item;
  }

  // Keeps the small run as a seed file, if asked.
  void Save(const ZooRow& row, const RunConfig& config, const std::string& flip) {
    if (options_.save.empty()) return;
    const absl::StatusOr<RunResult> result = RunAndDescribe(config, {});
    if (!result.ok()) return console_.Complain(result.status());
    SeedFile seed;
    seed.record = MakeRecord(config, *result);
    seed.expect = ExpectationOf(seed.record.result);
    seed.story = Concat(row.name, ": ", row.what, ". Deciding event: ", flip, ".");
    std::string name = Concat(row.group, "-", row.name);
    for (char& c : name) {
      if (c == ' ' || c == '/') c = '-';
    }
    const std::string path = Concat(options_.save, "/", name, ".json");
    if (const absl::Status status = WriteFileAtomically(path, ToText(seed, path)); !status.ok())
      console_.Complain(status);
  }

  std::string Summary() const {
    std::string text =
        Concat("\n", bugs_, " bugs, ", deep_, " of which need three or more events: ", convicted_, " detected");
    if (convicted_ > 0) {
      text += Concat(", median ", Median(needed_), " and at worst ", *std::max_element(needed_.begin(), needed_.end()),
                     " seeds");
    }
    if (!sizes_.empty()) {
      text +=
          Concat("\nshrunk to a median of ", Median(sizes_), " operations and faults, at worst ",
                 *std::max_element(sizes_.begin(), sizes_.end()), ", in a median of ", Median(shrink_seconds_), " s");
      text += Concat("\nbisected to a cause or a needed item: ", single_, " of ", sizes_.size());
    }
    if (acquitted_ > 0) text += Concat("\nno false alarm in ", acquitted_, " runs of correct nodes");
    return text + "\n";
  }

  const ZooOptions& options_;
  const std::vector<ZooRow> rows_;
  const SeedRange seeds_;
  const Console& console_;
  bool failed_ = false;
  size_t bugs_ = 0;
  size_t deep_ = 0;
  size_t convicted_ = 0;
  size_t acquitted_ = 0;  // runs of right nodes
  size_t single_ = 0;
  std::vector<uint64_t> needed_;  // seeds until the conviction, of each bug and round
  std::vector<uint64_t> sizes_;
  std::vector<uint64_t> shrink_seconds_;
  std::map<size_t, std::vector<double>> ratios_;  // by set of options: what it costs more than the first, for each bug
};

bool Wanted(const ZooRow& row, const std::vector<std::string>& positional) {
  if (positional.size() < 2) return true;
  return std::any_of(positional.begin() + 1, positional.end(), [&](const std::string& word) {
    return absl::StrContains(row.group, word) || absl::StrContains(row.name, word);
  });
}

ExitStatus RunZoo(CommandLine<ZooOptions>& line, const Console& console) {
  const std::string path = line.positional.empty() ? "tests/bench/zoo.tsv" : line.positional[0];
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  std::vector<std::string> missing;
  absl::StatusOr<std::vector<ZooRow>> rows = std::vector<ZooRow>();
  if (text.ok()) {
    rows = ParseZoo(*text, EscapeForTerminal(path), &missing);
  } else {
    rows = text.status();
  }
  if (!rows.ok()) {
    console.Complain(Concat(rows.status().message(), "."));
    return ExitStatus::kUsage;
  }
  std::erase_if(*rows, [&](const ZooRow& row) { return !Wanted(row, line.positional); });
  if (!missing.empty()) {
    console.Complain(Concat(
        missing.size(), " rows are skipped because their programs do not exist: ", absl::StrJoin(missing, ", "), "."));
  }
  if (rows->empty()) {
    console.Complain("No row matches: give a word from a row's group or name.");
    return ExitStatus::kUsage;
  }
  CatchInterrupts();
  Zoo zoo(line.options, *std::move(rows), console);
  return line.options.measure.empty() ? zoo.RunAll() : zoo.MeasureAll();
}

const Subcommand<ZooOptions> kZooCommand(
    {.name = "zoo",
     .words = "[FILE [WORD...]]",
     .summary = "Check that gyre finds the bug of every buggy node in a table",
     .about = "Tests the nodes of the table FILE (tests/bench/zoo.tsv), each with the options of its group. "
              "For a buggy node it tries seeds until a run fails with the expected anomaly, then shrinks and bisects "
              "that run. A "
              "correct node must be valid for all seeds. WORDs select rows by group or name. Exits with 0 if all rows "
              "are as expected, otherwise with 4. With --measure it runs the seeds as `gyre sweep` does, and prints "
              "how many fail and the CPU time per failure. Give --measure twice to compare two sets of options.",
     .example = "gyre zoo tests/bench/zoo.tsv raft --seeds 1-200 --rounds 5\n"
                "gyre zoo tests/bench/rare.tsv raft --measure '' --measure '--nemesis-interval 10'",
     .most = CommandForm::kAny},
    RunZoo);

}  // namespace
}  // namespace gyre
