#include "tools/variants/moved_pauses.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "tools/base/interrupt.h"
#include "tools/run/cores.h"
#include "tools/run/thread_schedule.h"
#include "tools/search/changes.h"
#include "tools/search/passes.h"
#include "tools/search/source_text.h"

namespace gyre {
namespace {

constexpr size_t kMaxVisits = 100'000;
constexpr size_t kPlacesTried = 24;  // in all, each with and without steps
constexpr size_t kLikelyPausesTried = 24;
constexpr int64_t kMinHits = 16;

// A point of the edited program at which a pause can begin.
struct Candidate {
  SavedPause pause;
  uint64_t site = 0;
};

std::string HexKey(uint64_t key) { return absl::StrFormat("%016x", key); }
std::string_view FileName(std::string_view path) { return path.substr(path.rfind('/') + 1); }

SavedPause PauseAt(const LineVisit& visit, std::string function) {
  SavedPause pause = {HexKey(visit.key), visit.line, "", visit.actor, visit.visit, visit.pause};
  pause.line.function = std::move(function);
  return pause;
}

void AddTexts(const RunConfig& config, const std::vector<SavedPause*>& pauses) {
  std::vector<ThreadEvent> events(pauses.size());
  for (size_t i = 0; i < pauses.size(); ++i) events[i].line = pauses[i]->line;
  AddSourceText(config, &events);
  for (size_t i = 0; i < pauses.size(); ++i) {
    pauses[i]->line.file = events[i].line.file;
    pauses[i]->text = events[i].text;
  }
}

class PauseMover {
 public:
  PauseMover(const RunRecord& recorded, const RunConfig& config, const FailureGate& failure, FailureFilter is_new,
             size_t max_runs, Trials* trials, PauseSearch* result)
      : recorded_(recorded),
        config_(config),
        failure_(failure),
        is_new_(is_new),
        max_runs_(max_runs),
        trials_(*trials),
        result_(*result) {
    for (const SavedPause& pause : recorded.pauses) hits_ = std::max(hits_, 2 * static_cast<int64_t>(pause.visit));
  }

  void TryMovedPauses() {
    const std::vector<Candidate> all = Calibrate();
    std::vector<std::vector<const Candidate*>> ranked;
    for (const SavedPause& saved : recorded_.pauses) ranked.push_back(Ranked(saved, all));
    // Each run moves one pause further down its ranking, and keeps the others at their best match.
    std::vector<RunConfig> configs;
    for (size_t rank = 0; rank < kPlacesTried && configs.size() < 2 * kPlacesTried; ++rank) {
      for (size_t varied = 0; varied < (rank == 0 ? 1 : ranked.size()); ++varied) {
        if (varied >= ranked.size() || rank >= ranked[varied].size()) continue;
        // Optimized code can read and write a variable within one line.
        for (const int64_t steps : {int64_t{0}, StepsOf(recorded_.pauses[varied])})
          configs.push_back(Moved(ranked, varied, rank, steps));
      }
    }
    configs.resize(std::min(configs.size(), 2 * kPlacesTried));
    Try(configs);
    if (!result_.failing.has_value() || recorded_.pauses.size() != 1) return;
    for (const Candidate& each : all) {
      if (std::ranges::count(result_.failing->overrides, each.pause.key, &Decision::key) == 0) continue;
      result_.place = Concat(FileName(each.pause.line.file), ":", each.pause.line.number);
    }
  }

  void TryLikelyPauses() {
    std::vector<RunConfig> configs;
    for (const Pause& pause : LikelyPauses(WithPauses(config_, {}), kLikelyPausesTried)) {
      configs.push_back(WithPauses(config_, {pause}));
    }
    Try(configs);
  }

  // The search tries long pauses. A fix may only have widened a margin, and the user wants to know the new one.
  void FindMargin() {
    Shrinker shrinker(*result_.failing, &trials_);
    if (!shrinker.Begin().ok()) return;
    ShortenPauses(shrinker);
    if (shrinker.stopped() || !failure_.IsIn(shrinker.trial().summary)) return;
    result_.failing = shrinker.Result();
    result_.summary = shrinker.trial().summary;
    for (const Pause& pause : PausesIn(shrinker.trial())) result_.delay = result_.delay + Duration(pause[0].value);
  }

