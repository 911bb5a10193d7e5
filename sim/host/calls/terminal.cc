// A write to a pseudoterminal only queues the bytes. A kernel worker passes them to the other side later, in real time,
// and that is when they are echoed, complete a line or raise a signal. So gyre makes each write itself, and waits for
// the worker before any thread runs. Linux has no call for that wait, but three facts about drivers/tty/n_tty.c make
// one:
//
// - A poll waits for the worker if the polled side has nothing to read.
// - The worker wakes readers for each complete line, and for each byte in noncanonical mode.
// - FIONREAD waits for a worker that has begun.
//
// Output has no known size, because the kernel expands it. So gyre empties the master, makes the write, and reads the
// result. Then gyre writes it all back with output processing off, and waits until FIONREAD shows that many bytes.
// Bytes that the kernel's buffer has no room for wait in Terminal.
#include "sim/host/calls/terminal.h"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/sysmacros.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/calls/readiness.h"
#include "sim/host/calls/transfer.h"
#include "sim/host/files/private_files.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/process_table.h"

namespace gyre {
namespace {

constexpr unsigned kSlaveMajor = 136;
constexpr int kKernelBuffer = 4095;   // bytes that one side can have ready to read
constexpr size_t kMaxQueued = 65536;  // bytes; then a writer waits. Linux accepts 12 to 68 KiB
constexpr size_t kOutputPiece = 500;  // fits into the kernel's buffer, even if each byte is a tab that is expanded
constexpr std::chrono::seconds kWorkerTimeout(2);

bool IsMasterDevice(const struct stat& status) { return S_ISCHR(status.st_mode) && status.st_rdev == makedev(5, 2); }

bool HasInput(int side) {
  pollfd entry{side, POLLIN, 0};
  return poll(&entry, 1, 0) > 0 && (entry.revents & POLLIN) != 0;
}

int ReadyBytes(int side) {
  int count = 0;
  ioctl(side, FIONREAD, &count);
  return count;
}

// Returns false on a timeout.
template <typename Condition>
bool AwaitWorker(const Condition& is_done) {
  const auto end = std::chrono::steady_clock::now() + kWorkerTimeout;
  while (!is_done()) {
    if (std::chrono::steady_clock::now() > end) return is_done();  // gyre itself may have been stopped
    sched_yield();
  }
  return true;
}

void ReportUncontrolled(NodeState& node, const std::string& path) {
  node.FindLeak("unsealed-file", "terminal", {{"path", path}});
}

ScopedFd MasterAt(const Process& process, int fd, unsigned index) {
  ScopedFd file = SeeDescriptor(process, fd);
  struct stat status{};
  unsigned found = 0;
  const bool is_master = fstat(file.get(), &status) == 0 && IsMasterDevice(status) &&
                         ioctl(file.get(), TIOCGPTN, &found) == 0 && found == index;
  return is_master ? std::move(file) : ScopedFd();
}

// gyre must not keep the master open, because its last close hangs up the slave.
ScopedFd FindMaster(const NodeState& node, Terminal& terminal) {
  const Process* holder = FindProcess(node, terminal.holder);
  if (ScopedFd master = holder == nullptr ? ScopedFd() : MasterAt(*holder, terminal.fd, terminal.index);
      master.valid()) {
    return master;
  }
  for (const auto& process : node.processes) {
    if (!process->alive) continue;
    for (const int fd : OpenDescriptors(process->pid)) {
      ScopedFd master = MasterAt(*process, fd, terminal.index);
      if (!master.valid()) continue;
      terminal.holder = process->ns_pid;
      terminal.fd = fd;
      return master;
    }
  }
  return {};
}

// Both sides of a terminal, while gyre moves data. The destructor leaves the kernel's worker idle.
class TerminalAccess {
 public:
  TerminalAccess(NodeState& node, Terminal& terminal)
      : node_(node), terminal_(terminal), master_(FindMaster(node, terminal)) {
    if (!terminal.has_slave) return;
    slave_ = ScopedFd(ioctl(master_.get(), TIOCGPTPEER, O_RDWR | O_NOCTTY | O_NONBLOCK | O_CLOEXEC));
    is_exact_ = tcgetattr(slave_.get(), &modes_) == 0;
  }
  ~TerminalAccess() {
    if (valid()) FeedInput();
    if (valid()) FeedOutput();
    if (!is_exact_) ReportUncontrolled(node_, absl::StrCat("/dev/pts/", terminal_.index));
    node_.probe_needed = true;
  }
  TerminalAccess(const TerminalAccess&) = delete;
  TerminalAccess& operator=(const TerminalAccess&) = delete;
  bool valid() const { return slave_.valid(); }

