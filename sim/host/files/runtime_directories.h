// The directories in /run that daemons find when their service starts them, as their packages declare them:
// tmpfiles.d(5), and RuntimeDirectory in systemd.exec(5). Plain values, any thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

namespace gyre {

// A directory that a daemon finds, empty.
struct DaemonDirectory {
  std::string path;
  mode_t mode = 0755;
  uid_t user = 0;
  gid_t group = 0;
};

// Reads the files of both directories; sorted by path, with the directories above them.
std::vector<DaemonDirectory> ReadRuntimeDirectories(const std::string& tmpfiles, const std::string& services);
// Those of this machine, read once.
const std::vector<DaemonDirectory>& RuntimeDirectories();

// Facts about the machine's files are cached by this number, because the replay of a pack has another root directory.
uint64_t RootInode();

}  // namespace gyre
