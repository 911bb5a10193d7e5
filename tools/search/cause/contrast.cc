// The score of a fact is a sum:
//
// - the weight of its pattern;
// - the contrast of its trait: log2 of how much more often failing runs show it than passing runs. A run counts only
//   if it branched off before the trait first appeared, because later branches inherit the trait. A buggy program often
//   misbehaves in passing runs too, so the mild runs are a separate baseline for what is normal;
// - its ties to the failure: it followed from one of the operations that show it, happened at the node that gave the
//   wrong answer, or happened at the turning point;
// - a penalty for each fact of the same trait that ranks higher.
//
// This is statistical debugging (Liblit and others, "Scalable statistical bug isolation", 2005), with the difference
// that a score only decides the order of experiments.
#include "tools/search/cause/contrast.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>

namespace gyre {
namespace {

constexpr double kMinScore = 3.5;
constexpr double kTellingWeight = 4;
constexpr double kMinContrast = 1.8;   // for a trait to stand out
constexpr uint64_t kMinFailing = 5;    // runs: any single run has traits that no other has
constexpr uint64_t kMinTested = 4;     // passing runs
constexpr size_t kTriedOfConduct = 2;  // facts per trait
constexpr size_t kTriedOfPlain = 4;    // facts per pattern

constexpr double kOfOperation = 3;
constexpr double kOfSecondOperation = 2;
constexpr double kIsWrongAnswer = 2;
constexpr double kOfSameKey = 0.5;
constexpr double kOfOtherKey = -1;
constexpr double kAtWrongNode = 1;
constexpr double kAtTurningPoint = 3;

void Count(bool hit, Share* share) {
  share->count += hit ? 1 : 0;
  ++share->of;
}

double ChanceOf(const Share& share) {
  return (static_cast<double>(share.count) + 0.5) / (static_cast<double>(share.of) + 1);
}

// The time at which a fact was decided. A message's fate is decided when it is sent.
Instant OriginOf(const Trace& trace, const Fact& fact) {
  const TraceEvent& event = trace[fact.event];
  const EventId delivery = event.trigger != kNoEvent ? event.trigger : fact.event;
  return trace[delivery].send != kNoEvent ? trace[trace[delivery].send].time : event.time;
}

struct Standing {
  Share passing;
  Share failing{1, 1};
  double contrast = 0;
  bool stands_out = false;

