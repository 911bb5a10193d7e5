// Sentences: the words for what findings are about, a row for each sort of facts. Constant table, any thread.
//
// In a text $name is the fact of that name, else the advice of that name in the language of the node's program, and
// $at is " at 0.5s": the fact at_ns, or else the time of the finding. Of a list each text has a line of its own; facts
// within facts are sentences, and a list of them is one with semicolons, unless they begin lines. What stands in <> is
// left out where one of its facts is missing. What stands between two * is wrong, and may be emphasized.
#pragma once

#include <cstdint>
#include <string_view>

#include "absl/types/span.h"

namespace gyre {

// What stands in front of a text that tells of a deed.
enum class Subject : uint8_t {
  kNone,         // the text names the node itself
  kName,         // "n1 "
  kNameAndTime,  // "n1 at 0.5s "
  kNode,         // "node n1 "
  kNodeSays,     // "node n1: "
};

struct Sentence {
  std::string_view what;  // the fact of that name
  Subject subject;
  std::string_view text;
};

absl::Span<const Sentence> Sentences();
// nullptr: there is none, as in a journal of a later release.
const Sentence* FindSentence(std::string_view what);

}  // namespace gyre
