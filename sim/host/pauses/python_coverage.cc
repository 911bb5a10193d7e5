// sys.settrace and patched bytecodes would both change the run: they allocate, and they prevent specialization. So the
// breakpoints are marks outside the interpreter's memory. The opcode table (python_runtime.h) is redirected to code
// that looks up the mark of each bytecode. A real breakpoint on PyEval_EvalCode reveals each module before it runs.
//
// All bytecodes of a line are marked, because a superinstruction or a cold opcode bypasses the lookup.
#include "sim/host/pauses/python_coverage.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/base/probe.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/arch/watching_jump.h"
#include "sim/host/code/python_evaluation.h"
#include "sim/host/tracee/code_patcher.h"

namespace gyre {
namespace {

constexpr uint64_t kWatchingJumps = kMarksAddress + kMarksBytes;
constexpr uint64_t kMovedTable = kWatchingJumps + kOpcodes * kWatchingJumpBytes;
constexpr uint64_t kMarksRegionBytes = kMovedTable + kOpcodes * sizeof(uint64_t) - kMarksAddress;
constexpr uint64_t kBytecodeBytes = 2;
constexpr int kJumpsToFindPointer = 4;  // no module calls a function earlier
constexpr int kMaxPointerSearches = 256;
constexpr int kWatchedJumps = 4000;

void WriteMarks(pid_t tid, const PythonCode& code, absl::FunctionRef<bool(int64_t line)> is_marked) {
  const uint64_t offset = code.bytecodes % kMarksBytes;
  std::vector<uint8_t> marks;
  int64_t last = 0;
  uint8_t mark = 0;
  for (const int64_t line : code.lines) {
    if (std::exchange(last, line) != line) mark = line > 0 && is_marked(line) ? 1 : 0;
    marks.insert(marks.end(), kBytecodeBytes, mark);
  }
  CodePatcher(tid).Write(kMarksAddress + offset, marks.data(), std::min<uint64_t>(marks.size(), kMarksBytes - offset));
}

void ClearMarks(pid_t tid, const PythonCode& code) {
  WriteMarks(tid, code, [](int64_t) { return false; });
}

bool IsFileOf(const LinePrint& print, const std::string& file) {
  return file == print.file || file.ends_with("/" + print.file);
}

uint64_t EndOfBytecodes(const PythonCode& code) { return code.bytecodes + code.lines.size() * kBytecodeBytes; }

}  // namespace

std::optional<PythonCoverage> PythonCoverage::Install(NodeState* node, Thread& thread, const OwnCode* own,
                                                      LineReport* report) {
  std::optional<PythonRuntime> runtime = FindPython(thread.process->pid);
  if (!runtime.has_value() || runtime->symbols.version == 0 || WatchingJump(0, {}, 0).empty()) return std::nullopt;
  thread.at_call = true;
  // Read-only memory counts against no limit, and gyre can still write to it.
  if (!MapPages(thread, kMarksAddress, kMarksRegionBytes, PROT_READ | PROT_EXEC, MAP_NORESERVE)) return std::nullopt;
  PythonCoverage coverage;
  coverage.node_ = node;
  coverage.own_ = own;
  coverage.report_ = report;
  coverage.entry_site_ = std::make_shared<LineTable::Site>();
  ReadMemory(thread.tid, runtime->eval_code, &coverage.entry_site_->original, BreakpointInstruction().size());
  coverage.entry_ = {.address = runtime->eval_code, .sites = {coverage.entry_site_.get(), 1}, .covers = true};
  coverage.runtime_ = *std::move(runtime);
  SetBreakpoint(thread.tid, true, &coverage.entry_);
  return coverage;
}

bool PythonCoverage::IsInJumps(uint64_t address) { return address >= kWatchingJumps && address < kMovedTable; }

void PythonCoverage::WriteJumps(pid_t tid) const {
  const std::optional<size_t> pointer = search_.has_value() ? std::nullopt : pointer_;
  std::vector<uint8_t> jumps;
  for (uint64_t i = 0; i < kOpcodes; ++i) {
    const std::vector<uint8_t> jump = WatchingJump(kWatchingJumps + jumps.size(), pointer, kMovedTable + i * sizeof i);
    jumps.insert(jumps.end(), jump.begin(), jump.end());
  }
  CodePatcher(tid).Write(kWatchingJumps, jumps);
}

bool PythonCoverage::Redirect(Process& process) {
  if (std::exchange(is_redirected_, true)) return process.bytecodes.moved_table != 0;
  runtime_ = FindPython(process.pid).value_or(runtime_);  // the loader has mapped more since Install
  std::optional<OpcodeTable> table = FindOpcodeTable(process.pid, runtime_);
  if (!table.has_value()) return false;
  WriteJumps(process.pid);
  CodePatcher patcher(process.pid);
  if (!patcher.Write(kMovedTable, table->entries)) return false;
  table->Redirect([](uint64_t opcode, uint64_t) { return kWatchingJumps + opcode * kWatchingJumpBytes; });
  patcher.Write(table->address, table->entries);
  process.bytecodes.moved_table = kMovedTable;
  return true;
}

// The pointer is the register that advances through a code object. A call or a backward jump restarts the search.
void PythonCoverage::FindPointer(const Thread& thread, PointerSearch& search) {
  if (!search.code.has_value()) search.code = RunningPythonCode(runtime_, thread);
  const std::vector<uint64_t> values = thread.regs.InDwarfOrder();
  std::map<size_t, uint64_t> advanced;
  for (size_t i = 0; i < values.size() && search.code.has_value(); ++i) {
    const bool is_inside = values[i] >= search.code->bytecodes && values[i] < EndOfBytecodes(*search.code);
    if (is_inside && (search.jumps == 0 || (search.candidates.contains(i) && values[i] > search.candidates[i])))
      advanced[i] = values[i];
  }
  search.candidates = advanced;
  if (advanced.empty()) {
    search = {std::nullopt, {}, 0, search.restarts + 1};
    if (search.restarts == kMaxPointerSearches) Remove(thread.tid);
  } else if (++search.jumps == kJumpsToFindPointer) {
    // Another register may trail it by one bytecode.
    pointer_ = std::ranges::max_element(advanced, {}, [](const auto& each) { return each.second; })->first;
    search_.reset();
    WriteJumps(thread.tid);
  }
}

void PythonCoverage::Mark(pid_t tid, const PythonCode& code) {
  const bool has_sites = windows_ != nullptr && own_->Has(code.file);
  WriteMarks(tid, code, [&](int64_t line) {
    const uint64_t site = has_sites ? SiteOf(code.file, line) : 0;
    const bool is_armed = has_sites && windows_->IsArmed(site);
    if (has_sites && !is_armed && windows_->IsCandidate(site)) unarmed_.Add(site, code.bytecodes);
    return (report_ != nullptr && !report_->files[code.file][line]) || IsPrinted(code.file, line) || is_armed ||
           watched_jumps_ > 0;
  });
}

void PythonCoverage::Add(pid_t tid, PythonCode code) {
  // Code that was at these addresses has been freed.
  auto old = marked_.lower_bound(code.bytecodes);
  if (old != marked_.begin() && EndOfBytecodes(std::prev(old)->second) > code.bytecodes) --old;
  for (; old != marked_.end() && old->first < EndOfBytecodes(code); old = marked_.erase(old)) {
    ClearMarks(tid, old->second);
  }
  Mark(tid, code);
  const uint64_t address = code.bytecodes;
  marked_[address] = std::move(code);
}

uint64_t PythonCoverage::SiteOf(std::string_view file, int64_t line) {
  return Key(file.substr(file.rfind('/') + 1)).Add(static_cast<uint64_t>(line)).hash();
}

// A run with coverage knows the pointer already. It searches again, so that its first point is the same.
void PythonCoverage::StartPauses(const Thread& thread, const PauseWindows* windows) {
  const auto is_own = [&](const std::string& file) { return own_->Has(file); };
  std::vector<PythonCode> loaded = LoadedPythonCode(runtime_, thread.tid, is_own);
  if (!runtime_.layout.has_value() || runtime_.layout->is_free_threaded || !Redirect(*thread.process)) return;
  windows_ = windows;
  search_ = PointerSearch();
  WriteJumps(thread.tid);
  for (PythonCode& code : loaded) Add(thread.tid, std::move(code));
}

void PythonCoverage::ArmForWindow(pid_t tid) {
  if (windows_ == nullptr) return;
  // A watch marks every line, and the next window must clear those marks.
  for (const uint64_t address : unarmed_.Take(*windows_, node_->watch != nullptr)) {
    if (const auto found = marked_.find(address); found != marked_.end()) Mark(tid, found->second);
  }
}

void PythonCoverage::WatchAll(pid_t tid) {
  if (windows_ == nullptr) return;
  watched_jumps_ = kWatchedJumps;
  for (const auto& [address, code] : marked_) Mark(tid, code);
}

bool PythonCoverage::IsPrinted(const std::string& file, std::optional<int64_t> line) const {
  return std::ranges::any_of(node_->config->prints, [&](const LinePrint& print) {
    return IsFileOf(print, file) && line.value_or(print.line) == print.line;
  });
}

// A superinstruction runs the first bytecode of a line without a lookup, and a bytecode that has just been specialized
// is looked up twice.
bool PythonCoverage::BeginsLine(const Thread& thread, const PythonCode& code, size_t index) {
  const uint64_t address = code.bytecodes + index * kBytecodeBytes;
  const uint64_t last = std::exchange(last_printed_[thread.ordinal], address);
  const auto is_in_line = [&](size_t other) {
    return other < code.lines.size() && code.lines[other] == code.lines[index];
  };
  if (last == address && is_in_line(index + 1)) return false;
  return !is_in_line(index - 1) || (!is_in_line(index - 2) && last != address - kBytecodeBytes);
}

void PythonCoverage::Print(Thread& thread, const PythonCode& code, size_t index) {
  if (!BeginsLine(thread, code, index)) return;
  SetBreakpoint(thread.tid, false, &entry_);
  for (const LinePrint& print : node_->config->prints) {
    if (print.line != code.lines[index] || !IsFileOf(print, code.file)) continue;
    node_->config->printed(node_->name, print, EvaluatePython(*node_, thread, runtime_, print.expression));
  }
  SetBreakpoint(thread.tid, true, &entry_);
}

void PythonCoverage::OnEntry(Thread& thread) {
  const auto is_wanted = [&](const std::string& file) {
    if (!is_redirected_ || (windows_ != nullptr && own_->Has(file))) return true;
    return pointer_ && (report_ != nullptr ? own_->Has(file) : IsPrinted(file, std::nullopt));
  };
  for (PythonCode& code : PythonModule(runtime_, thread.tid, thread.regs.arguments()[0], is_wanted)) {
    if (!is_redirected_) {
      search_ = {std::move(code), {}, 0, 0};
      Redirect(*thread.process);
      return;
    }
    Add(thread.tid, std::move(code));
  }
}

void PythonCoverage::OnJump(Thread& thread, absl::FunctionRef<void(const SourceLine&)> at_line) {
  const bool is_searching = search_.has_value();
  if (search_.has_value()) FindPointer(thread, *search_);
  if (!pointer_.has_value()) return;
  const uint64_t address = thread.regs.InDwarfOrder()[*pointer_];
  auto found = marked_.upper_bound(address);
  if (found == marked_.begin() || address >= EndOfBytecodes((--found)->second)) return;
  const PythonCode& code = found->second;
  const std::vector<SourceLine> frames = PythonFrames(runtime_, thread, 1);
  if (!frames.empty() && frames[0].file != code.file) {  // a library's code has taken the place of freed code
    ClearMarks(thread.tid, code);
    marked_.erase(found);
    return;
  }
  PROBE("pauses: a Python line is marked");
  const size_t index = (address - code.bytecodes) / kBytecodeBytes;
  const int64_t line = code.lines[index];
  if (IsPrinted(code.file, line)) Print(thread, code, index);
  if (report_ != nullptr && line > 0) report_->files[code.file][line] = true;
  if (windows_ != nullptr && !is_searching && line > 0 && own_->Has(code.file)) {
    at_line({code.file, line, frames.empty() ? "" : frames[0].function});
  }
  if (watched_jumps_ > 0) --watched_jumps_;
  if (watched_jumps_ == 0) Mark(thread.tid, code);
}

void PythonCoverage::Remove(pid_t tid) {
  SetBreakpoint(tid, false, &entry_);
  for (const auto& [address, code] : std::exchange(marked_, {})) ClearMarks(tid, code);
  windows_ = nullptr;
  search_.reset();
  pointer_ = 0;  // any register will do without marks
  WriteJumps(tid);
  if (report_ != nullptr) report_->given_up.insert(runtime_.mappings.front().path);
}

}  // namespace gyre
