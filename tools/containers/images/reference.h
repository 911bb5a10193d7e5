// Parses image references: names with or without a registry and a tag, and digests. Pure functions, any thread.
#pragma once

#include <string>

namespace gyre {

// The fully qualified name: "postgres" and "docker.io/postgres:latest" both become "docker.io/library/postgres:latest".
// Drops any digest after the name.
std::string WholeName(const std::string& reference);

// The digest after a name, "sha256:..."; "" if there is none. Compose files often have a tag and a digest.
std::string PinOf(const std::string& reference);

// The shortest name that means the same: "postgres:17", "localhost/x:latest".
std::string ShortName(const std::string& whole_name);

// The digits of "sha256:4c1a..." or "4c1a55d3b0e2", at least 12; "" if `reference` is not a digest.
std::string DigestDigits(const std::string& reference);

}  // namespace gyre
