#include "sim/host/snapshot/inside.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <csignal>
#include <memory>
#include <vector>

#include "sim/base/file.h"
#include "sim/host/snapshot/proc_text.h"

namespace gyre::snapshot {
namespace {

struct Visit {
  Inside inside;
  absl::FunctionRef<void(const Inside&)> work;
  std::vector<ScopedFd> namespaces = {};
};

int EnterAndWork(void* argument) {
  const Visit& visit = *static_cast<Visit*>(argument);
  for (const ScopedFd& each : visit.namespaces) {
    if (!visit.inside.attempt.Check(setns(each.get(), 0), "setns")) return 0;
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  umask(0);
  visit.work(visit.inside);
  return 0;
}

}  // namespace

ScopedFd Inside::Reopen(int file, int flags) const {
  return attempt.Own(openat(machine_root, Concat("proc/self/fd/", file).c_str(), flags | O_CLOEXEC), "reopen a file");
}

void RunInside(pid_t stub, Attempt& attempt, absl::FunctionRef<void(const Inside&)> work) {
  const ScopedFd root = attempt.Own(open("/", O_PATH | O_CLOEXEC), "/");
  Visit visit{{attempt, root.get()}, work};
  for (const std::string_view name : {"ns/user", "ns/mnt", "ns/net", "ns/ipc"}) {
    const std::string path = ProcPath(stub, name);
    if (LinkTarget(path) != LinkTarget(Concat("/proc/self/", name))) {
      visit.namespaces.push_back(attempt.Own(open(path.c_str(), O_RDONLY | O_CLOEXEC), path));
    } else if (name != "ns/user") {
      attempt.Fail("the node shares a namespace with this machine");
    }
  }
  if (!attempt.ok()) return;
  // Enough for the recursion through the deepest directories that a path can name.
  constexpr size_t kStackBytes = 8 << 20;
  const std::unique_ptr<char[]> stack(new char[kStackBytes]);
  const pid_t child = clone(EnterAndWork, &stack[kStackBytes], CLONE_VM | CLONE_VFORK | CLONE_FILES | SIGCHLD, &visit);
  if (!attempt.Check(child, "clone")) return;
  int status = 0;
  while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  if (status != 0) attempt.Fail("the process that entered the node's namespaces was killed");
}

}  // namespace gyre::snapshot
