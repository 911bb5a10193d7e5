// Facts about faults: what a node had just done when it was killed, and the pauses, disk faults and clock faults
// that affected it.
#include <algorithm>
#include <cstdlib>

#include "sim/faults/fault_names.h"
#include "sim/faults/nemesis.h"
#include "tools/search/cause/facts.h"

namespace gyre {
namespace {

constexpr Duration kSoon = Milliseconds(250);
constexpr Duration kStarting = Milliseconds(5);  // real servers take longer, and begin with their banner
static_assert(kSoon < kPostponed);

// Excludes the node from the fault, or otherwise all nodes, because the other targets may fail in the same way.
void Spare(EventId fault, uint32_t node, Remedies* remedies) {
  remedies->Spares(fault, node);
  remedies->Without(fault);
}

void SpareDeath(const Fact& fact, Remedies* remedies) {
  Spare(FaultOfDeath(remedies->trace(), fact.event), remedies->trace()[fact.event].node, remedies);
}

// Only postponing the kill shows that its timing relative to a message matters. A kill near the end of the run cannot
// be postponed.
void PostponeDeath(const Fact& fact, Remedies* remedies) {
  const size_t before = remedies->all().size();
  remedies->Later(FaultOfDeath(remedies->trace(), fact.event));
  if (remedies->all().size() == before) SpareDeath(fact, remedies);
}

// A node that is only paused for the same time loses no state. Later restarts may do the same harm, so they are removed
// too.
void PauseInstead(const Fact& fact, Remedies* remedies) {
  remedies->Paused(fact.event, remedies->trace()[fact.event].node);
}
void PauseAll(const Fact& fact, Remedies* remedies) { remedies->Paused(fact.event, std::nullopt); }

void CheckDeath(const Fact& fact, CrossCheck* check) {
  SpareDeath(fact, &check->alike);
  check->alike.NoMoreDeaths(fact.event);
  // If excluding another node that died with it works equally well, this node is not special.
  for (const uint32_t other : fact.nodes) check->shams.Paused(fact.event, other);
}

void MendDisk(const Fact& fact, Remedies* remedies) {
  const uint32_t node = remedies->trace()[fact.event].node;
  Spare(LastFault(remedies->trace(), fact.event, act_name::kStartDiskFault, node), node, remedies);
}

void KeepWrites(const Fact& fact, Remedies* remedies) {
  const Trace& trace = remedies->trace();
  std::vector<EventId> decisions;
  for (EventId id = fact.event; id-- > 0 && trace[id].time + kSoon >= trace[fact.event].time;) {
    if (trace[id].kind == TraceEvent::Kind::kDecision && trace[id].text == "disk") decisions.push_back(id);
  }
  remedies->Default("nothing-lost", decisions);
}

void SpareThird(const Fact& fact, Remedies* remedies) { remedies->Spares(fact.third, fact.nodes[0]); }

// event: a death; earlier: an answer that the node had just given.
constexpr Pattern kDiedAfter{"died-after", Pattern::Sort::kMishap, 3, PostponeDeath,
                             [](const Fact& fact, CrossCheck* check) { PauseInstead(fact, &check->alike); }};
// event: a death; earlier: the start shortly before it; third: the start after it, or its first line; nodes: the others
// that ended with it.
constexpr Pattern kRestarted{"restarted", Pattern::Sort::kMishap,  4,   PauseInstead,
                             CheckDeath,  Pattern::Proof::kDirect, true};
// The same, of all of them.
constexpr Pattern kAllRestarted{"all-restarted", Pattern::Sort::kMishap, 4,   PauseAll,
                                nullptr,         Pattern::Proof::kTied,  true};
// event: the finding that says between which calls a node was ended.
constexpr Pattern kCrashPoint{"crash-point", Pattern::Sort::kMishap, 7, SpareDeath};
// event: the finding that says what a power failure took; earlier: an answer that the node had given.
constexpr Pattern kLostWrites{"lost-writes", Pattern::Sort::kMishap, 7, KeepWrites, nullptr, Pattern::Proof::kDirect};
// event: the finding of a disk's fault; earlier: the node's answer in that step, or else its next one; third: the
// finding of the next power failure.
constexpr Pattern kBadDisk{"bad-disk", Pattern::Sort::kMishap, 10, MendDisk};
// event: the fault that sets the clock; third: the one that began it; amount: ns, or millionths of a drift.
constexpr Pattern kClockBack{"clock-back", Pattern::Sort::kMishap, 8, SpareThird, nullptr, Pattern::Proof::kDirect};
constexpr Pattern kClockAhead{"clock-ahead", Pattern::Sort::kMishap, 6, SpareThird, nullptr, Pattern::Proof::kDirect};
constexpr Pattern kClockStrobes{"clock-strobes", Pattern::Sort::kMishap, 7, SpareThird,
                                nullptr,         Pattern::Proof::kDirect};
constexpr Pattern kClockDrifts{"clock-drifts", Pattern::Sort::kMishap, 4, SpareThird};
// event: a node's message for one of the failure's operations, soon after a pause;
// third: the pause; amount: its length in ns.
constexpr Pattern kWokeUp{"woke-up", Pattern::Sort::kMishap, 4, SpareThird, nullptr, Pattern::Proof::kTied};

bool Lists(const Json* names, const std::string& name) {
  return names != nullptr && std::count(names->AsArray().begin(), names->AsArray().end(), Json(name)) > 0;
}

class FaultFinder {
 public:
  explicit FaultFinder(RunFacts* facts) : facts_(facts), trace_(facts->trace()) {
    while (lives_.size() < trace_.endpoints.size() && trace_.endpoints[lives_.size()].role == NodeRole::kServer) {
      lives_.emplace_back();
    }
  }

