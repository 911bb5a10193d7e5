// The boundary between file times from before a run and file times of the run, on the real kernel.
#include <doctest/doctest.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdint>

#include "sim/host/clock/virtual_clock.h"
#include "sim/host/files/private_files.h"

namespace gyre::file_clock_test {
namespace {

int64_t ModificationTime(const ScopedFd& file) {
  struct stat status = {};
  REQUIRE(fstat(file.get(), &status) == 0);
  return FromTimespec(status.st_mtim);
}

int64_t TimeOfNewFile() { return ModificationTime(ScopedFd(memfd_create("", MFD_CLOEXEC))); }

int64_t TimeOfNewPipe() {
  int ends[2] = {};
  REQUIRE(pipe2(ends, O_CLOEXEC) == 0);
  close(ends[1]);
  return ModificationTime(ScopedFd(ends[0]));
}

TEST_CASE("the start of a run separates file times, also within one tick of the kernel's timer") {
  for (int run = 0; run < 20; ++run) {
    const int64_t before = TimeOfNewFile();
    const int64_t start = EarliestFileTime(WallTime());
    CHECK(before < start);
    CHECK(TimeOfNewPipe() >= start);
    CHECK(TimeOfNewFile() >= start);
  }
}

}  // namespace
}  // namespace gyre::file_clock_test
