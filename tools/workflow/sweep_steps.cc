#include "tools/workflow/sweep_steps.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/progress.h"
#include "tools/store/seed_file.h"
#include "tools/workflow/known_failures.h"
#include "tools/workflow/save.h"
#include "tools/workflow/single_run.h"

namespace gyre {
namespace {

Json TextOrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }

}  // namespace

void SweepEnd::AddFailure(const SweepOutcome& outcome) {
  has_new_bug = has_new_bug || (outcome.status == ExitStatus::kInvalid && outcome.saved_as.empty());
  const std::string group = GroupKeyOf(outcome);
  const Json* known = failures.Find(group);
  Json failure = known != nullptr ? *known
                                  : Json::ObjectOf({{"group", EndOf(outcome).group},
                                                    {"subject", TextOrNull(outcome.summary.failure.subject)},
                                                    {"count", 0},
                                                    {"seed", ToString(SeedOf(outcome))},
                                                    {"status", static_cast<int>(outcome.status)},
                                                    {"text", outcome.text},
                                                    {"assumes", ToJson(outcome.assumes)},
                                                    {"known", TextOrNull(outcome.saved_as)},
                                                    {"store", TextOrNull(outcome.summary.store)}});
  failure.Set("count", failure.Find("count")->AsInt() + 1);
  failures.Set(group, std::move(failure));
}

std::string SweepEnd::JsonLine() const {
  Json::Array groups;
  for (const auto& [group, failure] : failures.AsObject()) groups.push_back(failure);
  const Json json = Json::ObjectOf({{"status", static_cast<int>(status)},
                                    {"stage", stage},
                                    {"failures", std::move(groups)},
                                    {"shrunk", TextOrNull(shrunk)},
                                    {"seed_file", TextOrNull(!has_new_bug && !known.empty() ? known[0] : seed_file)},
                                    {"known", Json::Array(known.begin(), known.end())},
                                    {"seeds", seeds},
                                    {"obligations", ToJson(obligations)},
                                    {"exercised", exercised}});
  return Concat(json.Dump(), "\n");
}

absl::StatusOr<RunConfig> ConfigWithoutFaults(const ResolvedTest& test) {
  const absl::StatusOr<ResolvedTest> calm = ResolvedTest::Of(test.spec().Without(OptionRole::kFault));
  if (!calm.ok()) return calm.status();
  RunConfig config = calm->At({1});
  config.found_by.without_faults = true;
  config.found_by.command = test.At({1}).found_by.command;  // matches only if the test has no faults either
  config.secrets = test.config().secrets;                   // found_by still has the words of the faults
  return config;
}

absl::StatusOr<StoredRun> RunWithoutFaults(const RunConfig& config, const SweepOptions& options,
                                           const Console& console) {
  using Clock = std::chrono::steady_clock;
  StatusLine progress(console);
  RunSurroundings surroundings;
  surroundings.progress = [&, start = Clock::now(), shown = int64_t{0}](const Progress&) mutable {
    const int64_t seconds = std::chrono::floor<std::chrono::seconds>(Clock::now() - start).count();
    if (std::exchange(shown, seconds) != seconds) progress.ShowOrLog(Concat("Running without faults: ", seconds, " s"));
  };
  return RunSeed(config, options, std::move(surroundings));
}

std::string SaveAsRegressionTest(const SweepOptions& options, const Console& console, SweepEnd* end) {
  const absl::StatusOr<RunRecord> found = ReadRecord(end->first_invalid);
  if (!found.ok()) return Concat(found.status().message(), "\n");
  // The digest is that of the run before shrinking, which does not depend on the speed of the machine.
  constexpr size_t kDigestCharacters = 8;
  std::string path = Concat(kSeedsDirectory, "/", found->result.failure.anomaly, "-",
                            found->result.digest.substr(0, kDigestCharacters), ".json");
  // One run can have two bugs, and a changed program can have another bug at the same event.
  const auto has_other_bug = [&] {
    const absl::StatusOr<SeedFile> seed = ReadSeedFile(path);
    return seed.ok() && Compare(seed->record.result.failure, found->result.failure, true) == FailureMatch::kOther &&
           seed->record.result.valid == Validity::kInvalid;
  };
  while (std::ranges::count(end->known, path) > 0 || has_other_bug()) path.insert(path.rfind('.'), "-2");
  SaveOptions save;
  save.regression = true;
  save.pool = options.pool;
  // The user wants a quick answer, and variants of a large run are slow.
  if (TakeInterrupt() || options.shrink_budget < Seconds(1)) save.nearby = 0;
  std::string text = Concat("This failure is already saved as ", EscapeForTerminal(path), ".\n");
  if (!Exists(path)) {
    const absl::StatusOr<SavedSeed> saved = SaveFailure(end->shrunk, path, save, console);
    if (!saved.ok() && !Interrupted()) console.Complain(saved.status());
    text = saved.ok() ? ToString(*saved) : "";
  }
  if (Exists(path)) end->seed_file = path;
  return text;
}

}  // namespace gyre
