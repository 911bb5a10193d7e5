#include "tools/search/start_cache.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "sim/base/concat.h"
#include "sim/net/decisions.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/saved_start.h"
#include "tools/run/start_crash.h"
#include "tools/run/workload_program.h"
#include "tools/search/changes.h"

namespace gyre {
namespace {

constexpr size_t kMaxSavedStarts = 4;

// Equal for runs that probably start alike. A mistake costs only time, because FitsSavedStart has the last word.
std::string KindOfStart(const RunConfig& config) {
  const DiskUse disk = DiskUseOf(config);
  std::string kind = Concat(config.thread_schedule, " ", config.nodes.size(), disk.changes ? " changes" : "",
                            disk.reads ? " reads" : "", ChangesAddresses(config) ? " addresses" : "");
  // Nodes without sockets rarely send each other a message before the setup ends.
  const bool has_sockets = HasRealServers(config);
  if (has_sockets) kind += Concat(" ", config.network.latency.ns());
  for (const Decision& each : config.overrides) {
    if (each.key == kAnyKey && (has_sockets || !IsOfMessage(each))) kind += Concat(" ", each.kind, each.value);
  }
  return kind;
}

}  // namespace

void GroupByStart(absl::Span<RunConfig* const> runs, size_t leaders) {
  std::map<std::string, std::vector<RunConfig*>> open;  // by kind of start
  for (size_t i = 0; i < runs.size(); ++i) {
    RunConfig& run = *runs[i];
    if (StartCrashOf(run).has_value() || HasNode(run, &NodeTraits::is_standalone)) continue;
    std::vector<RunConfig*>& group = open[KindOfStart(run)];
    if (i < leaders || group.size() == kRunsPerStart) group.clear();
    if (!group.empty()) run.start_seed = group[0]->start_seed = StartSeedOf(*group[0]);
    group.push_back(&run);
  }
}

StartCache::StartCache() = default;

StartCache::~StartCache() = default;

SavedStart* StartCache::Find(const RunConfig& config) const {
  const auto found =
      std::ranges::find(starts_, StartSeedOf(config), [](const auto& each) { return each->config.seed; });
  return found == starts_.end() ? nullptr : found->get();
}

void StartCache::Add(std::unique_ptr<SavedStart> start) {
  std::erase_if(starts_, [&](const auto& each) { return each->config.seed == start->config.seed; });
  if (starts_.size() == kMaxSavedStarts) starts_.erase(starts_.begin());
  starts_.push_back(std::move(start));
}

std::unique_ptr<SavedStart> StartCache::Remove(const RunConfig& config) {
  const auto found = std::ranges::find(starts_, Find(config), &std::unique_ptr<SavedStart>::get);
  if (found == starts_.end()) return nullptr;
  std::unique_ptr<SavedStart> start = std::move(*found);
  starts_.erase(found);
  return start;
}

std::unique_ptr<WorkloadProgram> StartCache::TakeProgram(const RunConfig& config) {
  if (!shares_programs_ || !HasNode(config, &NodeTraits::defines_operations)) return nullptr;
  // The run reports an error.
  if (idle_programs_.empty()) return StartWorkloadProgram(config).value_or(nullptr);
  has_reused_program_ = true;
  std::unique_ptr<WorkloadProgram> program = std::move(idle_programs_.back());
  idle_programs_.pop_back();
  return program;
}

// A program with its own check serves only one run. No other program is restarted, which would end the shared process.
void StartCache::KeepProgram(std::unique_ptr<WorkloadProgram> program) {
  if (program == nullptr) return;
  shares_programs_ = !program->description().has_own_check();
  if (shares_programs_) idle_programs_.push_back(std::move(program));
}

}  // namespace gyre
