// Searches a directory of the project for the few entries that a run must prepare for. One thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre {

inline constexpr char kPythonCacheName[] = "__pycache__";

// Paths are relative, and begin with "./" unless they are ".".
struct ProjectScan {
  // The directories with Python sources or a bytecode cache, except for installed modules.
  std::vector<std::string> python_directories;
  std::vector<std::string> links;
  std::vector<std::string> certificates;
};

// Skips dependencies, and ends after 20,000 entries. All runs of a command get the result of its first search.
ProjectScan ScanProject(const std::string& directory);

// Decides by the ending of the name.
bool IsCertificateName(std::string_view name);
bool IsStore(const std::string& directory);
// Whether the directory has files that are not the user's own work: packages, git's data, build caches or a store.
bool IsGenerated(const std::string& project, const std::string& directory);

// Hides the bytecode cache of each of the directories, whether or not it exists, so that a run does not depend on it.
// `lower` is a file descriptor, and `upper` is the overlay's unmounted upper directory. Async-signal-safe.
void HidePythonCaches(const std::vector<std::string>& directories, int lower, const char* upper);

}  // namespace gyre
