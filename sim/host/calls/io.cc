// Reading and writing descriptors: passed when the kernel cannot block, else held. What is stdin,
// stdout and stderr is known by the pipe's inode, since shells and libraries move descriptors about (streams.cc).
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <linux/sockios.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/disk.h"
#include "sim/host/calls/inotify.h"
#include "sim/host/calls/keepalive.h"
#include "sim/host/calls/lock.h"
#include "sim/host/calls/pid_translation.h"
#include "sim/host/calls/readiness.h"
#include "sim/host/calls/socket.h"
#include "sim/host/calls/terminal.h"
#include "sim/host/calls/timer.h"
#include "sim/host/calls/transfer.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/reserved_room.h"
#include "sim/host/network/lost_connection.h"
#include "sim/host/network/socket_ends.h"
#include "sim/host/tracee/descriptors.h"

namespace gyre {
namespace {

Outcome ReadStdin(Call& call, int fd) {
  Process& process = *call.thread.process;
  StdinPipe& in = call.node.in;
  call.node.clock.EndStart();
  in.SetReader(call.thread.ordinal);
  const uint64_t size = TotalSize(Buffers(call));
  if (size == 0) return Pass();
  if (process.polled_stdin) {
    in.FeedOneLine();
  } else {
    in.FeedLinesThatFit(size);
  }
  if (in.in_pipe() > 0) {
    in.Consumed(std::min(size, in.in_pipe()));
    return Pass();
  }
  // Asking costs three calls, so only where the answer can be yes: the pipe that it was given blocks until somebody
  // asks it not to.
  const bool own = fd == 0 && !process.descriptors->stdin_moved;
  if ((call.node.stdin_unblocked || !own) && (FlagsOf(call.thread, fd) & O_NONBLOCK) != 0) {
    return FailOrHold(call, fd, POLLIN, true);
  }
  return HoldForDescriptor(call, fd, POLLIN, kNever);
}

// Handles a read or receive from a file descriptor that a poll does not report as readable. The call may still return
// at once. Only cheap checks are made for pipes and sockets, because servers block on them all the time.
Outcome ReadLater(Call& call, int fd, bool nonblocking, const DescriptorFacts& facts) {
  if (nonblocking || call.waited != nullptr) return FailOrHold(call, fd, POLLIN, nonblocking);
  const bool is_read = call.nr == SYS_read || call.nr == SYS_readv || call.nr == SYS_preadv2;
  bool may_return = (facts.flags & O_ACCMODE) == O_WRONLY || call.nr == SYS_recvmmsg || TotalSize(Buffers(call)) == 0;
  if (!may_return && !(is_read && facts.fifo)) {
    const SeenFile file(*call.thread.process, fd);
    char byte = 0;
    may_return = recv(file.get(), &byte, 1, MSG_PEEK | MSG_DONTWAIT) < 0 && errno != EAGAIN;
  }
  const std::optional<Outcome> result = may_return ? TryWithoutBlocking(call, fd) : std::nullopt;
  return result.has_value() ? *result : HoldFor(call, fd, POLLIN);
}

Outcome Read(Call& call) {
  const int fd = static_cast<int>(call.args[0]);
  Process& process = *call.thread.process;
  if (fd == 0 && !process.descriptors->stdin_moved) return ReadStdin(call, fd);
  if (!process.has_signalfd && IsStoredFile(call.node, process, fd)) return BeforeRead(call, fd).value_or(Pass());
  Outcome timer;
  if (ReadTimerfd(call, &timer)) return timer;
  if (const auto outcome = ReadTerminal(call, fd)) return *outcome;
  DescriptorFacts facts = Inspect(call.thread, fd, POLLIN, true);
  AskSignalfd(call.thread, fd, &facts);
  if (facts.open && facts.inode == call.node.in.inode()) return ReadStdin(call, fd);
  if (facts.fifo) call.node.probe_needed = true;  // a full pipe has room now
  if (const auto fault = BeforeRead(call, fd)) return *fault;
  if (process.has_signalfd) call.thread.edge_signals = 0;  // what comes after this read is news
  if (facts.ready && process.has_signalfd && !call.node.pid_namespace) {
    return PassThen(call, HideSendersRead);
  }
  if (facts.ready && IsInotify(call.node, process, fd)) return ReadInotify(call);
  if (!facts.open || facts.ready) return Pass();
  return ReadLater(call, fd, (facts.flags & O_NONBLOCK) != 0, facts);
}

Outcome Write(Call& call) {
  const int fd = static_cast<int>(call.args[0]);
  Process& process = *call.thread.process;
  const std::vector<Buffer> buffers = Buffers(call);
  call.node.probe_needed = true;
  const DescriptorFacts facts = Inspect(call.thread, fd, POLLOUT, true);
  if (!facts.open || IsOutput(call.node, facts.inode)) return Pass();
  if (const auto outcome = WriteTerminal(call, fd)) return *outcome;
  const bool durable = call.nr == SYS_pwritev2 && (call.args[5] & (RWF_DSYNC | RWF_SYNC)) != 0;
  if (const auto fault = BeforeWrite(call, fd, -1, TotalSize(buffers), durable)) return *fault;
  if (facts.regular) AllocateIfShort(call.node, TotalSize(buffers));
  PrepareSend(call, fd);
  if ((facts.flags & O_NONBLOCK) != 0) return Pass();
  struct stat status;
  const SeenFile file(process, fd);
  if (fstat(file.get(), &status) != 0) return Pass();
  if (S_ISSOCK(status.st_mode)) return Send(call, fd, facts.ready);
  if (!facts.ready) {
    const bool is_whole = call.moved == 0 && (!S_ISFIFO(status.st_mode) || Fits(call));
    const std::optional<Outcome> result = is_whole ? TryWithoutBlocking(call, fd) : std::nullopt;
    if (result.has_value()) return *result;
    if (is_whole) return HoldFor(call, fd, POLLOUT);
  }
  if (S_ISFIFO(status.st_mode)) return Fits(call) ? Pass() : WriteInPieces(call, fd, buffers);
  NoteWritten(call.node, status);
  return Pass();
}

// A read or write of a socket may report how its connection ended.
Outcome OnRead(Call& call) { return WithTrueError(call, static_cast<int>(call.args[0]), Read(call)); }
Outcome OnWrite(Call& call) { return WithTrueError(call, static_cast<int>(call.args[0]), Write(call)); }

// preadv2 and pwritev2. Whether RWF_NOWAIT finds an answer hangs on the kernel's version and on what it has in memory,
// so it is what readv(2) says of files that do not know the flag; programs go on with the plain call.
Outcome OnVectorAt(Call& call) {
  if ((call.args[5] & RWF_NOWAIT) != 0) return Return(-EOPNOTSUPP);
  const int fd = static_cast<int>(call.args[0]);
  const auto offset = static_cast<int64_t>(call.args[3]);
  if (offset == -1) return call.nr == SYS_preadv2 ? OnRead(call) : OnWrite(call);
  if (call.nr == SYS_preadv2) return BeforeRead(call, fd).value_or(Pass());
  const bool durable = (call.args[5] & (RWF_DSYNC | RWF_SYNC)) != 0;
  return BeforeWrite(call, fd, offset, TotalSize(Buffers(call)), durable).value_or(Pass());
}

Outcome Receive(Call& call) {
  const int fd = static_cast<int>(call.args[0]);
  const size_t flags_slot = call.nr == SYS_recvmsg ? 2 : 3;
  const uint64_t flags = call.args[flags_slot];
  const DescriptorFacts facts = Inspect(call.thread, fd, POLLIN, false);
  call.node.probe_needed = true;
  // Neither of these waits for what is not there.
  if (!facts.open || (flags & (MSG_OOB | MSG_ERRQUEUE)) != 0) return Pass();
  const bool nonblocking = (facts.flags & O_NONBLOCK) != 0 || (flags & MSG_DONTWAIT) != 0;
  if (!facts.ready) return ReadLater(call, fd, nonblocking, facts);
  if (nonblocking) return Pass();
  // The kernel would wait for the rest of what is asked for. Of several messages those that are there are enough.
  if (call.nr == SYS_recvmmsg) return PassWith(call, flags_slot, flags | MSG_WAITFORONE);
  if ((flags & MSG_WAITALL) == 0 || (flags & MSG_PEEK) != 0 || !IsStream(call.thread, fd)) return Pass();
  return ReceiveInPieces(call, fd);
}

Outcome SendMessage(Call& call) {
  const int fd = static_cast<int>(call.args[0]);
  const bool plain = call.nr == SYS_sendto;
  const uint64_t flags = plain || call.nr == SYS_sendmmsg ? call.args[3] : call.args[2];
  if (const auto refused = PrepareSend(call, fd)) return *refused;
  call.node.probe_needed = true;
  const DescriptorFacts facts = Inspect(call.thread, fd, POLLOUT, false);
  if (!facts.open) return Pass();
  // A stream that waits for more sends what it has after a time of the kernel's own. A datagram waits for its rest.
  const bool more = (flags & MSG_MORE) != 0 && IsStream(call.thread, fd);
  if ((facts.flags & O_NONBLOCK) == 0 && (flags & MSG_DONTWAIT) == 0) return Send(call, fd, facts.ready && !more);
  return more ? PassWith(call, plain || call.nr == SYS_sendmmsg ? 3 : 2, flags & ~uint64_t{MSG_MORE}) : Pass();
}

Outcome OnReceive(Call& call) { return WithTrueError(call, static_cast<int>(call.args[0]), Receive(call)); }
Outcome OnSend(Call& call) { return WithTrueError(call, static_cast<int>(call.args[0]), SendMessage(call)); }

Outcome OnAccept(Call& call) {
  const int fd = static_cast<int>(call.args[0]);
  const DescriptorFacts facts = Inspect(call.thread, fd, POLLIN, false);
  call.node.probe_needed = true;
  if (facts.ready) return AcceptWithOptions(call, fd);
  if (!facts.open) return Pass();
  const bool nonblocking = (facts.flags & O_NONBLOCK) != 0;
  if (!nonblocking && call.waited == nullptr) {
    const int listens = SocketOption(SeenFile(call.thread, fd).get(), SOL_SOCKET, SO_ACCEPTCONN);
    if (listens == 0 || (call.nr == SYS_accept4 && (call.args[3] & ~uint64_t{SOCK_CLOEXEC | SOCK_NONBLOCK}) != 0)) {
      return Pass();
    }
  }
  return FailOrHold(call, fd, POLLIN, nonblocking);
}

// Who makes stdin non-blocking is going to poll it, and who is signalled reads a line for each signal.
void NoteStdinFlags(Call& call, bool unblocked, bool async) {
  call.thread.process->polled_stdin = true;
  if (unblocked) call.node.stdin_unblocked = true;
  if (async) call.node.stdin_signals = true;
}

Outcome OnFcntl(Call& call) {
  if (call.args[1] == F_SETLEASE || call.args[1] == F_NOTIFY) {
    call.node.unsupported.insert(call.args[1] == F_NOTIFY ? "fcntl(F_NOTIFY)" : "fcntl(F_SETLEASE)");
    return Return(-EINVAL);
  }
  if (call.args[1] == F_SETLKW || call.args[1] == F_OFD_SETLKW) return WaitForRecordLock(call);
  if (call.args[1] == F_SETOWN || call.args[1] == F_SETOWN_EX) call.node.kernel_signals = true;
  if (call.args[1] != F_SETFL) return Pass();
  const bool async = (call.args[2] & O_ASYNC) != 0;
  if (async) call.node.kernel_signals = true;
  const bool unblocked = (call.args[2] & O_NONBLOCK) != 0;
  const int fd = static_cast<int>(call.args[0]);
  if ((unblocked || async) && IsStdin(call.node, call.thread, fd)) NoteStdinFlags(call, unblocked, async);
  // The node's output always has room. A non-blocking write would otherwise fail when the pipe is full.
  const bool output = unblocked && IsOutput(call.node, InodeOfPipe(*call.thread.process, fd));
  return output ? PassWith(call, 2, call.args[2] & ~uint64_t{O_NONBLOCK}) : Pass();
}

// Requests that reveal the machine, with their sizes left out: they grow from kernel to kernel. Refused as by one that
// does not know them.
constexpr struct {
  uint64_t request;
  const char* reason;
} kTellingRequests[] = {
    {0x8906, "SIOCGSTAMP: when a datagram came, by the kernel's clock"},
    {_IOC(_IOC_READ, 0x89, 6, 0), "the same with a large time"},
    {0x8907, "SIOCGSTAMPNS"},
    {_IOC(_IOC_READ, 0x89, 7, 0), "the same with a large time"},
    {_IOC(_IOC_READ, 0xb7, 5, 0), "NS_GET_MNTNS_ID: a count of the machine's namespaces"},
    {_IOC(_IOC_READ, 0xb7, 10, 0), "NS_MNT_GET_INFO"},
    {_IOC(_IOC_READ, 0xb7, 11, 0), "NS_MNT_GET_NEXT"},
    {_IOC(_IOC_READ, 0xb7, 12, 0), "NS_MNT_GET_PREV"},
    {_IOC(_IOC_READ, 0xb7, 13, 0), "NS_GET_ID"},
    {_IOC(_IOC_READ | _IOC_WRITE, 0xff, 11, 0), "PIDFD_GET_INFO: the control group's number"},
};

bool RevealsMachine(uint64_t request) {
  constexpr uint64_t kSize = uint64_t{_IOC_SIZEMASK} << _IOC_SIZESHIFT;
  return std::any_of(std::begin(kTellingRequests), std::end(kTellingRequests),
                     [&](const auto& row) { return (static_cast<uint32_t>(request) & ~kSize) == row.request; });
}

Outcome OnIoctl(Call& call) {
  if (RevealsMachine(call.args[1])) {
    call.node.unsupported.insert(absl::StrCat("ioctl(0x", absl::Hex(static_cast<uint32_t>(call.args[1])), ")"));
    return Return(-ENOTTY);
  }
  const bool async = call.args[1] == FIOASYNC;
  if (async || call.args[1] == FIOSETOWN || call.args[1] == SIOCSPGRP) call.node.kernel_signals = true;
  const int fd = static_cast<int>(call.args[0]);
  const bool unblocks = call.args[1] == FIONBIO;
  const bool asks = call.args[1] == FIONREAD || unblocks || async;
  if (asks && IsStdin(call.node, call.thread, fd)) {
    NoteStdinFlags(call, unblocks, async);
    call.node.in.FeedOneLine();
    if (call.args[1] != FIONREAD || call.node.in.in_pipe() > 0) return Pass();
    // A loop of such questions waits for input.
    call.node.clock.TickForEmptyPoll();
    return YieldAndPass();
  }
  PrepareTerminalControl(call, fd);
  // As with F_SETFL.
  return unblocks && IsOutput(call.node, InodeOfPipe(*call.thread.process, fd)) ? Return(0) : Pass();
}

constexpr char kWrites[] = "stdout and stderr are pipes that are drained; others may block";
constexpr char kAsync[] = "signals that the kernel sends by itself";

}  // namespace

absl::Span<const CallRow> IoCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(accept, OnAccept, kMayBlock),
      TRAP(accept4, OnAccept, kMayBlock),
      TrapIf(SYS_fcntl, "fcntl", 1, ArgTest::kEqual, F_SETFL, OnFcntl, "non-blocking stdin; O_ASYNC"),
      TrapIf(SYS_fcntl, "fcntl", 1, ArgTest::kEqual, F_SETLKW, OnFcntl, kMayBlock),
      TrapIf(SYS_fcntl, "fcntl", 1, ArgTest::kEqual, F_OFD_SETLKW, OnFcntl, kMayBlock),
      TrapIf(SYS_fcntl, "fcntl", 1, ArgTest::kEqual, F_SETLEASE, OnFcntl, "the kernel's clock would break it"),
      TrapIf(SYS_fcntl, "fcntl", 1, ArgTest::kEqual, F_NOTIFY, OnFcntl, "as a kernel without it: inotify does that"),
      TakesPidsIf(SYS_fcntl, "fcntl", 1, F_GETLK, OnFcntl),
      TakesPidsIf(SYS_fcntl, "fcntl", 1, F_OFD_GETLK, OnFcntl),
      TrapIf(SYS_fcntl, "fcntl", 1, ArgTest::kEqual, F_SETOWN, OnFcntl, kAsync),
      TakesPidsIf(SYS_fcntl, "fcntl", 1, F_GETOWN, OnFcntl),
      TrapIf(SYS_fcntl, "fcntl", 1, ArgTest::kEqual, F_SETOWN_EX, OnFcntl, kAsync),
      TakesPidsIf(SYS_fcntl, "fcntl", 1, F_GETOWN_EX, OnFcntl),
      TRAP(ioctl, OnIoctl, "asks stdin for its size, perhaps"),
      UNDIGESTED(preadv2, OnVectorAt, "as read where it has no offset; RWF_NOWAIT reveals what is cached"),
      TRAP(pwritev2, OnVectorAt, "as write where it has no offset; RWF_NOWAIT: as with preadv2"),
      UNDIGESTED(read, OnRead, kMayBlock),
      UNDIGESTED(readv, OnRead, kMayBlock),
      TRAP(recvfrom, OnReceive, kMayBlock),
      TRAP(recvmmsg, OnReceive, kMayBlock),
      TRAP(recvmsg, OnReceive, kMayBlock),
      TRAP(sendmmsg, OnSend, kMayBlock),
      TRAP(sendmsg, OnSend, kMayBlock),
      TRAP(sendto, OnSend, kMayBlock),
      TrapIf(SYS_write, "write", 0, ArgTest::kEqual, 0, OnWrite, kWrites),
      TrapIf(SYS_write, "write", 0, ArgTest::kAbove, 2, OnWrite, kWrites),
      TrapIf(SYS_writev, "writev", 0, ArgTest::kEqual, 0, OnWrite, kWrites),
      TrapIf(SYS_writev, "writev", 0, ArgTest::kAbove, 2, OnWrite, kWrites),
  };
  return kRows;
}

}  // namespace gyre
