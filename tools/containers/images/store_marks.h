// Marks: short texts that a store remembers under a key, each in a file of the directory marks/. A lost mark does no
// harm to an image, so errors are ignored. Any thread.
#pragma once

#include <string>

namespace gyre {

// Empty if there is no such mark.
std::string ReadMark(const std::string& store, const std::string& key);
// An empty text removes the mark.
void WriteMark(const std::string& store, const std::string& key, const std::string& text);

// The key for the registry digest that the image with the configuration `digest` was last used for.
inline std::string PinMark(const std::string& digest) { return "pin " + digest; }
// The key for the engine's image that `gyre images add` has overridden for a name.
inline std::string OverrideMark(const std::string& whole_name) { return "override " + whole_name; }

}  // namespace gyre
