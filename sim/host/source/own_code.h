// OwnCode: separates the user's code from libraries and runtimes, by path. Any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/base/project.h"

namespace gyre {

// Whether the binary is an interpreter, a virtual machine, or a library that every program loads.
bool IsRuntimeBinary(std::string_view path);

class OwnCode {
 public:
  // Each pattern is a part of a path, as in --sources: "A" replaces the default, "+B" adds to it, and "-C" excludes.
  // "none" selects nothing.
  // `project` is the root of the project, or empty.
  OwnCode(const std::vector<std::string>& patterns, const std::string& project);

  // Whether the source file or binary is in a directory of installed packages.
  bool IsLibrary(std::string_view path) const { return project_.IsDependency(path); }
  bool Has(std::string_view path, bool by_default) const;
  bool Has(std::string_view path) const { return Has(path, !IsLibrary(path)); }
  bool IsExcluded(std::string_view path) const;
  // Whether Has can be true where the default is false.
  bool may_add() const { return !included_.empty(); }
  bool is_empty() const { return !has_default_ && !may_add(); }

 private:
  Project project_;
  std::vector<std::string> included_;
  std::vector<std::string> excluded_;
  bool has_default_ = true;
};

}  // namespace gyre