  // Returns the number of bytes written, which is less while output is stopped.
  size_t WriteToSlave(std::string_view bytes) {
    EmptyMaster();
    size_t done = 0;
    while (done < bytes.size()) {
      const ssize_t written = write(slave_.get(), bytes.data() + done, std::min(bytes.size() - done, kOutputPiece));
      if (written <= 0) break;
      done += static_cast<size_t>(written);
      terminal_.output += ReadMaster();
    }
    return done;
  }
  void EmptyMaster() {
    if (!std::exchange(is_master_empty_, true)) terminal_.output.insert(0, ReadMaster());
  }

 private:
  std::string ReadMaster() const {
    std::string bytes;
    std::array<char, kKernelBuffer> piece{};
    for (ssize_t got = 0; HasInput(master_.get()) && (got = read(master_.get(), piece.data(), piece.size())) > 0;) {
      bytes.append(piece.data(), static_cast<size_t>(got));
    }
    return bytes;
  }

  // The number of bytes to write next, such that the last one has a visible effect. 0 if they have to wait.
  size_t NextInputSize() const {
    const std::string& input = terminal_.input;
    const bool is_canonical = (modes_.c_lflag & ICANON) != 0;
    // FIONREAD does not count an unfinished line, which takes room too.
    if (ReadyBytes(slave_.get()) >= (is_canonical ? kKernelBuffer / 2 : kKernelBuffer)) return 0;
    if (!is_canonical || (modes_.c_lflag & ECHO) != 0 || !HasInput(slave_.get())) return 1;
    const auto control = std::ranges::find_if(input, [](char byte) { return static_cast<uint8_t>(byte) < ' '; });
    return control == input.end() ? 0 : std::min<size_t>(control - input.begin() + 1, kKernelBuffer / 2);
  }

  void FeedInput() {
    if (terminal_.input.empty()) return;
    EmptyMaster();
    const ScopedFd events(epoll_create1(EPOLL_CLOEXEC));
    epoll_event event{EPOLLIN | EPOLLET, {}};
    epoll_ctl(events.get(), EPOLL_CTL_ADD, slave_.get(), &event);
    const auto was_woken = [&] { return epoll_wait(events.get(), &event, 1, 0) > 0; };
    for (size_t size = 0; !terminal_.input.empty() && (size = NextInputSize()) > 0;) {
      was_woken();
      if (write(master_.get(), terminal_.input.data(), size) != static_cast<ssize_t>(size)) is_exact_ = false;
      terminal_.input.erase(0, size);
      if (is_exact_)
        is_exact_ = AwaitWorker([&] { return !HasInput(slave_.get()) || was_woken() || HasInput(master_.get()); });
      ReadyBytes(slave_.get());
      terminal_.output += ReadMaster();
    }
  }

  void FeedOutput() {
    const int before = ReadyBytes(master_.get());
    const size_t size = std::min<size_t>(terminal_.output.size(), std::max(kKernelBuffer - before, 0));
    if (size == 0) return;
    termios unprocessed = modes_;
    unprocessed.c_oflag &= ~tcflag_t{OPOST};
    tcsetattr(slave_.get(), TCSANOW, &unprocessed);
    const ssize_t written = std::max<ssize_t>(write(slave_.get(), terminal_.output.data(), size), 0);
    tcsetattr(slave_.get(), TCSANOW, &modes_);
    terminal_.output.erase(0, static_cast<size_t>(written));
    if (!AwaitWorker([&] { return ReadyBytes(master_.get()) >= before + written; })) is_exact_ = false;
  }

