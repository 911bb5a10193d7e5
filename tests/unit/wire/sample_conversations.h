// Conversations of each protocol with their decoded text, for the unit test and as seeds of the fuzzer.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/wire/exchange.h"

namespace gyre {

struct SampleConversation {
  std::string turns;  // the client starts, and "~~" changes the side
  std::string decoded;
};

std::vector<SampleConversation> SampleConversations();

// Conversations with the reason why their exchanges do not show everything, or with kNone.
std::vector<std::pair<std::string, WireGap>> SampleGaps();

Conversation ConversationOf(std::string_view turns);

// Returns the protocol, and a line "request|body => response|body" for each exchange, with "!" after an error, and
// "?" where the decoder has stopped. CHECKs what must hold for any input.
std::string DecodeTurns(std::string_view turns);

}  // namespace gyre
