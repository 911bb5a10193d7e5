#include "checkers/serial/serial.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"

namespace gyre {

bool SerialJudge::IsObservation(const TrialCall& call) const {
  return std::ranges::any_of(options_.observe, [&](const Json& op) { return *op.Find("f") == Json(call.f); });
}

// The key of a walk has its observations among its steps.
bool SerialJudge::HasComparedEffect() const {
  const auto replace = [&](const ResultToken& token) {
    const bool is_only_masked = masked_.contains(token.place.field) && !compared_.contains(token.place.field);
    return is_only_masked || known_.times.contains(token.place) ? Json("") : token.value;
  };
  for (const SerialTrial& walk : walks_) {
    const TrialTokens tokens(walk, &options_);
    for (const KeyRun& run : walk.runs) {
      std::map<std::string, Json> first;
      for (const TrialCall& call : run.steps) {
        if (!IsObservation(call)) continue;
        const Json outcome = tokens.Mapped(call, run, replace);
        if (first.try_emplace(call.f + call.arguments.Dump(), outcome).first->second != outcome) return true;
      }
    }
  }
  return false;
}

// Equal constants prove nothing, so an operation must change a compared value. Only a walk shows such changes.
std::optional<std::string> SerialJudge::WhyNothingWasCompared() const {
  const std::string masked = Concat("ids and times (", absl::StrJoin(masked_, ", "), ")");
  if (compared_.empty() && !masked_.empty()) return "the responses have only " + masked;
  if (walks_.empty() || HasComparedEffect()) return std::nullopt;
  return Concat("no operation changed the result of an observation", masked_.empty() ? "" : ", apart from " + masked);
}

bool SerialJudge::MayBeOfRestart(const SerialTrial& trial) const {
  TrialCheck check = Check(&trial);
  if (check.FirstSuspect() == nullptr) return false;
  std::set<std::string> unstable = unstable_;
  unstable.merge(check.UnstableFields(true));
  const auto is_doubtful = [&](const Mismatch& each) { return each.IsDoubtful(unstable); };
  KnownValues known = known_;
  known.of_restarts.merge(check.masks().SteadyPlaces());
  return !std::ranges::all_of(check.Mismatches(), is_doubtful) &&
         std::ranges::all_of(TrialCheck(&trial, &options_, &known).Mismatches(), is_doubtful);
}

void SerialJudge::Add(const SerialTrial& trial) {
  TrialCheck check = Check(&trial);
  if (trial.kind == kWalkTrial) walks_.push_back(trial);
  if (std::optional<Anomaly> interference = check.Interference()) {
    unstable_.merge(DifferentFieldsOf(*interference));
    if (!interference_.has_value()) interference_ = std::move(interference);
  } else {
    // The errors of a later trial may be the damage of a race, so they raise no doubt about that race.
    unstable_.merge(check.UnstableFields(false));
    findings_.push_back({check.Mismatches(), check.UnstableFields(true)});
    // That race also explains the overlaps of this trial.
    if (std::optional<Anomaly> race = check.BackgroundRace(kRunsOfBackgroundRace))
      findings_.back().mismatches = {{*std::move(race)}};
  }
  for (const KeyRun& run : trial.runs) {
    for (const TrialCall* call : AllCallsOf(run)) {
      const bool can_overlap = !IsObservation(*call) && std::ranges::count(options_.prefix_only, call->f) == 0;
      if (trial.kind == kWalkTrial && can_overlap) overlaps_.try_emplace(call->f, 0);
      if (IsCured(*call))
        cured_.try_emplace(call->f, call->refusal.is_string() ? call->refusal.AsString() : call->refusal.Dump());
    }
    if (!run.steps.empty() && run.steps.size() <= trial.prefix && run.steps.back().outcome != OpType::kOk)
      spoiled_.insert(run.steps.back().f);
    if (run.mode == RunMode::kInterrupted && check.HasChecked(run)) ++interruption_count_;
    if (run.mode != RunMode::kConcurrent || !check.HasChecked(run)) continue;
    ++overlap_count_;
    for (const std::string& f : std::set{run.steps.back().f, run.steps.end()[-2].f}) ++overlaps_[f];
  }
  masked_.insert(check.masks().masked().begin(), check.masks().masked().end());
  compared_.insert(check.masks().compared().begin(), check.masks().compared().end());
  ignored_.insert(check.masks().ignored().begin(), check.masks().ignored().end());
  check.masks().AddTo(&known_);
  known_.cured = check.cured();
}

bool SerialJudge::IsAnomaly(const Mismatch& mismatch, const Findings& findings) const {
  std::set<std::string> unstable = unstable_;
  unstable.insert(findings.unstable.begin(), findings.unstable.end());
  // Runs that are observed at the same moment agree in a field that all keys share, so they confirm nothing.
  const bool is_shared = interference_.has_value() && mismatch.IsDoubtful(DifferentFieldsOf(*interference_));
  return (mismatch.is_confirmed && !is_shared) || !mismatch.IsDoubtful(unstable);
}

std::vector<Anomaly> SerialJudge::Anomalies() const {
  std::vector<Anomaly> anomalies;
  for (const Findings& each : findings_) {
    const auto first = std::ranges::find_if(each.mismatches, [&](const Mismatch& one) { return IsAnomaly(one, each); });
    if (first != each.mismatches.end()) anomalies.push_back(first->anomaly);
  }
  return anomalies;
}

Verdict SerialJudge::Result() const {
  Verdict verdict;
  verdict.anomalies = Anomalies();
  verdict.doubt = verdict.anomalies.empty() ? interference_ : std::nullopt;
  for (const Findings& each : findings_) {
    if (verdict.anomalies.empty() && !verdict.doubt.has_value() && !each.mismatches.empty())
      verdict.doubt = {"unconfirmed-difference", each.mismatches[0].anomaly.witness};
  }
  verdict.valid = !verdict.anomalies.empty() ? Validity::kInvalid
                  : verdict.doubt            ? Validity::kUnknown
                                             : Validity::kValid;
  const std::optional<std::string> reason = WhyNothingWasCompared();
  verdict.answers = reason.has_value() ? 0 : overlap_count_ + interruption_count_;
  verdict.missing = reason.value_or("no trial had serial runs that succeeded");
  std::set<std::string> unexplained = unstable_;
  for (const TokenPlace& time : known_.times) unexplained.erase(time.field);
  Json::Array cured;
  for (const auto& [f, refusal] : cured_) cured.emplace_back(Concat(f, ": ", refusal));
  verdict.details = Json::ObjectOf({{"valid?", ToJson(verdict.valid)},
                                    {"overlap-count", overlap_count_},
                                    {"interruption-count", interruption_count_},
                                    {"overlaps", Json::Object(overlaps_.begin(), overlaps_.end())},
                                    {"masked", Json::Array(masked_.begin(), masked_.end())},
                                    {"ignored", Json::Array(ignored_.begin(), ignored_.end())},
                                    {"unstable", Json::Array(unexplained.begin(), unexplained.end())},
                                    {"retried", std::move(cured)}});
  Settle(&verdict);
  return verdict;
}

Verdict CheckSerial(const History& history, const SerialOptions& options) {
  TrialLog log(options.observe.size());
  for (uint32_t i = 0; i < history.size(); ++i) log.Add(history[i], i);
  SerialJudge judge(&options);
  for (const SerialTrial& trial : log.trials()) {
    if (trial.has_ended) judge.Add(trial);
  }
  return judge.Result();
}

}  // namespace gyre
