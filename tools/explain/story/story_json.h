// Stories as JSON, with all that the web page shows of them. Pure, any thread.
#pragma once

#include <string>
#include <vector>

#include "sim/base/json.h"
#include "tools/explain/story/story.h"

namespace gyre {

// {"kind", "subject", "headline": [{"text", "is": "" | "right" | "wrong"}], "printed", "why", "reason", "expected",
//  "blamed": [numbers of the messages whose fate is an item of a shrunk run],
//  "needed_faults": a text, "faults_note", "evidence" and "requests": as in `gyre explain --json`,
//  "driver": the node that runs the operations of a workload program, or "",
//  "values": [{"from", "text": "2 or 4", "count"}]: what the key could hold from then on,
//  "moments": [{"time", "kind": "operation" | "fault" | "log" | "wrong" | "cause", "text", "node" of a log}],
//  "operations": [{"position", "client", "node", "from", "to", "f", "words", "end"}], that prove it; of a test command
//   its container is the client, and there is no node
//  "sights": [{"from", "to", "text", "missed"}]: what these saw of one another, by their positions,
//  "messages": [{"number", "sent", "ended", "from", "to", "label", "body", "fate": "taken" | "lost" | "under way",
//   "reason", "news": its label says more than a size or "done", "client" if one end is one,
//   "call": [start, end] of a decoded packet}],
//  "traffic": [{"from", "to", "rare": [message], "packets", "directions": [{"from", "to", "port", "words"}]}]: packets
//   from one moment to the next that are not among the messages, which have the "port" and "words" of those that are
//  "lines": [{"time", "node", "text", "meaning", "rare"} | {"left_out"}]: the log; of common lines only some
//  "faults": [{"from", "to", "name", "text", "f", "details"}]}: those of the time between.
// Times are in ns of the journal.
Json ToJson(const Story& story, const Evidence& evidence);

// {"workload", "seed", "varied", "program", "nodes", "directory", "commands": [that run it again], "stories",
//  "whole": {"end", "ends": for ok, info and fail how many operations ended so in each of equal parts of the run,
//            "faults": [{"from", "to", "text"}]}}
Json ToJson(const std::vector<Story>& stories, const Evidence& evidence, const std::string& directory);
// Where the run is now.
void SetDirectory(const std::string& directory, Json* stories);

}  // namespace gyre
