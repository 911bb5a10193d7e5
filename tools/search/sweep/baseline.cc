#include "tools/search/sweep/baseline.h"

#include <iterator>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"

namespace gyre {

Json ToJson(const SeedEnd& end) {
  return Json::ObjectOf({{"status", static_cast<int>(end.status)}, {"group", end.group}});
}

std::optional<SeedEnd> SeedEndFromJson(const Json* json) {
  if (json == nullptr || !json->is_object()) return std::nullopt;
  const Json* status = json->Find("status");
  const Json* group = json->Find("group");
  if (status == nullptr || !status->is_int() || group == nullptr || !group->is_string()) return std::nullopt;
  return SeedEnd{static_cast<ExitStatus>(status->AsInt()), group->AsString()};
}

SeedChange ChangeBetween(const SeedEnd& old_end, const SeedEnd& new_end) {
  const bool was_valid = old_end.status == ExitStatus::kValid;
  if (new_end.status == ExitStatus::kValid) return was_valid ? SeedChange::kStaysValid : SeedChange::kMended;
  if (was_valid) return SeedChange::kBroke;
  return old_end == new_end ? SeedChange::kFailsAlike : SeedChange::kFailsOtherwise;
}

const char* NameOf(SeedChange change) {
  switch (change) {
    case SeedChange::kBroke:
      return "broke";
    case SeedChange::kFailsOtherwise:
      return "fails differently";
    case SeedChange::kMended:
      return "mended";
    case SeedChange::kFailsAlike:
      return "fails as before";
    case SeedChange::kStaysValid:
      return "valid as before";
  }
  return "";
}

void ChangedSeeds::Add(Seed seed, const SeedEnd& old_end, const SeedEnd& new_end) {
  constexpr size_t kMaxNamed = 10;
  if (old_end.status != ExitStatus::kValid) old_groups_.insert(old_end.group);
  Row& row = rows_[ChangeBetween(old_end, new_end)];
  ++row.count;
  is_varied_ = seed.is_varied;
  row.first_seeds.insert(seed.number);
  if (row.first_seeds.size() > kMaxNamed) row.first_seeds.erase(std::prev(row.first_seeds.end()));
}

std::string ChangedSeeds::Summary() const {
  if (rows_.empty()) return "";
  std::string text = "\nCompared with the old program:\n";
  for (const auto& [change, row] : rows_) {
    absl::StrAppendFormat(&text, "  %-17s  %s", NameOf(change), Counted(row.count, "seed"));
    if (change != SeedChange::kStaysValid) {
      const auto spell = [&](std::string* out, uint64_t seed) { *out += ToString(Seed{seed, is_varied_}); };
      text +=
          Concat(": ", absl::StrJoin(row.first_seeds, ", ", spell), row.count > row.first_seeds.size() ? ", ..." : "");
    }
    text += "\n";
  }
  if (MayHideRegression()) {
    return Concat(text, "Both versions ran the new ", absl::StrJoin(uncompared_, ", "),
                  ", so it is unknown whether the common failures are old. To compare all services, give --against "
                  "the directory of the old checkout.\n");
  }
  if (SayNothing()) return text + "No seed is valid with either program, so it is unknown whether anything broke.\n";
  if (!rows_.contains(SeedChange::kBroke) && !rows_.contains(SeedChange::kStaysValid)) {
    text += Concat("The old program is not valid for any seed: ", EscapeForTerminal(*old_groups_.begin()),
                   old_groups_.size() > 1 ? ", and other failures" : "", ".\n");
  }
  const bool broke = rows_.contains(SeedChange::kBroke) || rows_.contains(SeedChange::kFailsOtherwise);
  return broke ? text : text + "Nothing broke.\n";
}

}  // namespace gyre