 private:
  int64_t StepsOf(const SavedPause& pause) const {
    for (const Decision& each : config_.overrides) {
      if (each.kind == kPauseStepsKind && each.key == pause.key) return std::max<int64_t>(each.value, 1);
    }
    return 1;
  }

  void Try(const std::vector<RunConfig>& configs) {
    const uint64_t before = trials_.runs();
    const size_t count = std::min(configs.size(), max_runs_);
    std::optional<std::pair<size_t, RunSummary>> other;
    std::optional<size_t> found;
    const auto receive = [&](size_t i, const Trial& trial) {
      const std::vector<std::string>& tolerated = trial.summary.failed_tests.tolerated;
      result_.tolerated.insert(result_.tolerated.end(), tolerated.begin(), tolerated.end());
      const bool fails = failure_.IsIn(trial.summary);
      if (fails && i < found.value_or(count)) found = i, result_.summary = trial.summary;
      if (!fails && (!other || i < other->first) && is_new_(trial.summary)) other = {i, trial.summary};
      return fails;
    };
    trials_.RunEach(count, [&](size_t i) { return configs[i]; }, {.describe = trials_.describe}, receive);
    result_.runs += found.has_value() ? *found + 1 : trials_.stopped() ? trials_.runs() - before : count;
    if (found.has_value()) result_.failing = configs[*found];
    if (found.has_value() || !other.has_value()) return;
    result_.other = configs[other->first];
    result_.summary = other->second;
  }

  // Runs without pauses, and lists the visits to the files of the saved pauses.
  std::vector<Candidate> Calibrate() const {
    std::set<std::string_view> files;
    for (const SavedPause& saved : recorded_.pauses) files.insert(FileName(saved.line.file));
    std::vector<Candidate> all;
    RunSurroundings surroundings;
    surroundings.interrupted = InterruptFlag();
    surroundings.needs_manifest = false;
    surroundings.at_line = [&](const LineVisit& visit, absl::FunctionRef<std::string()> function) {
      if (all.size() < kMaxVisits && !visit.line.file.empty() && files.contains(FileName(visit.line.file))) {
        all.push_back({PauseAt(visit, function()), visit.site});
      }
    };
    AllowedCores();
    Run(WithOverrides(WithPauses(config_, {}), kAimedSiteKind, {{std::string(kAimedSiteKind), "*", hits_, 0}}),
        surroundings)
        .IgnoreError();
    Unpin();
    std::vector<SavedPause*> pauses;
    pauses.reserve(all.size());
    for (Candidate& each : all) pauses.push_back(&each.pause);
    AddTexts(config_, pauses);
    return all;
  }

  // The line with the saved text shows how far the edit has moved the code. Its neighbors come next.
  static std::vector<const Candidate*> Ranked(const SavedPause& saved, const std::vector<Candidate>& all) {
    std::vector<const Candidate*> ranked;
    std::optional<int64_t> moved;
    const auto distance = [](int64_t a, int64_t b) { return std::abs(a - b); };
    for (const Candidate& each : all) {
      const SourceLine& line = each.pause.line;
      if (FileName(line.file) != FileName(saved.line.file)) continue;
      ranked.push_back(&each);
      const bool is_nearer = !moved || distance(line.number, saved.line.number) < distance(*moved, saved.line.number);
      if (!saved.text.empty() && each.pause.text == saved.text && is_nearer) moved = line.number;
    }
    std::ranges::stable_sort(ranked, {}, [&](const Candidate* each) {
      const SavedPause& pause = each->pause;
      const int64_t visits = distance(static_cast<int64_t>(pause.visit), static_cast<int64_t>(saved.visit));
      return std::tuple(!saved.line.function.empty() && pause.line.function != saved.line.function,
                        distance(pause.line.number, moved.value_or(saved.line.number)) + visits,
                        pause.actor != saved.actor);
    });
    return ranked;
  }

