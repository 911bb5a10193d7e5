// Decoded calls as text for a terminal: one line each, and escaped. Pure functions, any thread.
#pragma once

#include <string>

#include "tools/trace/service_call.h"

namespace gyre {

// The request with its body.
std::string RequestInWords(const ServiceCall& call);
// The response with its body, or the reason why the client got none.
std::string ResponseInWords(const ServiceCall& call);

}  // namespace gyre
