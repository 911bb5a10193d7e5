// Decides which files belong to the user's project, and which to the system. One thread.
#pragma once

#include <string>

namespace gyre {

// The root of the git checkout around the directory, or otherwise the directory itself.
std::string CheckoutOf(const std::string& directory);

// Whether the path is the directory or lies below it. False for a directory near the root, which does not belong to one
// project or user.
bool IsWithin(const std::string& path, const std::string& directory);
// Whether the path is in the checkout around the current directory.
bool IsInProject(const std::string& path);
// Whether a file belongs to the system (/usr/bin/python3), and so has the same path on any machine. The files of a
// project in a directory such as /opt/app do not.
bool IsSystem(const std::string& path);

// Whether a language's package manager has installed the file. The directories above the project do not count.
bool IsOfPackage(const std::string& path, const std::string& project);
bool IsHome(const std::string& directory);

// The checkout of the current directory, if it is another worktree of the same repository. Otherwise `checkout`.
std::string CurrentWorktreeOf(const std::string& checkout);

}  // namespace gyre
