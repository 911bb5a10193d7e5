#include "tools/explain/sweep_labels.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"

namespace gyre {
namespace {

constexpr size_t kMaxLabelRows = 12;
constexpr size_t kMaxListedErrors = 100;

// Only all seeds are 100%, and only none is 0%.
std::string ShareText(uint64_t part, uint64_t all) {
  return part > 0 && part * 100 < all ? "<1%" : Concat(part * 100 / all, "%");
}

}  // namespace

std::string LabelsText(const std::vector<AssertionSeen>& assertions, Validity valid) {
  constexpr size_t kLabelColumns = 400;
  if (valid == Validity::kInvalid) return "";
  std::vector<std::string> met;
  std::vector<std::string> unmet;
  for (const AssertionSeen& seen : assertions) {
    const std::string name = EscapeForTerminal(seen.message);
    if (IsLabel(seen)) (seen.met ? met : unmet).push_back(seen.met ? Concat(name, " (", seen.count, ")") : name);
  }
  const std::string text = Shortened(absl::StrJoin(met, ", "), kLabelColumns);
  return unmet.empty() ? text : Concat(text, text.empty() ? "" : "; ", "not in this run: ", absl::StrJoin(unmet, ", "));
}

std::string CheckedEventsText(const Verdict& properties) {
  return Concat("checked ", Counted(properties.details.Find("events")->AsUint(), "event"));
}

void SweepLabels::Add(const Coverage& coverage, const Settings& drawn) {
  ++seeds_;
  for (const AssertionSeen& seen : coverage.assertions) {
    if (!IsLabel(seen)) continue;
    Label& label = labels_[seen.message];
    label.is_required = label.is_required || MustBeMet(seen);
    label.seeds += seen.met ? 1 : 0;
    label.count += seen.count;
  }
  for (const OptionSetting& setting : drawn) ++drawn_[setting.name][setting.value];
  for (const auto& [kind, count] : coverage.error_counts) errors_[kind] += count;
}

std::vector<std::pair<std::string, SweepLabels::Label>> SweepLabels::RarestFirst() const {
  std::vector<std::pair<std::string, Label>> rows(labels_.begin(), labels_.end());
  std::ranges::stable_sort(rows, {}, [](const auto& row) { return std::pair(row.second.seeds, row.second.count); });
  return rows;
}

std::string SweepLabels::Text() const {
  if (labels_.empty()) return "";
  std::vector<std::pair<std::string, Label>> rows = RarestFirst();
  const size_t left_out = rows.size() - std::min(rows.size(), kMaxLabelRows);
  rows.resize(rows.size() - left_out);
  std::string text = "\nseeds    count  label\n";
  for (const auto& [name, label] : rows) {
    absl::StrAppendFormat(&text, "%5s %8d  %s\n", label.seeds == 0 ? "never" : ShareText(label.seeds, seeds_),
                          label.count, EscapeForTerminal(name));
  }
  return left_out == 0 ? text : Concat(text, "and ", left_out, " more; --exercised FILE has all\n");
}

void SweepLabels::AddTo(Json* exercised) const {
  Json::Array labels;
  for (const auto& [name, label] : RarestFirst())
    labels.push_back(Json::ObjectOf(
        {{"name", name}, {"seeds", label.seeds}, {"count", label.count}, {"required", label.is_required}}));
  exercised->Set("labels", std::move(labels));
  Json::Object drawn;
  for (const auto& [option, values] : drawn_) drawn.emplace_back(option, Json::Object(values.begin(), values.end()));
  exercised->Set("drawn", std::move(drawn));
  Json::Array errors = ToJson(errors_).AsArray();
  std::ranges::stable_sort(errors, std::greater(), [](const Json& row) { return row.Find("count")->AsUint(); });
  errors.resize(std::min(errors.size(), kMaxListedErrors));
  exercised->Set("errors", std::move(errors));
}

}  // namespace gyre
