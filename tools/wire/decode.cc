#include "tools/wire/decode.h"

#include <utility>

#include "tools/secrets/masking.h"

namespace gyre {

DecodedConversation DecodeConversation(const Conversation& conversation) {
  constexpr std::pair<std::string_view, std::vector<WireExchange> (*)(const Conversation&)> kDecoders[] = {
      {"http", DecodeHttp1},  {"http2", DecodeHttp2}, {"mysql", DecodeMysql}, {"postgresql", DecodePostgresql},
      {"redis", DecodeRedis}, {"tls", DecodeTls}};
  for (const auto& [protocol, decode] : kDecoders) {
    WireExchanges exchanges;
    for (WireExchange& exchange : decode(conversation)) {
      // A response that began before its request was sent belongs to another request.
      exchange.is_undecoded |= exchange.request.exists() && exchange.response.exists() &&
                               exchange.response.begin < conversation.ServerBytesBefore(exchange.request.begin);
      for (WireMessage* message : {&exchange.request, &exchange.response}) {
        if (UnmaskedDecoding::is_active()) continue;
        message->has_credentials |= MaskCredentials(&message->head, &message->masked_values);
        message->has_credentials |= MaskCredentials(&message->body, &message->masked_values);
      }
      exchanges.Add(std::move(exchange));
    }
    if (std::vector<WireExchange> all = exchanges.Take(); !all.empty()) return {protocol, std::move(all)};
  }
  return {};
}

}  // namespace gyre
