// HttpServer: an HTTP/1.1 server whose TCP connections are packets of the simulation. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sim/history/packet.h"

namespace gyre::docker {

inline constexpr uint16_t kApiPort = 2375;
// Ryuk, the cleanup container of Testcontainers, acknowledges each line on this port.
inline constexpr uint16_t kRyukPort = 8080;

class HttpConnection;

// A request, and the way to respond to it. The methods do nothing once the response has ended or the client has left.
class HttpCall {
 public:
  explicit HttpCall(std::weak_ptr<HttpConnection> connection) : connection_(std::move(connection)) {}

  // Empty if the parameter is missing.
  std::string Query(const std::string& name) const;
  bool Flag(const std::string& name) const;

  // `headers` are whole lines.
  void Respond(int status, std::string_view content = "", std::string_view headers = "");
  void BeginChunks(std::string_view content_type);
  // Turns the connection into a raw stream in both directions.
  void Hijack(std::string_view content_type);
  // Keeps back what follows, including the end, until Release.
  void Hold() { held_.emplace(); }
  void Release();
  void Write(std::string_view bytes);
  void End();
  bool is_open() const { return !has_ended_ && !connection_.expired(); }
  bool is_hijacked() const { return is_hijacked_; }

  uint16_t client_port = 0;
  std::string method;
  std::string path;  // decoded
  std::map<std::string, std::string> query;
  std::string body;
  bool is_too_large = false;  // the body was discarded
  bool wants_upgrade = false;
  bool closes = false;
  // After Hijack, gets the client's bytes, and an empty text at their end.
  std::function<void(std::string_view bytes)> on_input;

 private:
  void Send(std::string_view bytes);

  std::weak_ptr<HttpConnection> connection_;
  bool is_hijacked_ = false;
  bool is_chunked_ = false;
  bool has_ended_ = false;
  std::optional<std::string> held_;
  bool holds_end_ = false;
};

using CallPtr = std::shared_ptr<HttpCall>;

struct HttpHooks {
  std::function<void(Packet)> send;
  std::function<void(const CallPtr&)> handle;
  std::function<void(std::function<void()>)> defer;  // runs the function after the current one
};

class HttpServer {
 public:
  explicit HttpServer(HttpHooks hooks) : hooks_(std::move(hooks)) {}

  void OnPacket(const Packet& packet);

 private:
  const HttpHooks hooks_;
  std::map<ConnectionId, std::shared_ptr<HttpConnection>> connections_;
};

}  // namespace gyre::docker
