// The nodes of a run in run.json's `config`. The format has one field for each way to add a node on the command line:
// `programs`, `containers`, `clients`, `client-place`, `test` and `command`. Pure functions.
#pragma once

#include "absl/status/status.h"
#include "tools/run/config.h"

namespace gyre {

// Sets the program's `args` and `interpreter`.
void WriteArguments(const Program& program, Json* json);
void ReadArguments(const Json& json, Program* program);

void WriteNodes(const RunConfig& config, Json* json);
// REQUIRES: `config` has the options of `json`, so its nodes are plain servers. An error is a clause: "has an invalid
// ...".
absl::Status ReadNodes(const Json& json, RunConfig* config);

// The strings of a field that is a list or a single value. Empty if the field is missing.
Texts TextsIn(const Json& json, const char* name);

}  // namespace gyre
