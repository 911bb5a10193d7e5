#include "checkers/serial/masks.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

// The digits of a text make a number that grows with it, as in "INV-0007" or "2031-05-17T09:30:00.25Z".
long double NumberInToken(const std::string& text) {
  long double number = 0;
  long double unit = 1;
  bool is_fraction = false;
  for (const char c : text) {
    is_fraction = is_fraction || (c == '.' && number > 0);
    if (!absl::ascii_isdigit(static_cast<unsigned char>(c))) continue;
    (is_fraction ? unit : number) *= is_fraction ? 0.1L : 10;
    number += unit * (c - '0');
  }
  return number;
}

TrialCalls StepsAndLastObservation(const KeyRun& run) {
  return WithCalls(WithCalls({}, run.steps), run.observations.back().calls);
}

// No mask hides a boolean, the length of a list, or a field that is null.
bool HasUnmaskablePart(const Json& value) {
  if (!value.is_object()) return value.is_array() || value.is_bool();
  return std::ranges::any_of(value.AsObject(), [](const Json::Member& field) {
    return field.second.is_null() || HasUnmaskablePart(field.second);
  });
}

}  // namespace

TrialMasks::TrialMasks(const SerialTrial* trial, const SerialOptions* options, const KnownValues* known)
    : trial_(*trial),
      known_(*known),
      tokens_(*trial, options),
      times_(known->times),
      of_restarts_(known->of_restarts),
      fresh_fields_(known->fresh_fields) {
  std::map<std::string, std::vector<size_t>> serial;  // by order, and by which steps have succeeded
  for (size_t i = 0; i < trial_.runs.size(); ++i) {
    const KeyRun& run = trial_.runs[i];
    std::string kind = run.order;
    for (const TrialCall& step : run.steps) kind += step.outcome == OpType::kOk ? '+' : '-';
    if (run.mode == RunMode::kSerial && !run.observations.empty()) serial[kind].push_back(i);
    for (const TrialCall* call : AllCallsOf(run)) {
      for (const ResultToken& token : tokens_.Of(*call, run))
        places_[token.place].uses[token.text()].push_back({i, NumberInToken(token.text())});
    }
  }
  if (!trial_.runs.empty()) LearnIdleChanges(trial_.runs[0]);
  for (const auto& [kind, runs] : serial) LearnFreshValues(runs);
  for (auto& [name, place] : places_) {
    if (place.is_fresh) LearnGrowth(name, &place);
  }
  LearnDurations();
  const KeyRun* before = nullptr;
  for (const KeyRun& run : trial_.runs) {
    if (run.mode != RunMode::kAroundFault || !IsComplete(run)) continue;
    if (before != nullptr) LearnRestart(*before, run);
    before = &run;
  }
}

// For each field of a call in which a value has replaced another: the values that have gone, and those that have come.
TrialMasks::Changes TrialMasks::ChangesOf(const KeyRun& a, const TrialCalls& of_a, const KeyRun& b,
                                          const TrialCalls& of_b) const {
  Changes changes;
  for (size_t i = 0; i < std::min(of_a.size(), of_b.size()); ++i) {
    std::multimap<std::pair<std::string, std::string>, ResultToken> gone;
    std::map<std::string, Changes::value_type> fields;
    for (const ResultToken& token : tokens_.Of(*of_a[i], a)) gone.insert({{token.place.field, token.text()}, token});
    for (const ResultToken& token : tokens_.Of(*of_b[i], b)) {
      if (gone.extract({token.place.field, token.text()}).empty()) fields[token.place.field].second.push_back(token);
    }
    for (const auto& [name, token] : gone) fields[name.first].first.push_back(token);
    for (auto& [field, change] : fields) {
      if (!change.first.empty() && !change.second.empty()) changes.push_back(std::move(change));
    }
  }
  return changes;
}

// A worker changes a key too, but it finishes. So a wait counts only if the key had been idle for as long before.
void TrialMasks::LearnIdleChanges(const KeyRun& run) {
  for (size_t i = 1; i < run.observations.size(); ++i) {
    const Observation& before = run.observations[i - 1];
    const Observation& after = run.observations[i];
    if (before.steps != after.steps || before.calls.empty() || after.calls.empty()) continue;
    const Instant idle_since = run.steps.empty() ? run.observations[0].calls[0].from : run.steps.back().to;
    if (after.calls[0].from - before.calls.back().to > before.calls.back().to - idle_since) continue;
    for (const auto& [gone, come] : ChangesOf(run, WithCalls({}, before.calls), run, WithCalls({}, after.calls))) {
      for (const ResultToken& token : come) times_.insert(token.place);
    }
  }
}

