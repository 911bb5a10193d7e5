// fallocate(2) reserves space. Other files cannot use that space, writes into it succeed on a full volume, and statfs
// counts it as used. Truncating or removing the file frees the space.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <vector>

#include "guest.h"

namespace {

constexpr off_t kMiB = 1 << 20;
constexpr off_t kVolume = 256 * kMiB;
constexpr off_t kReserved = 64 * kMiB;

int Reserve(const char* name) {
  const int fd = MUST(open(name, O_CREAT | O_RDWR, 0600));
  MUST(fallocate(fd, 0, 0, kReserved));
  struct stat status{};
  MUST(fstat(fd, &status));
  CHECK_EQ(status.st_size, kReserved);
  return fd;
}

enum class By : uint8_t { kWrite, kPwrite };

// Writes to a new file until the volume is full. Returns the bytes written, rounded down to whole MiB.
off_t Fill(By by) {
  const std::vector<char> piece(kMiB, 'x');
  const int fd = MUST(open("other", O_CREAT | O_RDWR, 0600));
  off_t total = 0;
  while ((by == By::kWrite ? write(fd, piece.data(), kMiB) : pwrite(fd, piece.data(), kMiB, total)) == kMiB) {
    total += kMiB;
    if (by == By::kPwrite) SleepFor(kMilli);
  }
  CHECK_ERRNO(pwrite(fd, piece.data(), kMiB, kVolume), ENOSPC);
  MUST(close(fd));
  return total;
}

void ExpectAbout(off_t bytes, off_t expected) {
  CHECK_LE(bytes, expected);
  CHECK_GE(bytes, expected - kMiB);
}

void KeepsItsRoom(By by) {
  const int fd = Reserve("log");
  ExpectAbout(Fill(by), kVolume - kReserved);
  const std::vector<char> piece(kMiB, 'x');
  for (off_t at = 0; at < kReserved; at += kMiB) CHECK_EQ(pwrite(fd, piece.data(), kMiB, at), kMiB);
  MUST(close(fd));
  MUST(unlink("log"));
  MUST(unlink("other"));
}

void GivesItBack() {
  MUST(close(Reserve("removed")));
  MUST(unlink("removed"));
  const int cut = Reserve("cut");
  MUST(ftruncate(cut, 0));
  ExpectAbout(Fill(By::kWrite), kVolume);
  MUST(unlink("other"));
}

void IsCounted() {
  Reserve("first");
  const int second = Reserve("second");
  CHECK_ERRNO(fallocate(second, 0, kReserved, kVolume - kReserved), ENOSPC);
  const int third = Reserve("third");
  MUST(fallocate(third, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, kReserved));
  MUST(unlink("first"));  // still open
  struct statfs volume{};
  MUST(statfs(".", &volume));
  ExpectAbout(static_cast<off_t>(volume.f_bavail) * volume.f_bsize, kVolume - 2 * kReserved);
}

}  // namespace

int main() {
  const int read_only = MUST(open("empty", O_CREAT | O_RDONLY, 0600));
  CHECK_ERRNO(fallocate(read_only, 0, 0, kReserved), EBADF);
  if (!Native()) {
    KeepsItsRoom(By::kWrite);
    KeepsItsRoom(By::kPwrite);
    GivesItBack();
    IsCounted();
  }
  say("room was reserved");
}
