// The node of a service: it answers the harness on behalf of an ordinary server, which speaks no JSON-lines protocol.
#pragma once

#include <memory>

#include "sim/nodes/node.h"

namespace gyre {

// The `listen` request is answered when `program` listens on a port that other nodes can reach. After a restart it is
// answered at once, since a server may wait for peers that a fault keeps away. The program's stdout goes to its log.
// A request with a `patience`, in nanoseconds, is answered after that time at the latest. If `waits` is set, the
// program first runs at the first such request. If the program reaches `start_crash` before the first answer, it starts
// again at once, and the simulation sees only a finding and a slow start.
std::unique_ptr<Node> MakeServerNode(std::unique_ptr<Node> program, bool waits = false, Crash start_crash = {});

}  // namespace gyre
