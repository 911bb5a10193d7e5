#include "tools/run/figures.h"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/decimal.h"

namespace gyre {
namespace {

struct FigureLimit {
  const FigureKind* kind = nullptr;
  double value = 0;
};

absl::StatusOr<FigureLimit> ParseFigureLimit(const std::string& text) {
  const std::pair<std::string, std::string> sides = absl::StrSplit(text, absl::MaxSplits('=', 1));
  const absl::StatusOr<Ratio> value = ParseDecimal(sides.second);
  std::vector<std::string> names;
  for (const FigureKind& kind : kFigureKinds) {
    if (!kind.is_cost) continue;
    names.emplace_back(kind.name);
    if (kind.name == sides.first && value.ok())
      return FigureLimit{&kind, static_cast<double>(value->num) / static_cast<double>(value->den)};
  }
  return absl::InvalidArgumentError(
      Concat("'", text, "' is not a limit such as msgs-per-op=30. The figures are ", absl::StrJoin(names, ", ")));
}

bool HasLoadOfTest(const RunConfig& config) { return !config.script.has_value() && config.overrides.empty(); }

}  // namespace

absl::Status CheckFigureLimit(const std::string& text) { return ParseFigureLimit(text).status(); }

Figures FiguresOf(const RunConfig& config, const SimulationResult& simulation, const Json& results) {
  Figures figures;
  if (!HasLoadOfTest(config) || simulation.reason != EndReason::kCompleted || simulation.skips_final) return figures;
  if (HasNode(config, &NodeTraits::defines_operations) && config.at_most.empty()) return figures;
  if (results.Field("stats").IntField("count") == 0 || config.workload == kCommandsWorkload) return figures;
  for (const FigureKind& kind : kFigureKinds) {
    const Json* field = &results;
    for (const std::string_view name : kind.path) field = name.empty() ? field : &field->Field(name);
    if (field->is_number()) figures[std::string(kind.name)] = field->AsDouble();
  }
  // The count of messages lacks the traffic between sockets.
  if (simulation.packets > 0) figures.erase("msgs-per-op");
  return figures;
}

bool ChecksLimits(const RunConfig& config) { return !config.at_most.empty() && HasLoadOfTest(config); }

Verdict CheckLimits(const RunConfig& config, const Figures& figures) {
  Verdict verdict;
  std::vector<std::string> met;
  std::string missing;
  for (const std::string& text : config.at_most) {
    const auto [kind, limit] = *ParseFigureLimit(text);
    const auto figure = figures.find(std::string(kind->name));
    if (figure == figures.end()) {
      verdict.valid = Merge(verdict.valid, Validity::kUnknown);
      missing = Concat("the run has no ", kind->name, ", which needs a finished run of ", kind->needs);
    } else if (figure->second > limit) {
      verdict.valid = Validity::kInvalid;
      verdict.anomalies.push_back({kLimitExceeded, Json::ObjectOf({{"figure", kind->name},
                                                                   {"measured", Concat(figure->second, kind->unit)},
                                                                   {"at-most", Concat(limit, kind->unit)}})});
    } else {
      met.push_back(Concat(kind->name, " was ", FigureText(figure->second), kind->unit));
    }
  }
  const std::string evidence = verdict.valid == Validity::kValid ? Concat(absl::StrJoin(met, ", "), ".") : missing;
  verdict.details = Json::ObjectOf({{"valid?", ToJson(verdict.valid)}, {"evidence", evidence}});
  return verdict;
}

std::string FigureText(double value) { return Concat(std::round(value * 100) / 100); }

}  // namespace gyre
