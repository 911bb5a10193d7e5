#include "sim/host/snapshot/process_tree.h"

#include <linux/sched.h>
#include <sched.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>

#include "sim/base/file.h"
#include "sim/host/snapshot/proc_text.h"
#include "sim/host/snapshot/remote_calls.h"

namespace gyre::snapshot {
namespace {

constexpr int kStubId = 1;

template <typename... Arguments>
void CallIn(pid_t tid, Attempt& attempt, Arguments... call) {
  CallBatch batch;
  batch.Add(call...);
  RemoteThread(tid, 0, attempt).Run(batch);
}

}  // namespace

bool IsInNestedUserNamespace(const NodeState& node, pid_t pid) {
  return node.nests_users && LinkTarget(ProcPath(pid, "ns/user")) != LinkTarget(ProcPath(node.stub, "ns/user"));
}

// Each thread has its own list of children, and wait(2) searches the lists in order.
std::vector<ProcessTree::Task> ProcessTree::List(const NodeState& node) {
  std::vector<Task> tasks = {{node.stub, kStubId}};
  for (size_t next = 0; next < tasks.size(); ++next) {
    const Task parent = tasks[next];
    for (const std::string& word : SplitWords(ReadProc(parent.old_tid, Concat("task/", parent.old_tid, "/children")))) {
      const auto pid = static_cast<pid_t>(ToNumber(word));
      const bool is_alive = node.by_tid.contains(pid);
      if (!is_alive && parent.id == kStubId) continue;  // the stub is about to reap it
      const std::string status = ReadProc(pid, "status");
      const std::vector<uint64_t> stat = StatNumbers(pid);
      Task child = {pid, InnerId(status, "NSpid"), parent.id, InnerId(status, "NSsid"), InnerId(status, "NSpgid")};
      child.exit_signal = stat[38];
      if (!is_alive) child.exit_status = static_cast<int>(stat[52]);
      tasks.push_back(child);
      for (const auto& thread : node.threads) {
        if (thread->state == ThreadState::kDead || thread->process->pid != pid || thread->tid == pid) continue;
        tasks.push_back({thread->tid, thread->ns_tid, child.id, child.session, child.group, true});
      }
    }
  }
  tasks.erase(tasks.begin());
  return tasks;
}

// A process can only inherit its session. gyre does not control the stub, so an orphan comes from a sibling too.
void ProcessTree::Plan(Task task, Attempt& attempt) {
  const auto can_create = [&](int id) {
    return id != kStubId && (task.session == task.id || sessions_[id] == task.session);
  };
  if (can_create(task.parent)) task.creator = task.parent;
  for (auto other = tasks_.begin(); other != tasks_.end() && task.creator == 0; ++other) {
    if (!other->is_thread && other->parent == task.parent && can_create(other->id)) task.creator = other->id;
  }
  if (task.creator == 0 && !tasks_.empty()) attempt.Decline("a process in the session of a distant relative");
  if (task.exit_status.has_value() && task.exit_signal != SIGCHLD) attempt.Decline("a zombie with another exit signal");
  sessions_[task.id] = task.session;
  tasks_.push_back(task);
}

void ProcessTree::Save(const NodeState& node, Attempt& attempt) {
  const std::vector<Task> listed = List(node);
  const auto alive = std::count_if(listed.begin(), listed.end(), [](const Task& task) { return !task.exit_status; });
  if (alive != node.live_threads || listed.at(0).old_tid != node.main->pid) {
    return attempt.Decline("a process that is exiting");
  }
  std::map<int, int> groups;
  for (const Task& task : listed) groups[task.id] = task.group;
  for (const Task& task : listed) {
    // Only a single-threaded process can enter a user namespace, so SavedProcess creates these threads later.
    if (task.is_thread && IsInNestedUserNamespace(node, task.old_tid)) continue;
    if (task.parent != kStubId && !sessions_.contains(task.parent))
      attempt.Decline("a thread's child in a user namespace");
    for (const int leader : {task.session, task.group}) {
      if (groups.emplace(leader, leader).second) Plan({0, leader, task.parent, task.session, leader}, attempt);
    }
    if (groups[task.group] != task.group) attempt.Decline("a process group that its leader has left");
    Plan(task, attempt);
  }
}

void ProcessTree::Restore(pid_t first, Renumbering* numbers, Attempt& attempt) const {
  std::map<int, pid_t> tids = {{tasks_[0].id, first}};
  for (const Task& task : tasks_) {
    if (task.creator == 0) continue;
    CallBatch batch;
    clone_args arguments = {};
    arguments.flags = task.is_thread ? kThreadFlags : task.creator == task.parent ? 0 : CLONE_PARENT;
    arguments.exit_signal = arguments.flags == 0 ? task.exit_signal : 0;
    arguments.set_tid = batch.In(task.id);
    arguments.set_tid_size = 1;
    batch.Add(SYS_clone3, batch.In(arguments), sizeof arguments);
    tids[task.id] = RemoteThread(tids[task.creator], 0, attempt).Run(batch);
    if (task.group == task.id) CallIn(tids[task.id], attempt, task.session == task.id ? SYS_setsid : SYS_setpgid);
  }
  for (const Task& task : tasks_) {
    if (!task.is_thread && task.group != task.id) CallIn(tids[task.id], attempt, SYS_setpgid, 0, task.group);
  }
  for (const Task& task : tasks_) {
    const pid_t tid = tids[task.id];
    if (task.old_tid == 0 || task.exit_status.has_value())
      RemoteThread(tid, 0, attempt).Exit(task.exit_status.value_or(0));
    if (task.old_tid != 0) {
      numbers->threads[task.old_tid] = tid;
    } else if (task.parent != kStubId) {
      CallIn(tids[task.parent], attempt, SYS_wait4, task.id, 0, __WALL);
    } else {
      while (attempt.ok() && kill(tid, 0) == 0) sched_yield();  // until the stub has reaped it
    }
  }
}

}  // namespace gyre::snapshot
