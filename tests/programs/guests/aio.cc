// Linux AIO (io_setup, io_submit, io_getevents): what is submitted is done, in order, and reported; a thread that waits
// for events gets those that another one submits, or its time-out; an eventfd tells of them.
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <thread>

#include "guest.h"

static aio_context_t context;

static iocb Block(int operation, int fd, const void* buffer, std::uint64_t size, std::int64_t offset) {
  iocb block{};
  block.aio_data = 1000 + operation;
  block.aio_lio_opcode = operation;
  block.aio_fildes = fd;
  block.aio_buf = reinterpret_cast<std::uint64_t>(buffer);
  block.aio_nbytes = size;
  block.aio_offset = offset;
  return block;
}

static long Submit(iocb* a, iocb* b = nullptr, iocb* c = nullptr) {
  iocb* blocks[] = {a, b, c};
  return syscall(SYS_io_submit, context, 1 + (b != nullptr) + (c != nullptr), blocks);
}

static long Events(long least, long most, io_event* events, const timespec* timeout) {
  return syscall(SYS_io_getevents, context, least, most, events, timeout);
}

int main() {
  CHECK_ERRNO(syscall(SYS_io_setup, 0, &context), EINVAL);
  MUST(syscall(SYS_io_setup, 8, &context));
  const int fd = MUST(open("data", O_CREAT | O_RDWR, 0600));
  char got[16] = {};
  const iovec parts[] = {{got + 8, 1}, {got + 9, 2}};
  iocb put = Block(IOCB_CMD_PWRITE, fd, "hello", 5, 3), sync = Block(IOCB_CMD_FSYNC, fd, nullptr, 0, 0);
  iocb get = Block(IOCB_CMD_PREAD, fd, got, 8, 0), vector = Block(IOCB_CMD_PREADV, fd, parts, 2, 3);
  io_event events[8];

  CHECK_EQ(Submit(&put), 1);
  CHECK_EQ(Events(1, 8, events, nullptr), 1);
  CHECK_EQ(events[0].data, 1000 + IOCB_CMD_PWRITE);
  CHECK_EQ(events[0].obj, reinterpret_cast<std::uint64_t>(&put));
  CHECK_EQ(events[0].res, 5);
  CHECK_EQ(Submit(&sync), 1);
  CHECK_EQ(Events(1, 8, events, nullptr), 1);
  CHECK_EQ(events[0].res, 0);
  CHECK_EQ(Submit(&get, &vector), 2);
  CHECK_EQ(Events(2, 8, events, nullptr), 2);
  CHECK_EQ(events[0].res + events[1].res, 11);
  CHECK(std::memcmp(got, "\0\0\0hellohel", 11) == 0);

  iocb closed = Block(IOCB_CMD_PREAD, 99, got, 1, 0), unknown = Block(77, fd, got, 1, 0);
  CHECK_ERRNO(Submit(&closed), EBADF);
  CHECK_ERRNO(Submit(&unknown), EINVAL);
  CHECK_EQ(Submit(&get, &closed), 1);
  CHECK_EQ(Events(1, 1, events, nullptr), 1);

  const timespec none{}, span = ToTimespec(Span(50 * kMilli));
  CHECK_EQ(Events(1, 1, events, &none), 0);
  const Ns start = now_ns();
  CHECK_EQ(Events(1, 1, events, &span), 0);
  CHECK_ELAPSED(start, ToNs(span));

  const int told = MUST(eventfd(0, 0));
  get.aio_flags = IOCB_FLAG_RESFD;
  get.aio_resfd = told;
  std::thread other([&] {
    SleepFor(Span(10 * kMilli));
    CHECK_EQ(Submit(&get), 1);
  });
  CHECK_EQ(Events(1, 8, events, nullptr), 1);
  other.join();
  std::uint64_t count = 0;
  CHECK_EQ(read(told, &count, sizeof count), 8);
  CHECK_EQ(count, 1);
  MUST(syscall(SYS_io_destroy, context));
  CHECK_ERRNO(syscall(SYS_io_destroy, context), EINVAL);
  say("done");
}
