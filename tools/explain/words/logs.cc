// Kafka-style logs: lost, skipped, duplicated and reordered messages.
#include <algorithm>

#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/sentence.h"

namespace gyre {
namespace {

// Describes the position of the second message relative to the first.
void AddPlace(Facts& facts, AnomalyWords* words) {
  const bool same = facts.Get("same-place") == Json(true);
  words->what += Filled(same ? "[the same position] in the log." : "[earlier] in the log.", facts);
}

void AddPlaceOfLater(Facts& facts, AnomalyWords* words) {
  words->how += facts.Get("same-place") == Json(true) ? "at the same position in the log." : "later in the log.";
}

// Lists the skipped messages.
void AddSkipped(Facts& facts, AnomalyWords* words) {
  const auto count = static_cast<size_t>(facts.Number("skipped-count"));
  const size_t named = facts.List("between").size();
  words->how = count == 1 ? " It skipped " : Concat(" It skipped ", count, " messages: ");
  for (size_t i = 0; i < named; ++i) {
    Facts message = facts.Of(facts.Get(Concat("between.", i)));
    words->how += Concat(i == 0 ? "" : ", ", Filled("{value}{at value}", message).text);
  }
  words->how += Concat(named < count ? ", and others" : "", count == 1 ? ": " : ". As for the first, ",
                       Filled("{sent sender}.", facts).text);
}

void AddUnseen(Facts& facts, AnomalyWords* words) {
  const Json::Array& messages = facts.List("messages");
  for (const Json& each : messages) {
    words->what += Marked(&each == &messages.front() ? "" : ", ", facts.InWords(each));
  }
  if (static_cast<int64_t>(messages.size()) < facts.Number("count")) words->what += Marked(", and others");
  words->what += Filled(". As for the first, {sent sender}.", facts);
}

constexpr ReasonRow kLogReasons[] = {
    {"answered-before", "{T from} completed at {time a'.time}, before {T to} began at {time b.time}"},
    {"polled-message", "{T from} sent {value} to key {key}, which {T to} polled"},
    {"sent-next", "{T from} sent {value} to key {key} immediately before {T to} sent {value'}"},
};

void AddCycleOfMessages(Facts& facts, AnomalyWords* words) {
  constexpr size_t kMaxValueBytes = 240;
  words->steps = "Let:\n";
  size_t number = 0;
  for (const uint32_t op : facts.Operations("cycle")) {
    const std::string value = Concat(facts.At(op).f.text(), " ", Quoted(facts.At(op).value, kMaxValueBytes));
    words->steps += DefinitionInWords(++number, facts.By(op), value);
  }
  words->steps += Concat("Then:\n", StepsInWords(facts, kLogReasons));
}

constexpr char kEachBefore[] = "{count} operations form a [dependency cycle], which violates {text not}.";
constexpr char kFirstOfThem[] = " The first is by {by ops.0}.";

constexpr AnomalyRow kLogAnomalies[] = {
    {"G0", "", "", AddCycleOfMessages},
    {"G1a", "{by ops.1} polled message {value}{at value} of key {key}, whose [send failed]: {sent sender}."},
    {"G1c", "", "", AddCycleOfMessages},
    {"PL-1-cycle-exists", kEachBefore, kFirstOfThem},
    {"PL-2-cycle-exists", kEachBefore, kFirstOfThem},
    {"duplicate", "message {value} of key {key} is in the log [{count} times].",
     " {by ops.0} saw it at offset {offsets.0}; {by ops.1} saw it at offset {offsets.1}; {sent sender}."},
    {"empty-transaction-graph", "{if polls}no operation depends on another, so there is nothing to check"},
    {"inconsistent-offsets",
     "offset {offset} of key {key} has {count} [different messages]: {by ops.0} saw {messages.0} there, but {by ops.1} "
     "saw {messages.1} there."},
    {"int-nonmonotonic-poll",
     "{by ops.0} polled {value2}{at value2} of key {key} right after {value}{at value}: that is ", "", AddPlace},
    {"int-nonmonotonic-send",
     "{by ops.0} sent {value2}{at value2} of key {key} right after {value}{at value}: that is ", "", AddPlace},
    {"int-poll-skip", "{by ops.0} polled {value2}{at value2} of key {key} right after {value}{at value}.", "",
     AddSkipped},
    {"int-send-skip", "{by ops.0} sent {value2}{at value2} of key {key} right after {value}{at value}.", "",
     AddSkipped},
    {"lost-write", "message {value}{at value} of key {key} is [lost]: {sent sender}.",
     " No poll ever returned it, but {by ops.1} received message {value2}{at value2}, which is ", AddPlaceOfLater},
    {"never-sent", "{by ops.0} polled message {value}{at value} of key {key}, which was [never sent].",
     " {change value}"},
    {"never-sent", "{by ops.0} polled message {value}{at value} of key {key}, which was [never sent]."},
    {"nonmonotonic-poll",
     "{by ops.1} polled {value2}{at value2} of key {key}, after it had polled {value}{at value}{when ops.0}: that is ",
     "", AddPlace},
    {"nonmonotonic-send",
     "{by ops.1} sent {value2}{at value2} of key {key}, after it had sent {value}{at value}{when ops.0}: that is ", "",
     AddPlace},
    {"not-looked-for",
     "{count} messages were acknowledged but never polled. No later poll reached the end of their keys, so gyre "
     "cannot tell whether they were lost. The first is {value} of key {key}: {sent sender}"},
    {"not-looked-for",
     "1 message was acknowledged but never polled. No later poll reached the end of its key, so gyre cannot tell "
     "whether it was lost. It is {value} of key {key}: {sent sender}"},
    {"nothing-ordered", "no operation depends on another, so nothing was checked"},
    {"poll-skip",
     "{by ops.1} polled {value2}{at value2} of key {key} right after its poll of {value}{at value}{when ops.0}.", "",
     AddSkipped},
    {"precommitted-read",
     "{by ops.0} polled message {value}{at value} of key {key}, which it sent itself and [had not committed]."},
    {"strong-PL-1-cycle-exists", kEachBefore, kFirstOfThem},
    {"strong-PL-2-cycle-exists", kEachBefore, kFirstOfThem},
    {"unseen",
     "{if polled}{by ops.0} polled message {value} of key {key}. This poll was the last operation to complete and the "
     "first to use the key, so the reference implementation counts its messages as unseen."},
    {"unseen", "{count} messages of key {key} were acknowledged, but [no poll] ever returned them: ", "", AddUnseen},
    {"unseen", "message {value} of key {key} was acknowledged, but [no poll] ever returned it: {sent sender}."},
};

}  // namespace

AnomalyFamily LogAnomalies() { return {kLogAnomalies, 60}; }

}  // namespace gyre
