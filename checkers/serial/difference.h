// The fields in which two masked outcomes differ (masks.h). Pure.
#pragma once

#include "checkers/serial/tokens.h"

namespace gyre {

// Each item is {"field", "got", "expected"}. Empty if the outcomes are equal. `calls` are those of `got`.
Json::Array DifferencesOf(const TrialCalls& calls, const Json::Array& got, const Json::Array& expected);

}  // namespace gyre
