// A process that changes its root directory, as daemons do that separate privileges, finds its files from there on, and
// so do its children; links lead them from there. What it makes has its number and time.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <string>

#include "guest.h"

static void WriteFile(const char* path, const char* text) {
  const int fd = MUST(open(path, O_CREAT | O_EXCL | O_WRONLY, 0600));
  CHECK_EQ(write(fd, text, std::strlen(text)), std::strlen(text));
  MUST(close(fd));
}

static std::string Content(const char* path) {
  char text[64] = {};
  const int fd = MUST(open(path, O_RDONLY));
  MUST(read(fd, text, sizeof text - 1));
  MUST(close(fd));
  return text;
}

static void Look(const char* who) {
  CHECK(Content("/file") == "inside");
  CHECK(Content("/link") == "inside");
  CHECK(Content("/../../file") == "inside");
  CHECK_ERRNO(open("/etc/passwd", O_RDONLY), ENOENT);
  for (const char* path : {"/link", "/etc/file"}) {
    struct stat status;
    MUST(stat(path, &status));
    if (!Native()) CHECK_EQ(status.st_mtim.tv_sec, kRealtimeStart / kSecond);
    say("%s: inode %llu, %lld bytes", who, static_cast<unsigned long long>(status.st_ino),
        static_cast<long long>(status.st_size));
  }
}

int main() {
  if (Native() && geteuid() != 0) return say("only root may change its root"), 0;
  MUST(mkdir("jail", 0700));
  WriteFile("file", "outside");
  WriteFile("jail/file", "inside");
  MUST(mkdir("jail/etc", 0700));
  WriteFile("jail/etc/file", "of the jail");
  MUST(symlink("/file", "jail/link"));
  MUST(mkfifo("jail/fifo", 0600));
  MUST(chroot("jail"));
  CHECK(Content("file") == "outside");  // the working directory is another matter
  MUST(chdir("/"));
  Look("parent");
  const pid_t child = MUST(fork());
  if (child == 0) {
    Look("child");
    WriteFile("/written", "by the child");
    const int fifo = MUST(open("/fifo", O_WRONLY));
    CHECK_EQ(write(fifo, "x", 1), 1);
    _exit(0);
  }
  char byte;
  CHECK_EQ(read(MUST(open("/fifo", O_RDONLY)), &byte, 1), 1);
  int status;
  MUST(waitpid(child, &status, 0));
  CHECK_EQ(status, 0);
  say("%s", Content("/written").c_str());
}
