// PythonCoverage: breakpoints on the lines of Python modules, in one address space. They serve coverage, for which each
// is hit once, and HostConfig::prints. A copy describes the memory of a forked child. One thread: the tracer.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "sim/host/pauses/breakpoints.h"
#include "sim/host/source/line_report.h"
#include "sim/host/source/python_frames.h"

namespace gyre {

class PythonCoverage {
 public:
  // Returns nullopt unless the process has a supported CPython. The pointers are borrowed; `report` may be nullptr.
  // REQUIRES: the thread is stopped before a call, and its registers were read.
  static std::optional<PythonCoverage> Install(NodeState* node, Thread& thread, const OwnCode* own, LineReport* report);

  // The breakpoint at which the interpreter starts to run a module.
  Breakpoint& entry() { return entry_; }
  // Whether the instruction is one that gyre has added.
  static bool IsInJumps(uint64_t address);

  // Both REQUIRE that the thread's registers were read.
  void OnEntry(Thread& thread);
  void OnJump(Thread& thread);
  // No SIGTRAP is raised after this.
  void Remove(pid_t tid);

 private:
  PythonCoverage() = default;
  void Redirect(Process& process);
  void WriteJumps(pid_t tid) const;
  void FindPointer(const Thread& thread);
  void Mark(pid_t tid, const PythonCode& code) const;
  bool IsPrinted(const std::string& file, std::optional<int64_t> line) const;
  bool BeginsLine(const Thread& thread, const PythonCode& code, size_t index);
  void Print(Thread& thread, const PythonCode& code, size_t index);

  NodeState* node_ = nullptr;
  const OwnCode* own_ = nullptr;
  LineReport* report_ = nullptr;
  PythonRuntime runtime_;
  std::shared_ptr<LineTable::Site> entry_site_;
  Breakpoint entry_;
  std::map<uint64_t, PythonCode> marked_;      // by the address of the first bytecode
  std::map<uint32_t, uint64_t> last_printed_;  // by thread ordinal: its last bytecode in a printed line

  // The search for the register that points to the next bytecode, during the first module.
  std::optional<PythonCode> first_module_;
  std::map<size_t, uint64_t> candidates_;  // their last values
  int jumps_seen_ = 0;
  std::optional<size_t> pointer_;
};

}  // namespace gyre
