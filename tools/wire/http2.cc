// HTTP/2 without TLS (RFC 9113), and gRPC on top of it. nghttp2 decompresses the headers. Its sessions cannot be used,
// because they must be one end of the connection.
#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/match.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"
#include "tools/wire/compression.h"
#include "tools/wire/decode.h"
#include "tools/wire/grpc.h"
#include "tools/wire/http_header.h"
#include "tools/wire/wire_reader.h"

namespace gyre {
namespace {

constexpr size_t kMaxHeaderTable = 1 << 20;  // bytes; the peer's settings may allow more than the default

// One direction of a stream.
struct Http2Half {
  WireMessage message{.is_complete = false};
  WireMessage reset = {};  // its RST_STREAM, with the error as the head
  std::string path;
  std::string grpc_message;
  std::string content;
  bool is_grpc = false;
};

// Reads the frames of one direction.
class Http2Reader {
 public:
  Http2Reader() {
    CHECK(nghttp2_hd_inflate_new(&inflater_) == 0);
    nghttp2_hd_inflate_change_table_size(inflater_, kMaxHeaderTable);
  }
  ~Http2Reader() { nghttp2_hd_inflate_del(inflater_); }
  Http2Reader(const Http2Reader&) = delete;
  Http2Reader& operator=(const Http2Reader&) = delete;

  // Returns the halves by stream ID.
  std::map<uint64_t, Http2Half> Read(std::string_view bytes, size_t preface) {
    std::map<uint64_t, Http2Half> streams;
    WireReader reader(bytes);
    reader.Take(preface);
    while (reader.has_more()) {
      const size_t begin = reader.offset();
      const uint64_t size = reader.BigEndian(3);
      const uint8_t type = reader.Byte();
      const uint8_t flags = reader.Byte();
      const uint64_t id = reader.BigEndian(4) & INT32_MAX;
      WireReader payload(reader.Take(size));
      if (!reader.ok()) break;
      if (type == NGHTTP2_RST_STREAM && !streams[id].reset.exists()) {
        const char* const error = nghttp2_http2_strerror(static_cast<uint32_t>(payload.BigEndian(4)));
        streams[id].reset = {begin, reader.offset(), error};
      }
      const bool has_content = type <= NGHTTP2_HEADERS || type == NGHTTP2_CONTINUATION;
      if (type == NGHTTP2_PUSH_PROMISE || streams.size() >= kMaxWireMessages ||
          (has_content && !ReadFrame(type, flags, payload, &streams[id]))) {
        stop_ = begin;
        break;
      }
      if (!has_content) continue;
      WireMessage& message = streams[id].message;
      if (!message.exists()) message.begin = begin;
      message.end = reader.offset();
    }
    return streams;
  }

  // The offset of the frame at which Read stopped, or SIZE_MAX.
  size_t stop() const { return stop_; }

 private:
  bool ReadFrame(uint8_t type, uint8_t flags, WireReader payload, Http2Half* half) {
    const size_t padding = (flags & NGHTTP2_FLAG_PADDED) != 0 ? payload.Byte() : 0;
    if (type == NGHTTP2_HEADERS && (flags & NGHTTP2_FLAG_PRIORITY) != 0) payload.Take(5);
    const std::string_view content = payload.Take(payload.rest().size() - padding);
    if (!payload.ok()) return false;
    half->message.is_complete |= (flags & NGHTTP2_FLAG_END_STREAM) != 0;
    if (type != NGHTTP2_DATA) return Inflate(content, (flags & NGHTTP2_FLAG_END_HEADERS) != 0, half);
    half->content.append(content);
    return true;
  }

  bool Inflate(std::string_view block, bool is_last, Http2Half* half) {
    // One byte of a block can stand for a whole header.
    while (inflated_ < kMaxWireOutput) {
      nghttp2_nv header{};
      int flags = 0;
      const ssize_t used = nghttp2_hd_inflate_hd2(
          inflater_, &header, &flags, reinterpret_cast<const uint8_t*>(block.data()), block.size(), is_last ? 1 : 0);
      if (used < 0) return false;
      block.remove_prefix(static_cast<size_t>(used));
      if ((flags & NGHTTP2_HD_INFLATE_EMIT) != 0) {
        inflated_ += header.namelen + header.valuelen;
        AddHeader({reinterpret_cast<const char*>(header.name), header.namelen},
                  {reinterpret_cast<const char*>(header.value), header.valuelen}, half);
      }
      if ((flags & NGHTTP2_HD_INFLATE_FINAL) != 0) return nghttp2_hd_inflate_end_headers(inflater_) == 0;
      if ((flags & NGHTTP2_HD_INFLATE_EMIT) == 0 && block.empty()) return true;
    }
    return false;
  }

