// The template language of all sentences about anomalies, findings, causes and operations. Pure functions.
//
//   {blank}    text from the caller; each table of sentences documents the blanks that it has
//   <part>     left out if one of its blanks has no value
//   [words]    emphasized as wrong
//   [=words]   emphasized as right
//   \{ \< \[   the character itself
//
// Parts and emphases do not nest in their own kind. Text from blanks is never interpreted.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "tools/explain/words/marked_text.h"

namespace gyre {

// Returns nullopt if the blank has no value.
using BlankFiller = absl::FunctionRef<std::optional<std::string>(std::string_view blank)>;

// Returns nullopt if a blank outside of <> has no value. REQUIRES: each bracket is closed.
std::optional<MarkedText> FillTemplate(std::string_view text, BlankFiller fill);

}  // namespace gyre
