// Findings in words: what nodes did wrong, and why a run ended early, from facts to sentences for people. Pure
// functions, any thread.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "sim/findings.h"
#include "sim/history/journal.h"
#include "sim/history/op.h"
#include "sim/node_spec.h"
#include "tools/explain/words/advice.h"
#include "tools/explain/words/marked_text.h"
#include "tools/run/config.h"
#include "tools/trace/trace.h"

namespace gyre {

struct Wording {
  // What nodes run: advice is in the language of the program (advice.h), or in any if there is none.
  Program program = {};
  std::map<std::string, Program> own_programs = {};  // of nodes that run another
  bool says_when = true;                             // false where the time stands beside the sentence
};

Wording WordingOf(const RunConfig& config);

// "n1 at 0.5s wrote a line that is no message: hello", and what to do, in lines of its own.
std::string InWords(const RunFinding& finding, const Wording& wording = {});
// The same, with the words emphasized that carry what is wrong, if there are any.
MarkedText MarkedInWords(const RunFinding& finding, const Wording& wording = {});
// The same for where node and time stand in front of it: "wrote a line that is no message: hello".
std::string DeedInWords(const RunFinding& finding, const Wording& wording = {});
// Of a finding's record; `node` is its node's name.
std::string InWords(const JournalRecord& record, std::string_view node, const Wording& wording = {});
// An event that is not about a message.
std::string InWords(const TraceEvent& event, const Trace& trace, const Wording& wording);

// Why a run ended early, from SimulationResult::end_facts; empty for null.
std::string EndInWords(const Json& facts, const Wording& wording = {});
// The first line; where it ends with a colon or a question, all of them as one, for what it announces is in the others.
std::string InOneLine(std::string_view text);

// Gives malformed replies the messages that their exceptions have facts for (sim/client.h). Returns whether there
// were any.
bool WordExceptions(const Wording& wording, History* history);

// Facts of a finding of which only the sentence is known, as of the runs of earlier releases.
Json Said(std::string_view sentence);

}  // namespace gyre
