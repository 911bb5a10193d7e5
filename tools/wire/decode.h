// Decodes a TCP connection into requests and responses. The protocol is recognized by the first bytes, never by the
// port. A decoder that loses its place marks that exchange as undecoded, and stops. Pure functions, any thread.
#pragma once

#include <string_view>
#include <vector>

#include "tools/wire/exchange.h"

namespace gyre {

struct DecodedConversation {
  std::string_view protocol = {};  // "http", "http2", "mysql", "postgresql", "redis" or "tls"; empty if unknown
  std::vector<WireExchange> exchanges = {};
};

// Also masks credentials.
DecodedConversation DecodeConversation(const Conversation& conversation);

// Each decoder returns nothing for another protocol.
std::vector<WireExchange> DecodeHttp1(const Conversation& conversation);
std::vector<WireExchange> DecodeHttp2(const Conversation& conversation);
std::vector<WireExchange> DecodeMysql(const Conversation& conversation);
std::vector<WireExchange> DecodePostgresql(const Conversation& conversation);
std::vector<WireExchange> DecodeRedis(const Conversation& conversation);
// Returns only the sizes of the turns that the two sides take.
std::vector<WireExchange> DecodeTls(const Conversation& conversation);

}  // namespace gyre
