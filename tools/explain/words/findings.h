// Turns the facts of findings and of early run endings into sentences. Pure functions, safe on any thread.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "sim/events/findings.h"
#include "sim/history/journal.h"
#include "sim/history/op.h"
#include "sim/nodes/node_spec.h"
#include "tools/explain/words/advice.h"
#include "tools/explain/words/marked_text.h"
#include "tools/run/config.h"
#include "tools/trace/trace.h"

namespace gyre {

struct Wording {
  // The nodes' program, which determines the language of advice (advice.h).
  Program program = {};
  std::map<std::string, Program> own_programs = {};  // for nodes that run a different program
  bool says_when = true;                             // false if the caller prints the time
};

Wording WordingOf(const RunConfig& config);

// "n1 at 0.5s wrote a line that is not a message: hello", followed by advice on separate lines.
std::string InWords(const RunFinding& finding, const Wording& wording = {});
// The same, with the key words emphasized.
MarkedText MarkedInWords(const RunFinding& finding, const Wording& wording = {});
// The same without the node and time: "wrote a line that is not a message: hello".
std::string DeedInWords(const RunFinding& finding, const Wording& wording = {});
// Describes the journal record of a finding. `node` is the name of its node.
std::string InWords(const JournalRecord& record, std::string_view node, const Wording& wording = {});
// An event that is not about a message.
std::string InWords(const TraceEvent& event, const Trace& trace, const Wording& wording);

// Why a run ended early, from SimulationResult::end_facts; empty for null.
std::string EndInWords(const Json& facts, const Wording& wording = {});
// Returns the first line. If that line ends in a colon or a question mark, returns all lines joined.
std::string InOneLine(std::string_view text);

// Replaces the facts in the exceptions of malformed replies (sim/clients/client.h) with messages. Returns whether any
// changed.
bool WordExceptions(const Wording& wording, History* history);

// Wraps a sentence as facts.
Json Said(std::string_view sentence);

}  // namespace gyre
