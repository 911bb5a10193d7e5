// Conversations of each protocol with their decoded text, for the unit test and as seeds of the fuzzer.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/wire/exchange.h"

namespace gyre {

struct SampleConversation {
  std::string turns;  // the client starts, and "~~" changes the side
  std::string decoded;
};

std::vector<SampleConversation> SampleConversations();

// Returns the protocol, and a line "request|body => response|body" for each exchange, with "!" after an error, and
// "?" where the decoder has stopped. CHECKs what must hold for any input.
std::string DecodeTurns(std::string_view turns);

}  // namespace gyre
