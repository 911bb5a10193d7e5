// Selects the HTTP headers that a report shows. Pure, any thread.
#pragma once

#include <string_view>

#include "tools/wire/exchange.h"

namespace gyre {

// Appends the header to the message's body, unless HTTP libraries and proxies add it to every message.
void AddHttpHeader(std::string_view name, std::string_view value, WireMessage* message);

}  // namespace gyre
