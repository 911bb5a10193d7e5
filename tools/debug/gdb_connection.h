// GdbConnection: the packets of gdb's remote serial protocol, on a socket. One thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/base/scoped_fd.h"

namespace gyre::debug {

inline constexpr size_t kMaxPacketBytes = 0x10000;

class GdbConnection {
 public:
  explicit GdbConnection(ScopedFd socket) : socket_(std::move(socket)) {}

  // The content of the next packet. Returns nullopt when gdb has disconnected.
  std::optional<std::string> Receive();
  void Send(std::string_view content);
  // Prints on gdb's console. Only valid before the reply to a monitor command or to a move.
  void Print(std::string_view text);
  void StopAcknowledging() { acknowledges_ = false; }

  // A Waiter (replay_process.h).
  bool WaitFor(int fd);

 private:
  bool ReadMore();
  void Write(std::string_view bytes);

  ScopedFd socket_;
  std::string input_;
  bool acknowledges_ = true;
};

}  // namespace gyre::debug
