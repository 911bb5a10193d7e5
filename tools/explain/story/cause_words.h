// Describes the cause of a failure for `gyre bisect`, `gyre explain` and the web page. Pure functions, any thread.
#pragma once

#include <string>

#include "tools/explain/story/story.h"
#include "tools/search/cause/cause.h"

namespace gyre {

// Safe for a terminal.
struct CauseWords {
  std::string label;     // "Why"; "Observed" for a weak pattern; "When" if only the moment is known; or empty
  std::string why;       // the sentence
  std::string evidence;  // the experiment, its control, and the runs for comparison
  std::string remedy;    // "Without the kill at 1.002 s"
};

CauseWords InWords(const Cause& cause);

// The cause that opens a story. Empty for pauses, which AddPauses puts in the story itself.
CauseWords CauseWordsOf(const Story& story);

// Whether the story's own summary is shown. A named cause replaces it, unless it has the error of a node that died.
bool ShowsSummary(const Story& story);

// Says which faults the failure needs, and ends with an empty line. Empty if no fault was tested.
std::string NeededFaultsInWords(const Cause& cause);

// As a moment of a story: "n0 receives read_ok (value 2) from lin-kv"
std::string InWords(const EventSummary& seen);

}  // namespace gyre
