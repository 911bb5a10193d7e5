// Facts about the numbers in messages and logs: a number falls below an earlier value, or a value that is normally sent
// once is sent twice. Every such invariant is guessed for every number, and comparison with passing runs leaves the few
// that the program intends. The idea is from Ernst and others, "Dynamically discovering likely program invariants"
// (2001).
#include <algorithm>
#include <cmath>
#include <set>
#include <tuple>

#include "absl/container/flat_hash_map.h"
#include "sim/base/rng.h"
#include "sim/faults/fault_names.h"
#include "tools/search/cause/facts.h"

namespace gyre {
namespace {

constexpr size_t kMaxSeries = 96;
constexpr int64_t kMinRandom = 10'000'000;  // larger numbers are ids, hashes or times, and count nothing

void Prevent(const Fact& fact, Remedies* remedies) {
  const Trace& trace = remedies->trace();
  const TraceEvent& event = trace[fact.event];
  const EventId death = LastAtNode(trace, fact.event, TraceEvent::Kind::kDeath);
  const EventId read =
      event.trigger != kNoEvent ? event.trigger : LastAtNode(trace, fact.event, TraceEvent::Kind::kReceive);
  if (death != kNoEvent && death > fact.earlier) remedies->Spares(FaultOfDeath(trace, death), event.node);
  remedies->InOrder(read, OvertakerOf(trace, read));
  remedies->Lost(read);
  remedies->Lost(event.end);
  if (death != kNoEvent && death > fact.earlier) remedies->Without(FaultOfDeath(trace, death));
  remedies->Without(LastFault(trace, fact.event, act_name::kStartPartition));
}

// In all of them, event: an output; earlier: the one that it conflicts with.
constexpr Pattern kFalls{"falls", Pattern::Sort::kConduct, 3.5, Prevent};    // below the same number of the same node
constexpr Pattern kForgets{"forgets", Pattern::Sort::kConduct, 6, Prevent};  // the same, after a restart
constexpr Pattern kTwoNodes{"two-nodes", Pattern::Sort::kRepeat, 3, Prevent};
constexpr Pattern kTwoReceivers{"two-receivers", Pattern::Sort::kRepeat, 4, Prevent};

class NumberFinder {
 public:
  explicit NumberFinder(RunFacts* facts) : facts_(facts), trace_(facts->trace()), starts_(trace_.endpoints.size()) {
    for (EventId id = 0; id < facts->horizon(); ++id) {
      const TraceEvent& event = trace_[id];
      if (event.root == id) {
        for (const NamedValue& field : event.said.fields) payload_.insert(field.name);
      }
    }
  }

  void Add(EventId id) {
    const TraceEvent& event = trace_[id];
    if (event.kind == TraceEvent::Kind::kStart) starts_[event.node] = id;
    if (!event.is_output() || !trace_.IsServer(event.node)) return;
    if (event.is_sent() && trace_.IsClient(event.peer)) return;
    std::vector<const NamedValue*> own;
    for (const NamedValue& field : event.said.fields) {
      if (!field.value.is_bool() && !IsPayload(field, event)) own.push_back(&field);
    }
    for (const NamedValue* field : own) {
      // The length of a list shows how much there is to send, not the node's state.
      if (!field->value.is_int() || field->name[0] == '#') continue;
      if (field->value.AsInt() < kMinRandom) CheckOrder(id, *field);
      CheckOnce(id, *field);
    }
    for (const NamedValue* field : own) {
      if (field->value.is_int() && field->value.AsInt() < kMinRandom) Raise(id, *field);
    }
  }

 private:
  // A number in one type of message, or in the logs.
  struct Series {
    uint64_t id = 0;
    const NamedValue* field = nullptr;
  };
  struct Peak {
    int64_t value = INT64_MIN;
    EventId event = kNoEvent;
  };
  using Peaks = std::vector<Peak>;  // by series
  static constexpr uint32_t kAnyNode = UINT32_MAX;

  // Client values are chosen at random by the workload, and follow no invariant.
  bool IsPayload(const NamedValue& field, const TraceEvent& event) const {
    if (event.kind == TraceEvent::Kind::kLog) return field.name == "key" || field.name == "value";
    const std::string last = field.name.substr(field.name.rfind('.') + 1);
    return payload_.contains(last) || last == "msg_id" || last == "in_reply_to" || last == "code";
  }

  // Numbers that come with a key, such as versions, are tracked per key.
  static uint64_t ScopeOf(const TraceEvent& event) {
    const NamedValue* key = event.said.Find("key");
    return key == nullptr ? 0 : key->value.Hash();
  }

  static uint64_t SeriesOf(const TraceEvent& event, const NamedValue& field) {
    return field.id + (event.is_sent() ? event.shape : 0);
  }

