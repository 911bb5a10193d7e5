#include "tools/cli/sweep_queries.h"

#include <algorithm>
#include <iterator>
#include <string>

#include "sim/base/concat.h"
#include "tools/cli/command.h"
#include "tools/explain/sweep_report.h"
#include "tools/run/config.h"
#include "tools/search/sweep/db.h"

namespace gyre {
namespace {

constexpr char kDbUsage[] =
    "Usage: gyre sweep status FILE       Print verdicts, coverage and failure groups\n"
    "       gyre sweep failures FILE     Print failing seeds and how to replay them\n"
    "       gyre sweep coverage FILE     Count seeds per message order and per fault\n"
    "       gyre sweep show FILE [SEED]  Print all results, or one seed's, as JSON\n\n"
    "These commands read the results of `gyre sweep --db FILE`, even while the sweep\n"
    "is running. `status` and `failures` exit with the status of the worst seed.\n\n"
    "Example: gyre sweep status seeds.db\n";

// Returns nullopt if the file does not say what was swept.
std::optional<RunConfig> ConfigOf(SweepDb& db) {
  const absl::StatusOr<std::string> text = db.config();
  if (!text.ok() || text->empty()) return std::nullopt;
  const absl::StatusOr<Json> about = ParseJson(*text);
  const Json* member = about.ok() ? about->Find("config") : nullptr;
  if (member == nullptr) return std::nullopt;
  const absl::StatusOr<RunConfig> config = ConfigFromJson(*member);
  if (!config.ok()) return std::nullopt;
  return *config;
}

// The report of all seeds in the file.
absl::StatusOr<SweepReport> ReportOf(SweepDb& db) {
  SweepReport report(false);
  if (const std::optional<RunConfig> config = ConfigOf(db)) report.coverage().Expect(*config);
  const absl::Status read = db.ForEach([&](const SweepOutcome& outcome) { report.Add(outcome); });
  if (!read.ok()) return read;
  return report;
}

ExitStatus CoverageTable(SweepDb& db, const Console& console) {
  absl::StatusOr<SweepReport> report = ReportOf(db);
  if (!report.ok()) return Refuse(report.status(), console);
  console.PrintLines(report->coverage().Table());
  return ExitStatus::kValid;
}

ExitStatus Status(SweepDb& db, const Console& console) {
  const absl::StatusOr<SweepReport> report = ReportOf(db);
  if (!report.ok()) return Refuse(report.status(), console);
  console.PrintLines(report->Summary() + report->AssumptionsText(nullptr));
  return report->status();
}

ExitStatus Failures(SweepDb& db, const Console& console) {
  ExitStatus worst = ExitStatus::kValid;
  const absl::Status read = db.ForEach([&](const SweepOutcome& outcome) {
    worst = Worst(worst, outcome.status);
    if (IsFailure(outcome)) console.PrintLines(FormatFailure(outcome));
  });
  return read.ok() ? worst : Refuse(read, console);
}

ExitStatus Show(SweepDb& db, const std::vector<std::string>& words, const Console& console) {
  Seed seed;
  if (words.size() > 2 && !ReadOption({}, {words[2]}, &seed).ok()) {
    return Refuse(absl::InvalidArgumentError(Concat("'", EscapeForTerminal(words[2]), "' is not a valid seed.")),
                  console);
  }
  bool found = false;
  const absl::Status read = db.ForEach([&](const SweepOutcome& outcome) {
    if (words.size() > 2 && outcome.seed != seed.number) return;
    found = true;
    console.PrintLines(ToJsonLine(outcome));
  });
  if (!read.ok()) return Refuse(read, console);
  if (found || words.size() == 2) return ExitStatus::kValid;
  return Refuse(absl::NotFoundError(Concat("Seed ", ToString(seed), " has not finished.")), console);
}

}  // namespace

bool IsQuery(std::string_view word) {
  constexpr std::string_view kWords[] = {"coverage", "failures", "show", "status"};
  return std::find(std::begin(kWords), std::end(kWords), word) != std::end(kWords);
}

std::string QueryHelp() { return kDbUsage; }

ExitStatus QueryResults(const std::vector<std::string>& words, const Console& console) {
  if (words.size() < 2 || words.size() > (words[0] == "show" ? 3u : 2u)) {
    console.Complain("Which sweep? gyre sweep status FILE, gyre sweep failures FILE, gyre sweep coverage FILE, gyre "
                     "sweep show FILE [SEED]");
    return ExitStatus::kUsage;
  }
  const absl::StatusOr<std::unique_ptr<SweepDb>> db = SweepDb::OpenExisting(words[1]);
  if (!db.ok()) return Refuse(db.status(), console);
  if (words[0] == "status") return Status(**db, console);
  if (words[0] == "failures") return Failures(**db, console);
  if (words[0] == "coverage") return CoverageTable(**db, console);
  return Show(**db, words, console);
}

}  // namespace gyre
