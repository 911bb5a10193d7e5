// TLS is not decrypted. Its record headers still show when a request was sent and when the response came, which links a
// client to the calls that a proxy makes for it.
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "tools/wire/decode.h"
#include "tools/wire/wire_reader.h"

namespace gyre {

DecodedConversation DecodeTls(const Conversation& conversation) {
  constexpr uint8_t kHandshake = 22;
  constexpr uint8_t kApplicationData = 23;
  constexpr size_t kAlertSize = 19;  // TLS 1.3 sends close_notify as application data
  if (!conversation.client().starts_with("\x16\x03")) return {};
  std::vector<WireExchange> exchanges;
  for (WireReader reader(conversation.client()); reader.has_more() && exchanges.size() < kMaxWireMessages;) {
    const size_t begin = reader.offset();
    const uint8_t type = reader.Byte();
    reader.Take(2);
    const size_t size = reader.Take(reader.BigEndian(2)).size();
    if (!reader.ok()) break;
    if (type != kHandshake && (type != kApplicationData || size == kAlertSize)) continue;
    if (exchanges.empty() || exchanges.back().response.exists()) exchanges.push_back({{begin}});
    WireMessage& request = exchanges.back().request;
    request.end = reader.offset();
    request.head = type == kHandshake ? "TLS handshake" : Concat("TLS, ", request.end - request.begin, " B");
    WireMessage& response = exchanges.back().response;
    response = {conversation.ServerBytesBefore(request.end - 1), conversation.ServerBytesBefore(request.end)};
    response.head = Concat(response.end - response.begin, " B");
  }
  return {.exchanges = std::move(exchanges), .gap = WireGap::kEncrypted};
}

}  // namespace gyre
