// Containers and networks as the objects of Docker's API. Pure functions.
#pragma once

#include <string>

#include "tools/containers/engine/engine_state.h"

namespace gyre::docker {

// "running", "exited", ...
std::string StateName(const DockerContainer& container);
// The image's labels and the container's own.
Json LabelsOf(const DockerContainer& container);

Json InspectContainer(const EngineState& engine, const DockerContainer& container);
Json ContainerSummary(const EngineState& engine, const DockerContainer& container);
Json InspectNetwork(const EngineState& engine, const DockerNetwork& network);

}  // namespace gyre::docker
