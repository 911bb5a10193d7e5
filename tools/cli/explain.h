// `gyre explain` as a step of `gyre sweep`. One thread.
#pragma once

#include <string>

#include "tools/base/console.h"

namespace gyre {

void ExplainFirstFailure(const std::string& directory, const Console& console);

}  // namespace gyre
