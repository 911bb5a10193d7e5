#include "tools/search/chance.h"

#include <algorithm>
#include <cmath>

namespace gyre {
namespace {

constexpr uint64_t kBatch = 50;           // seeds between two looks at the failures
constexpr uint64_t kEnoughFailures = 10;  // for an interval whose ends differ by a factor of four or so
constexpr double kQuantile = 1.96;        // of the normal distribution, for 95%

// Wilson's interval: its middle, and half its width.
std::pair<double, double> Wilson(uint64_t failures, uint64_t runs) {
  const double n = static_cast<double>(runs), p = static_cast<double>(failures) / n, z = kQuantile;
  const double scale = 1 + z * z / n;
  return {(p + z * z / (2 * n)) / scale, z * std::sqrt(p * (1 - p) / n + z * z / (4 * n * n)) / scale};
}

}  // namespace

double Chance::low() const {
  if (failures == 0) return 0;
  const auto [middle, half] = Wilson(failures, runs);
  return std::max(0.0, middle - half);
}

double Chance::high() const {
  if (runs == 0) return 1;
  const auto [middle, half] = Wilson(failures, runs);
  return std::min(1.0, middle + half);
}

absl::StatusOr<Chance> MeasureChance(const ZooRow& row, const Words& options, const SeedRange& seeds, Trials* trials) {
  const absl::StatusOr<ResolvedTest> test = ResolveWords(row.test->spec(), options);
  if (absl::Status status = test.ok() ? test->CheckRanges() : test.status(); !status.ok()) return status;
  Chance chance;
  for (uint64_t first = seeds.first; !trials->stopped() && chance.failures < kEnoughFailures;) {
    const uint64_t count = std::min(kBatch, seeds.last - first + 1);
    for (const auto& [number, trial] : trials->All(count, [&](size_t i) { return test->At({first + i, true}); })) {
      const RunSummary& run = trial.summary;
      ++chance.runs;
      if (!(row.anomalies.empty() ? run.valid == Validity::kInvalid : IsExpected(row, run))) continue;
      if (chance.failures++ == 0) chance.first_failure = run.seed;
    }
    if (seeds.last - first < count) break;
    first += count;
  }
  if (!trials->failure().ok()) return trials->failure();
  chance.cpu_seconds = trials->cpu_seconds();
  return chance;
}

}  // namespace gyre
