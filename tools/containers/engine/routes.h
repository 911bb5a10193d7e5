// The endpoints of Docker's API. Each file of routes has the table for one kind of object.
#pragma once

#include <string>

#include "absl/types/span.h"
#include "tools/containers/engine/engine_state.h"

namespace gyre::docker {

inline constexpr char kApiVersion[] = "1.47";

struct ApiRequest {
  void Respond(int status, const Json& json) const { call->Respond(status, json.Dump() + "\n"); }

  EngineState& engine;
  CallPtr call;
  std::string name;        // the part of the path that matches the route's *
  ContainerPtr container;  // of that name, for the paths below /containers
  Json body;               // null unless the method is POST
};

struct ApiRoute {
  const char* method;
  const char* path;
  // Returns an error, or responds now or later.
  absl::Status (*serve)(const ApiRequest& request);
};

absl::Span<const ApiRoute> ArchiveRoutes();
absl::Span<const ApiRoute> ContainerRoutes();
absl::Span<const ApiRoute> NetworkRoutes();
absl::Span<const ApiRoute> StreamRoutes();
absl::Span<const ApiRoute> SystemRoutes();
absl::Span<const ApiRoute> VolumeRoutes();

}  // namespace gyre::docker
