#include "sim/host/source/goroutine.h"

#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

struct GoroutineStatus {
  uint32_t status = 0;
  uint32_t stack_lock = 0;
  uint64_t id = 0;
};
constexpr uint32_t kGoroutineRuns = 2;
constexpr uint32_t kGoroutineWaits = 4;
// The offset depends on Go's version. The field before the status is a pointer, so it never equals kGoroutineRuns.
constexpr uint64_t kGoroutineStatusOffsets[] = {144, 152};

// Returns 0 if the goroutine has another status.
uint64_t GoroutineIdIf(uint32_t status, pid_t pid, uint64_t address) {
  constexpr uint32_t kBeingScanned = 0x1000;
  GoroutineStatus found;
  return ReadValue(pid, address, &found) && (found.status & ~kBeingScanned) == status ? found.id : 0;
}

}  // namespace

Goroutine RunningGoroutine(pid_t pid, uint64_t record) {
  for (const uint64_t offset : kGoroutineStatusOffsets) {
    if (const uint64_t id = GoroutineIdIf(kGoroutineRuns, pid, record + offset); id != 0) return {id, record + offset};
  }
  return {};
}

bool IsBlocked(pid_t pid, const Goroutine& goroutine) {
  return GoroutineIdIf(kGoroutineWaits, pid, goroutine.status_at) == goroutine.id;
}

}  // namespace gyre
