// SweepLabels: what a sweep has generated: the labels of the user's programs, the drawn options, and the errors of each
// node. The result does not depend on the order in which seeds end. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/verdict.h"
#include "sim/base/json.h"
#include "sim/loop/coverage.h"
#include "tools/base/command_line.h"

namespace gyre {

// "a leader changes (2), a vote is refused (7); not in this run: a log is truncated". Empty without labels, and for
// an invalid run, whose checks may have stopped early.
std::string LabelsText(const std::vector<AssertionSeen>& assertions, Validity valid);
// "checked 1200 events"
std::string CheckedEventsText(const Verdict& properties);

class SweepLabels {
 public:
  // Each seed once.
  void Add(const Coverage& coverage, const Settings& drawn);

  // A table with the share of seeds and the count of each label, the rarest first. Empty without labels.
  std::string Text() const;
  // Sets the fields "labels", "drawn" and "errors".
  void AddTo(Json* exercised) const;

 private:
  struct Label {
    bool is_required = false;
    uint64_t seeds = 0;
    uint64_t count = 0;
  };

  std::vector<std::pair<std::string, Label>> RarestFirst() const;

  uint64_t seeds_ = 0;
  std::map<std::string, Label> labels_;
  std::map<std::string, std::map<std::string, uint64_t>> drawn_;  // seeds, by option and value
  ErrorCounts errors_;
};

}  // namespace gyre
