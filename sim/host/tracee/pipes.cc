#include "sim/host/tracee/pipes.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/check.h"

namespace gyre {
namespace {

// Fewer drains, and a full pipe is rare. Refused to users with many pipes; then the default does.
constexpr int kPipeBytes = 1 << 20;

bool OpenPipe(ScopedFd* read_end, ScopedFd* write_end, ino_t* inode, uint64_t* capacity) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return false;
  *read_end = ScopedFd(ends[0]);
  *write_end = ScopedFd(ends[1]);
  struct stat status;
  if (fstat(ends[0], &status) != 0) return false;
  *inode = status.st_ino;
  fcntl(ends[1], F_SETPIPE_SZ, kPipeBytes);
  *capacity = static_cast<uint64_t>(fcntl(ends[1], F_GETPIPE_SZ));
  return true;
}

// Writes that the kernel has announced to this process.
volatile sig_atomic_t announced = 0;

// Has the kernel send SIGIO to this thread at each write to the pipe. A write that was made before a node stops has
// been announced by the time that the stop is reported.
bool Announce(int read_end) {
  const f_owner_ex owner{F_OWNER_TID, gettid()};
  return fcntl(read_end, F_SETOWN_EX, &owner) == 0 && fcntl(read_end, F_SETFL, O_NONBLOCK | O_ASYNC) == 0;
}

// Whether announcements reach this thread: tried with a pipe, as some sandboxes accept the flag and do nothing.
bool CanAnnounce() {
  struct sigaction action {};
  action.sa_handler = [](int) { announced = announced + 1; };
  action.sa_flags = SA_RESTART;
  int ends[2];
  if (sigaction(SIGIO, &action, nullptr) != 0 || pipe2(ends, O_CLOEXEC) != 0) return false;
  const ScopedFd read_end(ends[0]);
  const ScopedFd write_end(ends[1]);
  const int before = announced;
  return Announce(read_end.get()) && write(write_end.get(), "", 1) == 1 && announced != before;
}

}  // namespace

bool StdinPipe::Open() {
  if (!OpenPipe(&read_, &write_, &inode_, &capacity_)) return false;
  return fcntl(write_.get(), F_SETFL, O_NONBLOCK) == 0;
}

void StdinPipe::Append(absl::Span<const std::string> lines) {
  for (const std::string& line : lines) lines_.push_back(line + '\n');
}

bool StdinPipe::FeedPiece(uint64_t limit) {
  const std::string& line = lines_.front();
  const uint64_t size = std::min(limit, line.size() - front_sent_);
  if (size == 0) return false;
  const ssize_t written = TEMP_FAILURE_RETRY(write(write_.get(), line.data() + front_sent_, size));
  if (written <= 0) return false;
  front_sent_ += static_cast<uint64_t>(written);
  in_pipe_ += static_cast<uint64_t>(written);
  fed_ += static_cast<uint64_t>(written);
  if (front_sent_ == line.size()) {
    line_ends_.push_back(fed_);
    lines_.pop_front();
    front_sent_ = 0;
  }
  return true;
}

void StdinPipe::FeedLinesThatFit(uint64_t size) {
  if (in_pipe_ > 0 || lines_.empty()) return;
  // The pipe counts pages, not bytes: half of it always takes what we write at once.
  const uint64_t room = std::min(size, capacity_ / 2);
  if (lines_.front().size() - front_sent_ >= room) {
    FeedPiece(room);
    return;
  }
  while (!lines_.empty() && in_pipe_ + lines_.front().size() - front_sent_ <= room) {
    if (!FeedPiece(room)) break;
  }
}

void StdinPipe::FeedOneLine() {
  if (in_pipe_ == 0 && !lines_.empty()) FeedPiece(capacity_ / 2);
}

void StdinPipe::Consumed(uint64_t bytes) {
  CHECK(bytes <= in_pipe_);
  in_pipe_ -= bytes;
  taken_ += bytes;
  while (!line_ends_.empty() && line_ends_.front() <= taken_) {
    line_ends_.pop_front();
    ++lines_read_;
  }
}