void TrialMasks::LearnFreshValues(const std::vector<size_t>& equal_runs) {
  std::set<TokenPlace> fresh;
  const auto uses = [&](const ResultToken& token) -> auto& { return places_.at(token.place).uses.at(token.text()); };
  for (size_t i = 1; i < equal_runs.size(); ++i) {
    const KeyRun& a = trial_.runs[equal_runs[i - 1]];
    const KeyRun& b = trial_.runs[equal_runs[i]];
    for (auto& [gone, come] : ChangesOf(a, StepsAndLastObservation(a), b, StepsAndLastObservation(b))) {
      std::erase_if(gone, [&](const ResultToken& token) { return uses(token).back().run >= equal_runs[i]; });
      std::erase_if(come, [&](const ResultToken& token) {
        const auto is_earlier = [&](const Use& use) {
          return use.run <= equal_runs[i - 1] && trial_.runs[use.run].mode != RunMode::kLate;
        };
        return std::ranges::any_of(uses(token), is_earlier) || known_.seen.contains({token.place, token.text()});
      });
      if (gone.empty() || come.empty()) continue;
      for (const ResultToken& token : gone) fresh.insert(token.place);
      for (const ResultToken& token : come) fresh.insert(token.place);
    }
  }
  for (const TokenPlace& name : fresh) {
    Place& place = places_.at(name);
    place.is_fresh = true;
    fresh_fields_.insert(name.field);
    for (const auto& value : place.uses) {
      const auto has_it = [&](size_t run) { return std::ranges::count(value.second, run, &Use::run) > 0; };
      if (std::ranges::all_of(equal_runs, has_it)) place.constants.insert(value.first);
    }
  }
}

// A counter makes the same step from one run to the next, however much time lies between them.
void TrialMasks::LearnGrowth(const TokenPlace& name, Place* place) {
  std::map<size_t, std::pair<long double, long double>> ranges;  // by run
  for (const auto& [text, uses] : place->uses) {
    for (const Use& use : uses) {
      if (place->constants.contains(text) || trial_.runs[use.run].mode == RunMode::kLate) continue;
      auto& [least, most] = ranges.try_emplace(use.run, use.number, use.number).first->second;
      least = std::min(least, use.number);
      most = std::max(most, use.number);
    }
  }
  if (!std::ranges::is_sorted(ranges, {}, [](const auto& each) { return each.second.first; })) return;
  place->kind = IdKind::kGrowing;
  std::map<Duration, long double> growth;  // by the time between two serial runs
  for (const auto& [i, range] : ranges) {
    if (!ranges.contains(i + 1)) continue;
    const KeyRun& a = trial_.runs[i];
    const KeyRun& b = trial_.runs[i + 1];
    if (a.mode == RunMode::kSerial && b.mode == a.mode && a.order == trial_.runs[0].order && b.order == a.order)
      growth[b.steps[0].from - a.steps.back().from] = ranges[i + 1].first - range.second;
  }
  if (growth.empty() || growth.rbegin()->first < growth.begin()->first * 2) return;
  const auto [less, more] = std::minmax(growth.begin()->second, growth.rbegin()->second);
  if (less >= 0 && more > less * 1.5L) times_.insert(name);
  if (less > 0) place->kind = IdKind::kCounter;
}

// An id is new in a slowed run too. But no two runs have the same id, apart from a constant in its place.
bool TrialMasks::Recurs(const ResultToken& token) const {
  const Place& place = places_.at(token.place);
  return std::ranges::any_of(place.uses, [&](const auto& value) {
    const auto& [text, uses] = value;
    if (text != token.text() && place.constants.contains(text)) return false;
    return uses[0].run != uses.back().run || known_.seen.contains({token.place, text});
  });
}

// A timeout, a timer or a race with a worker can give slowed runs another outcome too, but it is the same for all of
// them. A duration has a new value for each delay.
void TrialMasks::LearnDurations() {
  std::map<TokenPlace, std::map<size_t, std::set<std::string>>> slowed_values;  // by run
  std::map<TokenPlace, std::set<std::string>> usual_values;
  const auto is_usual = [&](const Use& use) { return IsSerial(trial_.runs[use.run].mode); };
  for (size_t i = 0; i < trial_.runs.size(); ++i) {
    const KeyRun& slowed = trial_.runs[i];
    if (slowed.mode != RunMode::kSlowClock || slowed.observations.empty()) continue;
    for (const KeyRun& usual : trial_.runs) {
      if (usual.mode != RunMode::kSerial || usual.order != slowed.order || usual.observations.empty()) continue;
      for (const auto& [gone, come] :
           ChangesOf(usual, StepsAndLastObservation(usual), slowed, StepsAndLastObservation(slowed))) {
        for (const ResultToken& token : gone) {
          if (Recurs(token)) usual_values[token.place].insert(token.text());
        }
        for (const ResultToken& token : come) {
          if (std::ranges::none_of(places_.at(token.place).uses.at(token.text()), is_usual))
            slowed_values[token.place][i].insert(token.text());
        }
      }
    }
  }
  for (const auto& [name, runs] : slowed_values) {
    if (!usual_values.contains(name) || runs.begin()->second == runs.rbegin()->second) continue;
    times_.insert(name);
    for (const std::string& text : usual_values[name]) places_.at(name).constants.erase(text);
  }
}

