// Errors of operations that come from gyre and not from a node.
#pragma once

namespace gyre {

// The node was down, so the request never reached it.
inline constexpr char kConnectionRefused[] = "connection-refused";

}  // namespace gyre
