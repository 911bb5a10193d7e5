// A compose file as types: its services and what they share.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/compose/network_definition.h"
#include "tools/compose/ports.h"
#include "tools/compose/service.h"
#include "tools/compose/variables.h"

namespace gyre::compose {

struct ComposeFile {
  std::string directory = {};  // of the first file
  std::string project = {};
  std::vector<Service> services = {};
  std::map<std::string, Network> networks = {};                // by key, including "default"
  std::map<std::string, std::vector<PortRequest>> ports = {};  // by service
  std::map<std::string, std::string> build_contexts = {};      // by service: an absolute path, or empty

  std::map<std::string, std::string> folders = {};  // by volume; empty for those that are no folder of this machine
  // By name, as absolute paths; empty for those that are no file of this machine.
  std::map<std::string, std::string> configs = {}, secrets = {};
};

// Reads the files, later ones over earlier ones, with `variables` in place of ${NAME}. Errors go to `remarks`.
// Sets the name of the project in `variables`.
ComposeFile ReadComposeFiles(const std::vector<std::string>& files, Variables* variables, Remarks* remarks);

}  // namespace gyre::compose
