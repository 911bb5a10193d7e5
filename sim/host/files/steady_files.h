// Keeps edits of the machine's files out of a run. Listings and the results of stat stay as the command first saw them.
// If a node reads a changed file, the command ends (sim/base/input_watch.h). One thread: the tracer.
#pragma once

#include <sys/stat.h>

#include <optional>
#include <string>
#include <vector>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Records a file that the node has read or mapped, unless only the node has it. `path` is the node's.
void NoteOpened(NodeState& node, const std::string& path);
// The node has failed to open that absolute path.
void NoteMissing(const NodeState& node, const std::string& path);

// Whether overlayfs has made the file in its upper layer. A file that was copied there may keep its old number.
bool HasUpperInode(uint64_t inode);

// Updates PrivateFile::is_machines and first_size. `file` is gyre's file descriptor, and `status` is the kernel's.
void FindLayer(NodeState& node, int file, const struct stat& status);

// Removes the entries that have appeared on the machine, and adds those that have disappeared.
void RestoreListing(NodeState& node, int directory, const struct stat& status, std::vector<DirectoryEntry>* entries);
// The status that the kernel would report for a file that has disappeared. `path` is absolute.
std::optional<struct stat> StatusOfRemoved(NodeState& node, const Process& process, const std::string& path);

}  // namespace gyre
