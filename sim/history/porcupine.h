// Porcupine's Operation as Go writes it in JSON: {"ClientId", "Input", "Call", "Output", "Return"}. Input and output
// are types of the model. Known are the key-value model of Porcupine's tests, and that of etcd's robustness tests.
// Pure functions, any thread.
#pragma once

#include "absl/status/statusor.h"
#include "sim/base/json.h"

namespace gyre {

bool IsPorcupineOperation(const Json& record);

// The operation as record_fields.h reads it. One of etcd has the f "etcd" and the value {"request", "response"},
// without the members that have Go's zero value. REQUIRES: IsPorcupineOperation(operation).
absl::StatusOr<Json> FromPorcupine(const Json& operation);

}  // namespace gyre
