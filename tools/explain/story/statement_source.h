// Finds SQL statements in the JavaScript of a project. A driver for Node.js sends a statement from a callback, while
// the application's function is suspended and on no stack. Reads files; any thread.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/host/tracee/code_event.h"
#include "tools/trace/service_call.h"

namespace gyre {

// "server.js:42" for each statement of `calls` that occurs exactly once below `directory`, outside installed packages.
// Empty unless a stack of `code` has JavaScript.
std::map<std::string, std::string> FindStatementsInScripts(const std::string& directory,
                                                           const std::vector<ServiceCall>& calls,
                                                           const std::vector<CodeEvent>& code);

}  // namespace gyre
