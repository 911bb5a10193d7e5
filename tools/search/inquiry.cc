#include "tools/search/inquiry.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/faults/nemesis.h"
#include "tools/search/cause/blame.h"
#include "tools/search/changes.h"
#include "tools/trace/recorder.h"

namespace gyre {
namespace {

// A round has another seed, a mild run, two nearest ones and one at the turning point.
constexpr int64_t kRunsARound = 5;
constexpr int64_t kFewestRounds = 2;
constexpr int64_t kMaxRounds = 8;
constexpr uint64_t kMinToCompare = 24;  // runs that fit in the time budget
constexpr size_t kMaxExperiments = 32;
constexpr size_t kControls = 8;
// The work of an inquiry for each minute of its time budget, and what a run and each start of a node add to it, in
// events of a trace. With nodes in C++ an event takes 20 to 30 us.
constexpr int64_t kWorkAMinute = 440'000;
constexpr int64_t kWorkOfRun = 1'500;
constexpr int64_t kWorkOfStart = 600;
constexpr int64_t kFewestRuns = 22;
constexpr int64_t kMaxMinutes = 60;
constexpr size_t kMaxRefuted = 4;  // experiments that pass and prove nothing
constexpr size_t kMaxFlukes = 2;   // suspects whose remedy works by accident
constexpr size_t kCalmRuns = 4;
constexpr Duration kMinOfOtherSeed = Seconds(3);  // another seed rarely fails as early as this one
constexpr Duration kMildLatency = Milliseconds(2);

// Interleaves the groups, so that each gets some runs if time is short. Half of the nearest runs branch off at even
// intervals, and half progressively closer to the failure.
std::vector<Peer> FirstPeers(Instant from, Instant to, int64_t rounds) {
  std::vector<Peer> peers;
  Duration before = (to - from) / rounds;
  // Coprime with `rounds`, so that every branch point is used.
  const int64_t stride = rounds % 3 != 0 ? 3 : rounds - 1;
  for (int64_t round = 0; round < rounds; ++round) {
    before = before * 2 / 5;
    peers.push_back({Peer::Group::kNearest, from + (to - from) * (round * stride % rounds) / rounds, false, {}});
    peers.push_back({Peer::Group::kOtherSeed, Instant(), false, {}});
    peers.push_back({Peer::Group::kNearest, to - before, false, {}});
    peers.push_back({Peer::Group::kMild, Instant(), false, {}});
  }
  return peers;
}

std::vector<Peer> PeersWithin(const TurningPoint& turn, int64_t count) {
  std::vector<Peer> peers;
  for (int64_t i = 1; i <= count; ++i) {
    peers.push_back({Peer::Group::kNearest, turn.from + (turn.to - turn.from) * i / (count + 1), false, {}});
  }
  return peers;
}

// Keeps one of the faults, or none, so that nodes show how they usually recover.
void MakeMild(uint64_t number, RunConfig* config) {
  NetworkConfig& network = config->network;
  network.loss = network.duplicate = network.reorder = Ratio();
  network.latency = std::min(network.latency, kMildLatency);
  network.distribution = LatencyDistribution::kConstant;
  config->thread_schedule = "fifo";
  const auto begins = [&](const Fault& fault) {
    const NemesisAct* act = FindNemesisAct(fault.f);
    return act != nullptr && act == &NemesisOf(*act).begin && fault.at < config->time_limit;
  };
  const auto count = static_cast<uint64_t>(std::count_if(config->faults.begin(), config->faults.end(), begins));
  const uint64_t kept = Draw(config->seed, "mild", number).Below(count + 1);
  uint64_t seen = 0;
  std::erase_if(config->faults, [&](const Fault& fault) { return begins(fault) && seen++ != kept; });
}

// The number of such runs that an inquiry may do, in addition to the controls of its last experiment.
int64_t RunsAllowed(const Trace& trace, int64_t minutes) {
  const auto is_start = [](const TraceEvent& event) { return event.kind == TraceEvent::Kind::kStart; };
  const int64_t starts = std::count_if(trace.events.begin(), trace.events.end(), is_start);
  const int64_t work = kWorkAMinute * std::clamp<int64_t>(minutes, 1, kMaxMinutes);
  return std::max(work / (kWorkOfRun + starts * kWorkOfStart + trace.size()), kFewestRuns);
}

// A run in which no client gets a response also passes.
bool AnswersAsWell(const Trace& passing, const RunFacts& failing) {
  const std::vector<EventId>& requests = failing.symptom().requests;
  return std::all_of(requests.begin(), requests.end(), [&](EventId request) {
    const TraceEvent& asked = failing.trace()[request];
    const EventId same = passing.RequestOf(asked.operation);
    return asked.answer == kNoEvent || (same != kNoEvent && passing[same].answer != kNoEvent);
  });
}

}  // namespace

Cause Inquiry::Find() {
  Cause cause;
  cause.anomaly = trial_.summary.failure.anomaly;
  cause.subject = trial_.first.subject;
  const std::optional<Trace> trace = TraceOf(config_);
  if (!trace.has_value()) return cause;
  const Symptom symptom = SymptomIn(*trace);
  if (symptom.wrong == kNoEvent) return cause;
  RunFacts facts(*trace, symptom);
  trials_->BeginPhase(0.4);
  // Little is random while the system recovers.
  const Instant calm = trace->main_start + config_.time_limit + Seconds(1);
  runs_left_ = RunsAllowed(*trace, trials_->minutes());
  const int64_t rounds = std::clamp(runs_left_ / 2 / kRunsARound, kFewestRounds, kMaxRounds);
  // A handful of runs shows no contrast, and the experiments need the time more.
  if (trials_->runs_left() >= kMinToCompare) {
    Compare(facts, FirstPeers(std::min(trace->main_start, symptom.shown), std::min(symptom.shown, calm), rounds));
  }
  if (const std::optional<TurningPoint> turn = TurningPointOf(peers_)) Compare(facts, PeersWithin(*turn, rounds));
  cause.turning_point = TurningPointOf(peers_);
  if (cause.turning_point.has_value()) FindRacesWithin(cause.turning_point->from, cause.turning_point->to, &facts);
  trials_->BeginPhase(0.8);
  const bool has_time = trials_->runs_left() >= kMinToCompare;
  if (has_time) cause.calm = RunCalmly();
  runs_left_ -= static_cast<int64_t>(kCalmRuns);
  cause.blame = Experiment(facts, cause.calm);
  if (!has_time && !cause.blame.has_value()) cause.calm = RunCalmly();
  return cause;
}

// Whether the run passes, or at least lacks this failure. There are few keys, so a run that is only perturbed often
// fails on a different key. That does not count as passing.
bool Inquiry::IsMended(const Trial& run) const {
  if (failure_.IsAbsentFrom(run.summary)) return true;
  const Json& object = trial_.first.object;
  const auto has = [](const Json::Array& all, const Json& one) { return std::count(all.begin(), all.end(), one) > 0; };
  if (object.is_null() || trial_.objects.size() < 2 || run.summary.valid != Validity::kInvalid) return false;
  if (run.objects.empty() || has(run.objects, object)) return false;
  // A truncated list of anomalies only rules out anomalies that would sort before its last entry.
  if (object.Find("element") != nullptr) {
    return run.objects.size() < kMaxAnomaliesOfAKind || Json::Compare(object, run.objects.back()) < 0;
  }
  const auto is_old = [&](const Json& each) { return has(trial_.objects, each); };
  if (!std::all_of(run.objects.begin(), run.objects.end(), is_old)) return false;
  return object.Find("key") == nullptr || run.objects.size() + 1 == trial_.objects.size();
}

Share Inquiry::RunCalmly() const {
  const std::vector<Trials::Numbered> runs = trials_->All(kCalmRuns, [&](size_t i) {
    RunConfig config = ConfigOf({Peer::Group::kMild, Instant(), false, {}}, i);
    config.faults.clear();
    config.network.latency = config_.network.latency + config_.network.jitter / 2;
    config.network.jitter = Duration();
    return config;
  });
  if (runs.size() < kCalmRuns) return {};
  const auto fails = [&](const Trials::Numbered& run) { return failure_.IsIn(run.trial.summary); };
  return {static_cast<uint64_t>(std::count_if(runs.begin(), runs.end(), fails)), kCalmRuns};
}

std::optional<Trace> Inquiry::TraceOf(const RunConfig& config, RunSummary* summary) const {
  const std::vector<Trials::Numbered> runs = trials_->All(
      1, [&](size_t) { return config; },
      [](const Trace& trace) { return trace.events_left_out == 0 ? ToJson(trace) : Json(); });
  if (runs.empty() || runs[0].trial.report.is_null()) return std::nullopt;
  if (summary != nullptr) *summary = runs[0].trial.summary;
  return Linked(TraceFromJson(runs[0].trial.report));
}

Symptom Inquiry::SymptomIn(const Trace& trace) const {
  Symptom symptom;
  symptom.shown = trial_.first.shown;
  const std::vector<int64_t>& positions = trial_.first.operations;
  for (const TakenDecision& named : trial_.decisions) {
    if (std::count(positions.begin(), positions.end(), PositionOf(named)) == 0) continue;
    const EventId request = trace.RequestOf(named.decision.key);
    if (request != kNoEvent) symptom.requests.push_back(request);
  }
  for (EventId id = 0; id < trace.size(); ++id) {
    const TraceEvent& event = trace[id];
    const bool is_answer = event.is_sent() && trace.IsClient(event.peer) && symptom.Involves(event);
    const bool is_finding = event.kind == TraceEvent::Kind::kFinding && event.time == symptom.shown;
    if (positions.empty() ? is_finding : is_answer && event.time <= symptom.shown) symptom.wrong = id;
  }
  if (positions.empty() && symptom.wrong != kNoEvent && trace[symptom.wrong].root != kNoEvent) {
    symptom.requests.push_back(trace[symptom.wrong].root);
  }
  symptom.batches = BatchesOf(trace, symptom.requests);
  if (const Json* element = trial_.first.object.Find("element"); element != nullptr && !symptom.requests.empty()) {
    symptom.carriers = CarriersOf(trace, *element, symptom.requests.front());
  }
  return symptom;
}

RunConfig Inquiry::ConfigOf(const Peer& peer, uint64_t number) const {
  const uint64_t seed = config_.seed + 1 + number;
  if (peer.group == Peer::Group::kNearest) return Reseeded(config_, trial_, peer.branch, seed);
  RunConfig config = WithSeed(config_, seed);
  config.time_limit = std::max(config.time_limit, std::min(whole_, kMinOfOtherSeed));
  // The other overrides are about the messages and operations of another seed.
  config.overrides = DelaysOfStart(trial_);
  if (!config.overrides.empty() || config.seeds_per_start > 1) config.start_seed = StartSeedOf(config_);
  if (peer.group == Peer::Group::kMild) MakeMild(number, &config);
  return config;
}

void Inquiry::Compare(const RunFacts& facts, std::vector<Peer> wanted) {
  const auto tally = [&](Trace recorded) {
    const Trace trace = Linked(std::move(recorded));
    const Duration longest = std::max(config_.time_limit, kMinOfOtherSeed);
    const Symptom none{{}, kNoEvent, std::max(facts.symptom().shown, trace.main_start + longest)};
    Json::Array counts;
    for (const Tally& each : TalliesFor(facts, RunFacts(trace, none))) {
      counts.insert(counts.end(), {each.tests, each.hits});
    }
    return Json(std::move(counts));
  };
  runs_left_ -= static_cast<int64_t>(wanted.size());
  const auto make = [&, first = compared_](size_t i) { return ConfigOf(wanted[i], first + i); };
  for (const Trials::Numbered& run : trials_->All(wanted.size(), make, tally)) {
    ++compared_;
    Peer& peer = wanted[run.number];
    peer.fails = failure_.IsIn(run.trial.summary);
    if (!peer.fails && !failure_.IsAbsentFrom(run.trial.summary)) continue;
    const Json::Array& counts = run.trial.report.AsArray();
    for (size_t i = 0; i < counts.size(); i += 2) {
      peer.tallies.push_back({counts[i].AsUint(), counts[i + 1].AsUint()});
    }
    peers_.push_back(std::move(peer));
  }
}

std::optional<size_t> Inquiry::FirstToMend(absl::Span<const Remedy> remedies) {
  const std::optional<size_t> found = trials_->First(
      remedies.size(), [&](size_t i) { return remedies[i].AppliedTo(config_); },
      [&](const Trial& run) { return IsMended(run); });
  runs_left_ -= static_cast<int64_t>(found.has_value() ? *found + 1 : remedies.size());
  return found;
}

std::optional<Blame> Inquiry::Experiment(const RunFacts& facts, const Share& calm) {
  std::set<std::string> planned;
  const std::vector<Suspect> suspects = Suspects(facts, peers_);
  std::vector<Remedy> experiments;
  std::vector<const Suspect*> of;  // of each experiment
  for (const Suspect& suspect : suspects) {
    if (experiments.size() >= kMaxExperiments) break;
    if (suspect.pattern->proof == Pattern::Proof::kCalm && calm.count == 0) continue;
    Remedies remedies(config_, facts.trace());
    suspect.pattern->remedy(suspect.fact, &remedies);
    for (const Remedy& remedy : remedies.all()) {
      // If a program also fails without faults, its bug is not in fault handling.
      if (calm.count > 0 && suspect.pattern->sort == Pattern::Sort::kMishap && remedy.UndoesBadLuck()) continue;
      if (!planned.insert(remedy.Identity()).second) continue;
      experiments.push_back(remedy);
      of.push_back(&suspect);
    }
  }
  size_t next = 0;
  size_t flukes = 0;
  for (size_t refuted = 0; refuted < kMaxRefuted && runs_left_ > 0;) {
    const std::optional<size_t> found =
        FirstToMend(absl::MakeConstSpan(experiments).subspan(next, static_cast<size_t>(runs_left_)));
    if (!found.has_value()) break;
    next += *found;
    const Suspect* const suspect = of[next];
    trials_->BeginPhase(1);
    // If this many changes make the run pass by accident, the next one may pass all checks by accident too.
    if ((flukes++ >= kMaxFlukes && suspect->is_plain()) || !StandsCrossCheck(facts, *suspect)) {
      while (next < of.size() && of[next] == suspect) ++next;
      continue;
    }
    if (std::optional<Blame> blame = Confirm(facts, *suspect, experiments[next])) return blame;
    ++next;
    ++refuted;
  }
  return std::nullopt;
}

bool Inquiry::StandsCrossCheck(const RunFacts& facts, const Suspect& suspect) {
  if (suspect.pattern->cross_check == nullptr) return true;
  CrossCheck check{facts, {config_, facts.trace()}, {config_, facts.trace()}};
  suspect.pattern->cross_check(suspect.fact, &check);
  // A trait that no passing run has needs no second proof.
  if (suspect.stands_out && suspect.passing.count == 0) return true;
  if (!check.alike.all().empty() && !FirstToMend(check.alike.all()).has_value()) return false;
  return !FirstToMend(check.shams.all()).has_value();
}

std::optional<Blame> Inquiry::Confirm(const RunFacts& facts, const Suspect& suspect, const Remedy& remedy) {
  RunConfig mended = remedy.AppliedTo(config_);
  RunSummary summary;
  --runs_left_;
  const std::optional<Trace> passing = TraceOf(mended, &summary);
  if (!passing.has_value()) return std::nullopt;
  const bool changes_answers = facts.trace()[remedy.about].kind == TraceEvent::Kind::kFault || remedy.how == "left-out";
  if (!suspect.stands_out && !changes_answers && !AnswersAsWell(*passing, facts)) return std::nullopt;
  Blame blame = BlameOf(suspect, remedy, facts, *passing);
  blame.others_remain = !failure_.IsAbsentFrom(summary);
  const std::vector<Remedy> controls = ControlsFor(suspect, remedy, facts, config_, kControls);
  const auto control = [&](size_t i) { return controls[i].AppliedTo(config_); };
  runs_left_ -= static_cast<int64_t>(controls.size());
  for (const Trials::Numbered& run : trials_->All(controls.size(), control)) {
    blame.control.count += IsMended(run.trial) ? 1 : 0;
    ++blame.control.of;
  }
  if (blame.control.of == 0 && !controls.empty()) return std::nullopt;
  if (blame.control.count > ToleratedControls(suspect, blame.control.of)) return std::nullopt;
  passing_ = std::move(mended);
  return blame;
}

}  // namespace gyre
