// Project: the user's checkout. It decides whether a path is the user's, a dependency or the system's. Any thread.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace gyre {

// Compares the paths as text.
bool IsAtOrBelow(std::string_view path, std::string_view directory);
// Without symbolic links. Empty if the file does not exist.
std::string RealPathOf(const std::string& path);
bool IsHome(const std::string& directory);
// False for a directory such as / or /tmp, which holds more than one project's files.
bool CanBeProject(std::string_view directory);
// Whether the path is in a directory such as /usr or /opt. A project can be there too.
bool IsInSystemDirectory(std::string_view path);

// The directory of the installed package that has the file. Empty for other files.
std::string PackageDirectoryOf(std::string_view path);

class Project {
 public:
  // `root` is an absolute path, or empty for a project without files.
  explicit Project(std::string root = "") : root_(std::move(root)) {}
  // The git checkout around the directory, or otherwise the directory itself. Resolves symbolic links.
  static Project Around(const std::string& directory);

  const std::string& root() const { return root_; }
  // Includes the dependencies that are installed in the project.
  bool Contains(std::string_view path) const;
  // Whether the file has the same path on any machine, as /usr/bin/python3 does.
  bool IsSystem(const std::string& path) const;
  // Whether the source file or binary is someone else's code: a package, a vendored copy or a part of a toolchain.
  bool IsDependency(std::string_view path) const;
  // Whether a language's package manager has installed the file. A pack shares such files.
  bool IsPackage(std::string_view path) const;
  // Whether the file is a Python module of a package or of the standard library.
  bool IsInstalledModule(std::string_view path) const;

  // Rewrites each absolute path in the text that reaches the project through a symbolic link or "..".
  std::string WithRealPaths(std::string text) const;
  // Whether both are checkouts of one local repository.
  bool SharesRepositoryWith(const Project& other) const;

 private:
  std::string root_;
};

}  // namespace gyre
