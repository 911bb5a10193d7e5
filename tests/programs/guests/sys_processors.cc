// /sys/devices/system/cpu has the processors of the configuration, whatever the machine has, each with its topology.
#include <dirent.h>
#include <sys/stat.h>

#include <set>

#include "proc.h"

static std::string FileOf(const std::string& name) { return ReadAll(("/sys/devices/system/cpu/" + name).c_str()); }

int main() {
  if (Native()) {
    say("the machine decides");
    return 0;
  }
  std::set<std::string> seen;
  DIR* directory = opendir("/sys/devices/system/cpu");
  CHECK(directory != nullptr);
  while (const dirent* entry = readdir(directory)) {
    const std::string name = entry->d_name;
    if (name == "..") continue;
    if (name.rfind("cpu", 0) == 0) seen.insert(name);
    struct stat status;
    MUST(fstatat(dirfd(directory), entry->d_name, &status, 0));
    say("%s %lu %lu %lu %ld %ld", entry->d_name, entry->d_ino, status.st_ino, status.st_dev, status.st_mtim.tv_sec,
        status.st_ctim.tv_sec);
    const std::string path = std::string("/sys/devices/system/cpu/") + name;
    MUST(stat(path.c_str(), &status));
    say("%lu %lu %ld", status.st_ino, status.st_dev, status.st_ctim.tv_nsec);
  }
  closedir(directory);
  CHECK(seen == (std::set<std::string>{"cpu0", "cpu1"}));
  for (const char* name : {"online", "possible", "present", "cpu1/topology/core_siblings_list"})
    CHECK(FileOf(name) == "0-1\n");
  CHECK(FileOf("offline") == "\n");
  CHECK(FileOf("cpu1/topology/core_id") == "1\n");
  CHECK(FileOf("cpu1/topology/thread_siblings") == "2\n");
  CHECK_ERRNO(open("/sys/devices/system/cpu/cpu1/topology/core_id", O_WRONLY), EROFS);
  CHECK_ERRNO(access("/sys/devices/system/cpu/cpu2", F_OK), ENOENT);
}
