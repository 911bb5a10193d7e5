// When descriptor 0 is closed, in whatever way, the next file that is opened takes its number, and is read like any
// file.
#include <fcntl.h>
#include <linux/close_range.h>
#include <sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cstring>

#include "guest.h"

static constexpr char kFile[] = "words";

// Opens the file, which must become descriptor 0, and reads it there.
static void ReadAtZero() {
  char text[8] = {};
  CHECK_EQ(open(kFile, O_RDONLY), 0);
  CHECK_EQ(MUST(read(0, text, sizeof text)), 5);
  CHECK(std::strcmp(text, "hello") == 0);
}

static void CloseRange(unsigned flags) { MUST(syscall(SYS_close_range, 0, 0, flags)); }

static void Exec(const char* self) {
  execl(self, self, "read", nullptr);
  CHECK(false);
}

// A descriptor that comes in a message takes the lowest free number.
static void ReceiveAtZero() {
  int ends[2];
  MUST(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
  const int file = MUST(open(kFile, O_RDONLY));
  char byte = 'x';
  iovec data = {&byte, 1};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof file)] = {};
  msghdr message = {};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = control;
  message.msg_controllen = sizeof control;
  cmsghdr* header = CMSG_FIRSTHDR(&message);
  *header = {CMSG_LEN(sizeof file), SOL_SOCKET, SCM_RIGHTS};
  std::memcpy(CMSG_DATA(header), &file, sizeof file);
  MUST(sendmsg(ends[0], &message, 0));
  MUST(close(0));
  CHECK_EQ(MUST(recvmsg(ends[1], &message, 0)), 1);
  char text[8] = {};
  CHECK_EQ(MUST(read(0, text, sizeof text)), 5);
}

// Another process with the same table of descriptors closes it.
static void CloseElsewhere() {
  const long child = MUST(syscall(SYS_clone, CLONE_FILES | SIGCHLD, nullptr, nullptr, nullptr, nullptr));
  if (child == 0) {
    close(0);
    _exit(0);
  }
  MUST(waitpid(static_cast<pid_t>(child), nullptr, 0));
  ReadAtZero();
}

int main(int argc, char** argv) {
  if (argc > 1) {
    ReadAtZero();
    return 0;
  }
  const char* self = argv[0];
  const int file = MUST(open(kFile, O_CREAT | O_WRONLY, 0644));
  MUST(write(file, "hello", 5));
  MUST(close(file));
  const struct {
    const char* name;
    void (*move)(const char* self);
  } ways[] = {
      {"close", [](const char*) { close(0); ReadAtZero(); }},
      {"close_range", [](const char*) { CloseRange(0); ReadAtZero(); }},
      {"close_range, a table of its own", [](const char*) { CloseRange(CLOSE_RANGE_UNSHARE); ReadAtZero(); }},
      {"close_range at an exec", [](const char* program) { CloseRange(CLOSE_RANGE_CLOEXEC); Exec(program); }},
      {"fcntl", [](const char* program) { fcntl(0, F_SETFD, FD_CLOEXEC); Exec(program); }},
      {"ioctl", [](const char* program) { ioctl(0, FIOCLEX); Exec(program); }},
      {"a message", [](const char*) { ReceiveAtZero(); }},
      {"another process", [](const char*) { CloseElsewhere(); }},
  };
  for (const auto& way : ways) {
    const pid_t child = MUST(fork());
    if (child == 0) {
      way.move(self);
      _exit(0);
    }
    int status;
    CHECK_EQ(MUST(waitpid(child, &status, 0)), child);
    say("%s: %d", way.name, status);
    CHECK_EQ(status, 0);
  }
}
