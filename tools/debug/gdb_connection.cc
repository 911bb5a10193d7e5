// gdb's manual, appendix E, "GDB Remote Serial Protocol". A socket loses no bytes, so checksums are not verified.
#include "tools/debug/gdb_connection.h"

#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "tools/base/interrupt.h"

namespace gyre::debug {
namespace {

constexpr char kInterruptByte = 3;
constexpr size_t kTrailerBytes = 3;  // '#' and the checksum
constexpr int kPollMilliseconds = 200;

}  // namespace

bool GdbConnection::ReadMore() {
  for (pollfd entry = {socket_.get(), POLLIN, 0}; poll(&entry, 1, kPollMilliseconds) <= 0;) {
    if (Interrupted()) return false;
  }
  std::array<char, 4096> piece;
  const ssize_t size = recv(socket_.get(), piece.data(), piece.size(), 0);
  if (size > 0) input_.append(piece.data(), static_cast<size_t>(size));
  return size > 0 && input_.size() <= 2 * kMaxPacketBytes;
}

std::optional<std::string> GdbConnection::Receive() {
  do {
    input_.erase(0, input_.find('$'));
    const size_t end = input_.find('#');
    if (end == std::string::npos || input_.size() < end + kTrailerBytes) continue;
    std::string content = input_.substr(1, end - 1);
    input_.erase(0, end + kTrailerBytes);
    if (acknowledges_) Write("+");
    return content;
  } while (ReadMore());
  return std::nullopt;
}

void GdbConnection::Write(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t size = send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (size < 0 && errno != EINTR) return;
    if (size > 0) bytes.remove_prefix(static_cast<size_t>(size));
  }
}

void GdbConnection::Send(std::string_view content) {
  std::string escaped;
  for (const char c : content) {
    const bool is_special = c == '$' || c == '#' || c == '}' || c == '*';
    if (is_special) escaped += '}';
    escaped += static_cast<char>(is_special ? c ^ 0x20 : c);
  }
  unsigned checksum = 0;
  for (const char c : escaped) checksum += static_cast<unsigned char>(c);
  Write(absl::StrFormat("$%s#%02x", escaped, checksum & 0xff));
}

void GdbConnection::Print(std::string_view text) {
  constexpr size_t kPieceBytes = 1024;
  for (size_t at = 0; at < text.size(); at += kPieceBytes) {
    Send(Concat("O", absl::BytesToHexString(ToAbsl(text.substr(at, kPieceBytes)))));
  }
}

bool GdbConnection::WaitFor(int fd) {
  while (!Interrupted()) {
    if (const size_t at = input_.find(kInterruptByte); at != std::string::npos) {
      input_.erase(at, 1);
      return false;
    }
    std::array<pollfd, 2> entries = {{{fd, POLLIN, 0}, {socket_.get(), POLLIN, 0}}};
    poll(entries.data(), entries.size(), kPollMilliseconds);
    if (entries[0].revents != 0) return true;
    if (entries[1].revents != 0 && !ReadMore()) break;
  }
  return false;
}

}  // namespace gyre::debug
