// The program's directory is copy-on-write. Existing and new files in it share one device number and have
// deterministic inode numbers. New files get virtual timestamps.
#include <fcntl.h>
#include <sys/stat.h>

#include <string>

#include "guest.h"

int main(int, char** argv) {
  const std::string path = std::string(argv[0]) + ".beside";
  const int fd = MUST(open(path.c_str(), O_CREAT | O_WRONLY, 0600));
  CHECK_EQ(write(fd, "x", 1), 1);
  struct stat program, made;
  MUST(stat(argv[0], &program));
  MUST(fstat(fd, &made));
  MUST(unlink(path.c_str()));
  CHECK_EQ(made.st_dev, program.st_dev);
  if (!Native()) CHECK(ToNs(made.st_mtim) >= kRealtimeStart && ToNs(made.st_mtim) < kRealtimeStart + kSecond);
  say("device %lu, inodes %lu and %lu", made.st_dev, program.st_ino, made.st_ino);
}
