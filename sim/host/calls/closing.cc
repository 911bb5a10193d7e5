// A file descriptor is closed by close, close_range, dup2, dup3, exec and process exit. The four system calls stop only
// so that gyre can drop its copy. Such a stop does not count as a call of the run, and ends neither a turn nor a step.
#include "sim/host/calls/closing.h"

#include "sim/host/calls/call_row.h"

namespace gyre {
namespace {

constexpr CallRow Closes(int nr, const char* name, uint8_t arg) {
  return {nr,
          name,
          CallRule::kAllow,
          PassAsIs,
          0,
          arg,
          ArgTest::kAtMost,
          kKeptDescriptors - 1,
          false,
          "we may have a copy of the descriptor",
          StopsFor::kCopies};
}

}  // namespace

void DropCopiesBeforeRun(const Thread& thread, int signal) {
  DescriptorCopies& copies = thread.process->descriptors->copies;
  // Finding out whether a signal is fatal would take longer than fetching the copies again.
  if (signal != 0 || thread.leaving != Leaving::kNot) return copies.DropAll();
  if (!thread.at_call) return;
  switch (thread.regs.call()) {
    case SYS_close:
      return copies.Drop(static_cast<int>(thread.regs.arguments()[0]));
    case SYS_close_range:
      return copies.DropAll();
    case SYS_dup2:
    case SYS_dup3:
      return copies.Drop(static_cast<int>(thread.regs.arguments()[1]));
    default:
      return;
  }
}

void KeepNoCopies(Process& process) {
  process.keeps_copies = false;
  process.descriptors->copies.DropAll();
}

absl::Span<const CallRow> ClosingCalls() {
  static constexpr CallRow kRows[] = {
      Closes(SYS_close, "close", 0),
      Closes(SYS_close_range, "close_range", 0),
      Closes(SYS_dup2, "dup2", 1),
      Closes(SYS_dup3, "dup3", 1),
  };
  return kRows;
}

}  // namespace gyre
