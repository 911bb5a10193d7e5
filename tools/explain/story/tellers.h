// The tellers: each fills in headline, why, moments and operations of a story, or returns false where it does not know
// such a witness. What all stories have in common (faults, messages, logs) is added after it.
#pragma once

#include "tools/explain/story/story.h"
#include "tools/explain/words/anomaly.h"

namespace gyre {

// A register that showed a value which it could no longer have.
bool TellOldValue(const Anomaly& anomaly, const Evidence& evidence, Story* story);
// Elements of sets: lost, late, duplicated or invented.
bool TellElement(const Anomaly& anomaly, const Evidence& evidence, Story* story);
// Transactions each of which must come before the next, and the last before the first.
bool TellCycle(const Anomaly& anomaly, const Evidence& evidence, Story* story);
// Transactions that read or overwrote what they should not have.
bool TellTransaction(const Anomaly& anomaly, const Evidence& evidence, Story* story);
// Answers that are wrong by themselves, or beside another: ids, echoes, messages of logs.
bool TellAnswer(const Anomaly& anomaly, const Evidence& evidence, Story* story);
// A test command that failed: what it printed, and what other nodes had answered it.
bool TellCommand(const Anomaly& anomaly, const Evidence& evidence, Story* story);
// An anomaly of the serial checker.
bool TellSerial(const Anomaly& anomaly, const Evidence& evidence, Story* story);
// A violation in check_events.
bool TellEvents(const Anomaly& anomaly, const Evidence& evidence, Story* story);
// Whatever the witness names, in the words that all anomalies have (tools/explain/words).
void TellPlainly(const Anomaly& anomaly, const Evidence& evidence, Story* story);

// What the tellers share.

// "Client c7 writes 4 to key 1 at n5."
Moment MomentOf(const Evidence& evidence, const Operation& operation, bool wrong = false);
// The member of a witness that names an operation by one position or two. REQUIRES: it does.
Operation OperationIn(const Evidence& evidence, const Json& witness, std::string_view member);
// Whether the witness has such a member, and it is of this history.
bool NamesOperation(const Evidence& evidence, const Json& witness, std::string_view member);
// With a capital, unless it begins with a name, and a full stop.
std::string AsSentence(std::string text);
// The checker's evidence as a sentence; may be empty.
std::string SummaryOf(const AnomalyWords& words);
// Notes that the failing value's path crossed the fault that dropped this message, if a fault did.
void AddCrossing(uint32_t message, const Evidence& evidence, Story* story);

// The traffic from the nodes that held a value to the nodes that lacked it, within a period.
struct Separation {
  bool has_arrived = false;          // some data got through
  uint32_t lost = kNoMessageNumber;  // the first message that was dropped
  bool is_partition = false;         // a partition dropped that message
};
// Adds the lost message to the story, and the faults that blocked the traffic if nothing arrived.
// REQUIRES: the evidence has a trace.
Separation AddSeparation(const std::vector<uint32_t>& holders, const std::vector<uint32_t>& others, int64_t from,
                         int64_t to, const Evidence& evidence, Story* story);
// "n1 and n3"; the names of endpoints of the index.
std::string NodesInWords(const Evidence& evidence, const std::vector<uint32_t>& nodes);

// Of a setup that failed: adds the last messages from and to the first node that did not come up.
void TellSetup(const RunFinding& finding, const Evidence& evidence, Story* story);
// Of operations without success: adds the commonest of the nodes' mistakes that are no error by themselves.
void TellWhyNoSuccess(const std::vector<RunFinding>& findings, const Evidence& evidence, Story* story);

// Replaces the moments of a no-recovery finding with those around the start of the outage.
void TellOutage(const RunFinding& finding, const Evidence& evidence, Story* story);

}  // namespace gyre
