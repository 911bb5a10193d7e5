// A call that Linux completes or rejects at once does not wait, even if a poll says that its file is not ready.
#include <fcntl.h>
#include <linux/futex.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/select.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>

#include <thread>

#include "loopback.h"

namespace {

char bytes[1024];

void Pipes() {
  int ends[2];
  MUST(pipe(ends));
  CHECK_EQ(read(ends[0], bytes, 0), 0);
  CHECK_ERRNO(write(ends[0], bytes, 1), EBADF);
  CHECK_ERRNO(read(ends[1], bytes, 1), EBADF);
  CHECK_ERRNO(recv(ends[0], bytes, 1, 0), ENOTSOCK);
  CHECK_ERRNO(tee(ends[0], MUST(open("/dev/null", O_WRONLY)), 1, 0), EINVAL);
  CHECK_ERRNO(splice(MUST(open("/dev/zero", O_RDONLY)), nullptr, ends[0], nullptr, 1, 0), EBADF);
  epoll_event event{};
  CHECK_ERRNO(epoll_wait(ends[0], &event, 1, -1), EINVAL);
  // A poll reports no room as soon as the last page is in use.
  const int capacity = MUST(fcntl(ends[1], F_GETPIPE_SZ));
  for (int written = 0; written < capacity; written += sizeof bytes) {
    CHECK_EQ(write(ends[1], bytes, sizeof bytes), sizeof bytes);
  }
  CHECK_EQ(write(ends[1], bytes, 0), 0);
}

void OtherFiles() {
  CHECK_ERRNO(read(MUST(eventfd(0, 0)), bytes, 4), EINVAL);
  CHECK_ERRNO(read(MUST(epoll_create1(0)), bytes, 8), EINVAL);
  CHECK_ERRNO(write(MUST(inotify_init()), bytes, 1), EBADF);
  MUST(mkfifo("fifo", 0600));
  CHECK_ERRNO(open("fifo", O_RDONLY | O_DIRECTORY), ENOTDIR);
  MUST(unlink("fifo"));
}

void Sockets() {
  CHECK_ERRNO(accept(MUST(socket(AF_INET, SOCK_DGRAM, 0)), nullptr, nullptr), EOPNOTSUPP);
  CHECK_ERRNO(read(ListenOn(0, 1), bytes, 1), ENOTCONN);
  int ends[2];
  MUST(socketpair(AF_UNIX, SOCK_DGRAM, 0, ends));
  iovec data{bytes, 8};
  mmsghdr messages[3] = {};
  for (mmsghdr& message : messages) {
    message.msg_hdr.msg_iov = &data;
    message.msg_hdr.msg_iovlen = 1;
  }
  timespec invalid{0, -1};
  CHECK_ERRNO(recvmmsg(ends[0], messages, 3, 0, &invalid), EINVAL);
  const timeval negative{-1, 0};
  MUST(setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &negative, sizeof negative));
  CHECK_ERRNO(read(ends[0], bytes, 1), EAGAIN);
  CHECK_EQ(sendmmsg(ends[1], messages, 3, 0), 3);
}

void InvalidArguments() {
  const timespec invalid{0, kSecond};
  CHECK_ERRNO(ppoll(nullptr, 0, &invalid, nullptr), EINVAL);
  CHECK_ERRNO(pselect(0, nullptr, nullptr, nullptr, &invalid, nullptr), EINVAL);
  CHECK_ERRNO(pselect(-1, nullptr, nullptr, nullptr, nullptr, nullptr), EINVAL);
  CHECK_ERRNO(syscall(SYS_ppoll, nullptr, INT32_MAX, nullptr, nullptr, 0), EINVAL);
  const itimerval off{};
  CHECK_ERRNO(syscall(SYS_setitimer, ITIMER_REAL, &off, 1), EFAULT);
  sigset_t none;
  sigemptyset(&none);
  CHECK_ERRNO(sigtimedwait(&none, nullptr, &invalid), EINVAL);
  int words[2] = {};
  CHECK_ERRNO(syscall(SYS_futex, reinterpret_cast<char*>(words) + 1, FUTEX_WAIT, 0, nullptr), EINVAL);
  const pid_t child = MUST(fork());
  if (child == 0) pause();
  siginfo_t info;
  CHECK_ERRNO(waitid(P_PID, child, &info, 0), EINVAL);
  MUST(kill(child, SIGKILL));
  MUST(waitpid(child, nullptr, 0));
}

void WakeOfZeroThreads() {
  int word = 0;
  std::thread waiter([&] { MUST(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, nullptr)); });
  SleepFor(Span(10 * kSecond));
  CHECK_EQ(syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, 0), 1);
  waiter.join();
}

}  // namespace

int main() {
  Pipes();
  OtherFiles();
  Sockets();
  InvalidArguments();
  WakeOfZeroThreads();
  say("done");
}
