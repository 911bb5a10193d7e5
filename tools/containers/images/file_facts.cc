#include "tools/containers/images/file_facts.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/open_in_root.h"

namespace gyre {

absl::StatusOr<bool> ApplyFacts(const FileFacts& facts, int parent, const std::string& name, bool is_link) {
  const char* const path = name.c_str();
  const int flags = name.empty() ? AT_EMPTY_PATH : AT_SYMLINK_NOFOLLOW;
  const bool foreign = facts.user != 0 || facts.group != 0;
  const bool owned = !foreign || (geteuid() == 0 && fchownat(parent, path, facts.user, facts.group, flags) == 0);
  // Set the mode after the owner, because chown clears the setuid bits.
  if (!is_link && (name.empty() ? fchmod(parent, facts.mode) : fchmodat(parent, path, facts.mode, 0)) != 0) {
    return FileError("set the mode of", name, errno);
  }
  const timespec time = {facts.seconds, static_cast<long>(facts.nanoseconds)};
  const timespec times[] = {time, time};
  if ((name.empty() ? futimens(parent, times) : utimensat(parent, path, times, AT_SYMLINK_NOFOLLOW)) != 0) {
    return FileError("set the time of", name, errno);
  }
  return owned;
}

std::string Place::path() const { return directory.empty() ? name : Concat(directory, "/", name); }

Place PlaceOf(const std::string& path) {
  const size_t slash = path.rfind('/');
  if (slash == std::string::npos) return {"", path};
  return {path.substr(0, slash), path.substr(slash + 1)};
}

std::string PathBelow(int directory, const std::string& name) { return Concat("/proc/self/fd/", directory, "/", name); }

int OpenBelow(int root, const std::string& directory, Links links) {
  return OpenInRoot(root, directory.empty() ? "." : directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC,
                    RESOLVE_NO_MAGICLINKS | (links == Links::kRefused ? RESOLVE_NO_SYMLINKS : 0));
}

}  // namespace gyre
