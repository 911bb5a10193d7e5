// A process can become another user in its own user namespace. Servers that refuse to run as root need this.
#include <fcntl.h>
#include <sched.h>
#include <sys/stat.h>

#include <string>

#include "guest.h"

namespace {

void Write(const char* path, const std::string& text) {
  const int file = MUST(open(path, O_WRONLY));
  CHECK_EQ(write(file, text.data(), text.size()), static_cast<ssize_t>(text.size()));
  close(file);
}

}  // namespace

int main() {
  const uid_t user = geteuid();
  const gid_t group = getegid();
  MUST(unshare(CLONE_NEWUSER));
  Write("/proc/self/setgroups", "deny");
  Write("/proc/self/uid_map", "105 " + std::to_string(user) + " 1");
  Write("/proc/self/gid_map", "110 " + std::to_string(group) + " 1");
  CHECK_EQ(geteuid(), 105u);
  CHECK_EQ(getegid(), 110u);

  char path[] = "owned-XXXXXX";
  const int file = MUST(mkstemp(path));
  struct stat status;
  CHECK_EQ(fstat(file, &status), 0);
  CHECK_EQ(status.st_uid, 105u);
  CHECK_EQ(status.st_gid, 110u);
  unlink(path);
  say("uid %u gid %u", geteuid(), getegid());
}
