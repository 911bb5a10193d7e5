// The score of a fact is a sum:
//
// - the weight of its pattern;
// - the contrast of its trait: log2 of how much likelier failing runs show it than passing ones. Only runs count that
//   branched off before the trait first showed, since the others have it by inheritance. A program with a bug often
//   misbehaves in runs that pass, too, so the mild runs have a say of their own in what is normal;
// - its ties to the failure: it followed from one of the operations that show it, happened at the node that gave the
//   wrong answer, or happened at the turning point;
// - less for each fact of the same trait that has a better claim.
//
// This is statistical debugging (Liblit and others, "Scalable statistical bug isolation", 2005), with the difference
// that a score only decides the order of experiments.
#include "tools/cause/contrast.h"

#include <algorithm>
#include <cmath>

namespace gyre {
namespace {

constexpr double kLeastScore = 3.5;
constexpr double kTellingWeight = 4;
constexpr double kLeastContrast = 1.8;  // of a trait that stands out
constexpr uint64_t kLeastFailing = 5;   // runs: any single run has traits that no other has
constexpr uint64_t kLeastTested = 4;    // passing runs
constexpr size_t kTriedOfConduct = 2;   // facts of one trait

constexpr double kOfOperation = 3;
constexpr double kOfSecondOperation = 2;
constexpr double kIsWrongAnswer = 2;
constexpr double kOfSameKey = 0.5;
constexpr double kOfOtherKey = -1;
constexpr double kAtWrongNode = 1;
constexpr double kAtTurningPoint = 1.5;

void Count(bool hit, Share* share) {
  share->count += hit ? 1 : 0;
  ++share->of;
}

double ChanceOf(const Share& share) {
  return (static_cast<double>(share.count) + 0.5) / (static_cast<double>(share.of) + 1);
}

// When a fact was decided: a message's fate at its sending.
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
};

Standing StandingOf(const Trait& trait, size_t place, Instant first, const std::vector<Peer>& peers) {
  const Pattern::Sort sort = trait.pattern->sort;
  Standing standing;
  Share failing{1, 1};
  Share passing;
  Share mild;
  Tally usual;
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
    // Mild runs are spared mishaps by design.
    if (peer.group == Peer::Group::kMild && sort == Pattern::Sort::kMishap) continue;
    Count(tally.hits > 0, &passing);
    if (peer.group == Peer::Group::kMild) Count(tally.hits > 0, &mild);
    usual = {usual.tests + tally.tests, usual.level + tally.level, usual.hits + tally.hits};
  }
  // Without either of the two, the trait may be a peculiarity of this seed. Telling conduct counts all the same.
  const bool is_telling = sort != Pattern::Sort::kMishap && trait.pattern->weight >= kTellingWeight;
  if (passing.of < kLeastTested || (failing_strangers + passing_siblings < 2 && !is_telling)) return standing;
  const double normal = mild.of < kLeastTested ? ChanceOf(passing) : std::min(ChanceOf(passing), ChanceOf(mild));
  // A cause is in all runs that fail, so its absence from them weighs double.
  standing.contrast = std::log2(ChanceOf(failing) * ChanceOf(failing) / std::sqrt(ChanceOf(passing) * normal));
  const bool is_level = 2 * usual.level >= usual.tests;
  const bool is_rare = 4 * passing.count <= passing.of;
  const bool is_rule = sort == Pattern::Sort::kRepeat ? 10 * passing.count + kLeastTested < passing.of
                       : sort == Pattern::Sort::kLag  ? is_level && is_rare
                                                      : sort == Pattern::Sort::kMishap || is_telling || is_rare;
  standing.stands_out = is_rule && standing.contrast >= kLeastContrast && standing.failing.count >= kLeastFailing &&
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

bool IsClose(const Fact& fact, const RunFacts& failing, const std::optional<TurningPoint>& turn) {
  const auto is_close = [&](EventId id) {
    return Involves(failing, id) || (id != kNoEvent && IsAt(turn, failing.trace(), {id}));
  };
  return is_close(fact.event) || is_close(fact.earlier);
}

double TiesOf(const Fact& fact, const RunFacts& failing, const std::optional<TurningPoint>& turn) {
  const Trace& trace = failing.trace();
  const Symptom& symptom = failing.symptom();
  const TraceEvent& event = trace[fact.event];
  const bool own = symptom.Involves(event) || fact.event == trace[symptom.wrong].trigger;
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
  if (IsAt(turn, trace, fact)) ties += kAtTurningPoint;
  return ties;
}

void ByScore(std::vector<Suspect>* suspects) {
  std::stable_sort(suspects->begin(), suspects->end(),
                   [](const Suspect& a, const Suspect& b) { return a.score > b.score; });
}

}  // namespace

std::vector<Tally> TalliesFor(const RunFacts& failing, const RunFacts& other) {
  std::vector<Tally> tallies;
  for (const auto& [id, trait] : failing.traits()) {
    if (trait.facts.empty()) continue;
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
    if (trait.facts.empty()) continue;
    const bool is_mishap = trait.pattern->sort == Pattern::Sort::kMishap;
    const Standing standing = StandingOf(trait, place++, OriginOf(failing.trace(), trait.facts[0]), peers);
    if (!is_mishap && !standing.stands_out) continue;
    const bool tells_apart = standing.contrast >= 1;
    if (trait.pattern->proof == Pattern::Proof::kContrast && !standing.stands_out) continue;
    // A mishap that many failing runs do without is not what the program fails to handle.
    const bool is_direct = trait.pattern->proof == Pattern::Proof::kDirect;
    if (!is_direct && standing.failing.of >= kLeastFailing && 3 * standing.failing.count < 2 * standing.failing.of) {
      continue;
    }
    const double base = trait.pattern->weight + (is_mishap ? 0.6 : 1.5) * std::max(standing.contrast, -2.0);
    std::vector<Suspect> own;
    for (const Fact& fact : trait.facts) {
      const bool is_own = Involves(failing, fact.event) && Involves(failing, fact.earlier);
      if (trait.pattern->proof == Pattern::Proof::kTied && !tells_apart && !is_own) continue;
      const double ties = TiesOf(fact, failing, turn) * (is_mishap ? 1 : 0.5);
      own.push_back({trait.pattern, fact, base + ties, standing.passing, standing.failing, standing.stands_out,
                     tells_apart, IsClose(fact, failing, turn)});
    }
    // Among equals the last mishap has the best claim, as the run was right until then; and the first misconduct, as
    // the later ones follow from it.
    if (is_mishap) {
      std::stable_sort(own.begin(), own.end(),
                       [](const Suspect& a, const Suspect& b) { return a.fact.event > b.fact.event; });
    }
    ByScore(&own);
    if (!is_mishap && own.size() > kTriedOfConduct) own.resize(kTriedOfConduct);
    for (size_t rank = 0; rank < own.size(); ++rank) {
      own[rank].score -= 0.6 * std::log2(static_cast<double>(1 + rank));
      if (own[rank].score >= kLeastScore) all.push_back(own[rank]);
    }
  }
  ByScore(&all);
  return all;
}

}  // namespace gyre
