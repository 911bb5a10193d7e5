// Story: one failure of a run as a person tells it: a sentence, the few moments that made it come about, and what
// proves them. Each sort of anomaly has its teller (tellers.h); what a node did wrong is told from its finding. Pure
// functions of the evidence, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "sim/events/findings.h"
#include "tools/explain/story/evidence.h"
#include "tools/explain/story/experiments.h"
#include "tools/explain/story/possible_values.h"
#include "tools/explain/story/request_trace.h"
#include "tools/explain/words/marked_text.h"
#include "tools/run/assumption.h"
#include "tools/search/cause/cause.h"

namespace gyre {

struct Moment {
  enum class Kind : uint8_t { kOperation, kFault, kLog, kWrong, kCause };
  Instant time;
  Kind kind = Kind::kOperation;
  std::string text;  // a sentence
  std::string node = {};  // of kLog: whose line it is
};

// What one operation saw of another, or did not see though it came first.
struct Sight {
  uint32_t from = 0;  // the positions of their invocations; the first must come before the second
  uint32_t to = 0;
  std::string text;  // "without 9"
  bool missed = false;
  std::string type = {};  // "rw"
  std::string why = {};   // a sentence
};

// A sentence, and the preformatted lines below it. Safe for a terminal.
struct EvidenceBlock {
  std::string title;
  std::vector<std::string> lines;  // the most important first
  bool is_whole = false;           // even a short report has all lines
};

struct Story {
  std::string kind;      // of the anomaly or the finding
  std::string subject;   // "key 1": what tells it from others of its kind; may be empty
  Json::Array keys;      // that the checker names,
  Json::Array elements;  // and elements or ids
  MarkedText headline;   // "Key 1 had become 4. 345 ms later, a read at n3 returned 1."
  std::vector<PossibleValues> values;  // of the key that the story is about
  std::string printed;   // the end of the failed command's or node's output, in lines; else empty
  std::string expected;  // "4": what the wrong operation should have shown; may be empty
  std::string why;       // a sentence or two more; empty: nothing is known
  std::vector<Moment> moments;       // in order; the failure is last
  std::vector<uint32_t> operations;  // that prove it, by the positions of their invocations
  std::vector<std::string> names;    // of these, where the story has any but their clients: as many, or none
  std::vector<std::string> words;    // what these did, where the story has shorter words than their workload; as many
  std::vector<Sight> sights;         // among them
  std::vector<uint32_t> messages;    // of the journal's index: those of the operations, and what led to the moments
  std::vector<uint32_t> lines;       // of the evidence's log: rare ones, near the moments
  std::string reason;                // what the checker says, whole
  std::optional<Cause> cause;        // if `gyre bisect` has looked for it
  std::vector<uint32_t> blamed;      // the messages whose fate is an item of a shrunk run, ascending

  Json witness;                        // of an anomaly
  std::string assertion;               // the user's failed assertion or exception, with its values; may be empty
  std::vector<RequestTrace> requests;  // the one to look at first comes first
  std::set<size_t> crossed;            // of the evidence's faults: those that broke the path of the failing value
  std::string faults_note;             // Markdown: which items are known to be needed; may be empty
  bool has_untested_items = false;     // the moments list items of a smaller run that may not be needed
  std::vector<size_t> needed_faults;   // of the evidence's faults
  Assumptions assumes;                 // that the needed faults break
  std::vector<EvidenceBlock> stacks;
  bool has_crash_stack = false;
  uint32_t first_dying_line = UINT32_MAX;  // of the evidence's log: a dead node's error, which its crash report follows
  std::vector<ReportEvent> context;  // the events that follow the needed faults
  std::vector<ReportEvent> named_events;  // by a violation in check_events
  std::set<uint32_t> named_calls;         // among those
  Experiments experiments;
};

// `text`: the anomaly in words, as the run's results have it.
Story TellAnomaly(const Anomaly& anomaly, const std::string& text, const Evidence& evidence);
Story TellFinding(const RunFinding& finding, const Evidence& evidence);

// The headline alone, from the history. Empty where no teller has better words for it than the checker.
std::string HeadlineOf(const Anomaly& anomaly, const RunConfig& config, const History& history);

}  // namespace gyre
