#include "tools/debug/symbol_files.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <filesystem>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/open_in_root.h"
#include "sim/base/scoped_fd.h"

namespace gyre::debug {

// gdb loads pretty-printers and separate debug files by a binary's path, so the original path is used if possible.
const std::string& SymbolFiles::PathOf(const ProcessImage& image, const std::string& path) {
  namespace fs = std::filesystem;
  const auto [known, is_new] = paths_.try_emplace({image.program, path}, path);
  if (!is_new) return known->second;
  const ScopedFd root(open(image.root.c_str(), O_PATH | O_CLOEXEC));
  const ScopedFd file(OpenInRoot(root.get(), path.c_str(), O_RDONLY | O_CLOEXEC, 0));
  struct stat seen = {};
  struct stat own = {};
  if (fstat(file.get(), &seen) != 0) return known->second;
  if (stat(path.c_str(), &own) == 0 && own.st_size == seen.st_size && own.st_mtim.tv_sec == seen.st_mtim.tv_sec &&
      own.st_mtim.tv_nsec == seen.st_mtim.tv_nsec) {
    return known->second;
  }
  const size_t number = programs_.try_emplace(image.program, programs_.size()).first->second;
  const fs::path copy = Concat(directory_, "/", number, fs::path(path).lexically_normal().native());
  std::error_code error;
  fs::create_directories(copy.parent_path(), error);
  if (fs::copy_file(Concat("/proc/self/fd/", file.get()), copy, error) || Exists(copy)) known->second = copy;
  return known->second;
}

}  // namespace gyre::debug
