// rseq, io_uring_setup and perf_event_open are not there, and neither are calls that no kernel has: Julia asks by
// number 1008 whether rr records it.
#include <linux/perf_event.h>
#include <sys/syscall.h>

#include "guest.h"

int main() {
  alignas(32) char area[32] = {};
  perf_event_attr attributes = {};
  attributes.size = sizeof attributes;
  if (!Native()) {
    CHECK_ERRNO(syscall(SYS_rseq, area, sizeof area, 0, 0x53053053), ENOSYS);
    CHECK_ERRNO(syscall(SYS_io_uring_setup, 8, area), ENOSYS);
    CHECK_ERRNO(syscall(SYS_perf_event_open, &attributes, 0, -1, -1, 0), ENOSYS);
  }
  for (const long number : {1008L, 100'000L}) CHECK_ERRNO(syscall(number, 0, 0, 0, 0, 0, 0), ENOSYS);
  say("ENOSYS");
}
