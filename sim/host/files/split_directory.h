// An overlay would hide the mounts below its lower directory, and a user namespace may not create such an overlay. So
// gyre copies the directories that lead to a mount, and gives their large subdirectories separate overlays.
#pragma once

#include <string>
#include <vector>

#include "sim/host/files/foreign_files.h"

namespace gyre {

struct SplitDirectory {
  std::vector<ForeignFile> copied;          // with a mount point for each of the other directories
  std::vector<std::string> overlaid;        // directories without a mount below them; absolute
  std::vector<std::string> read_only = {};  // large files; absolute
};

SplitDirectory SplitAtMounts(const std::string& directory);

}  // namespace gyre
