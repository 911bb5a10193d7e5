// The operations of the recovery check in a run with the serial checker. One thread.
#pragma once

#include <memory>

#include "sim/clients/generator.h"
#include "workloads/serial/stage.h"

namespace gyre {

GeneratorPtr TrialProbes(std::shared_ptr<const TrialStage> stage);

}  // namespace gyre