  void Add(EventId id) {
    const TraceEvent& event = trace_[id];
    if (event.kind == TraceEvent::Kind::kFault) return Strike(id);
    if (event.node >= lives_.size()) return;
    Life& life = lives_[event.node];
    life.has_worked = life.has_worked || (event.is_sent() && event.time > trace_.main_start);
    if (event.kind == TraceEvent::Kind::kSend) Send(id, &life);
    if (event.kind == TraceEvent::Kind::kFinding) Find(id, &life);
    if (event.kind == TraceEvent::Kind::kDeath) Die(id, &life);
    if (event.kind != TraceEvent::Kind::kStart) return;
    if (life.death != kNoEvent && life.has_worked) {
      const bool is_brief = event.time - trace_[life.start].time < Seconds(1);
      Fact fact{life.death, is_brief ? life.start : kNoEvent, FirstWords(id), {}, EndedWith(event.node)};
      facts_->Note(kRestarted, {uint64_t{is_brief}}, fact);
      if (!fact.nodes.empty() && std::exchange(last_group_, trace_[life.death].time) != trace_[life.death].time) {
        fact.nodes.insert(std::upper_bound(fact.nodes.begin(), fact.nodes.end(), event.node), event.node);
        facts_->Note(kAllRestarted, {}, {life.death, kNoEvent, fact.third, {}, fact.nodes});
      }
    }
    life.start = id;
  }

  void Finish() {
    for (Life& life : lives_) CloseDiskFaults(kNoEvent, &life);
  }

 private:
  struct Life {
    EventId start = kNoEvent;
    EventId death = kNoEvent;
    bool has_worked = false;        // in the main phase; until then it has nothing to forget
    EventId promise = kNoEvent;     // the last answer for one of the failure's operations
    EventId answer = kNoEvent;      // the last one to a client
    std::vector<Fact> disk_faults;  // since the last power failure
    EventId skew = kNoEvent;
    int64_t ahead = 0;  // ns, of its clock
    EventId pause = kNoEvent;
    Instant resumed = Instant::Max();
  };

  void Send(EventId id, Life* life) {
    const TraceEvent& event = trace_[id];
    const bool involved = facts_->symptom().Involves(event);
    if (involved && event.request != kNoEvent) life->promise = id;
    const bool may_matter = involved || facts_->symptom().wrong == kNoEvent;
    if (may_matter && event.time >= life->resumed && event.time - life->resumed <= kSoon) {
      const Duration length = life->resumed - trace_[life->pause].time;
      facts_->Note(kWokeUp, {}, {.event = id, .third = life->pause, .nodes = {event.node}, .amount = length.ns()});
    }
    if (!trace_.IsClient(event.peer) || event.root == kNoEvent) return;
    life->answer = id;
    if (event.said.type == "error") return;
    for (Fact& fault : life->disk_faults) fault.earlier = std::min(fault.earlier, id);
  }

  void Die(EventId id, Life* life) {
    life->death = id;
    life->pause = kNoEvent;
    life->resumed = Instant::Max();
    bool is_last = true;
    for (EventId before = id; before-- > 0 && trace_[before].time + kSoon >= trace_[id].time;) {
      const TraceEvent& sent = trace_[before];
      if (sent.kind != TraceEvent::Kind::kSend || sent.node != trace_[id].node || sent.root == kNoEvent) continue;
      const bool is_own = facts_->symptom().Involves(sent);
      if (sent.said.type == "error" || sent.request == kNoEvent) continue;
      if (!is_own && trace_[sent.root].said.type == "read") continue;
      if (std::exchange(is_last, false) || is_own) facts_->Note(kDiedAfter, {}, {id, before});
      if (is_own) return;
    }
  }

