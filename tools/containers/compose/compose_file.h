// A compose file as types: its services and what they share.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/containers/compose/network_definition.h"
#include "tools/containers/compose/ports.h"
#include "tools/containers/compose/service.h"
#include "tools/containers/compose/variables.h"

namespace gyre::compose {

// The source of a secret or a config. At most one field is set, and none for an external secret or config.
struct FileDefinition {
  std::string path = {};  // absolute
  std::optional<std::string> content = {};
  std::string variable = {};  // the name of the environment variable that holds the content
};

struct ComposeFile {
  std::string directory = {};  // of the first file
  std::string project = {};
  std::vector<Service> services = {};
  std::map<std::string, Network> networks = {};                // by key, including "default"
  std::map<std::string, std::vector<PortRequest>> ports = {};  // by service
  std::map<std::string, std::string> build_contexts = {};      // by service: an absolute path, or empty

  std::map<std::string, Mount> volumes = {};  // by key; without a target
  std::map<std::string, FileDefinition> configs = {}, secrets = {};
};

// Reads and merges the files, and substitutes `variables` for ${NAME}. Errors go to `remarks`. Sets the project name in
// `variables`.
ComposeFile ReadComposeFiles(const std::vector<std::string>& files, Variables* variables, Remarks* remarks);

}  // namespace gyre::compose
