// HTTP/1.0 and HTTP/1.1 (RFC 9112), parsed by http-parser.
#include <http_parser.h>

#include <string>
#include <utility>

#include "sim/base/concat.h"
#include "tools/wire/decode.h"
#include "tools/wire/http_header.h"

namespace gyre {
namespace {

// Parses one message. The parser is paused at its end, which gives the offset of the next message.
class Http1Parser {
 public:
  // A response to HEAD has no body, whatever its headers say.
  Http1Parser(http_parser_type type, bool is_for_head) : is_for_head_(is_for_head) {
    http_parser_init(&parser_, type);
    parser_.data = this;
  }

  // The result does not exist if the message is malformed, or ends within its headers.
  WireMessage Parse(std::string_view stream, size_t begin) {
    const http_parser_settings settings = Settings();
    const size_t size = http_parser_execute(&parser_, &settings, stream.data() + begin, stream.size() - begin);
    if (parser_.http_errno != HPE_OK && parser_.http_errno != HPE_PAUSED) return {};
    // A body without a length ends with the connection.
    if (!message_.is_complete) http_parser_execute(&parser_, &settings, nullptr, 0);
    // Any line such as "GET /key" is a request of HTTP/0.9.
    if (!has_headers_ || parser_.http_major != 1) return {};
    message_.begin = begin;
    message_.end = begin + size;
    const bool is_request = parser_.type == HTTP_REQUEST;
    message_.head = is_request ? http_method_str(static_cast<http_method>(parser_.method)) : Concat(status());
    message_.is_error = status() >= HTTP_STATUS_INTERNAL_SERVER_ERROR;
    AppendPart(" ", target_, &message_.head);
    AppendPart("\n", TextOrSize(content_), &message_.body);
    return std::move(message_);
  }

  unsigned status() const { return parser_.status_code; }

 private:
  static Http1Parser& Of(http_parser* parser) { return *static_cast<Http1Parser*>(parser->data); }

  // The whole stream is in one buffer, so only a body comes in several parts.
  static http_parser_settings Settings() {
    http_parser_settings settings{};
    settings.on_url = settings.on_status = [](http_parser* parser, const char* at, size_t size) {
      Of(parser).target_ = {at, size};
      return 0;
    };
    settings.on_header_field = [](http_parser* parser, const char* at, size_t size) {
      Of(parser).header_ = {at, size};
      return 0;
    };
    settings.on_header_value = [](http_parser* parser, const char* at, size_t size) {
      AddHttpHeader(Of(parser).header_, {at, size}, &Of(parser).message_);
      return 0;
    };
    settings.on_headers_complete = [](http_parser* parser) {
      Of(parser).has_headers_ = true;
      return Of(parser).is_for_head_ || parser->status_code == HTTP_STATUS_NOT_MODIFIED ? 1 : 0;
    };
    settings.on_body = [](http_parser* parser, const char* at, size_t size) {
      Of(parser).content_.append(at, size);
      return 0;
    };
    settings.on_message_complete = [](http_parser* parser) {
      Of(parser).message_.is_complete = true;
      http_parser_pause(parser, 1);
      return 0;
    };
    return settings;
  }

  const bool is_for_head_;
  http_parser parser_{};
  WireMessage message_{.is_complete = false};
  std::string_view target_;  // or the reason phrase
  std::string_view header_;
  std::string content_;
  bool has_headers_ = false;
};

}  // namespace

std::vector<WireExchange> DecodeHttp1(const Conversation& conversation) {
  WireMessages requests;
  for (size_t at = 0; at < conversation.client().size() && !requests.is_full();) {
    WireMessage request = Http1Parser(HTTP_REQUEST, false).Parse(conversation.client(), at);
    if (!request.exists()) break;
    at = request.end;
    requests.Add(std::move(request));
  }
  WireMessages responses;
  for (size_t at = 0; at < conversation.server().size() && responses.all().size() < requests.all().size();) {
    Http1Parser parser(HTTP_RESPONSE, requests.all()[responses.all().size()].head.starts_with("HEAD "));
    WireMessage response = parser.Parse(conversation.server(), at);
    if (!response.exists()) break;
    at = response.end;
    const bool is_interim = parser.status() < HTTP_STATUS_OK && parser.status() != HTTP_STATUS_SWITCHING_PROTOCOLS;
    if (!is_interim) responses.Add(std::move(response));
  }
  return PairInOrder(std::move(requests), std::move(responses));
}

}  // namespace gyre
