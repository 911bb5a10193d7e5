// The limits in tracee/resource_limits.h. A process reads back what it has set, and the kernel gets as much of that as
// the machine allows. getrlimit(2).
#include "sim/host/tracee/resource_limits.h"

#include <sys/resource.h>
#include <sys/syscall.h>

#include <cerrno>

#include "sim/host/calls/call_row.h"
#include "sim/host/files/paths.h"
#include "sim/host/tracee/process_table.h"

namespace gyre {
namespace {

rlimit& LimitOf(Process& process, int resource) {
  ResourceLimits& limits = process.limits;
  return resource == RLIMIT_NOFILE  ? limits.open_files
         : resource == RLIMIT_NPROC ? limits.processes
                                    : limits.locked_memory;
}

Outcome OnLimit(Call& call) {
  const bool is_prlimit = call.nr == SYS_prlimit64;
  const int id = is_prlimit ? static_cast<int>(call.args[0]) : 0;
  const int resource = static_cast<int>(call.args[is_prlimit ? 1 : 0]);
  const size_t new_slot = is_prlimit ? 2 : 1;
  const uint64_t new_address = call.nr == SYS_getrlimit ? 0 : call.args[new_slot];
  const uint64_t old_address = is_prlimit ? call.args[3] : call.nr == SYS_getrlimit ? call.args[1] : 0;
  Process* process = id == 0 ? call.thread.process : FindProcess(call.node, id);
  if (process == nullptr) return Return(-ESRCH);
  const rlimit before = LimitOf(*process, resource);
  rlimit wanted = before;
  if (new_address != 0 && !ReadValue(call.pid(), new_address, &wanted)) return Return(-EFAULT);
  if (wanted.rlim_cur > wanted.rlim_max) return Return(-EINVAL);
  if (wanted.rlim_max > before.rlim_max) return Return(-EPERM);
  LimitOf(*process, resource) = wanted;
  if (old_address != 0 && !WriteValue(call.pid(), old_address, before)) return Return(-EFAULT);
  if (new_address == 0 || resource == RLIMIT_NPROC) return Return(0);
  const rlimit real = WithinHardLimit(resource, wanted);
  if (!LendBytes(call, new_slot, &real, sizeof real)) return Return(-EFAULT);
  if (is_prlimit) call.ReplaceArgument(3, 0);
  return PassToExit();
}

constexpr CallRow LimitRow(int nr, const char* name, uint32_t resource) {
  const uint8_t slot = nr == SYS_prlimit64 ? 1 : 0;
  return Undigested(TrapIf(nr, name, slot, ArgTest::kEqual, resource, OnLimit, "the same limit on every machine"));
}

}  // namespace

absl::Span<const CallRow> ResourceLimitCalls() {
  static constexpr CallRow kRows[] = {
      LimitRow(SYS_getrlimit, "getrlimit", RLIMIT_MEMLOCK), LimitRow(SYS_getrlimit, "getrlimit", RLIMIT_NOFILE),
      LimitRow(SYS_getrlimit, "getrlimit", RLIMIT_NPROC),   LimitRow(SYS_prlimit64, "prlimit64", RLIMIT_MEMLOCK),
      LimitRow(SYS_prlimit64, "prlimit64", RLIMIT_NOFILE),  LimitRow(SYS_prlimit64, "prlimit64", RLIMIT_NPROC),
      LimitRow(SYS_setrlimit, "setrlimit", RLIMIT_MEMLOCK), LimitRow(SYS_setrlimit, "setrlimit", RLIMIT_NOFILE),
      LimitRow(SYS_setrlimit, "setrlimit", RLIMIT_NPROC),
  };
  return kRows;
}

}  // namespace gyre
