// Queues: elements that were lost, overtaken, or came out twice or from nowhere.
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
  words->what = missing == 1 ? Marked(names, " is ", MarkWrong("lost"), ": it")
                             : Marked(facts.Number("lost-count"), " of ", missing, " elements that never came out (",
                                      names, ") are ", MarkWrong("lost"), ": ", Filled("{elements.0}", facts));
  // What shows that it should have come out: one that was enqueued later did, or the queue was found empty.
  words->what += Filled(" was enqueued by {by add}, and nobody dequeued it, but ", facts);
  words->what += Filled(facts.Has("overtaker")
                            ? "{overtaker}, enqueued later by {by last-look.0}, was dequeued by {by last-look.1}"
                            : "{by last-look.0} found the queue empty",
                        facts);
  if (const int64_t taken = facts.Number("unanswered-count"); taken > 0) {
    words->how = Concat(". ", taken, " dequeues that were not answered may have taken the others");
  }
}

void AddElementsInside(Facts& facts, AnomalyWords* words) {
  const std::vector<uint32_t> ops = facts.Operations("ops");
  for (size_t i = 1; i + 1 < ops.size(); i += 2) {
    words->what += Marked(i == 1 ? "" : "; then ", facts.InWords(facts.At(ops[i + 1]).value),
                          " was in it: enqueued by ", facts.By(ops[i]), ", dequeued by ", facts.By(ops[i + 1]));
  }
}

constexpr AnomalyRow kQueueAnomalies[] = {
    {"duplicated", "{element} was dequeued by {by ops.0}, [and again] by {by ops.1}"},
    {"lost",
     "{element} was enqueued and acknowledged by {by op}, {enqueues} times, and was [dequeued {dequeues} times]"},
    {"lost", "{element} was enqueued and acknowledged by {by op}, and was [dequeued {dequeues} times]"},
    {"lost", "", "", AddLost},
    {"not-empty", "{by ops.0} [found the queue empty], but ", "", AddElementsInside},
    {"reordered",
     "{elements.0} was enqueued by {by ops.0} before {elements.1} by {by ops.1}, but {elements.1} [was dequeued "
     "first]: by {by ops.2}, and {elements.0} only by {by ops.3}",
     ". If the queue promises no order, say so with --queue-order any"},
    {"silent-drain", "the drain by {by op} did not say what it took"},
    {"unexpected",
     "{element} was dequeued by {by op}, which makes [{dequeues} times]; until then it had been asked to be enqueued "
     "{attempts} times"},
    {"unexpected", "{element} was dequeued by {by op}, but [nobody] asked to enqueue it"},
    {"unexpected", "{element} was dequeued by {by ops.0}, [before] {by ops.1} enqueued it"},
    {"unexpected", "{element} was dequeued by {by ops.0}, but was [never put in]"},
};

}  // namespace

AnomalyFamily QueueAnomalies() { return {kQueueAnomalies}; }

}  // namespace gyre
