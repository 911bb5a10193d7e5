// Reads the source lines that thread events name. Any thread.
#pragma once

#include <string>
#include <vector>

#include "sim/host/host.h"

namespace gyre {

// Sets the text of each event whose file can be read. A relative name, such as Java's "com/example/Cache.java", is
// searched for below `directory`, and replaced by the path that is found.
void AddSourceText(const std::string& directory, std::vector<ThreadEvent>* events);

}  // namespace gyre