  NodeState& node_;
  Terminal& terminal_;
  const ScopedFd master_;
  ScopedFd slave_;
  termios modes_{};
  bool is_master_empty_ = false;
  bool is_exact_ = true;
};

struct TerminalSide {
  Terminal* terminal = nullptr;  // nullptr: the file is not a terminal, or has been hung up
  bool is_master = false;
  ScopedFd file;
};

TerminalSide SideAt(const Call& call, int fd) {
  if (call.node.terminals.empty()) return {};
  TerminalSide side{.file = SeeDescriptor(*call.thread.process, fd)};
  struct stat status{};
  unsigned device = 0;  // of the slave, also for the master and /dev/tty
  if (fstat(side.file.get(), &status) != 0 || !S_ISCHR(status.st_mode)) return {};
  if (ioctl(side.file.get(), TIOCGDEV, &device) != 0 || major(device) != kSlaveMajor) return {};
  side.is_master = IsMasterDevice(status);
  for (Terminal& terminal : call.node.terminals) {
    if (terminal.index == minor(device)) side.terminal = &terminal;
  }
  return side;
}

// Moves queued bytes, for which a call may have made room.
void SettleTerminal(Call& call, int fd) {
  Terminal* terminal = SideAt(call, fd).terminal;
  if (terminal != nullptr && !(terminal->input.empty() && terminal->output.empty()))
    TerminalAccess(call.node, *terminal);
}

// At the exit of a call that returns the file descriptor of a slave.
void NoteSlave(Call& call) {
  const int fd = static_cast<int>(call.result());
  if (Terminal* terminal = SideAt(call, fd).terminal) terminal->has_slave = true;
  SettleTerminal(call, fd);
}

void NoteMaster(Call& call) {
  NodeState& node = call.node;
  if (call.result() < 0) return;
  Terminal terminal;
  terminal.holder = call.thread.process->ns_pid;
  terminal.fd = static_cast<int>(call.result());
  const uint64_t device = DeviceAt(node, "/dev/pts");
  struct stat of_machine{};
  stat("/dev/pts", &of_machine);
  // The kernel sends the signals of job control and of a hangup.
  node.kernel_signals = true;
  const ScopedFd master = SeeDescriptor(*call.thread.process, terminal.fd);
  if (device == of_machine.st_dev || ioctl(master.get(), TIOCGPTN, &terminal.index) != 0) {
    return ReportUncontrolled(node, "/dev/ptmx");
  }
  node.unnamed_devices.insert(device);
  std::erase_if(node.terminals, [&](const Terminal& closed) { return closed.index == terminal.index; });
  node.terminals.push_back(std::move(terminal));
}

class TerminalRoomWait : public Wait {
 public:
  bool Ready(Call& call) override {
    const TerminalSide side = SideAt(call, static_cast<int>(call.args[0]));
    return side.terminal == nullptr ||
           (side.is_master ? side.terminal->input : side.terminal->output).size() < kMaxQueued;
  }
  bool EndsBeforeSignal(Call&) override { return false; }
  // The kernel must not make the write.
  std::optional<int64_t> Interrupted(Call&) override { return -EINTR; }
};

// A read in noncanonical mode with VTIME and no VMIN.
class TerminalTimeoutWait : public Wait {
 public:
  bool Ready(Call& call) override { return AnyReady(call, {{static_cast<int>(call.args[0]), POLLIN, 0}}); }
};

void DiscardQueues(Terminal& terminal, bool is_master, uint64_t queue) {
  if (queue != TCOFLUSH) (is_master ? terminal.output : terminal.input).clear();
  if (queue != TCIFLUSH) (is_master ? terminal.input : terminal.output).clear();
}

}  // namespace

void PrepareTerminalOpen(Call& call, const struct stat& device) {
  if (IsMasterDevice(device)) call.AtExit(NoteMaster);
  if (major(device.st_rdev) != kSlaveMajor) return;
  call.AtExit(NoteSlave);
  // A command leads its session only under gyre. The open would make the slave its controlling terminal.
  const bool leads_by_accident = call.node.spec->command.has_value() && call.thread.process == call.node.main;
  if (leads_by_accident && call.nr == SYS_openat) call.ReplaceArgument(2, call.args[2] | O_NOCTTY);
}

bool IsTerminal(Call& call, int fd) { return SideAt(call, fd).terminal != nullptr; }

std::optional<Outcome> ReadTerminal(Call& call, int fd) {
  const TerminalSide side = SideAt(call, fd);
  if (side.terminal == nullptr) return std::nullopt;
  const auto pass = [&] { return PassThen(call, [fd](Call& call) { SettleTerminal(call, fd); }); };
  call.node.probe_needed = true;
  if (HasInput(side.file.get())) return pass();
  termios modes{};
  if (side.is_master || tcgetattr(side.file.get(), &modes) != 0) return std::nullopt;
  // A read from the background does not wait: it stops the process or fails.
  const ScopedFd master = FindMaster(call.node, *side.terminal);
  const pid_t foreground = tcgetpgrp(master.get());
  if (foreground > 0 && tcgetsid(master.get()) == getsid(call.pid()) && foreground != getpgid(call.pid()))
    return Pass();
  if ((modes.c_lflag & ICANON) != 0 || (FlagsOf(call.thread, fd) & O_NONBLOCK) != 0) return std::nullopt;
  // A poll waits for VMIN bytes, but a shorter read does not.
  if (static_cast<uint64_t>(ReadyBytes(side.file.get())) >= TotalSize(Buffers(call))) return pass();
  if (modes.c_cc[VMIN] != 0) return std::nullopt;
  if (modes.c_cc[VTIME] == 0) return FailOrHold(call, fd, POLLIN, true);
  return Hold(call, std::make_unique<TerminalTimeoutWait>(),
              call.node.clock.DeadlineAfter(modes.c_cc[VTIME] * kSecond / 10));
}

std::optional<Outcome> WriteTerminal(Call& call, int fd) {
  const TerminalSide side = SideAt(call, fd);
  const int flags = side.terminal == nullptr ? O_RDONLY : FlagsOf(call.thread, fd);
  if ((flags & O_ACCMODE) == O_RDONLY) return std::nullopt;
  const std::string& queue = side.is_master ? side.terminal->input : side.terminal->output;
  bool is_stopped = false;
  std::optional<Outcome> outcome;
  {
    TerminalAccess access(call.node, *side.terminal);
    if (!side.is_master && !access.valid()) return std::nullopt;
    outcome = WriteThrough(call, [&](std::string_view piece) {
      piece = piece.substr(0, kMaxQueued - std::min(queue.size(), kMaxQueued));
      if (side.is_master) side.terminal->input += piece;
      const size_t written = side.is_master ? piece.size() : access.WriteToSlave(piece);
      is_stopped = written < piece.size();
      return written;
    });
  }
  if (outcome.has_value()) return outcome;
  if ((flags & O_NONBLOCK) == 0) {
    return is_stopped ? HoldForDescriptor(call, fd, POLLOUT, kNever) : Hold(call, std::make_unique<TerminalRoomWait>());
  }
  if (call.moved > 0) return Return(static_cast<int64_t>(call.moved));
  call.node.clock.TickForEmptyPoll();
  return YieldAndReturn(-EAGAIN);
}

void PrepareTerminalControl(Call& call, int fd) {
  const TerminalSide side = SideAt(call, fd);
  if (side.terminal == nullptr) return;
  call.node.probe_needed = true;
  const auto request = static_cast<uint32_t>(call.args[1]);
  if (request == TIOCGPTPEER) return call.AtExit(NoteSlave);
  if (request == TIOCPKT || request == TIOCSETD) {
    ReportUncontrolled(call.node, absl::StrCat("/dev/pts/", side.terminal->index));
    std::erase_if(call.node.terminals, [&](const Terminal& each) { return &each == side.terminal; });
    return;
  }
  if (request == TCFLSH) DiscardQueues(*side.terminal, side.is_master, call.args[2]);
  if (request == TCSETSF) DiscardQueues(*side.terminal, false, TCIFLUSH);
  call.AtExit([fd](Call& call) { SettleTerminal(call, fd); });
}

}  // namespace gyre
