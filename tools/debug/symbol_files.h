// SymbolFiles: gives gdb a path on this machine for each binary of a node. A binary in an image, in a pack or in a
// node's private directory is copied. One thread.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "sim/host/debug/requests.h"

namespace gyre::debug {

class SymbolFiles {
 public:
  // The copies go below `directory`.
  explicit SymbolFiles(std::string directory) : directory_(std::move(directory)) {}

  // REQUIRES: the replay is still where `image` was read.
  const std::string& PathOf(const ProcessImage& image, const std::string& path);

 private:
  const std::string directory_;
  std::map<std::string, size_t> programs_;
  std::map<std::pair<std::string, std::string>, std::string> paths_;  // by program and path
};

}  // namespace gyre::debug
