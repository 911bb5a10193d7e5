// Sentences: the words for what findings are about, a row for each sort of facts. Constant table, any thread.
//
// Texts are templates (template.h). {name} is the fact of that name, or otherwise the advice of that name in the
// language of the node's program. {at} is " at 0.5s": the fact at_ns, or otherwise the time of the finding. Each string
// of a list has its own line. Nested facts are sentences, and a list of them is joined with semicolons, unless they
// begin lines.
#pragma once

#include <cstdint>
#include <string_view>

#include "absl/types/span.h"

namespace gyre {

// What stands in front of a text that tells of a deed.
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
// nullptr: there is none, as in a journal of a later release.
const Sentence* FindSentence(std::string_view what);

}  // namespace gyre