std::set<TokenPlace> TrialMasks::SteadyPlaces() const {
  std::set<TokenPlace> places;
  for (const KeyRun& run : trial_.runs) {
    if (run.mode != RunMode::kSerial || run.observations.empty()) continue;
    for (const TrialCall* call : run.order.empty() ? StepsAndLastObservation(run) : WithCalls({}, run.steps)) {
      for (const ResultToken& token : tokens_.Of(*call, run)) places.insert(token.place);
    }
  }
  const auto is_serial = [&](const Use& use) { return trial_.runs[use.run].mode == RunMode::kSerial; };
  const auto is_usual = [&](const auto& value) { return std::ranges::any_of(value.second, is_serial); };
  std::erase_if(places,
                [&](const TokenPlace& name) { return std::ranges::count_if(places_.at(name).uses, is_usual) > 1; });
  return places;
}

// Both keys were last observed after the fault.
void TrialMasks::LearnRestart(const KeyRun& before, const KeyRun& after) {
  const auto at_first = [](const KeyRun& run) {
    return WithCalls(WithCalls({}, run.steps), run.observations[0].calls);
  };
  const auto at_last = [](const KeyRun& run) { return WithCalls({}, run.observations.back().calls); };
  std::set<TokenPlace> candidates = SteadyPlaces();
  for (const auto& [gone, come] : ChangesOf(before, at_last(before), after, at_last(after))) {
    for (const ResultToken& token : come) candidates.erase(token.place);
  }
  const auto is_serial = [&](const Use& use) { return trial_.runs[use.run].mode == RunMode::kSerial; };
  for (const auto& [gone, come] : ChangesOf(before, at_first(before), after, at_first(after))) {
    for (const ResultToken& token : come) {
      const bool is_new = std::ranges::none_of(places_.at(token.place).uses.at(token.text()), is_serial);
      if (is_new && candidates.contains(token.place)) of_restarts_.insert(token.place);
    }
  }
}

// The words of a text and the items of a list can move, so a value that only one run has is fresh in any position.
bool TrialMasks::IsFresh(const ResultToken& token) const {
  if (!fresh_fields_.contains(token.place.field)) return false;
  const Place& place = places_.at(token.place);
  const std::vector<Use>& uses = place.uses.at(token.text());
  return place.is_fresh || uses[0].run == uses.back().run;
}

Json::Array TrialMasks::OutcomeWithIds(const KeyRun& run, const TrialCalls& calls) {
  const auto replace = [&](const ResultToken& token) {
    return times_.contains(token.place) ? Json("<time>") : token.value;
  };
  Json::Array outcome;
  for (const TrialCall* call : calls) outcome.push_back(tokens_.Mapped(*call, run, replace));
  return outcome;
}

Json::Array TrialMasks::Outcome(const KeyRun& run, const TrialCalls& calls, IdKind named) {
  using Id = std::pair<TokenPlace, std::string>;
  // The counters of two tables can be equal by coincidence, but two random values cannot.
  const auto id_of = [&](const ResultToken& token) -> Id {
    const std::string text = token.text();
    if (std::ranges::all_of(text, absl::ascii_isdigit)) return {token.place, text};
    return {{places_.at(token.place).kind == IdKind::kOpaque ? "" : token.place.field}, text};
  };
  Json::Array outcome;
  std::map<Id, size_t> first_call;
  std::map<Id, size_t> counts;  // in the current call
  const auto replace = [&](const ResultToken& token) -> Json {
    const Place& place = places_.at(token.place);
    const bool is_time = times_.contains(token.place);
    const bool is_of_restart = of_restarts_.contains(token.place);
    if (!is_of_restart && (place.constants.contains(token.text()) || (!is_time && !IsFresh(token)))) {
      compared_.insert(token.place.field);
      return token.value;
    }
    masked_.insert(token.place.field);
    if (is_time) return "<time>";
    if (is_of_restart || place.kind > named) return "<masked>";
    const Id id = id_of(token);
    const size_t first = first_call.try_emplace(id, outcome.size()).first->second;
    if (first < outcome.size() || place.kind == IdKind::kCounter) compared_.insert(token.place.field);
    if (first < outcome.size()) return Concat("<id from step ", first + 1, ">");
    return counts[id] > 1 ? Concat("<new id, ", counts[id], " times>") : "<new id>";
  };
  for (const TrialCall* call : calls) {
    counts.clear();
    for (const ResultToken& token : tokens_.Of(*call, run)) ++counts[id_of(token)];
    outcome.push_back(tokens_.Mapped(*call, run, replace));
    if (call->outcome != OpType::kOk || HasUnmaskablePart(outcome.back())) compared_.insert(call->f);
  }
  return outcome;
}

void TrialMasks::AddTo(KnownValues* known) const {
  known->times = times_;
  known->of_restarts = of_restarts_;
  known->fresh_fields = fresh_fields_;
  for (const auto& [name, place] : places_) {
    for (const auto& [text, uses] : place.uses) known->seen.emplace(name, text);
  }
}

}  // namespace gyre
