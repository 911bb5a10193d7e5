// Containers in run.json, without the paths of their files on this machine.
#pragma once

#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "sim/nodes/container.h"

namespace gyre {

// Fields with default values are omitted.
Json ToJson(const Container& container);
// An error is a clause that names the invalid field, and follows "the container n1 ".
absl::StatusOr<Container> ContainerFromJson(const Json& json);

}  // namespace gyre
