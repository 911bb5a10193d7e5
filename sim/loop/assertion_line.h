// The assertion in a line that a program wrote (assertions.h). Pure functions, any thread.
#pragma once

#include <optional>
#include <string_view>

#include "absl/status/statusor.h"
#include "sim/base/json.h"

namespace gyre {

// The name of the member whose value is the assertion, as it stands in a line.
inline constexpr std::string_view kAssertionMark = "\"antithesis_assert\"";

// Whether a line of stdout is no message, but what an SDK says there when a program starts. The SDK of Python writes an
// empty line behind it.
bool IsGreetingOfSdk(std::string_view line);

// The value of the member; nothing if the line has none. A logger may have begun the line with words of its own, put
// other members beside it, or ended the line with more.
//
// Some SDKs write what is no JSON, and are understood: numbers that are none (Python's NaN and -Infinity, C++'s nan and
// -inf) are read as strings, bytes that are not UTF-8 (C++) and halves of surrogate pairs (Python) as U+FFFD.
std::optional<absl::StatusOr<Json>> FindAssertion(std::string_view line);

}  // namespace gyre
