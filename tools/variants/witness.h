// WitnessCheck: whether the runs of a changed program have exercised what once proved its failure. Plain values.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tools/run/run.h"
#include "tools/run/run_result.h"
#include "tools/store/saved_failure.h"

namespace gyre {

// The successes of a history, small enough for a worker to send: for each `f`, whether one came after a fault, and the
// names of the fields of its results. Two names that no `f` can have hold the shapes of the run's events, and its
// required labels.
Json SuccessesOf(const RunResult& result);

class WitnessCheck {
 public:
  WitnessCheck(const Failure& saved, const RunConfig& scenario);

  // `successes` are those of a valid run.
  void Add(const Json& successes);
  // A clause on the first thing that no run has shown, or an empty string.
  std::string Missing() const;

 private:
  // A saved operation of the kind `user` takes an argument from that field of a result of `f`.
  struct NeededField {
    std::string f;
    std::string field;
    std::string user;
  };

  std::vector<WitnessStep> steps_;
  std::vector<NeededField> fields_;
  const bool is_of_events_;
  std::vector<std::string> events_;
  std::vector<std::string> saved_labels_;
  std::map<std::string, bool> labels_;  // that the program requires now: whether a run had each
};

}  // namespace gyre
