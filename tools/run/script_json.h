// RunConfig::script as the field "operations" of run.json. These are the functions of its ConfigField.
#pragma once

#include "tools/run/config.h"

namespace gyre {

Json WriteScript(const RunConfig& config);
absl::Status ReadScript(const Json& json, RunConfig* config);

}  // namespace gyre
