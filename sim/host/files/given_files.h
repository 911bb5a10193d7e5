// Copies the files of --files into a node's working directory before its program starts. One thread.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// Copies the files and directories of the node's spec into `directory`, each under its base name, and records them as
// inputs. Follows symbolic links. Keeps only the executable bit of each mode, so that the caller's umask cannot affect
// a run.
absl::Status CopyGivenFiles(NodeState& node, const std::string& directory);
// Links each entry of the user's directory `from`, which may be empty. The node cannot write through these links,
// because its mounts or its WriteGuard make their targets read-only.
void LinkEntries(const NodeState& node, const std::string& from, const std::string& to);

// The files, directories and symbolic links below `directory`, with their modes, for NodeSpec::first_files. An archive
// only lives in memory, so its format may change. `directory` may be the upper layer of an overlay. Archives can be
// concatenated.
enum class ArchivePart : char { kHome = 'h', kView = 'v' };
std::string ArchiveOf(const std::string& directory, ArchivePart part);
// One entry, such as "/a/b", without the files below it. If it does not exist, extracting the archive removes it.
std::string ArchiveOfFile(const std::string& directory, const std::string& file, ArchivePart part);
// `home` and `view` are the directories that get those parts.
absl::Status ExtractArchive(std::string_view archive, const std::string& home, const std::string& view);

}  // namespace gyre
