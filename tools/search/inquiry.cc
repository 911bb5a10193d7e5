#include "tools/search/inquiry.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/faults/nemesis.h"
#include "tools/cause/blame.h"
#include "tools/search/changes.h"

namespace gyre {
namespace {

constexpr int64_t kRounds = 8;  // each with another seed, a mild run, two nearest ones and one at the turning point
constexpr uint64_t kLeastToCompare = 24;  // runs for which there is time
constexpr size_t kMostExperiments = 32;
constexpr size_t kControls = 8;
constexpr size_t kManyEvents = 30'000;  // runs with more get half the runs for comparison
constexpr size_t kMostRefuted = 4;  // experiments that pass and prove nothing
constexpr size_t kCalmRuns = 4;
constexpr Duration kLeastOfOtherSeed = Seconds(3);  // another seed rarely fails as early as this one
constexpr Duration kMildLatency = Milliseconds(2);

// All groups in turn, so that each has some runs if time is short. Half of the nearest runs branch off evenly, and half
// ever closer to the failure.
std::vector<Peer> FirstPeers(Instant from, Instant to, int64_t rounds) {
  std::vector<Peer> peers;
  Duration before = (to - from) / rounds;
  for (int64_t round = 0; round < rounds; ++round) {
    before = before * 2 / 5;
    peers.push_back({Peer::Group::kNearest, from + (to - from) * (round * 3 % rounds) / rounds, false, {}});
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

// A run in which nobody gets an answer passes, too.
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
  cause.anomaly = trial_.summary.anomaly;
  cause.subject = trial_.first.subject;
  const std::optional<Trace> trace = TraceOf(config_);
  if (!trace.has_value()) return cause;
  const Symptom symptom = SymptomIn(*trace);
  if (symptom.wrong == kNoEvent) return cause;
  const RunFacts facts(*trace, symptom);
  trials_->BeginPhase(0.4);
  // Little is left to chance while the system recovers.
  const Instant calm = trace->main_start + config_.time_limit + Seconds(1);
  const int64_t rounds = trace->size() > kManyEvents ? kRounds / 2 : kRounds;
  // A handful of runs shows no contrast, and the experiments need the time more.
  if (trials_->runs_left() >= kLeastToCompare) {
    Compare(facts, FirstPeers(std::min(trace->main_start, symptom.shown), std::min(symptom.shown, calm), rounds));
  }
  if (const std::optional<TurningPoint> turn = TurningPointOf(peers_)) Compare(facts, PeersWithin(*turn, rounds));
  cause.turning_point = TurningPointOf(peers_);
  trials_->BeginPhase(0.8);
  cause.blame = Experiment(facts);
  if (!cause.blame.has_value()) cause.calm = RunCalmly();
  return cause;
}

bool Inquiry::FailsAlike(const RunSummary& run) const {
  return run.valid == Validity::kInvalid && run.anomaly == trial_.summary.anomaly && run.site == trial_.summary.site;
}

// Whether the run passes, or at least lacks this failure. Keys are few, so a run that is merely stirred up often fails
// at other ones instead: that does not count.
bool Inquiry::IsMended(const Trial& run) const {
  if (Passes(run.summary)) return true;
  const Json& object = trial_.first.object;
  const auto has = [](const Json::Array& all, const Json& one) { return std::count(all.begin(), all.end(), one) > 0; };
  if (object.is_null() || trial_.objects.size() < 2 || run.summary.valid != Validity::kInvalid) return false;
  if (run.objects.empty() || has(run.objects, object)) return false;
  // A full list of anomalies proves the absence only of what it would have named before its last.
  if (object.Find("element") != nullptr) {
    return run.objects.size() < kMaxAnomaliesOfAKind || Json::Compare(object, run.objects.back()) < 0;
  }
  const auto is_old = [&](const Json& each) { return has(trial_.objects, each); };
  if (!std::all_of(run.objects.begin(), run.objects.end(), is_old)) return false;
  return object.Find("key") == nullptr || run.objects.size() + 1 == trial_.objects.size();
}

Share Inquiry::RunCalmly() const {
  const std::vector<RunSummary> runs = trials_->All(kCalmRuns, [&](size_t i) {
    RunConfig config = ConfigOf({Peer::Group::kMild, Instant(), false, {}}, i);
    config.faults.clear();
    config.network.latency = config_.network.latency + config_.network.jitter / 2;
    config.network.jitter = Duration();
    return config;
  });
  if (runs.size() < kCalmRuns) return {};
  const auto fails = [&](const RunSummary& run) { return FailsAlike(run); };
  return {static_cast<uint64_t>(std::count_if(runs.begin(), runs.end(), fails)), kCalmRuns};
}

std::optional<Trace> Inquiry::TraceOf(const RunConfig& config, RunSummary* summary) const {
  const std::vector<Trials::Examined> runs = trials_->Examine(
      1, [&](size_t) { return config; }, [](const Trace& trace) { return trace.is_whole ? ToJson(trace) : Json(); });
  if (runs.empty() || runs[0].report.is_null()) return std::nullopt;
  if (summary != nullptr) *summary = runs[0].trial.summary;
  return Linked(TraceFromJson(runs[0].report));
}

Symptom Inquiry::SymptomIn(const Trace& trace) const {
  Symptom symptom;
  symptom.shown = trial_.first.shown;
  const std::vector<int64_t>& positions = trial_.first.operations;
  for (const NamedDecision& named : trial_.decisions) {
    if (std::count(positions.begin(), positions.end(), named.position) == 0) continue;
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
  if (const Json* element = trial_.first.object.Find("element"); element != nullptr && !symptom.requests.empty()) {
    symptom.carriers = CarriersOf(trace, *element, symptom.requests.front());
  }
  return symptom;
}

RunConfig Inquiry::ConfigOf(const Peer& peer, uint64_t number) const {
  const uint64_t seed = config_.seed + 1 + number;
  if (peer.group == Peer::Group::kNearest) return Reseeded(config_, trial_, peer.branch, seed);
  RunConfig config = config_;
  config.seed = seed;
  config.time_limit = std::max(config.time_limit, std::min(whole_, kLeastOfOtherSeed));
  config.overrides.clear();  // they are about the messages and operations of another seed
  if (peer.group == Peer::Group::kMild) MakeMild(number, &config);
  return config;
}

void Inquiry::Compare(const RunFacts& facts, std::vector<Peer> wanted) {
  const auto tally = [&](Trace recorded) {
    const Trace trace = Linked(std::move(recorded));
    const Duration longest = std::max(config_.time_limit, kLeastOfOtherSeed);
    const Symptom none{{}, kNoEvent, std::max(facts.symptom().shown, trace.main_start + longest)};
    Json::Array counts;
    for (const Tally& each : TalliesFor(facts, RunFacts(trace, none))) {
      counts.insert(counts.end(), {each.tests, each.level, each.hits});
    }
    return Json(std::move(counts));
  };
  const auto make = [&, first = compared_](size_t i) { return ConfigOf(wanted[i], first + i); };
  for (const Trials::Examined& run : trials_->Examine(wanted.size(), make, tally)) {
    ++compared_;
    Peer& peer = wanted[run.number];
    peer.fails = FailsAlike(run.trial.summary);
    if (!peer.fails && !Passes(run.trial.summary)) continue;
    const Json::Array& counts = run.report.AsArray();
    for (size_t i = 0; i < counts.size(); i += 3) {
      peer.tallies.push_back({counts[i].AsUint(), counts[i + 1].AsUint(), counts[i + 2].AsUint()});
    }
    peers_.push_back(std::move(peer));
  }
}

std::optional<Blame> Inquiry::Experiment(const RunFacts& facts) {
  const std::vector<Suspect> suspects = Suspects(facts, peers_);
  std::vector<std::pair<const Suspect*, Remedy>> experiments;
  std::set<std::string> planned;
  for (const Suspect& suspect : suspects) {
    if (experiments.size() >= kMostExperiments) break;
    Remedies remedies(config_, facts.trace());
    suspect.pattern->remedy(suspect.fact, &remedies);
    for (const Remedy& remedy : remedies.all()) {
      if (planned.insert(remedy.Identity()).second) experiments.emplace_back(&suspect, remedy);
    }
  }
  size_t next = 0;
  for (size_t refuted = 0; refuted < kMostRefuted; ++refuted) {
    const std::optional<size_t> found = trials_->FirstTrial(
        experiments.size() - next, [&](size_t i) { return experiments[next + i].second.AppliedTo(config_); },
        [&](const Trial& run) { return IsMended(run); });
    if (!found.has_value()) break;
    const auto& [suspect, remedy] = experiments[next + *found];
    if (std::optional<Blame> blame = Confirm(facts, *suspect, remedy)) return blame;
    next += *found + 1;
  }
  return std::nullopt;
}

std::optional<Blame> Inquiry::Confirm(const RunFacts& facts, const Suspect& suspect, const Remedy& remedy) {
  RunConfig mended = remedy.AppliedTo(config_);
  RunSummary summary;
  trials_->BeginPhase(1);
  const std::optional<Trace> passing = TraceOf(mended, &summary);
  if (!passing.has_value()) return std::nullopt;
  const bool lifts_fault = facts.trace()[remedy.about].kind == TraceEvent::Kind::kFault;
  if (!suspect.stands_out && !lifts_fault && !AnswersAsWell(*passing, facts)) return std::nullopt;
  Blame blame = BlameOf(suspect, remedy, facts, *passing);
  blame.others_remain = !Passes(summary);
  const std::vector<Remedy> controls = ControlsFor(suspect, remedy, facts, config_, kControls);
  const auto control = [&](size_t i) { return controls[i].AppliedTo(config_); };
  for (const Trials::Examined& run : trials_->Examine(controls.size(), control, nullptr)) {
    blame.control.count += IsMended(run.trial) ? 1 : 0;
    ++blame.control.of;
  }
  // Where the runs for comparison say nothing, the experiment has to stand alone.
  const uint64_t tolerated = suspect.tells_apart ? blame.control.of / 4 : 0;
  const bool is_proven = blame.control.count <= tolerated && (blame.control.of > 0 || controls.empty());
  // In a fragile run only a trait that no passing run has is still worth naming.
  if (!is_proven && !(suspect.stands_out && suspect.passing.count == 0)) return std::nullopt;
  passing_ = std::move(mended);
  return blame;
}

}  // namespace gyre
