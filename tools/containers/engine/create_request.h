// Turns the body of `POST /containers/create` into a container. The request becomes a compose service, so both share
// their defaults, checks and limits. One thread.
#pragma once

#include <string>

#include "tools/containers/engine/engine_state.h"

namespace gyre::docker {

// `name` is empty if the client has not chosen one. The result is not yet part of the engine or of the simulation.
absl::StatusOr<ContainerPtr> ReadCreateRequest(const Json& request, const std::string& name, EngineState* engine);

// Adds the container to a network. `settings` is an EndpointSettings object.
absl::Status JoinNetwork(const DockerNetwork& network, const Json& settings, DockerContainer* container);

}  // namespace gyre::docker
