// Image: a container image that has been unpacked on this machine. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/nodes/container.h"
#include "sim/nodes/node_spec.h"

namespace gyre {

// Defaults that an image has for the containers that are made from it.
struct ImageConfig {
  std::vector<std::string> entrypoint = {};
  std::vector<std::string> command = {};               // arguments of the entrypoint or, without one, the program
  std::vector<std::string> shell = {"/bin/sh", "-c"};  // runs commands in shell form
  Environment env = {};                                // in the image's order
  std::string user = {};                               // as the image has it: "postgres", "999:999"; empty: root
  std::string directory = "/";
  std::vector<std::string> volumes = {};  // absolute paths, sorted
  HealthCheck health = {};
  uint32_t stop_signal = GracefulStop().signal;
};

struct Image {
  std::string digest = {};  // of its configuration: "sha256:4c1a..."
  std::string root = {};    // absolute path of its unpacked files, which nobody changes
  ImageConfig config = {};
  int64_t built = 0;             // seconds since 1970; the time of unpacking if the image has no real date
  bool is_current = false;       // an engine has confirmed that the name means this image
  std::string description = {};  // the fields `created` and `config` of its configuration, as a JSON object
  std::string note = {};         // a sentence for the user if the choice of this image may surprise
};

}  // namespace gyre
