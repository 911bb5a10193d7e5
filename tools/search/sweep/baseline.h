// A sweep with --against: how each seed ended with the old program, and what has changed since. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/base/json.h"
#include "tools/base/exit_status.h"
#include "tools/run/seed_range.h"

namespace gyre {

// How a seed ended with one of the two programs.
struct SeedEnd {
  ExitStatus status = ExitStatus::kValid;
  std::string group;  // of a failure

  bool operator==(const SeedEnd& other) const = default;
};

Json ToJson(const SeedEnd& end);
// Returns nothing if `json` is null or malformed.
std::optional<SeedEnd> SeedEndFromJson(const Json* json);

// In the order of the summary.
enum class SeedChange : uint8_t { kBroke, kFailsOtherwise, kMended, kFailsAlike, kStaysValid };
SeedChange ChangeBetween(const SeedEnd& old_end, const SeedEnd& new_end);
const char* NameOf(SeedChange change);

class ChangedSeeds {
 public:
  void Add(Seed seed, const SeedEnd& old_end, const SeedEnd& new_end);
  // Whether there are seeds, and each fails the same way with both programs, as when neither program can start.
  bool SayNothing() const { return rows_.size() == 1 && rows_.contains(SeedChange::kFailsAlike); }
  // The services that run the same code in both versions. One of them may cause a failure that both versions have.
  void SetUncompared(std::vector<std::string> services) { uncompared_ = std::move(services); }
  bool MayHideRegression() const { return !uncompared_.empty() && rows_.contains(SeedChange::kFailsAlike); }
  // One line per kind of change. Empty if there are no seeds.
  std::string Summary() const;

 private:
  struct Row {
    uint64_t count = 0;
    std::set<uint64_t> first_seeds;
  };
  bool is_varied_ = false;
  std::vector<std::string> uncompared_;
  std::map<SeedChange, Row> rows_;
  std::set<std::string> old_groups_;  // of the old program's failures
};

}  // namespace gyre
