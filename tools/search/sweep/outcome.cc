#include "tools/search/sweep/outcome.h"

#include "tools/store/migrate.h"

namespace gyre {

std::string GroupOf(const SweepOutcome& outcome) {
  if (outcome.status == ExitStatus::kBug) return "internal-error";
  if (outcome.status == ExitStatus::kNotReproduced) return "not-reproduced";
  const RunSummary& summary = outcome.summary;
  if (summary.failure.anomaly.empty()) return std::string(ToString(summary.valid));
  return NameOf(summary.failure);
}

std::string GroupKeyOf(const SweepOutcome& outcome) {
  return GroupOf(outcome) + (outcome.assumes.empty() ? "" : ToJson(outcome.assumes).Dump());
}

SeedEnd EndOf(const SweepOutcome& outcome) {
  if (outcome.status == ExitStatus::kInvalid && !outcome.summary.failure.subject.empty())
    return {outcome.status, NameOf(WithoutSubject(outcome.summary.failure))};
  return {outcome.status, IsFailure(outcome) ? GroupOf(outcome) : ""};
}

bool IsNewFailure(const SweepOutcome& outcome) { return IsFailure(outcome) && outcome.against != EndOf(outcome); }

std::string ToJsonLine(const SweepOutcome& outcome) {
  Json json = ToJsonWithCoverage(outcome.summary);
  json.Set("format", kStoreFormat);
  json.Set("rules", outcome.rules);
  json.Set("status", static_cast<int>(outcome.status));
  if (IsFailure(outcome)) json.Set("replay", outcome.replay);
  if (outcome.status == ExitStatus::kBug) json.Set("text", outcome.text);
  if (outcome.against.has_value()) json.Set("against", ToJson(*outcome.against));
  if (!outcome.assumes.empty()) json.Set("assumes", ToJson(outcome.assumes));
  if (!outcome.files.is_null()) json.Set("files", outcome.files);
  return json.Dump() + "\n";
}

}  // namespace gyre
