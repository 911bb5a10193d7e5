// PythonCoverage: breakpoints on the lines of Python modules, in one address space. They serve coverage, for which each
// is hit once, HostConfig::prints, and the schedule `brief`. A copy describes the memory of a forked child. One thread:
// the tracer.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>

#include "sim/host/pauses/breakpoints.h"
#include "sim/host/pauses/pause_windows.h"
#include "sim/host/pauses/unarmed_sites.h"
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
  // `at_line` is called only after StartPauses.
  void OnJump(Thread& thread, absl::FunctionRef<void(const SourceLine&)> at_line);

  // Makes the user's lines sites of `windows`, which is borrowed. The interpreter may have run for a long time.
  void StartPauses(const Thread& thread, const PauseWindows* windows);
  bool has_pauses() const { return windows_ != nullptr; }
  static uint64_t SiteOf(std::string_view file, int64_t line);
  void ArmForWindow(pid_t tid);
  // Makes every line stop for a while, if the lines are sites.
  void WatchAll(pid_t tid);

  // No SIGTRAP is raised after this.
  void Remove(pid_t tid);

 private:
  struct PointerSearch;

  PythonCoverage() = default;
  bool Redirect(Process& process);
  void WriteJumps(pid_t tid) const;
  void FindPointer(const Thread& thread, PointerSearch& search);
  void Add(pid_t tid, PythonCode code);
  void Mark(pid_t tid, const PythonCode& code);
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

  const PauseWindows* windows_ = nullptr;
  UnarmedSites unarmed_;   // its addresses are keys of `marked_`
  int watched_jumps_ = 0;  // left

  // The search for the register that points to the next bytecode. Each jump stops until it ends.
  struct PointerSearch {
    std::optional<PythonCode> code;
    std::map<size_t, uint64_t> candidates;  // their last values
    int jumps = 0;                          // within `code`
    int restarts = 0;
  };
  std::optional<PointerSearch> search_;
  bool is_redirected_ = false;
  std::optional<size_t> pointer_;
};

}  // namespace gyre
