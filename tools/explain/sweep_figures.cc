#include "tools/explain/sweep_figures.h"

#include <algorithm>
#include <numeric>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"

namespace gyre {

void SweepFigures::Add(Seed seed, const Figures& figures) {
  is_varied_ = seed.is_varied;
  for (const auto& [name, value] : figures) values_[name].emplace_back(value, seed.number);
}

std::vector<SweepFigures::FigureRow> SweepFigures::Rows() const {
  std::vector<FigureRow> rows;
  for (const FigureKind& kind : kFigureKinds) {
    const auto found = values_.find(std::string(kind.name));
    if (found == values_.end()) continue;
    std::vector<std::pair<double, uint64_t>> values = found->second;
    // The worst value comes first, with its lowest seed.
    std::ranges::sort(
        values, {}, [&](const auto& each) { return std::pair(kind.is_cost ? -each.first : each.first, each.second); });
    rows.push_back({&kind,
                    std::midpoint(values[(values.size() - 1) / 2].first, values[values.size() / 2].first),
                    values[0].first,
                    {values[0].second, is_varied_}});
  }
  return rows;
}

std::string SweepFigures::Text() const {
  std::string text;
  for (const FigureRow& row : Rows()) {
    const auto cell = [&](double value) { return Concat(FigureText(value), row.kind->unit); };
    absl::StrAppendFormat(&text, "%-21s  %-9s  %-9s  %s\n", std::string(row.kind->name), cell(row.median),
                          cell(row.worst), ToString(row.worst_seed));
  }
  if (text.empty()) return "";
  return Concat("\nfigure                 median     worst      in seed\n", text,
                "For the plots of a seed, run `gyre test` with its --seed and --plots.\n");
}

Json SweepFigures::ToJson() const {
  Json::Array rows;
  for (const FigureRow& row : Rows()) {
    rows.push_back(Json::ObjectOf({{"name", row.kind->name},
                                   {"median", row.median},
                                   {"worst", row.worst},
                                   {"worst_seed", ToString(row.worst_seed)}}));
  }
  return rows;
}

}  // namespace gyre