  Peaks& PeaksOf(uint64_t scope, uint32_t node) {
    Peaks& peaks = peaks_[{scope, node}];
    peaks.resize(series_.size());
    return peaks;
  }

  Trait& Cached(const Pattern& pattern, uint64_t a, uint64_t b, uint64_t c) {
    Trait*& trait = traits_[{&pattern, a, b, c}];
    if (trait == nullptr) trait = &facts_->TraitOf(pattern, {a, b, c});
    return *trait;
  }

  void CheckOrder(EventId id, const NamedValue& field) {
    const TraceEvent& event = trace_[id];
    // A response to an old request has old numbers.
    if (event.is_sent() && event.trigger != kNoEvent && trace_[event.trigger].is_overtaken) return;
    const NamedValue* asked = event.request == kNoEvent ? nullptr : trace_[event.request].said.Find(field.name);
    const bool is_echo = asked != nullptr && asked->value == field.value;
    const Peaks& peaks = PeaksOf(ScopeOf(event), event.node);
    for (size_t i = 0; i < peaks.size(); ++i) {
      const NamedValue& other = *series_[i].field;
      if (other.id != field.id || peaks[i].value < 1 || trace_[peaks[i].event].shape != event.shape) continue;
      const bool is_forgotten = peaks[i].event < starts_[event.node];
      const Pattern& pattern = is_forgotten ? kForgets : kFalls;
      // A number that also decreases without a restart is not lost state.
      if (is_forgotten && Cached(kFalls, event.shape, field.id, series_[i].id).tally.hits > 0) continue;
      // Runs without a restart show that the number does not fall, too.
      if (!is_forgotten) ++Cached(kForgets, event.shape, field.id, series_[i].id).tally.tests;
      // Answers to different nodes count different things.
      if (event.request != kNoEvent && trace_[peaks[i].event].peer != event.peer) continue;
      if (is_echo && !is_forgotten) continue;  // the number comes from the requester
      Trait& trait = Cached(pattern, event.shape, field.id, series_[i].id);
      ++trait.tally.tests;
      if (field.value.AsInt() >= peaks[i].value) continue;
      // Concurrent operations each have their own numbers, and so does a retried message.
      if (&pattern == &kFalls && (event.root != kNoEvent || event.repeats != kNoEvent)) {
        ++trait.tally.hits;
      } else {
        facts_->Note(trait, {.event = id, .earlier = peaks[i].event, .fields = {field.name, other.name}});
      }
    }
  }

  void CheckOnce(EventId id, const NamedValue& field) {
    const TraceEvent& event = trace_[id];
    const uint64_t said = Key("said").Add(event.shape + field.id).Add(field.value.Hash() + ScopeOf(event)).hash();
    const auto [of_node, is_new] = firsts_.try_emplace({said, event.node}, id);
    const EventId mine = of_node->second;
    const EventId first = firsts_.try_emplace({said, kAnyNode}, id).first->second;
    const auto test = [&](const Pattern& pattern, EventId earlier, bool differs) {
      Trait& trait = Cached(pattern, event.shape, field.id, field.id);
      ++trait.tally.tests;
      if (differs) facts_->Note(trait, {.event = id, .earlier = earlier, .fields = {field.name}});
    };
    if (is_new) test(kTwoNodes, first, first != id);
    if (event.is_sent()) test(kTwoReceivers, mine, trace_[mine].peer != event.peer);
  }

  void Raise(EventId id, const NamedValue& field) {
    const TraceEvent& event = trace_[id];
    const uint64_t series = SeriesOf(event, field);
    size_t place = 0;
    while (place < series_.size() && series_[place].id != series) ++place;
    if (place == kMaxSeries) return;
    if (place == series_.size()) series_.push_back({series, &field});
    Peak& peak = PeaksOf(ScopeOf(event), event.node)[place];
    if (field.value.AsInt() > peak.value) peak = {field.value.AsInt(), id};
  }

  RunFacts* const facts_;
  const Trace& trace_;
  std::vector<EventId> starts_;    // the last one of each node
  std::set<std::string> payload_;  // names of the members of requests
  std::vector<Series> series_;
  absl::flat_hash_map<std::pair<uint64_t, uint32_t>, Peaks> peaks_;     // by scope and node
  absl::flat_hash_map<std::pair<uint64_t, uint32_t>, EventId> firsts_;  // by what was said, and node
  absl::flat_hash_map<std::tuple<const Pattern*, uint64_t, uint64_t, uint64_t>, Trait*> traits_;
};

}  // namespace

void FindNumbers(RunFacts* facts) {
  NumberFinder finder(facts);
  for (EventId id = 0; id < facts->horizon(); ++id) finder.Add(id);
}

}  // namespace gyre
