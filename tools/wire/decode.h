// Decodes a TCP connection into requests and responses. The protocol is recognized by the first bytes, never by the
// port. A decoder that loses its place marks that exchange as undecoded, and stops. Pure functions, any thread.
//
// Properties rely on the result's `gap`. It is kNone only if a decoder has read both streams to their ends, and has
// left no content out of its texts.
#pragma once

#include "tools/wire/exchange.h"

namespace gyre {

// Also masks credentials.
DecodedConversation DecodeConversation(const Conversation& conversation);

// Each decoder returns {} for another protocol.
DecodedConversation DecodeHttp1(const Conversation& conversation);
DecodedConversation DecodeHttp2(const Conversation& conversation);
DecodedConversation DecodeMysql(const Conversation& conversation);
DecodedConversation DecodePostgresql(const Conversation& conversation);
DecodedConversation DecodeRedis(const Conversation& conversation);
// Returns only the sizes of the turns that the two sides take.
DecodedConversation DecodeTls(const Conversation& conversation);

}  // namespace gyre