  bool tells_apart() const { return contrast >= 1; }
};

Standing StandingOf(const Trait& trait, size_t place, Instant first, const std::vector<Peer>& peers) {
  const Pattern::Sort sort = trait.pattern->sort;
  Standing standing;
  Share failing{1, 1};
  Share passing;
  Share mild;
  uint64_t failing_strangers = 0;  // other seeds with the trait
  uint64_t passing_siblings = 0;   // nearest runs without it
  for (const Peer& peer : peers) {
    const Tally& tally = peer.tallies[place];
    Count(tally.hits > 0, peer.fails ? &standing.failing : &standing.passing);
    if (peer.branch > first) continue;
    const bool is_nearest = peer.group == Peer::Group::kNearest;
    failing_strangers += !is_nearest && peer.fails && tally.hits > 0 ? 1 : 0;
    passing_siblings += is_nearest && !peer.fails && tally.hits == 0 ? 1 : 0;
    if (peer.fails) Count(tally.hits > 0, &failing);
    if (peer.fails || (tally.tests == 0 && sort != Pattern::Sort::kMishap)) continue;
    // Mild runs have few injected faults by design.
    if (peer.group == Peer::Group::kMild && sort == Pattern::Sort::kMishap) continue;
    Count(tally.hits > 0, &passing);
    if (peer.group == Peer::Group::kMild) Count(tally.hits > 0, &mild);
  }
  // Without either of the two, the trait may be specific to this seed. Highly informative node behavior still counts.
  const bool is_telling = sort != Pattern::Sort::kMishap && trait.pattern->weight >= kTellingWeight;
  if (passing.of < kMinTested || (failing_strangers + passing_siblings < 2 && !is_telling)) return standing;
  const double normal = mild.of < kMinTested ? ChanceOf(passing) : std::min(ChanceOf(passing), ChanceOf(mild));
  // A cause is present in every failing run, so its absence from one counts double.
  standing.contrast = std::log2(ChanceOf(failing) * ChanceOf(failing) / std::sqrt(ChanceOf(passing) * normal));
  const bool is_rare = 4 * passing.count <= passing.of;
  const bool is_rule = sort == Pattern::Sort::kRepeat ? 10 * passing.count + kMinTested < passing.of
                                                      : sort == Pattern::Sort::kMishap || is_telling || is_rare;
  standing.stands_out = is_rule && standing.contrast >= kMinContrast && standing.failing.count >= kMinFailing &&
                        5 * standing.failing.count >= 4 * standing.failing.of;
  return standing;
}

// The key of the operation that an event followed from, or nullptr.
const NamedValue* KeyOf(const Trace& trace, EventId id) {
  return id == kNoEvent || trace[id].root == kNoEvent ? nullptr : trace[trace[id].root].said.Find("key");
}

bool IsAt(const std::optional<TurningPoint>& turn, const Trace& trace, const Fact& fact) {
  return turn.has_value() && trace[fact.event].time >= turn->from && OriginOf(trace, fact) <= turn->to;
}

bool Involves(const RunFacts& failing, EventId id) {
  return id != kNoEvent && failing.symptom().Involves(failing.trace()[id]);
}

bool Concerns(const RunFacts& failing, EventId id) {
  if (id == kNoEvent) return false;
  const TraceEvent& event = failing.trace()[id];
  const std::vector<uint64_t>& batches = failing.symptom().batches;
  return Involves(failing, id) ||
         (event.send != kNoEvent && std::binary_search(batches.begin(), batches.end(), event.message));
}

bool IsClose(const Fact& fact, const RunFacts& failing, const std::optional<TurningPoint>& turn) {
  const auto is_close = [&](EventId id) {
    return Concerns(failing, id) || (id != kNoEvent && IsAt(turn, failing.trace(), {id}));
  };
  return is_close(fact.event) || is_close(fact.earlier);
}

// Whether the fact ended while reruns still passed. If so, it is at most one of several necessary events, and changing
// it makes the run pass only by disturbing the others.
bool IsTooEarly(const Fact& fact, const Trace& trace, const std::optional<TurningPoint>& turn) {
  if (!turn.has_value() || turn->fail_before.of < kMinTested) return false;
  const auto is_before = [&](EventId id) { return id == kNoEvent || trace[id].time < turn->from; };
  return is_before(fact.event) && is_before(fact.earlier) && is_before(fact.third);
}

double TiesOf(const Fact& fact, const RunFacts& failing, const std::optional<TurningPoint>& turn) {
  const Trace& trace = failing.trace();
  const Symptom& symptom = failing.symptom();
  const TraceEvent& event = trace[fact.event];
  const bool own = Concerns(failing, fact.event) || fact.event == trace[symptom.wrong].trigger;
  const bool other = Involves(failing, fact.earlier);
  double ties = own || other ? kOfOperation : 0;
  if (own && other && event.root != trace[fact.earlier].root) ties += kOfSecondOperation;
  if (fact.event == symptom.wrong || fact.earlier == symptom.wrong) ties += kIsWrongAnswer;
  const NamedValue* key = KeyOf(trace, symptom.wrong);
  for (const EventId id : {fact.event, fact.earlier}) {
    const NamedValue* its = KeyOf(trace, id);
    if (key != nullptr && its != nullptr) ties += its->value == key->value ? kOfSameKey : kOfOtherKey;
  }
  const uint32_t node = event.kind == TraceEvent::Kind::kFault ? fact.nodes[0] : event.node;
  if (node == trace[symptom.wrong].node) ties += kAtWrongNode;
  const bool has_fate = fact.third != kNoEvent && trace[fact.third].send != kNoEvent;  // a delivery or a drop
  if (IsAt(turn, trace, fact) || (has_fate && IsAt(turn, trace, {fact.third}))) ties += kAtTurningPoint;
  return ties;
}

void ByScore(std::vector<Suspect>* suspects) {
  std::stable_sort(suspects->begin(), suspects->end(),
                   [](const Suspect& a, const Suspect& b) { return a.score > b.score; });
}

// Whether a trait is still a candidate after the comparison runs.
bool IsSuspect(const Pattern& pattern, const Standing& standing) {
  if (pattern.sort != Pattern::Sort::kMishap) return standing.stands_out;
  const Share& passing = standing.passing;
  switch (pattern.proof) {
    case Pattern::Proof::kDirect:
      return true;
    case Pattern::Proof::kContrast:
      return standing.stands_out;
    case Pattern::Proof::kTied:
      if (!standing.tells_apart() && passing.of + standing.failing.of > 1) return false;
      break;
    case Pattern::Proof::kUnusual:
      if (5 * passing.count > 2 * passing.of) return false;
      break;
    case Pattern::Proof::kRepeated:
      if (passing.of >= 2 * kMinTested && passing.count == passing.of) return false;
      break;
    case Pattern::Proof::kUsual:
    case Pattern::Proof::kStrict:
    case Pattern::Proof::kCalm:
      break;
  }
  // An injected fault that many failing runs lack is not the one that the program mishandles.
  return standing.failing.of < kMinFailing || 3 * standing.failing.count >= 2 * standing.failing.of;
}

// The facts of one trait that are worth an experiment.
std::vector<Suspect> SuspectsOf(const Trait& trait, const Standing& standing, const RunFacts& failing,
                                const std::optional<TurningPoint>& turn) {
  const Trace& trace = failing.trace();
  const Pattern& pattern = *trait.pattern;
  const bool is_mishap = pattern.sort == Pattern::Sort::kMishap;
  const bool is_routine = pattern.proof == Pattern::Proof::kStrict || pattern.proof == Pattern::Proof::kUnusual;
  const double base = pattern.weight + (is_mishap ? 0.6 : 1.5) * std::max(standing.contrast, -2.0);
  std::vector<Suspect> own;
  for (const Fact& fact : trait.facts) {
    const bool is_close = IsClose(fact, failing, turn);
    if (is_routine && !Involves(failing, fact.event) && !(standing.tells_apart() && is_close)) continue;
    const bool is_of_message = trace[fact.event].send != kNoEvent || trace[fact.event].is_output();
    if (is_of_message && !is_close && IsTooEarly(fact, trace, turn) && standing.passing.count > 0) continue;
    const double ties = TiesOf(fact, failing, turn) * (is_mishap ? 1 : 0.5);
    own.push_back({&pattern, fact, base + ties, standing.passing, standing.failing, standing.stands_out,
                   standing.tells_apart(), is_close});
  }
  // On a tie, prefer the last injected fault, because the run was correct until then. For node behavior prefer the
  // first instance, because later instances follow from it.
  if (is_mishap) {
    std::stable_sort(own.begin(), own.end(),
                     [](const Suspect& a, const Suspect& b) { return a.fact.event > b.fact.event; });
  }
  ByScore(&own);
  if (!is_mishap && own.size() > kTriedOfConduct) own.resize(kTriedOfConduct);
  for (size_t rank = 0; rank < own.size(); ++rank) {
    own[rank].score -= 0.6 * std::log2(static_cast<double>(1 + rank));
  }
  std::erase_if(own, [](const Suspect& each) { return each.score < kMinScore; });
  return own;
}

}  // namespace

std::vector<Tally> TalliesFor(const RunFacts& failing, const RunFacts& other) {
  std::vector<Tally> tallies;
  for (const auto& [id, trait] : failing.traits()) {
    if (trait.tally.hits == 0) continue;
    const auto found = other.traits().find(id);
    tallies.push_back(found == other.traits().end() ? Tally() : found->second.tally);
  }
  return tallies;
}

std::optional<TurningPoint> TurningPointOf(const std::vector<Peer>& peers) {
  std::vector<std::pair<Instant, bool>> reruns;
  for (const Peer& peer : peers) {
    if (peer.group == Peer::Group::kNearest) reruns.emplace_back(peer.branch, peer.fails);
  }
  std::sort(reruns.begin(), reruns.end());
  std::optional<TurningPoint> best;
  double best_step = 0;
  for (size_t split = 1; split < reruns.size(); ++split) {
    if (reruns[split - 1].second || !reruns[split].second || reruns[split - 1].first == reruns[split].first) continue;
    TurningPoint turn{reruns[split - 1].first, reruns[split].first, {}, {}};
    for (size_t i = 0; i < reruns.size(); ++i) {
      Count(reruns[i].second, i < split ? &turn.fail_before : &turn.fail_after);
    }
    const double step = ChanceOf(turn.fail_after) - ChanceOf(turn.fail_before);
    const bool is_clear = step >= 0.35 && 5 * turn.fail_after.count >= 4 * turn.fail_after.of;
    if (!is_clear || step <= best_step) continue;
    best = turn;
    best_step = step;
  }
  return best;
}

std::vector<Suspect> Suspects(const RunFacts& failing, const std::vector<Peer>& peers) {
  const std::optional<TurningPoint> turn = TurningPointOf(peers);
  std::vector<Suspect> all;
  size_t place = 0;
  for (const auto& [id, trait] : failing.traits()) {
    if (trait.tally.hits > 0) ++place;
    if (trait.facts.empty()) continue;
    const Standing standing = StandingOf(trait, place - 1, OriginOf(failing.trace(), trait.facts[0]), peers);
    if (!IsSuspect(*trait.pattern, standing)) continue;
    const std::vector<Suspect> own = SuspectsOf(trait, standing, failing, turn);
    all.insert(all.end(), own.begin(), own.end());
  }
  ByScore(&all);
  // Plain suspects are capped: among many, one would pass all checks by chance.
  std::map<const Pattern*, size_t> plain;
  std::erase_if(all, [&](const Suspect& each) { return each.is_plain() && ++plain[each.pattern] > kTriedOfPlain; });
  return all;
}

}  // namespace gyre
