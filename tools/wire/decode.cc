#include "tools/wire/decode.h"

#include <algorithm>
#include <utility>

#include "tools/secrets/masking.h"

namespace gyre {
namespace {

// A response that began before its request was sent does not belong to that request. It is harmless only as the error
// with which a server closes an idle connection.
void CheckOrder(const Conversation& conversation, WireExchange* exchange) {
  WireMessage& response = exchange->response;
  if (!exchange->request.exists() || !response.exists()) return;
  if (response.begin >= conversation.ServerBytesBefore(exchange->request.begin)) return;
  if (response.end == conversation.server().size() && (response.is_error || response.head.starts_with("408"))) {
    response = {};
  } else {
    exchange->is_undecoded = true;
  }
}

}  // namespace

DecodedConversation DecodeConversation(const Conversation& conversation) {
  constexpr std::pair<std::string_view, DecodedConversation (*)(const Conversation&)> kDecoders[] = {
      {"http", DecodeHttp1},  {"http2", DecodeHttp2}, {"mysql", DecodeMysql}, {"postgresql", DecodePostgresql},
      {"redis", DecodeRedis}, {"tls", DecodeTls}};
  DecodedConversation without_exchanges;
  for (const auto& [protocol, decode] : kDecoders) {
    TakeNotedGap();
    DecodedConversation decoded = decode(conversation);
    if (decoded.exchanges.empty()) {
      without_exchanges.gap = std::min(without_exchanges.gap, decoded.gap);
      continue;
    }
    WireExchanges exchanges;
    for (WireExchange& exchange : decoded.exchanges) {
      CheckOrder(conversation, &exchange);
      for (WireMessage* message : {&exchange.request, &exchange.response}) {
        // Secrets are searched only in the texts, so the values must not have more than those.
        if (std::max(message->head.size(), message->body.size()) > MaxWireText()) message->values.clear();
        if (UnmaskedDecoding::is_active()) continue;
        message->has_credentials |= MaskCredentials(&message->head, &message->masked_values);
        message->has_credentials |= MaskCredentials(&message->body, &message->masked_values);
      }
      exchanges.Add(std::move(exchange));
    }
    DecodedConversation checked = exchanges.Take(true);
    return {protocol, std::move(checked.exchanges), std::max({decoded.gap, checked.gap, TakeNotedGap()})};
  }
  return without_exchanges;
}

}  // namespace gyre
