// Reads the source lines that thread events name. Any thread.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/host/tracee/thread_event.h"
#include "tools/run/config.h"

namespace gyre {

// Sets the text of each event whose file can be read, and replaces the name of the file by its path. A relative name,
// such as Java's "com/example/Cache.java", is searched for below the directory of the run's command.
void AddSourceText(const RunConfig& config, std::vector<ThreadEvent>* events);

// A line for the user if a quoted source file is newer than each of the user's binaries that the run read. Its lines
// may have moved since the build. Otherwise empty. `manifest` is as in RunRecord.
std::string WarningOfNewerSource(const RunConfig& config, const std::vector<ThreadEvent>& events,
                                 const std::vector<std::pair<std::string, std::string>>& manifest);

}  // namespace gyre
