// Selects the decoded requests that are evidence for a failure. Pure, any thread.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "tools/explain/story/story.h"

namespace gyre {

// A value in a story's assertion, with the word before it. Both point into the story.
struct AssertedValue {
  std::string_view word;
  std::string_view token;
};

// The value that the failure is about: the first one in the assertion that any call carries.
std::optional<AssertedValue> AssertedValueOf(const Story& story, const Evidence& evidence);
bool HasAssertedValue(const ServiceCall& call, const AssertedValue& value);

// Returns them in the order in which they started, except that the request to look at first comes first. That is one
// on the failing value's path, or one that the run's only fault or a needed fault hit. Empty if the story's operations
// made no decoded calls.
std::vector<RequestTrace> FollowRequests(const Story& story, const Evidence& evidence);

}  // namespace gyre
