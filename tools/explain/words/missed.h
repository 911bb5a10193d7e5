// What a program has in its user's shell and misses as a node, guessed from the end of its log: a file, a variable, a
// server on localhost. Looks at this machine's files and at the caller's variables. One thread.
#pragma once

#include <string>
#include <string_view>

#include "sim/node_spec.h"

namespace gyre {

// A sentence that says what to do; empty if the log names none of these.
std::string WhatIsMissed(const NodeSpec& node, std::string_view log);

// The same for an adapter that has refused requests with `refusal`, if that says that its server is not up.
std::string WhatAdapterAwaits(std::string_view refusal, std::string_view log);
// The same for a cluster in which no operation succeeded, if `refusal` speaks of a refused connection.
std::string WhyPeersRefuse(std::string_view refusal);

// In the words of OpenSSL, GnuTLS, Go, Java, Node.js or rustls.
bool MentionsExpiredCertificate(std::string_view log);

}  // namespace gyre