  RunConfig Moved(const std::vector<std::vector<const Candidate*>>& ranked, size_t varied, size_t rank,
                  int64_t steps) const {
    std::vector<Pause> pauses;
    for (size_t i = 0; i < ranked.size(); ++i) {
      if (ranked[i].empty()) continue;
      const Candidate& place = *ranked[i][i == varied ? rank : 0];
      // The shortest pause that was enough before the edit may be too short now.
      const int64_t span = ranked.size() == 1 ? PauseBudgetOf(config_).ns() : recorded_.pauses[i].span;
      pauses.push_back({{std::string(kPauseKind), place.pause.key, span, 0},
                        {std::string(kPauseStepsKind), place.pause.key, i == varied ? steps : 0, 0},
                        {std::string(kAimedSiteKind), HexKey(place.site), hits_, 0}});
    }
    // Pauses at system calls keep their keys.
    for (const Decision& each : config_.overrides) {
      const bool is_at_line = std::ranges::count(recorded_.pauses, each.key, &SavedPause::key) > 0;
      if (IsOfPause(each.kind) && each.key != "*" && !is_at_line) pauses.push_back({each});
    }
    return WithPauses(config_, pauses);
  }

  const RunRecord& recorded_;
  const RunConfig& config_;
  const FailureGate& failure_;
  const FailureFilter is_new_;
  const size_t max_runs_;
  Trials& trials_;
  PauseSearch& result_;
  int64_t hits_ = kMinHits;
};

}  // namespace

PauseRecorder::PauseRecorder(const RunConfig* config, RunSurroundings* surroundings) : config_(*config) {
  if (!HasPauses(config_)) return;
  surroundings->at_line = [this](const LineVisit& visit, absl::FunctionRef<std::string()> function) {
    if (visit.pause == 0 || visit.line.file.empty() || pauses_.size() == kMaxSavedPauses) return;
    // Finding a function reads debug information, which is too slow for every seed of a sweep.
    pauses_.push_back(PauseAt(visit, config_.overrides.empty() ? "" : function()));
  };
}

std::vector<SavedPause> PauseRecorder::Finish() {
  std::vector<SavedPause*> pauses;
  pauses.reserve(pauses_.size());
  for (SavedPause& each : pauses_) pauses.push_back(&each);
  AddTexts(config_, pauses);
  return std::move(pauses_);
}

MissedPauses PausesMissedBy(const RunRecord& recorded, const RunRecord& replayed,
                            const std::vector<Decision>& unmatched) {
  MissedPauses missed;
  // After an edit, the same key may name another statement.
  std::ranges::copy_if(recorded.pauses, std::back_inserter(missed.at_lines), [&](const SavedPause& saved) {
    const auto is_same = [&](const SavedPause& made) { return made.key == saved.key && made.text == saved.text; };
    return std::ranges::none_of(replayed.pauses, is_same);
  });
  for (const Decision& each : unmatched) {
    const bool is_at_line = std::ranges::count(recorded.pauses, each.key, &SavedPause::key) > 0;
    if (each.kind == kPauseKind && each.value > 0 && !is_at_line) ++missed.others;
  }
  return missed;
}

PauseSearch SearchMovedPauses(const RunRecord& recorded, const RunConfig& config, const FailureGate& failure,
                              FailureFilter is_new, size_t max_runs, Trials* trials) {
  PauseSearch result;
  const auto is_wildcard = [](const Decision& each) { return each.kind == kPauseKind && each.key == kAnyKey; };
  const bool has_none = std::ranges::any_of(config.overrides, is_wildcard) &&
                        std::ranges::count(config.overrides, kPauseKind, &Decision::kind) == 1;
  if (!HasPauses(config) || has_none) return result;
  PauseMover mover(recorded, config, failure, is_new, max_runs, trials, &result);
  if (!recorded.pauses.empty()) mover.TryMovedPauses();
  if (recorded.pauses.empty() && HasNode(config, &NodeTraits::takes_aimed_pauses)) mover.TryLikelyPauses();
  if (result.failing.has_value() && HasNode(config, &NodeTraits::is_standalone)) mover.FindMargin();
  return result;
}

}  // namespace gyre
