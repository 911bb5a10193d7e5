// The blanks of templates (template.h) about anomalies. A blank names a field of the witness by its path:
//
//   {token}                  its value, as JSON
//   {text reason}            a string without quotes, or several
//   {who op} {when op}       who did an operation, and when: "process 7 at n3", " (ops 4 to 9, 1.2s to 1.3s)"
//   {by op} {all ops}        both, of one operation or of each
//   {if polled}              nothing: a sentence for anomalies that have the member
//
// and others: the table in sentence.cc.
#pragma once

#include <string>
#include <string_view>

#include "tools/explain/words/facts.h"
#include "tools/explain/words/marked_text.h"

namespace gyre {

MarkedText Filled(std::string_view sentence, Facts& facts);

// A sentence that begins with a space, if the node made a string of `sent`, or its JSON library another float64.
std::string HowItChanged(const Json& sent, const Json& received);

}  // namespace gyre
