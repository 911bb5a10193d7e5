// The input and the output of the protocol decoders: the bytes of one TCP connection, and the requests and responses in
// them. Plain values, any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/wire/wire_gap.h"

namespace gyre {

// These limits bound the memory that a decoder needs in addition to its input.
inline constexpr size_t kMaxWireText = 8 << 10;      // bytes of one head or body in a report
inline constexpr size_t kMaxWireMessages = 100'000;  // exchanges of one connection
inline constexpr size_t kMaxWireOutput = 32 << 20;   // bytes of decoded text of one connection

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

// While it lives, the decoders of this thread mask no credentials. Their texts then must not be stored or printed.
class UnmaskedDecoding {
 public:
  UnmaskedDecoding();
  ~UnmaskedDecoding();
  UnmaskedDecoding(const UnmaskedDecoding&) = delete;
  UnmaskedDecoding& operator=(const UnmaskedDecoding&) = delete;
  static bool is_active();
};

// While it lives, only the limit of a connection cuts the texts that the decoders of this thread return.
class UncutDecoding {
 public:
  UncutDecoding();
  ~UncutDecoding();
  UncutDecoding(const UncutDecoding&) = delete;
  UncutDecoding& operator=(const UncutDecoding&) = delete;
};

// The size at which a head or a body is cut, in bytes.
size_t MaxWireText();

// A request or a response. Its texts come from a user's program, and are not escaped.
struct WireMessage {
  size_t begin = 0;  // offsets in its direction's stream
  size_t end = 0;
  std::string head = {};  // "POST /orders", "200 OK", an SQL statement, a Redis command
  std::string body = {};  // with the headers that the application chose
  bool is_error = false;
  bool is_complete = true;       // false if its stream ends before it does
  bool has_credentials = false;  // its bytes have a secret that its texts lack
  std::vector<std::string> masked_values = {};
  int64_t header_lines = 0;  // at the start of `body`
  bool is_compressed = false;
  // The parameters or rows that its text shows, as JSON lists with commas between them. Empty if the text is cut.
  std::string values = {};

  bool exists() const { return end > begin; }
  // Records a credential, and returns the text to show instead.
  std::string_view Mask(std::string_view value);
  // Masks the string literals of a head that is an SQL statement about a credential.
  void MaskStatement();
};

// A request lacks a response if none was sent. A response lacks a request if the server pushed it.
struct WireExchange {
  WireMessage request = {};
  WireMessage response = {};
  bool is_one_way = false;    // the protocol has no response to this request
  bool is_undecoded = false;  // the decoder lost its place here; a request without a head is the place itself
  WireMessage cancel = {};    // with which the client gave up this request alone, as in HTTP/2
};

struct DecodedConversation {
  std::string_view protocol = {};  // "http", "http2", "mysql", "postgresql", "redis" or "tls"; empty without exchanges
  std::vector<WireExchange> exchanges = {};
  WireGap gap = WireGap::kUnknownProtocol;  // until a decoder has accounted for all bytes
};

// Code that leaves content out of a text calls NoteGap. TakeNotedGap returns this thread's gap since its last call.
void NoteGap(WireGap gap);
WireGap TakeNotedGap();

// The exchanges of one connection. The list ends with its first undecoded exchange, and adds one at the limits above.
class WireExchanges {
 public:
  void Add(WireExchange exchange);
  // Marks the client's bytes from `offset` on as undecoded, if there are any.
  void StopAt(size_t offset, const Conversation& conversation);
  bool is_full() const { return !all_.empty() && all_.back().is_undecoded; }
  // `is_whole`: the decoder has read both streams to their ends. A stream may end in the middle of a message.
  DecodedConversation Take(bool is_whole);

 private:
  std::vector<WireExchange> all_;
  size_t bytes_ = 0;
};

// Appends `part`, after `separator` if the text is not empty. Truncates the text at MaxWireText, and marks the cut.
void AppendPart(std::string_view separator, std::string_view part, std::string* text);

// A value of SQL or Redis as text. nullopt is NULL.
using WireValue = std::optional<std::string>;

// Appends a JSON value or an opening bracket to a list that may be open, after a comma if it needs one.
void AppendElement(std::string_view json, std::string* list);
void AppendValue(const WireValue& value, std::string* list);

// A row of an SQL result, or the parameters of one execution.
class WireRow {
 public:
  explicit WireRow(WireMessage* message) : message_(*message) {}

  // Masks a value that is a credential by `name`.
  void Add(std::string_view name, WireValue value);
  // Appends the row to the message, unless it has no values. The body shows it as "(7, paid, NULL)".
  void Finish();

 private:
  WireMessage& message_;
  std::string text_;
  std::string values_;
};

// Whether the bytes are UTF-8 without control characters other than white space.
bool IsPlainText(std::string_view bytes);
// Returns short data in hexadecimal, and only the size of other data.
std::string BytesText(std::string_view bytes);
// Returns text as it is, and other data as BytesText does.
std::string TextOrSize(std::string_view bytes);
// The shortest decimal that reads back as the same number.
std::string FloatText(float value);
std::string FloatText(double value);

}  // namespace gyre
