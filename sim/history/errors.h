// Errors of operations that gyre itself produces or interprets.
#pragma once

namespace gyre {

// The node was down, so the request never reached it.
inline constexpr char kConnectionRefused[] = "connection-refused";

// Error codes of the protocol (docs/reference/protocol.md).
inline constexpr int kNotSupported = 10;
inline constexpr int kTemporarilyUnavailable = 11;
inline constexpr int kKeyDoesNotExist = 20;

}  // namespace gyre
