// The paths in a node's copy of the project (files/project_copy.h). Any thread.
//
// The copy of /a/b is at NODE-copy/a/b, where NODE is the node's directory (start/real_directory.h). So a path in any
// node's copy leads back to the original without further knowledge.
#pragma once

#include <string>

namespace gyre {

// The directory that holds a node's copy.
std::string PlaceOfCopy(const std::string& node_directory);
// Replaces each path in a node's copy with the path of the original.
std::string WithOriginalPaths(std::string text);

// The Java agent's file has the name of NodeFiles::stand_in, and this suffix.
inline constexpr char kAgentSuffix[] = "-agent.jar";
// Whether the path is in the directories of all nodes, or is such a stand-in or agent.
bool IsFileOfGyre(const std::string& path);

}  // namespace gyre
