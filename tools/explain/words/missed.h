// Guesses from a node's log what its program has in the user's shell but lacks in the simulation: a file, an
// environment variable or a server on localhost. Reads the host's files and environment. Not thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "sim/nodes/node_spec.h"

namespace gyre {

// Returns advice, or "" if the log suggests none of these causes.
std::string WhatIsMissed(const NodeSpec& node, std::string_view log);

// Returns advice if an adapter's error `refusal` says that its server is not up.
std::string WhatAdapterAwaits(std::string_view refusal, std::string_view log);
// For a cluster in which no operation succeeded, returns advice if `refusal` mentions a refused connection.
std::string WhyPeersRefuse(std::string_view refusal);

// Recognizes the messages of OpenSSL, GnuTLS, Go, Java, Node.js or rustls.
bool MentionsExpiredCertificate(std::string_view log);

}  // namespace gyre
