// No version number counts as proof. A process with threads must show that a mechanism works in it: the bytecode
// counter has counted, a JavaScript frame was readable, or the user's code has breakpoints or Java sites. A process
// with one thread needs no proof, because others can observe it only at its system calls.
#include "sim/host/pauses/pause_audit.h"
#include "sim/base/file.h"

#include <algorithm>
#include <filesystem>

#include "sim/base/concat.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/compute/bytecode_counter.h"
#include "sim/host/source/own_code.h"
#include "sim/host/source/python_runtime.h"

namespace gyre {
namespace {

// Every script makes some of these calls from JavaScript, and the start of Node.js makes few of them.
constexpr uint64_t kCallsOfScripts[] = {SYS_getcwd, SYS_ioctl, SYS_openat, SYS_statx, SYS_write};
constexpr int kMaxStacksRead = 300;

std::filesystem::path ExecutableOf(const Process& process) { return LinkTarget(Concat("/proc/", process.pid, "/exe")); }

}  // namespace

void PauseAudit::OnExec(const Process& process) {
  has_python_ = has_python_ || ExecutableOf(process).filename().native().starts_with("python");
}

void PauseAudit::OnThreadStart(const Process& process, bool needs_frames) {
  if (programs_.contains(process.address_space)) return;
  const std::filesystem::path path = ExecutableOf(process);
  Threaded& program = programs_[process.address_space] = {.name = path.filename()};
  if (process.linked_by_go) return;
  program.is_python = process.bytecodes.is_installed || FindPython(process.pid).has_value();
  program.is_runtime = IsRuntimeBinary(path.native()) && program.name != "java";
  if (!program.is_python) program.v8 = FindV8(process.pid);
  if (program.v8.has_value() && !needs_frames) program.reach = Reach::kOwnCode;
}

void PauseAudit::OnCall(const Thread& thread, Reach by_sites, bool has_python_lines) {
  const Process& process = *thread.process;
  const auto found = programs_.find(process.address_space);
  if (found == programs_.end()) return;
  Threaded& program = found->second;
  program.has_run = true;
  if (!program.is_python && !program.v8.has_value()) {
    program.reach = program.name == "javac" ? Reach::kLibraries : program.is_runtime ? Reach::kNothing : by_sites;
    return;
  }
  if (program.is_python) {
    program.has_counted = program.has_counted || (process.bytecodes.is_installed && BytecodesRun(process) > 0);
    program.reach = program.has_counted || has_python_lines ? Reach::kOwnCode : Reach::kNothing;
  } else if (program.reach != Reach::kOwnCode && std::ranges::count(kCallsOfScripts, thread.regs.call()) > 0 &&
             program.stacks_read < kMaxStacksRead) {
    ++program.stacks_read;
    if (HasJavaScriptFrame(*program.v8, process.pid, thread.regs)) program.reach = Reach::kOwnCode;
  }
}

// An installed program counts as a tool of the test if the user's code was found elsewhere.
std::set<std::string> PauseAudit::Unpaused() const {
  const auto is_own = [](const auto& each) { return each.second.reach == Reach::kOwnCode; };
  const Reach needed = has_python_ || std::ranges::any_of(programs_, is_own) ? Reach::kLibraries : Reach::kOwnCode;
  std::set<std::string> names;
  for (const auto& [space, program] : programs_) {
    if (program.has_run && program.reach < needed) names.insert(program.name);
  }
  return names;
}

}  // namespace gyre
