// The input and the output of the protocol decoders: the bytes of one TCP connection, and the requests and responses in
// them. Plain values, any thread.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace gyre {

// These limits bound the memory that a decoder needs in addition to its input.
inline constexpr size_t kMaxWireText = 8 << 10;      // bytes of one decoded head or body
inline constexpr size_t kMaxWireMessages = 100'000;  // in one direction of a connection
inline constexpr size_t kMaxWireOutput = 32 << 20;   // bytes of decoded text in one direction

// Both directions of a connection. The client is the side that connected.
class Conversation {
 public:
  // Call these in the order in which the bytes were sent.
  void ClientSends(std::string_view bytes);
  void ServerSends(std::string_view bytes) { server_.append(bytes); }

  std::string_view client() const { return client_; }
  std::string_view server() const { return server_; }
  // The number of bytes that the server had sent when the client sent the byte at `offset`.
  size_t ServerBytesBefore(size_t offset) const;

 private:
  std::string client_;
  std::string server_;
  std::vector<std::pair<size_t, size_t>> turns_;  // the sizes of both streams before each send of the client
};

// A request or a response. Its texts come from a user's program, and are not escaped.
struct WireMessage {
  size_t begin = 0;  // offsets in its direction's stream
  size_t end = 0;
  std::string head = {};  // "POST /orders", "200 OK", an SQL statement, a Redis command
  std::string body = {};  // with the headers that the application chose
  bool is_error = false;
  bool is_complete = true;
  bool has_credentials = false;  // its bytes have a secret that its texts lack

  bool exists() const { return end > begin; }
};

// A request lacks a response if none was sent. A response lacks a request if the server pushed it.
struct WireExchange {
  WireMessage request = {};
  WireMessage response = {};
  bool is_one_way = false;  // the protocol has no response to this request
};

// The messages of one direction, within the limits above.
class WireMessages {
 public:
  void Add(WireMessage message);
  bool is_full() const { return all_.size() >= kMaxWireMessages || bytes_ >= kMaxWireOutput; }
  std::vector<WireMessage>& all() { return all_; }

 private:
  std::vector<WireMessage> all_;
  size_t bytes_ = 0;
};

// Pairs the nth request with the nth response.
std::vector<WireExchange> PairInOrder(WireMessages requests, WireMessages responses);

// Appends `part`, after `separator` if the text is not empty. Truncates the text at kMaxWireText, and marks the cut.
void AppendPart(std::string_view separator, std::string_view part, std::string* text);

// Appends a value of a row, or a parameter, to `text`. If the value is a credential by `name`, appends a mask instead
// and marks the message.
void AppendValue(std::string_view name, std::string_view value, std::string* text, WireMessage* message);

// Whether the bytes are UTF-8 without control characters other than white space.
bool IsPlainText(std::string_view bytes);
// Returns text as it is, short binary data in hexadecimal, and only the size of other data.
std::string TextOrSize(std::string_view bytes);

}  // namespace gyre
