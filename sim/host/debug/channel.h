// Channel: sends structs between two processes of the same gyre, over a socket. A struct with pointers inside lists its
// members in a method Fields(), which returns std::tie of them. One thread.
#pragma once

#include <sys/socket.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "sim/base/scoped_fd.h"

namespace gyre::debug {

class Channel {
 public:
  explicit Channel(ScopedFd socket) : socket_(std::move(socket)) {}
  int fd() const { return socket_.get(); }

  // Both return false if the other process has ended.
  template <typename Value>
  bool Send(Value value) {
    std::string bytes(sizeof(uint64_t), '\0');
    Walk(value, [&](void* data, size_t size) { bytes.append(static_cast<const char*>(data), size); });
    const uint64_t size = bytes.size() - sizeof size;
    std::memcpy(bytes.data(), &size, sizeof size);
    return Transfer(bytes.data(), bytes.size(), true);
  }
  template <typename Value>
  bool Receive(Value* value) {
    uint64_t size = 0;
    if (!Transfer(&size, sizeof size, false)) return false;
    std::string bytes(size, '\0');
    if (!Transfer(bytes.data(), size, false)) return false;
    std::string_view rest = bytes;
    Walk(*value, [&](void* data, size_t count) { rest.remove_prefix(rest.copy(static_cast<char*>(data), count)); });
    return true;
  }

 private:
  // Calls `copy` for the memory of each part of the value, in a fixed order.
  template <typename Value, typename Copy>
  static void Walk(Value& value, const Copy& copy) {
    if constexpr (std::is_trivially_copyable_v<Value>) {
      copy(&value, sizeof value);
    } else if constexpr (requires { value.Fields(); }) {
      std::apply([&](auto&... fields) { (Walk(fields, copy), ...); }, value.Fields());
    } else {
      uint64_t size = value.size();
      copy(&size, sizeof size);
      value.resize(size);
      if constexpr (std::is_trivially_copyable_v<typename Value::value_type>) {
        copy(value.data(), size * sizeof(typename Value::value_type));
      } else {
        for (auto& element : value) Walk(element, copy);
      }
    }
  }

  bool Transfer(void* data, size_t size, bool sends) {
    for (char* at = static_cast<char*>(data); size > 0;) {
      const ssize_t count = sends ? send(fd(), at, size, MSG_NOSIGNAL) : recv(fd(), at, size, 0);
      if (count < 0 && errno == EINTR) continue;
      if (count <= 0) return false;
      at += count;
      size -= static_cast<size_t>(count);
    }
    return true;
  }

  ScopedFd socket_;
};

}  // namespace gyre::debug
