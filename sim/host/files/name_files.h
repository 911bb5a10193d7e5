// Files by which a program finds other machines: /etc/hosts and its like. A node's own name is that of its machine, and
// all nodes know each other's addresses (node_addresses.h).
#pragma once

#include <optional>
#include <string>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// What is in such a file for the node; false if the path names none.
bool NameFile(NodeState& node, const std::string& path, std::string* content);

bool HasNameServer(const NodeState& node);
// The names that the node's name server knows now, in the format of /etc/hosts.
std::string DnsZoneOf(const NodeState& node);

// The C library parses nsswitch.conf and resolv.conf again for each lookup, unless stat agrees with its last fstat.
// This is the status for both calls, without a device. Returns nullopt for another file, and for an edited one.
std::optional<struct stat> StatusOfResolverFile(NodeState& node, const std::string& path);

// A container can edit these files, as with Docker. Each start empties them, and gyre generates only an empty file.
inline constexpr const char* kEditableNameFiles[] = {"/etc/hostname", "/etc/hosts", "/etc/resolv.conf"};

// Call it before an open for writing. If the file is editable, stores its generated content and returns true.
bool PrepareToEditNameFile(NodeState& node, const std::string& path);

}  // namespace gyre
