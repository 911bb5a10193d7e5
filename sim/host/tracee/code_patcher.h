// CodePatcher: writes into the code and the other read-only memory of a traced process. The new bytes are private to
// that process. One thread: the tracer.
#pragma once

#include <sys/mman.h>

#include <cstdint>
#include <iterator>

#include "absl/functional/function_ref.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// Adds private zeroed pages to the thread's process. Returns false if the address is taken. REQUIRES: thread.at_call.
bool MapPages(Thread& thread, uint64_t address, uint64_t size, uint64_t protection = PROT_READ | PROT_EXEC,
              uint64_t more_flags = 0);

class CodePatcher {
 public:
  explicit CodePatcher(pid_t tid) : tid_(tid) {}  // any thread of the process

  // Returns false unless all bytes were written.
  bool Write(uint64_t address, const void* data, size_t size);
  template <typename Array>
  bool Write(uint64_t address, const Array& array) {
    return Write(address, std::data(array), std::size(array) * sizeof *std::data(array));
  }
  // Passes `edit` a copy of the code, up to the next multiple of 8, and writes the copy back if `edit` returns true.
  // Returns whether it was written. Faster than Write, as it opens no file. Fails unless `tid` is in a ptrace stop.
  bool Edit(uint64_t address, absl::FunctionRef<bool(char* code)> edit) const;

 private:
  const pid_t tid_;
  ScopedFd memory_;  // /proc/PID/mem, once a write has needed it
};

}  // namespace gyre
