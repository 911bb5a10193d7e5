// From a service and its image to what a node runs. Any thread.
#pragma once

#include "tools/containers/compose/compose.h"
#include "tools/containers/compose/compose_file.h"

namespace gyre::compose {

// The node of a service, called `name`. What it shares with others is left open: names, address, dependencies.
ContainerNode MakeNode(const std::string& name, const Service& service, const Image& image, const ComposeFile& file,
                       const Variables& variables, Remarks* remarks);

}  // namespace gyre::compose
