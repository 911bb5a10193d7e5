// The damage of an anomaly: the elements that were lost, duplicated or misplaced, with their writes and the messages
// that carry them. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/explain/story/story.h"

namespace gyre {

// gyre does not know the format of the nodes' messages, so a value is the tokens that a message must have.
using ValueTokens = std::vector<std::string>;

struct DamagedValue {
  ValueTokens tokens;      // of its key, if it has one, and of itself
  std::string words;       // "3"
  bool is_element = true;  // false for a result that no single operation wrote, such as the sum of a counter
};

// The values that a witness names, the most relevant first.
std::vector<DamagedValue> DamagedValuesOf(const Json& witness);

// The tokens of all numbers and strings in a value.
ValueTokens ValueTokensOf(const Json& value);
// The arguments of each step of a transaction, or those of a plain operation.
std::vector<ValueTokens> ArgumentsOf(const Json& request);
// The invocation of the operation that wrote the value: one of the story's, or the last before its end.
std::optional<uint32_t> WriterOf(const ValueTokens& value, const Story& story, const Evidence& evidence);

// The tokens of a message or a log line, with empty ones in place of message IDs.
std::vector<std::string_view> TokensWithoutIds(std::string_view text);
// Returns 1 if the text has the value's tokens close together, less if they are far apart, and 0 if one is missing.
double CarryingOf(const std::vector<std::string_view>& text, const ValueTokens& value);

// Adds the write of the first damaged element, the messages that passed it on, and a moment for the last of them.
void AddDamage(const Evidence& evidence, Story* story);

}  // namespace gyre
