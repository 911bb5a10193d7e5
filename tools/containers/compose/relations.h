// Relations between the services of a cluster: who waits for whom, by which names and addresses they find one
// another. Any thread.
#pragma once

#include <string>
#include <vector>

#include "tools/containers/compose/compose.h"
#include "tools/containers/compose/compose_file.h"

namespace gyre::compose {

// Whether `text` has only characters that a host name can have.
bool IsHostName(const std::string& text);

// The names of a service's nodes: its own, or "web-1", "web-2", ... where it has several or none.
Texts NodesOf(const Service& service);

// Refuses services and networks that do not exist, and services that wait for each other.
void CheckReferences(const ComposeFile& file, Remarks* remarks);

// Completes the containers of all nodes. REQUIRES: `nodes` are those of the file's services, in their order.
void Connect(const ComposeFile& file, std::vector<ContainerNode>* nodes, Remarks* remarks);

}  // namespace gyre::compose
