// Queues: lost, reordered, duplicated and unexpected elements.
#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/sentence.h"

namespace gyre {
namespace {

void AddLost(Facts& facts, AnomalyWords* words) {
  const Json::Array& elements = facts.List("elements");
  const int64_t missing = facts.Number("missing-count");
  std::string names;
  for (const Json& element : elements) names += Concat(names.empty() ? "" : ", ", facts.InWords(element));
  if (missing > static_cast<int64_t>(elements.size())) names += ", ...";
  words->what = missing == 1
                    ? Marked(names, " is ", MarkWrong("lost"), ": it")
                    : Marked(facts.Number("lost-count"), " of ", missing, " elements that were never dequeued (", names,
                             ") are ", MarkWrong("lost"), ": ", Filled("{elements.0}", facts));
  // The proof of the loss: a later element was dequeued, or the queue was found empty.
  words->what += Filled(" was enqueued by {by add} and never dequeued, but ", facts);
  words->what += Filled(facts.Has("overtaker")
                            ? "{overtaker}, enqueued later by {by last-look.0}, was dequeued by {by last-look.1}"
                            : "{by last-look.0} found the queue empty",
                        facts);
  if (const int64_t taken = facts.Number("unanswered-count"); taken > 0) {
    words->how = Concat(". ", taken, " dequeues with an unknown outcome may have removed the others");
  }
}

void AddElementsInside(Facts& facts, AnomalyWords* words) {
  const std::vector<uint32_t> ops = facts.Operations("ops");
  for (size_t i = 1; i + 1 < ops.size(); i += 2) {
    words->what += Marked(i == 1 ? "" : "; then ", facts.InWords(facts.At(ops[i + 1]).value),
                          " was in the queue: enqueued by ", facts.By(ops[i]), ", dequeued by ", facts.By(ops[i + 1]));
  }
}

constexpr AnomalyRow kQueueAnomalies[] = {
    {"duplicated", "{element} was dequeued by {by ops.0}, [and again] by {by ops.1}"},
    {"lost",
     "{element} was successfully enqueued {enqueues} times, including by {by op}, but was [dequeued {dequeues} times]"},
    {"lost", "{element} was successfully enqueued by {by op}, but was [dequeued {dequeues} times]"},
    {"lost", "", "", AddLost},
    {"not-empty", "{by ops.0} [found the queue empty], but ", "", AddElementsInside},
    {"reordered", "{elements.0} was enqueued before {elements.1}, but {elements.1} [was dequeued first]",
     ". {by ops.0} enqueued {elements.0}, then {by ops.1} enqueued {elements.1}. {by ops.2} dequeued {elements.1}, "
     "then {by ops.3} dequeued {elements.0}. If the queue does not guarantee order, use --queue-order any"},
    {"silent-drain", "the drain by {by op} did not report which elements it removed"},
    {"unexpected",
     "{element} was [dequeued {dequeues} times], most recently by {by op}, after only {attempts} attempts to enqueue "
     "it"},
    {"unexpected", "{element} was dequeued by {by op}, but [no client] tried to enqueue it"},
    {"unexpected", "{element} was dequeued by {by ops.0}, [before] {by ops.1} enqueued it"},
    {"unexpected", "{element} was dequeued by {by ops.0}, but was [never enqueued]"},
};

}  // namespace

AnomalyFamily QueueAnomalies() { return {kQueueAnomalies}; }

}  // namespace gyre
