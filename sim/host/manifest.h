// The manifest of a run: the files of this machine that its nodes read, with their hashes. Any thread.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace gyre {

// The XXH3 of a file's content, or of the names in a directory, in hexadecimal. Empty if there is neither.
std::string HashOfInput(const std::string& path);

// Paths with their hashes, sorted by path. `projects` are the user's files and directories that nodes see: the sources
// of mounts, and the directories of commands. Below those, each directory from which a file was read is listed too, so
// that a new file in it counts as a change.
std::vector<std::pair<std::string, std::string>> MakeManifest(const std::set<std::string>& opened,
                                                              const std::set<std::string>& projects);

// A short hash of the names in each of the project's topmost directories that nodes listed, by a path such as "./a".
// These are not in the manifest, because most new files leave a run as it was.
std::map<std::string, std::string> ListingsOf(const std::set<std::string>& opened, const std::string& project);

}  // namespace gyre