  // The line that a node logged as it started, or else the start.
  EventId FirstWords(EventId start) const {
    for (EventId id = start; id < trace_.size() && trace_[id].time - trace_[start].time < kStarting; ++id) {
      if (trace_[id].kind == TraceEvent::Kind::kLog && trace_[id].node == trace_[start].node) return id;
    }
    return start;
  }

  std::vector<uint32_t> EndedWith(uint32_t node) const {
    std::vector<uint32_t> others;
    for (uint32_t other = 0; other < lives_.size(); ++other) {
      if (other == node || lives_[other].death == kNoEvent) continue;
      if (trace_[lives_[other].death].time == trace_[lives_[node].death].time) others.push_back(other);
    }
    return others;
  }

  void Find(EventId id, Life* life) {
    const Json details = DetailsOf(trace_[id]);
    const Json* what = details.Find("what");
    if (what == nullptr) return;
    if (*what == "crash") facts_->Note(kCrashPoint, {details.Find("call")->Hash()}, {id});
    if (*what == "disk-error" || *what == "flipped-bit") {
      // A step's findings follow its messages.
      const bool has_answered = life->answer != kNoEvent && trace_[life->answer].time == trace_[id].time;
      life->disk_faults.push_back({id, has_answered ? life->answer : kNoEvent});
    }
    if (*what != "power") return;
    facts_->Note(kLostWrites, {}, {id, std::exchange(life->promise, kNoEvent)});
    CloseDiskFaults(id, life);
  }

  void CloseDiskFaults(EventId power_failure, Life* life) {
    for (Fact& fault : std::exchange(life->disk_faults, {})) {
      fault.third = power_failure;
      facts_->Note(kBadDisk, {}, std::move(fault));
    }
  }

  static Json IdOf(const Json& fault) { return fault.Find(kFaultId) == nullptr ? Json() : *fault.Find(kFaultId); }

  void Strike(EventId id) {
    const Json fault = DetailsOf(trace_[id]);
    const std::string& f = fault.Find("f")->AsString();
    // Overlapping faults end one by one. Only the latest pause of each node is followed.
    const auto ends = [&](EventId begin) { return begin != kNoEvent && IdOf(DetailsOf(trace_[begin])) == IdOf(fault); };
    for (uint32_t node = 0; node < lives_.size(); ++node) {
      Life& life = lives_[node];
      if (f == act_name::kSkewClock) Skew(id, fault.Find("clocks")->Find(trace_.endpoints[node].name), node);
      if (f == act_name::kResetClock && life.ahead != 0) Jump(id, -life.ahead, node);
      if (f == act_name::kResume && ends(life.pause)) life.resumed = std::min(life.resumed, trace_[id].time);
      if (f != act_name::kPause || !Lists(fault.Find("nodes"), trace_.endpoints[node].name)) continue;
      life.pause = id;
      life.resumed = Instant::Max();
    }
  }

  void Skew(EventId id, const Json* clock, uint32_t node) {
    if (clock == nullptr) return;
    lives_[node].skew = id;
    if (const Json* jump = clock->Find("jump")) return Jump(id, jump->AsInt() - lives_[node].ahead, node);
    const Json* strobe = clock->Find("strobe");
    const int64_t amount = strobe != nullptr ? std::abs(strobe->AsInt()) : clock->Find("drift-ppm")->AsInt();
    facts_->Note(strobe != nullptr ? kClockStrobes : kClockDrifts, {},
                 {.event = id, .third = id, .nodes = {node}, .amount = amount});
  }

  void Jump(EventId id, int64_t by, uint32_t node) {
    lives_[node].ahead += by;
    facts_->Note(by < 0 ? kClockBack : kClockAhead, {},
                 {.event = id, .third = lives_[node].skew, .nodes = {node}, .amount = std::abs(by)});
  }

  RunFacts* const facts_;
  const Trace& trace_;
  std::vector<Life> lives_;              // of the nodes under test, which are the first endpoints
  Instant last_group_ = Instant::Max();  // when the nodes of the last kAllRestarted ended
};

}  // namespace

void FindFaults(RunFacts* facts) {
  FaultFinder finder(facts);
  for (EventId id = 0; id < facts->horizon(); ++id) finder.Add(id);
  finder.Finish();
}

}  // namespace gyre