  static void AddHeader(std::string_view name, std::string_view value, Http2Half* half) {
    WireMessage& message = half->message;
    if (name == ":method" || name == ":status") message.head = value.substr(0, kMaxWireText);
    if (name == ":status") message.is_error = value.starts_with('5');
    if (name == ":path") half->path = value;
    if (name == "content-type") half->is_grpc = value.starts_with("application/grpc");
    if (name == "grpc-message") half->grpc_message = GrpcStatusMessage(value);
    if (name == "grpc-status") {
      message.head = GrpcStatusName(value);
      message.is_error = value != "0";
    }
    AddHttpHeader(name, value, &message);
  }

  nghttp2_hd_inflater* inflater_ = nullptr;
  size_t inflated_ = 0;  // bytes
  size_t stop_ = SIZE_MAX;
};

// Protobuf fields have no names on the wire, so only the method shows that they hold a password.
bool IsLoginMethod(const std::string& path) {
  constexpr std::string_view kWords[] = {"auth",      "authenticate", "authentication", "authorization",
                                         "authorize", "login",        "oauth",          "password"};
  const std::vector<std::string> words = WordsOfName(path);
  return std::ranges::find_first_of(words, kWords) != words.end();
}

WireMessage MessageOfHalf(const Http2Half& half, bool is_login) {
  WireMessage message = half.message;
  if (half.is_grpc && !half.path.empty()) message.head = "gRPC";
  AppendPart(" ", half.path, &message.head);
  AppendPart(": ", half.grpc_message, &message.head);
  const std::string content = half.is_grpc
                                  ? GrpcMessagesText(half.content)
                                  : TextOrSize(message.is_compressed ? Decompressed(half.content) : half.content);
  AppendPart("\n", is_login && !UnmaskedDecoding::is_active() ? kMasked : content, &message.body);
  message.has_credentials |= is_login;
  return message;
}

}  // namespace

DecodedConversation DecodeHttp2(const Conversation& conversation) {
  // A server may send its settings before the client sends anything.
  WireReader first(conversation.server());
  first.Take(3);
  const bool is_greeting = conversation.client().empty() && first.Byte() == NGHTTP2_SETTINGS && first.BigEndian(5) == 0;
  if (!is_greeting && !conversation.client().starts_with(NGHTTP2_CLIENT_MAGIC)) return {};
  Http2Reader client;
  Http2Reader server;
  std::map<uint64_t, Http2Half> responses = server.Read(conversation.server(), 0);
  WireExchanges exchanges;
  bool is_whole = server.stop() == SIZE_MAX;
  for (const auto& [id, request] : client.Read(conversation.client(), NGHTTP2_CLIENT_MAGIC_LEN)) {
    if (!request.message.exists() || exchanges.is_full()) continue;
    is_whole &= !request.message.head.empty();
    if (request.message.head.empty()) continue;
    const bool is_login = request.is_grpc && IsLoginMethod(request.path);
    const Http2Half& answer = responses[id];
    WireMessage response = MessageOfHalf(answer, is_login);
    if (!response.is_complete && answer.reset.exists()) {
      if (!response.exists()) response.begin = answer.reset.begin;
      response.end = std::max(response.end, answer.reset.end);
      AppendPart("\n", Concat("stream reset: ", answer.reset.head), &response.body);
      response.is_error = response.is_complete = true;
    }
    const bool is_undecoded = !response.is_complete && server.stop() != SIZE_MAX;
    exchanges.Add({MessageOfHalf(request, is_login), std::move(response), false, is_undecoded, request.reset});
  }
  exchanges.StopAt(client.stop(), conversation);
  return exchanges.Take(is_whole);
}

}  // namespace gyre
