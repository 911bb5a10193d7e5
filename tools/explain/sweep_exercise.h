// SweepExercise: what a sweep has tested: the faults and reactions of each service, the outcomes of each operation, and
// whether that was too little to trust a pass. Seeds must be added in a fixed order. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/loop/coverage.h"
#include "tools/run/config.h"

namespace gyre {

// Whether a workload program gets a new client after each unknown outcome, which hides a client that stays stuck.
bool ReplacesClients(const RunConfig& config);
// Empty for none.
std::string ReplacedClientsText(uint64_t count);

// "3 without any fault. The first: ...". Empty for none.
std::string ErrorsText(const ErrorsSeen& errors);

class SweepExercise {
 public:
  // Without the options of the sweep, there is no warning.
  void Expect(const RunConfig& config);
  void Add(uint64_t seed, const Coverage& coverage);

  // A table of services and a table of operations, each cut to a few rows.
  std::string Text() const;
  // The line of that text about errors without faults, or "".
  std::string ErrorLine() const;
  // How much of the plan ran, and the kinds of fault that the sweep lacked.
  std::string PlanText() const;
  // One sentence on why a pass means little, and one on what to change. Empty if the sweep was strong enough.
  std::string Warning() const;
  // That warning, and one for each thing that did not work in seeds that passed.
  std::vector<std::string> Warnings() const;
  // `kind` is a key of Coverage::warnings. Empty if no seed had it.
  std::string WarningOfKind(const std::string& kind) const;
  // The operations that succeeded in no seed, although faults had excused that in single seeds.
  std::vector<std::string> UntestedOperations() const;
  Json ToJson() const;

 private:
  struct Service {
    ServiceSeen seen;
    uint64_t example = 0;                // the seed of seen.evidence
    std::map<Reaction, uint64_t> seeds;  // by their strongest reaction
  };
  struct WarnedSeeds {
    uint64_t first = 0;
    std::string line;  // of that seed
    uint64_t count = 0;
  };
  struct Options {
    bool has_faults = false;
    bool has_real_servers = false;
    bool has_several_servers = false;
    bool has_interval = false;
    bool allows_long_outages = false;
    bool replaces_clients = false;
    bool has_trials = false;
    bool asks_for_surges = false;
    Duration planned_outage;
    std::vector<std::string> left_out;  // kinds of fault
    std::string command_with_all;
  };

  static std::string ReactionText(const Service& service);
  std::string WarningOfFailures() const;
  std::string WarningOfOutages() const;
  std::vector<std::string> UnreachedModelLines() const;
  std::vector<std::string> UntriedOutages() const;
  size_t TriedPairs() const;
  uint64_t ReplacedClients() const;

  uint64_t seeds_ = 0;
  std::map<std::string, Service> services_;
  std::map<std::string, OutcomesSeen> outcomes_;
  std::map<std::string, bool> model_lines_;
  std::map<std::string, bool> outages_;
  std::map<std::string, FailoversSeen> failovers_;
  std::map<std::string, WarnedSeeds> warnings_;  // by the kind of finding
  ErrorsSeen errors_;
  uint64_t seed_of_error_ = 0;
  TrialsSeen trials_;
  uint64_t planned_seeds_ = 0;
  uint64_t most_in_flight_ = 0;
  uint64_t waiting_seeds_ = 0;  // in which the scheduler waited long
  std::optional<Options> options_;
};

// Whether the scheduler held back faults for so long that a pass means little.
bool IsLongWait(Duration wait);

}  // namespace gyre