uint64_t StdinPipe::TakeLinesRead() {
  const uint64_t lines = lines_read_;
  lines_read_ = 0;
  return lines;
}

bool OutputPipe::Open(uint64_t most) {
  most_ = most;
  if (!OpenPipe(&read_, &write_, &inode_, &capacity_)) return false;
  return fcntl(read_.get(), F_SETFL, O_NONBLOCK) == 0;
}

bool OutputPipe::Reopen() {
  if (!Open(most_)) return false;
  if (!is_in_use_) AwaitFirstWrite();
  return true;
}

void OutputPipe::Append(const char* bytes, size_t size) {
  const size_t room = bytes_.size() < most_ ? most_ - bytes_.size() : 0;
  const size_t kept = std::min(size, room);
  has_line_ = has_line_ || std::memchr(bytes, '\n', kept) != nullptr;
  bytes_.append(bytes, kept);
  dropped_ += size - kept;
}

void OutputPipe::Truncate(size_t size) {
  bytes_.resize(std::min(bytes_.size(), size));
  has_line_ = bytes_.find('\n') != std::string::npos;
}

std::vector<std::string> OutputPipe::TakeLines() {
  std::vector<std::string> lines;
  if (!std::exchange(has_line_, false)) return lines;
  size_t start = 0;
  for (size_t end = bytes_.find('\n'); end != std::string::npos; end = bytes_.find('\n', start)) {
    lines.emplace_back(bytes_, start, end - start);
    start = end + 1;
  }
  bytes_.erase(0, start);
  return lines;
}

std::string OutputPipe::TakeBytes() {
  has_line_ = false;
  return std::exchange(bytes_, std::string());
}

uint64_t OutputPipe::TakeDropped() { return std::exchange(dropped_, 0); }

uint64_t OutputPipe::ReadOnce() {
  // Not initialized, so that a short run touches only the pages that it uses.
  static thread_local const auto buffer = std::make_unique_for_overwrite<char[]>(kPipeBytes);
  const ssize_t got = TEMP_FAILURE_RETRY(read(read_.get(), buffer.get(), kPipeBytes));
  if (got <= 0) return 0;
  Append(buffer.get(), static_cast<size_t>(got));
  return static_cast<uint64_t>(got);
}

uint64_t OutputPipe::Drain() {
  uint64_t drained = 0;
  for (;;) {
    const uint64_t got = ReadOnce();
    drained += got;
    // A short read has emptied the pipe, since none of the node's threads runs meanwhile.
    if (got < kPipeBytes) return drained;
  }
}

std::pair<bool, bool> OutputPipe::HaveBytes(const OutputPipe& other) const {
  pollfd pipes[2] = {{read_.get(), POLLIN, 0}, {other.read_.get(), POLLIN, 0}};
  poll(pipes, 2, 0);
  return {(pipes[0].revents & POLLIN) != 0, (pipes[1].revents & POLLIN) != 0};
}

void OutputPipe::AwaitFirstWrite() {
  static const bool can_announce = CanAnnounce();
  announced_before_ = announced;
  is_in_use_ = !can_announce || !Announce(read_.get());
}

bool OutputPipe::IsInUse() {
  if (is_in_use_ || announced == announced_before_) return is_in_use_;
  announced_before_ = announced;  // it may have been another pipe's
  pollfd pipe{read_.get(), POLLIN, 0};
  is_in_use_ = poll(&pipe, 1, 0) != 0;
  if (is_in_use_) fcntl(read_.get(), F_SETFL, O_NONBLOCK);  // a signal for each write would cost more than a poll
  return is_in_use_;
}

bool OutputPipe::IsFull() const {
  // Only a writing end can be asked whether there is room. The program has the last one, so another one is made.
  const std::string path = absl::StrCat("/proc/self/fd/", read_.get());
  const ScopedFd writer(open(path.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC));
  pollfd room{writer.get(), POLLOUT, 0};
  return writer.valid() && poll(&room, 1, 0) == 0;
}

void OutputPipe::DrainIfFull() {
  if (IsFull()) ReadOnce();
}

}  // namespace gyre
