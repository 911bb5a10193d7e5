// The constant table of sentences about findings, with one row for each value of the fact "what".
//
// Texts are templates (template.h). {name} is the fact of that name, or otherwise the advice of that name (advice.h).
// {at} is " at 0.5s", from the fact at_ns or the time of the finding. {exited} is "exited with status 1" or similar.
// Each string in a list gets its own line. Nested facts become sentences. A list of nested facts is joined with
// semicolons, unless each starts a new line.
#pragma once

#include <cstdint>
#include <string_view>

#include "absl/types/span.h"

namespace gyre {

// The subject that is printed before the text.
enum class Lead : uint8_t {
  kNone,         // the text names the node itself
  kName,         // "n1 "
  kNameAndTime,  // "n1 at 0.5s "
  kNode,         // "node n1 "
  kNodeSays,     // "node n1: "
};

struct Sentence {
  std::string_view what;  // the fact of that name
  Lead subject;
  std::string_view text;
};

absl::Span<const Sentence> Sentences();
// Returns nullptr for an unknown name, as in a journal from a later release.
const Sentence* FindSentence(std::string_view what);

}  // namespace gyre
