#include "sim/host/tracee/code_patcher.h"

#include <fcntl.h>
#include <sys/ptrace.h>
#include <unistd.h>

#include <cerrno>

#include "sim/base/concat.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/tracee/injected_call.h"

namespace gyre {

bool MapPages(Thread& thread, uint64_t address, uint64_t size, uint64_t protection, uint64_t more_flags) {
  const uint64_t flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE | more_flags;
  return InjectCall(thread, SYS_mmap, {address, size, protection, flags, UINT64_MAX, 0}) ==
         static_cast<int64_t>(address);
}

bool CodePatcher::Write(uint64_t address, const void* data, size_t size) {
  if (!memory_.valid()) memory_ = ScopedFd(open(Concat("/proc/", tid_, "/mem").c_str(), O_RDWR | O_CLOEXEC));
  return pwrite(memory_.get(), data, size, static_cast<off_t>(address)) == static_cast<ssize_t>(size);
}

bool CodePatcher::Edit(uint64_t address, absl::FunctionRef<bool(char* code)> edit) const {
  const uint64_t inside = address % sizeof(int64_t);
  errno = 0;
  int64_t word = ptrace(PTRACE_PEEKTEXT, tid_, address - inside, nullptr);
  return errno == 0 && edit(reinterpret_cast<char*>(&word) + inside) &&
         ptrace(PTRACE_POKETEXT, tid_, address - inside, word) == 0;
}

}  // namespace gyre
