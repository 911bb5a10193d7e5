#include "tools/explain/sweep_coverage.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/run/fault_schedule.h"

namespace gyre {
namespace {

// "kill" of "kill one".
std::string FamilyOf(const std::string& fault) { return fault.substr(0, fault.find(' ')); }

}  // namespace

std::vector<std::string> PossibleFaults(const RunConfig& config) {
  const std::vector<std::string> drawn = ScheduledFaultNames(config);
  const std::vector<std::string> by_hand = FaultNames(config.faults_by_hand);
  std::set<std::string> faults(drawn.begin(), drawn.end());
  faults.insert(by_hand.begin(), by_hand.end());
  if (config.network.loss.num > 0) faults.insert("loss");
  if (config.network.duplicate.num > 0) faults.insert("duplicate");
  if (config.network.reorder.num > 0) faults.insert("reorder");
  return {faults.begin(), faults.end()};
}

void SweepCoverage::Expect(const RunConfig& config) {
  Expect(PossibleFaults(config));
  has_trials_ = config.has_trials;
  exercise_.Expect(config);
}

Json SweepCoverage::ToJson() const {
  Json json = exercise_.ToJson();
  Json::Array unmet;
  for (const auto& [name, known] : assertions_) {
    if (MustBeMet(known.assertion) && known.met.seeds == 0) unmet.emplace_back(NameOf(known.assertion));
  }
  json.Set("unmet_assertions", std::move(unmet));
  json.Set("obligations", gyre::ToJson(ObligationsOfSweep()));
  json.Set("figures", figures_.ToJson());
  labels_.AddTo(&json);
  return json;
}

void SweepCoverage::Count(uint64_t seed, Seen* seen) {
  if (seen->seeds++ == 0 || seed < seen->least_seed) seen->least_seed = seed;
}

void SweepCoverage::Add(uint64_t seed, const Coverage& coverage, const Settings& drawn) {
  ++seeds_;
  last_.insert(seed);
  if (last_.size() > kLastSeeds) last_.erase(last_.begin());
  for (const auto& pair : coverage.pairs) Count(seed, &pairs_[pair]);
  for (const std::string& fault : coverage.faults) Count(seed, &faults_[fault]);
  for (const AssertionSeen& seen : coverage.assertions) {
    SeenAssertion& known = assertions_[{seen.kind, seen.message}];
    known.assertion = seen;
    if (seen.met) Count(seed, &known.met);
  }
  for (const auto& [list, sums] : {std::pair(&coverage.commands, &commands_), {&coverage.operations, &operations_}}) {
    for (const CommandSeen& seen : *list) {
      Seen& succeeded = (*sums)[seen.name];
      if (seen.succeeded) Count(seed, &succeeded);
    }
  }
  exercise_.Add(seed, coverage);
  labels_.Add(coverage, drawn);
}

size_t SweepCoverage::NewPairs() const {
  return static_cast<size_t>(std::count_if(pairs_.begin(), pairs_.end(), [&](const auto& pair) {
    return pair.second.least_seed >= *last_.begin();
  }));
}

// "kill, loss, partition". `gyre sweep coverage` lists the variants of each.
std::string SweepCoverage::FaultText() const {
  std::set<std::string> families;
  for (const auto& [fault, seen] : faults_) families.insert(FamilyOf(fault));
  return absl::StrJoin(families, ", ");
}

std::string SweepCoverage::Text() const {
  if (pairs_.empty() && faults_.empty()) return "";
  std::string text;
  if (seeds_ > kLastSeeds) {
    text = Concat(Counted(pairs_.size(), "order"), " of messages (", NewPairs(),
                  " new in the last ", kLastSeeds, " seeds)");
  }
  const char* const comma = text.empty() ? "" : ", ";
  if (!faults_.empty()) return Concat(text, comma, "faults: ", FaultText());
  if (possible_.has_value() && !possible_->empty()) return Concat(text, comma, "no fault took effect");
  return text;
}

std::string SweepCoverage::Unseen() const {
  std::set<std::string> unseen;
  for (const std::string& fault : possible_.value_or(std::vector<std::string>())) unseen.insert(FamilyOf(fault));
  for (const auto& [fault, seen] : faults_) unseen.erase(FamilyOf(fault));
  return absl::StrJoin(unseen, ", ");
}

Obligations SweepCoverage::ObligationsOfSweep() const {
  Obligations list;
  const auto add = [&](const char* name, const std::string& subject, const Seen& seen, const std::string& what) {
    list.push_back({name, seen.seeds > 0 ? Obligation::State::kMet : Obligation::State::kUnchecked,
                    Concat(seen.seeds > 0 ? Counted(seen.seeds, "seed") : "No seed", " ", what, "."), subject});
  };
  for (const auto& [key, known] : assertions_) {
    const AssertionSeen& seen = known.assertion;
    if (!MustBeMet(seen)) continue;
    add(IsLabel(seen) ? "label" : "assertion", seen.message, known.met,
        Concat(IsLabel(seen) ? "had the " : "satisfied the assertion ", NameOf(seen)));
  }
  // A trial compares refusals too, and may never reach the state that an operation needs.
  std::map<std::string, Seen> operations = has_trials_ ? std::map<std::string, Seen>() : operations_;
  operations.insert(commands_.begin(), commands_.end());
  for (const std::string& f : exercise_.UntestedOperations()) operations.try_emplace(f);
  for (const auto& [f, succeeded] : operations) add("success", f, succeeded, Concat("had a successful ", f));
  return list;
}

std::string SweepCoverage::Table() const {
  std::vector<std::pair<Seen, std::string>> rows;
  for (const auto& [pair, seen] : pairs_) {
    rows.emplace_back(seen, Concat(EscapeForTerminal(pair.first), ", then ", EscapeForTerminal(pair.second)));
  }
  for (const auto& [fault, seen] : faults_) rows.emplace_back(seen, Concat("fault: ", EscapeForTerminal(fault)));
  for (const auto& [name, known] : assertions_) {
    rows.emplace_back(
        known.met, Concat(IsLabel(known.assertion) ? "" : "assertion: ", EscapeForTerminal(NameOf(known.assertion))));
  }
  for (const auto& [name, succeeded] : commands_) {
    rows.emplace_back(succeeded, Concat("command: ", EscapeForTerminal(name)));
  }
  for (const auto& [f, succeeded] : operations_) {
    rows.emplace_back(succeeded, Concat("operation: ", EscapeForTerminal(f)));
  }
  std::stable_sort(rows.begin(), rows.end(),
                   [](const auto& a, const auto& b) { return a.first.seeds < b.first.seeds; });
  std::string text = "   seeds   for example\n";
  for (const auto& [seen, what] : rows) {
    const std::string instance = seen.seeds == 0 ? "none" : Concat(seen.least_seed);
    absl::StrAppendFormat(&text, "%8d  %12s  %s\n", seen.seeds, instance, what);
  }
  return text;
}

}  // namespace gyre
