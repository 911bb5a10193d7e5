// `gyre merge`: the results of the parts of a sweep, put into one file.
#include <map>
#include <memory>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/plural.h"
#include "tools/cli/command.h"
#include "tools/search/sweep/db.h"

namespace gyre {
namespace {

// Calls `add` for each result in the part at `path`. Claims `whole` for the part's sweep, if the part names it.
absl::Status ForEachOf(const std::string& path, SweepDb& whole, absl::FunctionRef<void(const SweepOutcome&)> add) {
  const absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return text.status();
  if (absl::StartsWith(*text, "SQLite format 3")) {
    const absl::StatusOr<std::unique_ptr<SweepDb>> db = SweepDb::OpenExisting(path);
    if (!db.ok()) return db.status();
    const absl::StatusOr<std::string> config = (*db)->config();
    if (!config.ok()) return config.status();
    if (absl::Status status = config->empty() ? absl::OkStatus() : whole.Claim(*config); !status.ok()) return status;
    return (*db)->ForEach(add);
  }
  int number = 0;
  for (const absl::string_view line : absl::StrSplit(*text, '\n')) {
    ++number;
    if (line.empty()) continue;
    const absl::StatusOr<SweepOutcome> outcome = OutcomeFromLine(ToStd(line));
    // The last line of a job that was killed may be a part of one.
    if (!outcome.ok() && line.data() + line.size() == text->data() + text->size()) break;
    if (!outcome.ok()) {
      return absl::InvalidArgumentError(
          Concat(EscapeForTerminal(path), ":", number, ": ", outcome.status().message()));
    }
    add(*outcome);
  }
  return absl::OkStatus();
}

class Merger {
 public:
  explicit Merger(const Console& console) : console_(console) {}

  ExitStatus All(const std::string& path, absl::Span<const std::string> parts) {
    absl::StatusOr<std::unique_ptr<SweepDb>> db = SweepDb::Open(path);
    if (!db.ok()) return Refuse(db.status(), console_);
    absl::Status failure = (*db)->ForEach([&](const SweepOutcome& outcome) { known_[outcome.seed] = outcome; });
    const size_t before = known_.size();
    for (const std::string& part : parts) {
      const auto take = [&](const SweepOutcome& outcome) { Take(**db, outcome, part); };
      if (failure.ok()) failure = ForEachOf(part, **db, take);
    }
    failure.Update(writing_);
    if (!failure.ok()) return Refuse(failure, console_);
    console_.Print(absl::StrFormat("%s, %d new, %s\n", Counted(known_.size(), "seed"), known_.size() - before,
                                   Counted(again_, "duplicate")));
    return different_ ? ExitStatus::kNotReproduced : ExitStatus::kValid;
  }

 private:
  void Take(SweepDb& db, const SweepOutcome& outcome, const std::string& part) {
    const auto [place, is_new] = known_.try_emplace(outcome.seed, outcome);
    if (is_new) {
      writing_.Update(db.Add(outcome).status());
      return;
    }
    ++again_;
    if (place->second.rules != outcome.rules) return;  // the same seed was another run
    const RunSummary& one = place->second.summary;
    const RunSummary& other = outcome.summary;
    if (one.digest == other.digest && one.valid == other.valid && one.failure.anomaly == other.failure.anomaly) return;
    different_ = true;
    console_.Complain(Concat("Seed ", outcome.seed, " has a different result in ", EscapeForTerminal(part), ": ",
                             ToString(other.valid), ", digest ", other.digest, "; keeping ", ToString(one.valid),
                             ", digest ", one.digest, "."));
  }

  const Console& console_;
  std::map<uint64_t, SweepOutcome> known_;
  absl::Status writing_;
  uint64_t again_ = 0;
  bool different_ = false;
};

ExitStatus Merge(CommandLine<NoOptions>& line, const Console& console) {
  return Merger(console).All(line.positional[0], absl::MakeConstSpan(line.positional).subspan(1));
}

const Subcommand<NoOptions> kMergeCommand(
    {.name = "merge",
     .words = "FILE PART...",
     .summary = "Merge the results of several parts of a sweep",
     .about = "Adds the results in each PART, written by --db or --out of `gyre sweep`, to the results file FILE. A "
              "seed that is in several parts counts once. If parts disagree on a seed, gyre reports the "
              "seed and exits with 3.",
     .example = "gyre merge all.db part-0.db part-1.jsonl\ngyre sweep status all.db",
     .least = 2,
     .most = CommandForm::kAny,
     .question = "Which parts, and into which file? gyre merge all.db part-0.db part-1.jsonl"},
    Merge);

}  // namespace
}  // namespace gyre
