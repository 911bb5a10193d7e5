// /run, /var/cache, /var/lib, /var/log and /var/spool are the node's own: writable, and without the machine's files.
#include <fcntl.h>
#include <ftw.h>
#include <sys/stat.h>

#include <string>

#include "guest.h"

static int CheckEntry(const char* path, const struct stat*, int type, FTW*) {
  if (type != FTW_D && type != FTW_SL && type != FTW_SLN) Fail(__FILE__, __LINE__, "%s is the machine's", path);
  return 0;
}

int main() {
  for (const char* place : {"/run", "/var/cache", "/var/lib", "/var/log", "/var/spool"}) {
    if (Native()) continue;
    struct stat status;
    MUST(stat(place, &status));
    CHECK_EQ(status.st_mode & 07777, 0755);
    // What packages keep in /var/lib is shown.
    if (std::strcmp(place, "/var/lib") != 0) CHECK_EQ(nftw(place, CheckEntry, 16, FTW_PHYS), 0);
    const std::string directory = std::string(place) + "/guest";
    MUST(mkdir(directory.c_str(), 0700));
    const std::string file = directory + "/pid";
    const int fd = MUST(open(file.c_str(), O_CREAT | O_EXCL | O_RDWR, 0666));
    CHECK_EQ(write(fd, "2\n", 2), 2);
    MUST(fsync(fd));
    MUST(close(fd));
    MUST(stat(file.c_str(), &status));
    CHECK_EQ(status.st_mtim.tv_sec, kRealtimeStart / kSecond);
    say("%s: inode %llu", file.c_str(), static_cast<unsigned long long>(status.st_ino));
  }
  say("written");
}
