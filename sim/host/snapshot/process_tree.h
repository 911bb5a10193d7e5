// ProcessTree: the ids, parents, sessions and process groups of a node's threads, including zombies. A restore creates
// all of them while they are still empty, because a fork is then cheap.
#pragma once

#include <sched.h>
#include <sys/types.h>

#include <map>
#include <optional>
#include <vector>

#include "sim/host/snapshot/attempt.h"
#include "sim/host/tracee/node_state.h"
#include "sim/host/tracee/renumbering.h"

namespace gyre::snapshot {

inline constexpr uint64_t kThreadFlags =
    CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM;

bool IsInNestedUserNamespace(const NodeState& node, pid_t pid);

class ProcessTree {
 public:
  void Save(const NodeState& node, Attempt& attempt);
  // `first` is the first process of a new sandbox. REQUIRES: its work area is mapped.
  void Restore(pid_t first, Renumbering* numbers, Attempt& attempt) const;

 private:
  // The ids are those that the node sees.
  struct Task {
    pid_t old_tid = 0;  // 0: a placeholder, which stands in for the dead leader of a session or group and then exits
    int id = 0;
    int parent = 0;  // a thread; for a further thread of a process, the leader
    int session = 0;
    int group = 0;
    bool is_thread = false;
    int creator = 0;  // the parent, or else a sibling in the same session
    uint64_t exit_signal = SIGCHLD;
    std::optional<int> exit_status = {};  // of a zombie
  };
  static std::vector<Task> List(const NodeState& node);
  void Plan(Task task, Attempt& attempt);

  std::vector<Task> tasks_;      // in the order of their creation
  std::map<int, int> sessions_;  // by id
};

}  // namespace gyre::snapshot
