// Sets: elements that are missing, came late, came twice, or came from nowhere.
#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/sentence.h"

namespace gyre {
namespace {

// Since when the element is known, if a read told.
void AddFirstRead(Facts& facts, AnomalyWords* words) {
  const bool was_read = facts.At(facts.Operation("known")).f != facts.At(facts.Operation("add")).f;
  words->what += Filled(was_read ? "; the read of {by known} was the first to return it." : ".", facts);
}

void AddLastRead(Facts& facts, AnomalyWords* words) {
  AddFirstRead(facts, words);
  if (!facts.Has("last-present")) {
    words->how += "No read ever returned it.";
    return;
  }
  const bool earlier = facts.Began(facts.Operation("last-present")) < facts.Began(facts.Operation("missed-by"));
  words->how += Concat(Filled("The last read to return it was that of {by last-present}, which began ", facts).text,
                       earlier ? "earlier." : "at the same time.");
}

constexpr AnomalyRow kSetAnomalies[] = {
    {"duplicated", "element {element} is [duplicated]: the read of {by read} returned it {copies} times.",
     " A set has each element once."},
    {"lost", "the last read, by {by read}, [misses acknowledged elements]: {set elements}"},
    {"lost", "element {element} is [lost]: {who add} added it{when add}",
     " But the read of {by missed-by} began after it was known to be in the set, and did not return it. ",
     AddLastRead},
    {"stale", "element {element} [appeared late]: {who add} added it{when add}",
     " But the read of {by missed-by} began {late-ms} ms after it was known to be in the set, and did not return it.",
     AddFirstRead},
    {"unexpected", "the last read, by {by read}, has elements that [nobody asked to add]: {set elements}"},
    // That a node changes the type of what it keeps is the cause.
    {"unexpected", "{if changes-type}{change element}",
     " So element {element} was never added when the read of {by read} returned it."},
    {"unexpected", "element {element} was [never added] when the read of {by read} returned it.", " {change element}"},
    {"unexpected", "element {element} was [never added] when the read of {by read} returned it."},
};

}  // namespace

AnomalyFamily SetAnomalies() { return {kSetAnomalies}; }

}  // namespace gyre
