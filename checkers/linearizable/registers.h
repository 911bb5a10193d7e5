// The register and the compare-and-set register, the models of lin-kv, without a table of steps: a state is the number
// of a value.
#pragma once

#include <memory>

#include "checkers/linearizable/models.h"

namespace gyre {

struct HashJson {
  size_t operator()(const Json& json) const { return json.Hash(); }
};

std::unique_ptr<LinearModel> MakeRegister(const ModelOptions& options);

}  // namespace gyre
