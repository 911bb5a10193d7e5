// Gets images from a container engine on this machine, Docker or Podman. Only RunPull downloads an image. One
// thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "tools/containers/images/byte_stream.h"

namespace gyre {

inline constexpr const char* kEngines[] = {"docker", "podman"};

struct EngineImage {
  std::string engine = {};
  // "sha256:4c1a...": the digest of its configuration or, with Docker's containerd store, of its index or manifest.
  std::string id = {};

  bool operator==(const EngineImage& other) const = default;
};

// The image that `name` means now, in the first engine that has it. nullopt if no engine runs or has such an image.
std::optional<EngineImage> InspectImage(const std::string& name);

// Runs a command that downloads an image, and copies its progress to stderr. Errors are as for SaveFrom.
absl::Status RunPull(const std::vector<std::string>& words);

// Runs `ENGINE image save NAME` and gives its output to `use`. NotFound: there is no such engine. Any other error comes
// from `use`, or is a clause with the engine's stderr.
absl::Status SaveFrom(const std::string& engine, const std::string& name,
                      absl::FunctionRef<absl::Status(FileStream& archive)> use);

}  // namespace gyre
