// HTTP/1.0 and HTTP/1.1 (RFC 9112), parsed by llhttp.
#include <llhttp.h>

#include <optional>
#include <string>
#include <utility>

#include "sim/base/concat.h"
#include "tools/wire/compression.h"
#include "tools/wire/decode.h"
#include "tools/wire/http_header.h"

namespace gyre {
namespace {

// Parses one message. The parser is paused at its end, which gives the offset of the next message.
class Http1Parser {
 public:
  // `request` is the head of the request that a response belongs to.
  explicit Http1Parser(llhttp_type_t type, std::string_view request = "") : request_(request) {
    llhttp_init(&parser_, type, &settings_);
    parser_.data = this;
    // The two ends have already accepted each other's messages. CGI scripts, for example, end lines without CR.
    llhttp_set_lenient_headers(&parser_, 1);
    llhttp_set_lenient_chunked_length(&parser_, 1);
#if LLHTTP_VERSION_MAJOR * 100 + LLHTTP_VERSION_MINOR >= 901
    llhttp_set_lenient_optional_cr_before_lf(&parser_, 1);
#endif
  }

  // Returns nullopt if the message is malformed. A message that ends within its headers has no head.
  std::optional<WireMessage> Parse(std::string_view stream, size_t begin) {
    const llhttp_errno_t error = llhttp_execute(&parser_, stream.data() + begin, stream.size() - begin);
    if (error != HPE_OK && !message_.is_complete) return std::nullopt;
    message_.begin = begin;
    message_.end =
        error == HPE_OK ? stream.size() : static_cast<size_t>(llhttp_get_error_pos(&parser_) - stream.data());
    // Any line such as "GET /key" is a request of HTTP/0.9.
    const bool has_line = stream.find('\n', stream.find_first_not_of("\r\n", begin)) != std::string_view::npos;
    if (has_line && parser_.http_major != 1) return std::nullopt;
    if (!has_headers_) return WireMessage{.begin = begin, .end = message_.end, .is_complete = false};
    // A body without a length ends with the connection.
    if (!message_.is_complete) llhttp_finish(&parser_);
    const bool is_request = parser_.type == HTTP_REQUEST;
    message_.head = is_request ? llhttp_method_name(static_cast<llhttp_method_t>(parser_.method)) : Concat(status());
    message_.is_error = status() >= 500;
    AppendPart(" ", target_, &message_.head);
    if (message_.is_compressed) content_ = Decompressed(content_);
    AppendPart("\n", TextOrSize(content_), &message_.body);
    return std::move(message_);
  }

  int status() const { return parser_.status_code; }
  // Whether another protocol follows this response.
  bool is_switching() const { return status() == 101 || (request_.starts_with("CONNECT ") && status() / 100 == 2); }

 private:
  static Http1Parser& Of(llhttp_t* parser) { return *static_cast<Http1Parser*>(parser->data); }

  // The whole stream is in one buffer, so only a body comes in several parts.
  static llhttp_settings_t Settings() {
    llhttp_settings_t settings{};
    settings.on_url = settings.on_status = [](llhttp_t* parser, const char* at, size_t size) {
      Of(parser).target_ = {at, size};
      return 0;
    };
    settings.on_header_field = [](llhttp_t* parser, const char* at, size_t size) {
      Of(parser).header_ = {at, size};
      return 0;
    };
    settings.on_header_value = [](llhttp_t* parser, const char* at, size_t size) {
      AddHttpHeader(Of(parser).header_, {at, size}, &Of(parser).message_);
      return 0;
    };
    // The result 1 means that the message has no body, whatever its headers say.
    settings.on_headers_complete = [](llhttp_t* parser) {
      Http1Parser& self = Of(parser);
      self.has_headers_ = true;
      const bool has_none = self.status() / 100 == 1 || self.status() == 204 || self.status() == 304;
      return has_none || self.request_.starts_with("HEAD ") || self.is_switching() ? 1 : 0;
    };
    settings.on_body = [](llhttp_t* parser, const char* at, size_t size) {
      Of(parser).content_.append(at, size);
      return 0;
    };
    settings.on_message_complete = [](llhttp_t* parser) -> int {
      Of(parser).message_.is_complete = true;
      return HPE_PAUSED;
    };
    return settings;
  }

  const std::string_view request_;
  const llhttp_settings_t settings_ = Settings();
  llhttp_t parser_{};
  WireMessage message_{.is_complete = false};
  std::string_view target_;  // or the reason phrase
  std::string_view header_;
  std::string content_;
  bool has_headers_ = false;
};

// Reads the response at `*at`, after any interim ones. Returns whether HTTP continues.
bool ReadHttp1Response(std::string_view stream, size_t* at, WireExchange* exchange) {
  while (*at < stream.size()) {
    Http1Parser parser(HTTP_RESPONSE, exchange->request.head);
    std::optional<WireMessage> response = parser.Parse(stream, *at);
    exchange->is_undecoded = !response.has_value();
    if (!response.has_value()) return false;
    *at = response->end;
    if (response->is_complete && parser.status() < 200 && !parser.is_switching()) continue;
    exchange->response = *std::move(response);
    return !parser.is_switching();
  }
  return true;
}

}  // namespace

DecodedConversation DecodeHttp1(const Conversation& conversation) {
  WireExchanges exchanges;
  size_t client = 0;
  size_t server = 0;
  bool is_http = true;
  while (is_http && client < conversation.client().size() && !exchanges.is_full()) {
    std::optional<WireMessage> request = Http1Parser(HTTP_REQUEST).Parse(conversation.client(), client);
    if (!request.has_value()) break;
    client = request->end;
    if (request->head.empty()) break;
    WireExchange exchange{*std::move(request)};
    is_http = ReadHttp1Response(conversation.server(), &server, &exchange);
    exchanges.Add(std::move(exchange));
  }
  if (client > 0) exchanges.StopAt(client, conversation);
  if (client < conversation.client().size()) return exchanges.Take(false);
  // A server may reject a connection that is idle, or that has only a part of a request.
  if (WireExchange unasked; is_http) ReadHttp1Response(conversation.server(), &server, &unasked);
  return exchanges.Take(server == conversation.server().size());
}

}  // namespace gyre
