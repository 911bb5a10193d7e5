#include "tools/wire/decode.h"

#include <utility>

#include "tools/wire/credentials.h"

namespace gyre {

DecodedConversation DecodeConversation(const Conversation& conversation) {
  constexpr std::pair<std::string_view, std::vector<WireExchange> (*)(const Conversation&)> kDecoders[] = {
      {"http", DecodeHttp1},  {"http2", DecodeHttp2}, {"mysql", DecodeMysql}, {"postgresql", DecodePostgresql},
      {"redis", DecodeRedis}, {"tls", DecodeTls}};
  for (const auto& [protocol, decode] : kDecoders) {
    std::vector<WireExchange> exchanges = decode(conversation);
    for (WireExchange& exchange : exchanges) {
      for (WireMessage* message : {&exchange.request, &exchange.response}) {
        message->has_credentials |= MaskCredentials(&message->head);
        message->has_credentials |= MaskCredentials(&message->body);
      }
    }
    if (!exchanges.empty()) return {protocol, std::move(exchanges)};
  }
  return {};
}

}  // namespace gyre
