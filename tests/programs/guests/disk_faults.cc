// A disk without faults: writes, syncs and reads succeed, and take no time. Three rounds, a second apart;
// tests/unit/host/disk_test.cc breaks the disk between them.
#include <fcntl.h>
#include <sys/stat.h>

#include <string>

#include "guest.h"

namespace {

std::string Outcome(long long result) { return result >= 0 ? "ok" : strerrorname_np(errno); }

}  // namespace

int main() {
  const int file = MUST(open("log", O_CREAT | O_RDWR | O_APPEND, 0644));
  struct stat status;
  MUST(fstat(file, &status));
  say("found %lld bytes", static_cast<long long>(status.st_size));
  for (int round = 0; round < 3; ++round) {
    SleepFor(Span(kSecond));
    char byte = 'x';
    const std::string append = Outcome(write(file, &byte, 1));
    const Ns start = now_ns();
    const std::string sync = Outcome(fsync(file)), sync_again = Outcome(fdatasync(file));
    const Ns elapsed = now_ns() - start;
    const std::string read = Outcome(pread(file, &byte, 1, 0)), read_again = Outcome(pread(file, &byte, 1, 0));
    say("append %s, sync %s %s after %lld ms, read %s %s", append.c_str(), sync.c_str(), sync_again.c_str(),
        Native() ? 0 : static_cast<long long>(elapsed / kMilli), read.c_str(), read_again.c_str());
  }
}
