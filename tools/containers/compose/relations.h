// Relations between the services of a cluster: dependencies, DNS names and addresses. Any thread.
#pragma once

#include <string>
#include <vector>

#include "tools/containers/compose/compose.h"
#include "tools/containers/compose/compose_file.h"

namespace gyre::compose {

// Whether `text` has only characters that a host name can have.
bool IsHostName(const std::string& text);

// The names of a service's nodes: the service's name for one replica, otherwise "web-1", "web-2", ...
Texts NodesOf(const Service& service);

// Rejects references to unknown services and networks, and dependency cycles.
void CheckReferences(const ComposeFile& file, Remarks* remarks);

// Fills in names, addresses, ports and dependencies.
// REQUIRES: `nodes` has the nodes of the file's services, in file order.
void Connect(const ComposeFile& file, std::vector<ContainerNode>* nodes, Remarks* remarks);

}  // namespace gyre::compose
