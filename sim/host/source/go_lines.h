// GoLines: the .gopclntab section of a program built by Go 1.18 or later, which maps addresses to functions and lines.
// A view of untrusted bytes that the caller keeps alive. Any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/host/tracee/thread_event.h"

namespace gyre {

// "example.com/kv.(*Store).Put" becomes "(*Store).Put".
std::string WithoutGoPackage(std::string_view function);

class GoLines {
 public:
  // `text` is the start of Go's code, as linked, unless the table has it. `build_info` is the section .go.buildinfo.
  // Returns nullopt if the table has another format.
  static std::optional<GoLines> Parse(std::string_view table, uint64_t text, std::string_view build_info);

  // `address` is as linked. The result has no file if no function contains the address.
  SourceLine LineAt(uint64_t address) const;
  // The same, but takes the last line before the address if Go's library was inlined there. That is usually the line of
  // the call. The result has no file for a function of that library.
  SourceLine LineOutsideGoAt(uint64_t address) const;
  // Whether the line is in Go's runtime or its standard library.
  bool IsOfGo(const SourceLine& line) const;
  // Visits each address at which the line changes. `select` is called once for each file, and returns the number that
  // `visit` gets for it, or nullopt to skip the file.
  // Also visits the `branch_targets` of each function, because a branch can skip the first instructions of a line.
  void VisitLines(absl::FunctionRef<std::optional<uint32_t>(const std::string& path)> select,
                  absl::FunctionRef<std::set<uint64_t>(uint64_t begin, uint64_t end)> branch_targets,
                  absl::FunctionRef<void(uint64_t address, uint32_t file, int64_t line)> visit) const;
  // Visits each function that begins in a file that `select` accepts. `select` is called once for each file.
  void VisitFunctions(absl::FunctionRef<bool(const std::string& path)> select,
                      absl::FunctionRef<void(uint64_t begin, uint64_t end)> visit) const;
  // Visits the functions whose full names `select` accepts.
  void VisitNamedFunctions(absl::FunctionRef<bool(std::string_view name)> select,
                           absl::FunctionRef<void(uint64_t begin, uint64_t end)> visit) const;
  // Whether the file's code may run with signals blocked, or is assembly code.
  bool IsOfRuntime(std::string_view path) const;

 private:
  explicit GoLines(std::string_view table) : table_(table) {}
  // 0 and "" beyond the end.
  template <typename T>
  T Load(uint64_t offset) const;
  std::string_view Name(uint64_t offset) const;
  // A pc-value table has this value up to `end` bytes into its function.
  struct Range {
    uint64_t end = 0;
    int64_t value = -1;
  };
  std::vector<Range> RangesOf(uint64_t steps) const;
  uint64_t BeginOf(uint64_t function) const;
  // The index of the function that contains the address.
  std::optional<uint64_t> FunctionAt(uint64_t address) const;
  // The value of a pc-value table at `distance` bytes into its function, or -1.
  int64_t ValueAt(uint64_t steps, uint64_t distance) const;

  std::string_view table_;
  uint64_t text_ = 0;
  uint64_t count_ = 0;  // of functions
  // Offsets of the parts.
  uint64_t names_ = 0;
  uint64_t units_ = 0;
  uint64_t files_ = 0;
  uint64_t steps_ = 0;
  uint64_t functions_ = 0;
  std::string root_;    // path prefix of the standard library; empty with -trimpath
  std::string module_;  // the main module's path with a final slash; empty if the program does not record it
};

}  // namespace gyre
