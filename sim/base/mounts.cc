#include "sim/base/mounts.h"

#include <mntent.h>

#include <climits>
#include <memory>

namespace gyre {

bool HasMountBelow(const std::string& directory) {
  const std::unique_ptr<FILE, int (*)(FILE*)> mounts(setmntent("/proc/self/mounts", "r"), endmntent);
  mntent mount;
  char line[4 * PATH_MAX];
  while (mounts != nullptr && getmntent_r(mounts.get(), &mount, line, sizeof line) != nullptr) {
    if (std::string_view(mount.mnt_dir).starts_with(directory + "/")) return true;
  }
  return false;
}

}  // namespace gyre
