// A user's own test fails for many reasons, and its message does not tell them apart. "The server does not answer" is
// also true of a server that was removed or never restarted. So a run with such a test keeps all its nodes, and each
// remaining fault keeps its end.
#include <algorithm>
#include <map>
#include <utility>

#include "tools/resolve/provenance.h"
#include "tools/search/changes.h"
#include "tools/search/passes.h"

namespace gyre {
namespace {

// The faults of one slot, from a beginning to the next beginning that follows an end.
struct Episode {
  std::vector<size_t> acts;  // indexes of RunConfig::faults
  Duration from;
  Duration to;
};

std::vector<Episode> EpisodesOf(const RunConfig& config) {
  std::vector<Episode> episodes;
  std::map<std::pair<std::string, std::string>, size_t> latest;  // by nemesis and id
  for (size_t i = 0; i < config.faults.size(); ++i) {
    const Fault& fault = config.faults[i];
    const auto [slot, is_new] = latest.try_emplace({NemesisOf(fault).name, fault.id}, episodes.size());
    if (is_new || (IsBeginning(fault) && !IsBeginning(config.faults[episodes[slot->second].acts.back()]))) {
      slot->second = episodes.size();
      episodes.push_back({{}, fault.at, {}});
    }
    episodes[slot->second].acts.push_back(i);
    episodes[slot->second].to = IsBeginning(fault) ? config.time_limit : fault.at;
  }
  return episodes;
}

RunConfig WithActs(RunConfig config, const std::vector<Fault>& all, std::vector<size_t> acts) {
  std::ranges::sort(acts);
  config.faults.clear();
  for (const size_t i : acts) config.faults.push_back(all[i]);
  return config;
}

// An act that can go without the rest of its episode.
bool IsSeparable(const RunConfig& config, const Episode& episode, size_t act) {
  const auto is_beginning = [&](size_t i) { return IsBeginning(config.faults[i]); };
  if (is_beginning(act)) return std::ranges::count_if(episode.acts, is_beginning) > 1;
  return !HasUsersTest(config) && config.faults[act].id.empty();
}

// Returns whether an episode was removed. The last episodes before the failure are the most likely to be needed.
bool RemoveEpisodes(Shrinker& shrinker) {
  const std::vector<Fault> faults = shrinker.best().faults;
  const std::vector<Episode> episodes = EpisodesOf(shrinker.best());
  std::vector<double> weights;
  for (size_t i = 0; i < episodes.size(); ++i) {
    weights.push_back(shrinker.shows_in_main_phase() ? 1 / static_cast<double>(episodes.size() - i) : 1);
  }
  shrinker.Remove(episodes, NeedOf(std::move(weights), 1), [&](const std::vector<Episode>& kept) {
    std::vector<size_t> acts;
    for (const Episode& episode : kept) acts.insert(acts.end(), episode.acts.begin(), episode.acts.end());
    return WithActs(shrinker.best(), faults, std::move(acts));
  });
  return shrinker.best().faults.size() < faults.size();
}

// Returns whether an act was removed. A fault without its end lasts until the end of the main phase.
bool RemoveActs(Shrinker& shrinker) {
  const RunConfig left = shrinker.best();
  std::vector<double> need(left.faults.size(), 1);
  for (const Episode& episode : EpisodesOf(left)) {
    for (const size_t act : episode.acts) need[act] = IsSeparable(left, episode, act) ? 0.3 : 1;
    if (IsBeginning(left.faults[episode.acts[0]]) && HasUsersTest(left)) need[episode.acts[0]] = 1;
  }
  shrinker.Remove(left.faults, need, [&](std::vector<Fault> kept) {
    RunConfig config = shrinker.best();
    config.faults = std::move(kept);
    return config;
  });
  return shrinker.best().faults.size() < left.faults.size();
}

// Finds the least size that fails, to within about 3%. That is a threshold if a smaller size has passed.
void ShortenFault(Shrinker& shrinker, FaultSize fault) {
  constexpr Duration kSmallest = Milliseconds(100);
  const size_t cuts = fault.kind == FaultSize::Kind::kLength ? 2 : 1;
  const auto fails = [&](int64_t ms) -> std::optional<bool> {
    const auto make = [&](size_t cut) {
      return WithSize(shrinker.best(), fault, Milliseconds(ms), static_cast<Cut>(cut), shrinker.trial().main_start);
    };
    if (fault.size <= kSmallest) return std::nullopt;
    if (!shrinker.Try(cuts, make).has_value()) return shrinker.stopped() ? std::nullopt : std::optional(false);
    fault.size = Milliseconds(ms);
    return true;
  };
  // The threshold may be smaller by orders of magnitude.
  const Boundary ms = FindBoundary({0, fault.size.ns() / 1'000'000}, fails, {.precision = 32, .descent = 4});
  if (ms.below == 0) return;
  shrinker.thresholds.insert(shrinker.thresholds.begin(), ThresholdOf(shrinker.best(), fault, Milliseconds(ms.below)));
}

}  // namespace

RunConfig WithTimeSpan(RunConfig config, Duration from, Duration limit) {
  std::vector<size_t> acts;
  for (const Episode& episode : EpisodesOf(config)) {
    for (const size_t act : episode.acts) {
      const bool is_cut = config.faults[act].at > limit && IsSeparable(config, episode, act);
      if (episode.from <= limit && episode.to >= from && !is_cut) acts.push_back(act);
    }
  }
  config.time_limit = limit;
  return WithActs(config, config.faults, std::move(acts));
}

void RemoveFaults(Shrinker& shrinker) {
  RemoveEpisodes(shrinker);
  if (shrinker.best().faults.size() > kFewItems) return;
  // A fault that has lost its end lasts longer, which can make another episode unnecessary.
  for (bool has_changed = true; has_changed;) {
    has_changed = RemoveActs(shrinker) && EpisodesOf(shrinker.best()).size() > 1 && RemoveEpisodes(shrinker);
  }
  shrinker.has_minimal_faults = !shrinker.stopped();
}

void FindThresholds(Shrinker& shrinker) {
  // From the last to the first, because a size that has become small drops out of the list.
  for (size_t i = LargeSizesOf(shrinker.best()).size(); i-- > 0;) {
    const std::vector<FaultSize> sizes = LargeSizesOf(shrinker.best());
    if (i < sizes.size()) ShortenFault(shrinker, sizes[i]);
  }
}

void RemoveNodes(Shrinker& shrinker) {
  const RunConfig& best = shrinker.best();
  const bool has_program = HasNode(best, &NodeTraits::defines_operations);
  // The services of a stack have different jobs, and so do nodes that a workload program asks by name.
  if (HasUsersTest(best) || (has_program && (HasContainers(best.nodes) || !best.asked.empty()))) return;
  for (bool has_changed = true; has_changed;) {
    const std::vector<std::string> names = ServerNames(best.nodes);
    std::vector<RunConfig> candidates;
    const bool is_symmetric = best.faults.empty() && shrinker.size().losses == 0 && !has_program;
    for (size_t size = 1; is_symmetric && size + 1 < names.size(); size += 1 + size / 4) {
      candidates.push_back(best);
      for (size_t i = size; i < names.size(); ++i) candidates.back() = WithoutNode(candidates.back(), names[i]);
    }
    // Real servers are expensive to start.
    const size_t limit = candidates.size() + (is_symmetric || has_program ? 1 : kFewItems);
    for (size_t i = names.size(); names.size() > 1 && i-- > 0 && candidates.size() < limit;) {
      RunConfig smaller = WithoutNode(best, names[i]);
      if (smaller.faults.size() == best.faults.size()) candidates.push_back(std::move(smaller));
    }
    // A cluster that is too small may retry its setup until the timeout.
    const Duration start = (shrinker.trial().main_start - Instant()) * 2 + Seconds(1);
    const bool needs_timeout = !has_program || shrinker.failure().failure.anomaly == "restart" || start == Seconds(1);
    for (RunConfig& each : candidates)
      each.init_timeout = std::min(best.init_timeout, needs_timeout ? best.init_timeout : start);
    has_changed = shrinker.Try(candidates.size(), [&](size_t i) { return WithMovedClients(shrinker, candidates[i]); })
                      .has_value();
  }
}

}  // namespace gyre
