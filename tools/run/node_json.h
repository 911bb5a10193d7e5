// The nodes of a run in run.json's `config`. The format has one field for each way to add a node on the command line:
// `programs`, `containers`, `clients`, `client-place`, `test` and `command`. Pure functions.
#pragma once

#include "absl/status/status.h"
#include "tools/run/config.h"

namespace gyre {

// The columns `write` and `read` of these fields in config_fields.cc.
Json WritePrograms(const RunConfig& config);
absl::Status ReadPrograms(const Json& json, RunConfig* config);
Json WriteClients(const RunConfig& config);
absl::Status ReadClients(const Json& json, RunConfig* config);
Json WriteContainers(const RunConfig& config);
absl::Status ReadContainers(const Json& json, RunConfig* config);
Json WriteCommand(const RunConfig& config);
absl::Status ReadCommand(const Json& json, RunConfig* config);
Json WriteServices(const RunConfig& config);
Json WriteDocker(const RunConfig& config);
absl::Status ReadDocker(const Json& json, RunConfig* config);
Json WriteTest(const RunConfig& config);
absl::Status ReadTest(const Json& json, RunConfig* config);
Json WriteOldNodes(const RunConfig& config);
absl::Status ReadOldNodes(const Json& json, RunConfig* config);
absl::Status ReadServices(const Json& json, RunConfig* config);
absl::Status ReadServe(const Json& json, RunConfig* config);
Json WriteWorkloadProgram(const RunConfig& config);
absl::Status ReadWorkloadProgram(const Json& json, RunConfig* config);
Json WriteProperties(const RunConfig& config);
absl::Status ReadProperties(const Json& json, RunConfig* config);
Json WriteClientPlace(const RunConfig& config);
absl::Status ReadClientPlace(const Json& json, RunConfig* config);

Json JsonList(const Texts& texts);
// The strings of a field that is a list or a single value. Empty if the field is missing.
Texts TextsIn(const Json& json, const char* name);

}  // namespace gyre
