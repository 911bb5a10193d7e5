// The environment variables of a service's container. Any thread.
#pragma once

#include <string>

#include "tools/containers/compose/compose.h"
#include "tools/containers/compose/service.h"
#include "tools/containers/compose/variables.h"

namespace gyre::compose {

// Later sources override earlier ones: Docker's defaults, the image, each `env_file`, then `environment`.
Environment EnvironmentOf(const Service& service, const Image& image, const std::string& host_name,
                          const std::string& home, const Variables& variables, Remarks* remarks);

}  // namespace gyre::compose
