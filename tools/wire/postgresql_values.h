// The values of PostgreSQL's binary format as text. Pure, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace gyre {

// Returns the value as the server prints it, with time zones in UTC. `type` is an OID. A value of an unknown type, or
// one that does not fit its type, is shown as bytes.
std::string PgBinaryText(uint64_t type, std::string_view bytes);

}  // namespace gyre
