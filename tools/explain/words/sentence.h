// The blanks of templates (template.h) about anomalies. A blank names a field of the witness by its path:
//
//   {token}                  its value, as JSON
//   {text reason}            a string without quotes, or several
//   {who op} {when op}       who did an operation, and when: "c8 at n3", " (ops 4 to 9, 1.2s to 1.3s)"
//   {by op} {all ops}        both, of one operation or of each
//   {if polled}              prints nothing, but requires the field
//
// The table in sentence.cc lists all blanks.
#pragma once

#include <string>
#include <string_view>

#include "tools/explain/words/facts.h"
#include "tools/explain/words/marked_text.h"

namespace gyre {

MarkedText Filled(std::string_view sentence, Facts& facts);

// Explains a change of type or a float64 rounding, in a sentence that starts with a space. Otherwise returns "".
std::string HowItChanged(const Json& sent, const Json& received);

}  // namespace gyre
