// Reads Porcupine's Operation as Go writes it in JSON: {"ClientId", "Input", "Call", "Output", "Return"}. The types of
// Input and Output depend on the model. Supports the key-value model of Porcupine's tests, and the model of etcd's
// robustness tests. Pure functions, any thread.
#pragma once

#include "absl/status/statusor.h"
#include "sim/base/json.h"

namespace gyre {

bool IsPorcupineOperation(const Json& record);

// Converts the operation to the form that record_fields.h reads. An etcd operation gets the f "etcd" and the value
// {"request", "response"}, without fields that have Go's zero value.
// REQUIRES: IsPorcupineOperation(operation).
absl::StatusOr<Json> FromPorcupine(const Json& operation);

}  // namespace gyre
