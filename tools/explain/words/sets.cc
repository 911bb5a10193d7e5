// Sets: lost, stale, duplicated and unexpected elements.
#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/sentence.h"

namespace gyre {
namespace {

// Names the read that first showed the element, if a read did.
void AddFirstRead(Facts& facts, AnomalyWords* words) {
  const bool was_read = facts.At(facts.Operation("known")).f != facts.At(facts.Operation("add")).f;
  words->what += Filled(was_read ? "; the read by {by known} was the first to return it." : ".", facts);
}

void AddLastRead(Facts& facts, AnomalyWords* words) {
  AddFirstRead(facts, words);
  if (!facts.Has("last-present")) {
    words->how += "No read ever returned it.";
    return;
  }
  const bool earlier = facts.Began(facts.Operation("last-present")) < facts.Began(facts.Operation("missed-by"));
  words->how += Concat(Filled("The last read to return it was by {by last-present}, which began ", facts).text,
                       earlier ? "earlier." : "at the same time.");
}

constexpr AnomalyRow kSetAnomalies[] = {
    {"duplicated", "element {element} is [duplicated]: the read by {by read} returned it {copies} times.",
     " A set must contain each element only once."},
    {"lost", "the last read, by {by read}, [is missing acknowledged elements]: {set elements}"},
    {"lost", "element {element} is [lost]: {who add} added it{when add}",
     " A later read by {by missed-by} did not return it. ", AddLastRead},
    {"stale", "element {element} [appeared late]: {who add} added it{when add}",
     " A read by {by missed-by} began {late-ms} ms after the element was known to be in the set, but did not return "
     "it.",
     AddFirstRead},
    {"unexpected", "the last read, by {by read}, returned elements that were [never added]: {set elements}"},
    {"unexpected", "{if failed}{by read} read element {element}, although its add by {by add} [failed]."},
    // The root cause is that the node changed the element's type, so report that first.
    {"unexpected", "{if changes-type}{change element}",
     " As a result, {by read} read element {element}, which had never been added."},
    {"unexpected", "{by read} read element {element}, which had [never been added].", " {change element}"},
    {"unexpected", "{by read} read element {element}, which had [never been added]."},
};

}  // namespace

AnomalyFamily SetAnomalies() { return {kSetAnomalies}; }

}  // namespace gyre
