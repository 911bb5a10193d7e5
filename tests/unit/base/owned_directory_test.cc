#include "sim/base/owned_directory.h"

#include <doctest/doctest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "sim/base/file.h"

namespace gyre::owned_directory_test {
namespace {

// Makes a tree that its owner may not write to, removes it, and returns whether nothing is left.
bool RemovesReadOnlyTree() {
  char name[] = "/tmp/gyre-tree-XXXXXX";
  if (mkdtemp(name) == nullptr) return false;
  const std::filesystem::path root(name);
  std::filesystem::create_directories(root / "a" / "b");
  std::ofstream(root / "a" / "b" / "file") << "text";
  std::filesystem::create_directory_symlink("/", root / "a" / "link");
  for (const auto& directory : {root / "a" / "b", root / "a", root}) {
    std::filesystem::permissions(directory, std::filesystem::perms(0500));
  }
  RemoveTree(name);
  return !Exists(name);
}

TEST_CASE("directories that their owner may not write to are removed, too") {
  const pid_t child = fork();
  // Root may write everywhere.
  if (child == 0) _exit((getuid() != 0 || setuid(65534) == 0) && RemovesReadOnlyTree() ? 0 : 1);
  int status = -1;
  REQUIRE(waitpid(child, &status, 0) == child);
  CHECK(status == 0);
}

}  // namespace
}  // namespace gyre::owned_directory_test
