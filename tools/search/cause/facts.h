// Facts: events in a run that might explain a failure. A fact is one instance of a trait, such as "a read_ok arrives
// after a write_ok that was sent later". Traits are the same across runs, so runs can be compared by their traits.
// Plain values.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <vector>

#include "tools/search/cause/remedy.h"
#include "tools/trace/trace.h"

namespace gyre {

struct Fact;
class RunFacts;

// Experiments that show whether a remedy worked by undoing the fact, or only by perturbing the run.
struct CrossCheck {
  const RunFacts& facts;
  Remedies alike;  // undo the fact in another way: at least one must also make the run pass
  Remedies shams;  // controls that change as much but keep the fact: none may make the run pass
};

// A class of facts. tools/explain/story/cause_words.cc has a sentence for each.
struct Pattern {
  enum class Sort : uint8_t {
    kMishap,   // injected by gyre, so an experiment can undo it
    kConduct,  // node behavior, notable only if it is rare in passing runs
    kRepeat,   // node behavior with so many guessed variants that passing runs must almost never show it
  };
  // The evidence needed to blame an injected event, in addition to a remedy that makes the run pass.
  enum class Proof : uint8_t {
    kDirect,  // little: the remedy or its cross-check has no effect on a correct program
    kUsual,
    kRepeated,  // the same, and some passing runs must lack it; otherwise the program tolerates it
    kStrict,    // no discount for being near the failure, because correct programs show it all the time
    kUnusual,   // the same, and most passing runs must lack it; otherwise the program compensates for it
    kTied,      // it must also separate failing from passing runs, if there are comparison runs
    kCalm,      // fault-free runs must fail too: the remedy changes too much to separate a race from a fault
    kContrast,  // it must also stand out, like node behavior: its remedy removes almost any race
  };
  const char* name;  // a stable identifier
  Sort sort;
  double weight;  // how informative such a fact is, on the scale of scores (contrast.h)
  void (*remedy)(const Fact& fact, Remedies* remedies);
  void (*cross_check)(const Fact& fact, CrossCheck* check) = nullptr;
  Proof proof = Proof::kUsual;
};

// The pattern defines what each event means.
struct Fact {
  EventId event = kNoEvent;
  EventId earlier = kNoEvent;
  EventId third = kNoEvent;
  std::vector<std::string> fields = {};  // that the fact is about, the main one first
  std::vector<uint32_t> nodes = {};
  int64_t amount = 0;
};

// How often a run could have shown a trait, and how often it did.
struct Tally {
  uint64_t tests = 0;
  uint64_t hits = 0;
};

struct Trait {
  const Pattern* pattern = nullptr;
  Tally tally;
  std::vector<Fact> facts;  // in order; if there are many, only the first and last few
};

// The failure that is to be explained.
struct Symptom {
  std::vector<EventId> requests;  // of the operations that show it, ascending
  EventId wrong = kNoEvent;       // the answer or the finding that shows it
  Instant shown = Instant::Max();
  std::vector<uint64_t> carriers = {};  // ids of the messages that hold the element that it is about, ascending
  std::vector<uint64_t> batches = {};   // ids of the messages that quote one of the requests, ascending

  bool Involves(const TraceEvent& event) const;
};

class RunFacts {
 public:
  // Finds the facts up to symptom.shown. Both are borrowed.
  RunFacts(const Trace& trace, const Symptom& symptom);

  const Trace& trace() const { return trace_; }
  const Symptom& symptom() const { return symptom_; }
  const std::map<uint64_t, Trait>& traits() const { return traits_; }
  // One past the last event that could have caused the failure.
  EventId horizon() const { return horizon_; }

  // The trait that the hashes identify within the pattern. The reference stays valid.
  Trait& TraitOf(const Pattern& pattern, std::initializer_list<uint64_t> parts);
  void Note(Trait& trait, Fact fact);
  void Note(const Pattern& pattern, std::initializer_list<uint64_t> parts, Fact fact);

 private:
  const Trace& trace_;
  const Symptom& symptom_;
  EventId horizon_ = 0;
  std::map<uint64_t, Trait> traits_;
};

// Each family of patterns has a file.
void FindAnswers(RunFacts* facts);
void FindDeliveries(RunFacts* facts);
void FindFaults(RunFacts* facts);
void FindNumbers(RunFacts* facts);
void FindRaces(RunFacts* facts);
// Also finds races among the operations in flight during that time, not only the failure's own operations.
void FindRacesWithin(Instant from, Instant to, RunFacts* facts);

// The ids of the messages between nodes that hold the value in a list, from the event `from` on; ascending.
std::vector<uint64_t> CarriersOf(const Trace& trace, const Json& value, EventId from);
// The IDs of the messages between nodes that quote one of these requests while it is in flight, ascending. A node that
// batches requests sends them on a timer, so the trace has no link from the requests to the message.
std::vector<uint64_t> BatchesOf(const Trace& trace, const std::vector<EventId>& requests);
// The first delivery at the same node that overtook this one on its link, or kNoEvent.
EventId OvertakerOf(const Trace& trace, EventId delivery);
// The last event of that kind at the node of `event` and before it, or kNoEvent.
EventId LastAtNode(const Trace& trace, EventId event, TraceEvent::Kind kind);

}  // namespace gyre
