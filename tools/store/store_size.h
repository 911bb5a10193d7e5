// Tells the user when a store has become large. gyre never deletes a stored run.
#pragma once

#include <string>

namespace gyre {

// Call this after storing the run at `path`. Returns a sentence when the store passes 2 GiB, and again each time it has
// doubled. Otherwise returns an empty string, and usually reads only the new run.
std::string NoteOfStoreSize(const std::string& store, const std::string& path);

}  // namespace gyre
