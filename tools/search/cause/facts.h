// Facts: the things that happened in a run and might explain a failure. A fact is one instance of a trait, such as "a
// read_ok arrives after a write_ok that was sent later"; traits are the same from run to run, so that runs can be
// compared by them. Plain values.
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

// Experiments that tell whether a remedy has mended the run by undoing the fact, or merely by stirring things up.
struct CrossCheck {
  const RunFacts& facts;
  Remedies alike;  // undo the fact in another way: one of them must mend the run, too
  Remedies shams;  // change as much and leave the fact: none of them may
};

// A sort of facts. tools/explain/story/cause_words.cc has a sentence for each.
struct Pattern {
  enum class Sort : uint8_t {
    kMishap,   // done to the nodes, so that an experiment can undo it
    kConduct,  // done by a node, and only remarkable if nodes rarely do it in runs that pass
    kRepeat,   // conduct, of which so many kinds are guessed that runs that pass must be all but free of it
    kLag,      // conduct, of a number that usually keeps up with another one
  };
  // The evidence that a mishap needs to be named, beside a remedy that mends the run.
  enum class Proof : uint8_t {
    kDirect,    // little: its remedy or its cross-check changes nothing for a program that takes it right
    kUsual,
    kRepeated,  // the same, and some passing runs must be free of it: else the program is used to it
    kStrict,    // no less for being close to the failure: right programs show it all the time
    kUnusual,   // the same, and most passing runs must be free of it: else the program makes up for it
    kTied,      // also to tell failing runs from passing ones, if there are runs to compare with
    kCalm,      // that runs without bad luck fail, too: its remedy changes too much to tell a race from a mishap
    kContrast,  // also to stand out, as conduct does: its remedy mends almost any race
  };
  const char* name;  // a stable word
  Sort sort;
  double weight;  // how much such a fact tells a reader, on the scale of scores (contrast.h)
  void (*remedy)(const Fact& fact, Remedies* remedies);
  void (*cross_check)(const Fact& fact, CrossCheck* check) = nullptr;
  Proof proof = Proof::kUsual;
  bool is_last_first = false;  // an earlier one changes all that follows, so the last one that is needed is to blame
};

// The meaning of the events is the pattern's.
struct Fact {
  EventId event = kNoEvent;
  EventId earlier = kNoEvent;
  EventId third = kNoEvent;
  std::vector<std::string> fields = {};  // that the fact is about, the main one first
  std::vector<uint32_t> nodes = {};
  int64_t amount = 0;
};

// How often a run put a trait to the test, and how often it showed it.
struct Tally {
  uint64_t tests = 0;
  uint64_t level = 0;  // tests of a lag in which the two numbers were close
  uint64_t hits = 0;
};

struct Trait {
  const Pattern* pattern = nullptr;
  Tally tally;
  std::vector<Fact> facts;  // in order; of many the first and the last ones
};

// The failure that is to be explained.
struct Symptom {
  std::vector<EventId> requests;  // of the operations that show it, ascending
  EventId wrong = kNoEvent;       // the answer or the finding that shows it
  Instant shown = Instant::Max();
  std::vector<uint64_t> carriers = {};  // ids of the messages that hold the element that it is about, ascending
  Json element = {};                    // that one, or null
  std::vector<uint64_t> batches = {};   // ids of the messages that quote one of the requests, ascending
  EventId refused = kNoEvent;  // a request that got a definite error, and that explains the failure if it took effect

  bool Involves(const TraceEvent& event) const;
};

class RunFacts {
 public:
  // Finds the facts up to symptom.shown. Both are borrowed.
  RunFacts(const Trace& trace, const Symptom& symptom);

  const Trace& trace() const { return trace_; }
  const Symptom& symptom() const { return symptom_; }
  const std::map<uint64_t, Trait>& traits() const { return traits_; }
  // One behind the last event that can have caused the failure.
  EventId horizon() const { return horizon_; }

  // The trait that the hashes name within the pattern. It stays where it is.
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
// The races of the operations that were open in that time, beside those of the failure's own.
void FindRacesWithin(Instant from, Instant to, RunFacts* facts);

// Whether the value is an element of a list anywhere in the JSON.
bool HoldsInList(const Json& json, const Json& value);

// The ids of the messages between nodes that hold the value in a list, from the event `from` on; ascending.
std::vector<uint64_t> CarriersOf(const Trace& trace, const Json& value, EventId from);
// The ids of the messages between nodes that quote one of these requests while it is open, ascending. A node that
// collects requests sends them by a timer, so no link leads from them to the message.
std::vector<uint64_t> BatchesOf(const Trace& trace, const std::vector<EventId>& requests);
// The first delivery at the same node that overtook this one on its link, or kNoEvent.
EventId OvertakerOf(const Trace& trace, EventId delivery);
// The last event of that kind at the node of `event` and before it, or kNoEvent.
EventId LastAtNode(const Trace& trace, EventId event, TraceEvent::Kind kind);

}  // namespace gyre
