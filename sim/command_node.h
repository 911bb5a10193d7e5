// The node of `gyre run`: it speaks the protocol of the workload `commands` for a program that knows nothing of it.
#pragma once

#include <memory>
#include <string>

#include "sim/node.h"

namespace gyre {

// `program` is started by the request `run`, and its end is the answer: its exit status and the end of its log. If
// the host ends it, the answer is an error, and a finding says why.
// `directory` is the command's working directory.
std::unique_ptr<Node> MakeCommandNode(std::unique_ptr<Node> program, std::string directory);

}  // namespace gyre
