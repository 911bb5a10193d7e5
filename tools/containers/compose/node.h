// Builds a node from a service and its image. Any thread.
#pragma once

#include "tools/containers/compose/compose.h"
#include "tools/containers/compose/compose_file.h"

namespace gyre::compose {

// Builds the node `name` of a service. Leaves DNS names, the address and dependencies for Connect to fill in.
ContainerNode MakeNode(const std::string& name, const Service& service, const Image& image, const ComposeFile& file,
                       const Variables& variables, Remarks* remarks);

}  // namespace gyre::compose
