// TrialMasks: replaces the ids and times in a trial's results, so that equal behavior gives equal values. Pure.
//
// Only the runs decide what a value is, and never its name or its form. A value is *fresh* if a later serial run has a
// new value in its place, and the old one never returns. A status that differs at random soon returns, so it stays
// visible. A fresh value is a time if it advances while no operation runs, and otherwise an id.
//
// A duration can be the same in all serial runs, and longer in an overlap, just like an amount after a race. It counts
// as a time only if it changes when the same serial run is slowed (workloads/serial/experiments.h).
//
// A term or the name of an instance is the same in all serial runs, until a restart. It is masked if a fault between
// two serial runs gives it a value that it never had, and old keys then show that value too. Data that an operation
// wrote does not pass that test: a new key gets the usual value again, and an old key keeps its value or loses it.
//
// A random id may be a hash of the time, such as an ETag. So it counts as shared only if requests at different times
// share it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/serial/tokens.h"

namespace gyre {

// The evidence that two results must not share an id, from the strongest to the weakest.
enum class IdKind : uint8_t {
  kCounter,  // it grows with each run, and not during a wait
  kGrowing,  // no wait has shown yet whether it is a counter or a time
  kOpaque,   // a random value, or a hash that may have a time in it
};

// Facts from the earlier trials of a run.
struct KnownValues {
  std::set<std::pair<TokenPlace, std::string>> seen;
  std::set<TokenPlace> times;
  std::set<TokenPlace> of_restarts;
  std::set<std::string> fresh_fields;
  std::set<std::string> cured;  // the kinds of refusal that have ended after a wait
};

class TrialMasks {
 public:
  // All arguments are borrowed, and must not change.
  TrialMasks(const SerialTrial* trial, const SerialOptions* options, const KnownValues* known);

  // One value for each call. An id up to the kind `named` is named by the first of these calls that has it.
  Json::Array Outcome(const KeyRun& run, const TrialCalls& calls, IdKind named);
  // The same with the real ids, to compare two observations of one key.
  Json::Array OutcomeWithIds(const KeyRun& run, const TrialCalls& calls);
  // The fields in which those two have replaced a value: "look.orders.id".
  const std::set<std::string>& masked() const { return masked_; }
  // The fields in which Outcome has kept a value, or the relation between two ids.
  const std::set<std::string>& compared() const { return compared_; }
  const std::set<std::string>& ignored() const { return tokens_.ignored(); }
  // The places that have one value in all serial runs, which the operation `a` has neither changed nor added.
  std::set<TokenPlace> SteadyPlaces() const;
  void AddTo(KnownValues* known) const;

 private:
  struct Use {
    size_t run = 0;
    long double number = 0;
  };
  struct Place {
    std::map<std::string, std::vector<Use>> uses;  // of each value, in the order of the runs
    std::set<std::string> constants = {};          // values that stay while others are fresh
    bool is_fresh = false;
    IdKind kind = IdKind::kOpaque;
  };
  using Changes = std::vector<std::pair<std::vector<ResultToken>, std::vector<ResultToken>>>;

  Changes ChangesOf(const KeyRun& a, const TrialCalls& of_a, const KeyRun& b, const TrialCalls& of_b) const;
  void LearnIdleChanges(const KeyRun& run);
  void LearnFreshValues(const std::vector<size_t>& equal_runs);
  void LearnGrowth(const TokenPlace& name, Place* place);
  void LearnDurations();
  void LearnRestart(const KeyRun& before, const KeyRun& after);
  bool Recurs(const ResultToken& token) const;
  bool IsFresh(const ResultToken& token) const;

  const SerialTrial& trial_;
  const KnownValues& known_;
  const TrialTokens tokens_;
  std::map<TokenPlace, Place> places_;
  std::set<TokenPlace> times_;
  std::set<TokenPlace> of_restarts_;
  std::set<std::string> fresh_fields_;
  std::set<std::string> masked_;
  std::set<std::string> compared_;
};

}  // namespace gyre
