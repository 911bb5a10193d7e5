// OwnCode: separates the user's code from libraries and runtimes, by path. Any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre {

// Whether the source file or binary is in a directory of installed packages.
bool IsLibraryPath(std::string_view path);
// Whether the binary is an interpreter, a virtual machine, or a library that every program loads.
bool IsRuntimeBinary(std::string_view path);

class OwnCode {
 public:
  // Each pattern is a part of a path, as in --sources: "A" replaces the default, "+B" adds to it, and "-C" excludes.
  // "none" selects nothing.
  explicit OwnCode(const std::vector<std::string>& patterns);

  bool Has(std::string_view path, bool by_default) const;
  bool Has(std::string_view path) const { return Has(path, !IsLibraryPath(path)); }
  // Whether Has can be true where the default is false.
  bool may_add() const { return !included_.empty(); }
  bool is_empty() const { return !has_default_ && !may_add(); }

 private:
  std::vector<std::string> included_;
  std::vector<std::string> excluded_;
  bool has_default_ = true;
};

}  // namespace gyre
