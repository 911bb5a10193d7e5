#include "sim/host/snapshot/saved_process.h"

#include <linux/kcmp.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/syscall.h>

#include <climits>

#include "sim/base/file.h"
#include "sim/host/calls/call_filter.h"
#include "sim/host/snapshot/proc_text.h"
#include "sim/host/snapshot/process_tree.h"

namespace gyre::snapshot {
namespace {

constexpr int kGetBarrierRegistrations = 1 << 9;  // MEMBARRIER_CMD_GET_REGISTRATIONS, Linux 6.3
// Above about 128 MiB, the stack limit at an exec moves all later mappings.
constexpr rlim_t kLargeStack = 100 << 20;

// prlimit on another user's process needs CAP_SYS_RESOURCE, which root lacks in many containers.
std::array<rlimit, RLIM_NLIMITS> ReadLimits(pid_t pid) {
  constexpr size_t kNameColumns = 26;
  const auto parse = [](const std::string& word) { return word == "unlimited" ? RLIM_INFINITY : ToNumber(word); };
  const std::vector<std::string> lines = SplitLines(ReadProc(pid, "limits"));
  std::array<rlimit, RLIM_NLIMITS> limits = {};
  for (size_t i = 0; i < limits.size() && i + 1 < lines.size(); ++i) {
    const std::vector<std::string> words = SplitWords(lines[i + 1].substr(kNameColumns));
    limits[i] = {parse(words.at(0)), parse(words.at(1))};
  }
  return limits;
}

int64_t OpenRemotely(RemoteThread& thread, const std::string& path) {
  int64_t file = -1;
  CallBatch batch;
  batch.AddWithResult(&file, SYS_openat, AT_FDCWD, batch.InText(path), O_RDONLY);
  thread.Run(batch);
  return file;
}

// The node's own /proc/sys is read-only, so gyre has lent its ns_last_pid. A write sets the writer's pid namespace.
void SetLastPid(const std::string& id, const RestoreContext& context, Attempt& attempt) {
  CallBatch batch;
  batch.Add(SYS_pwrite64, context.lent.last_pid, batch.InText(id), id.size(), 0);
  RemoteThread(context.first, 0, attempt).Run(batch);
}

}  // namespace

SavedProcess::SavedProcess(const NodeState& node, Process& process, OpenFiles& files, Attempt& attempt)
    : process_(&process), is_first_(&process == node.main) {
  const pid_t pid = process.pid;
  threads_.emplace_back(pid, attempt);
  for (const auto& thread : node.threads) {
    if (thread->process != &process || thread->state == ThreadState::kDead || thread->tid == pid) continue;
    threads_.emplace_back(thread->tid, attempt);
    for (const int table : {KCMP_FILES, KCMP_FS}) {
      if (syscall(SYS_kcmp, pid, thread->tid, table, 0, 0) != 0) attempt.Decline("a thread with its own files");
    }
  }
  for (const int table : {KCMP_VM, KCMP_FILES, KCMP_FS}) {
    if (process.parent == nullptr || !process.parent->alive) break;
    if (syscall(SYS_kcmp, pid, process.parent->pid, table, 0, 0) == 0) attempt.Decline("processes that share a table");
  }
  call_instruction_ = FindCallInstruction(pid, attempt);
  memory_.ReadLayout(pid, files, attempt);
  descriptors_ = files.AddDescriptors(process, attempt);
  directory_ = files.AddProcLink(pid, "cwd", attempt);
  if (process.changed_root) root_ = files.AddProcLink(pid, "root", attempt);
  if (process.changed_root && is_first_) attempt.Decline("a first process that has called chroot");
  pending_ = ReadPendingSignals(pid, SignalQueue::kProcess, attempt);
  limits_ = ReadLimits(pid);
  const rlim_t stack = limits_[RLIMIT_STACK].rlim_cur,
               first_stack = UlimitOf(node.spec->container, "stack", {}).rlim_cur;
  if (std::max(stack, kLargeStack) != std::max(first_stack, kLargeStack)) attempt.Decline("a very large stack limit");
  if (IsInNestedUserNamespace(node, pid)) ReadUserNamespace(node, attempt);
}

void SavedProcess::ReadUserNamespace(const NodeState& node, Attempt& attempt) {
  user_namespace_ = LinkTarget(ProcPath(process_->pid, "ns/user"));
  if (threads_.size() > 1 && is_first_) attempt.Decline("a first process with threads in a user namespace");
  const std::string outer = ReadProc(node.stub, "status");
  for (const char* ids : {"Uid", "Gid", "Groups"}) {
    if (Field(threads_[0].status(), ids) != Field(outer, ids)) attempt.Decline("another user's nested user namespace");
  }
  RunInside(node.stub, attempt, [&](const Inside&) {
    for (const char* file : {"setgroups", "uid_map", "gid_map"}) {
      id_map_files_.emplace_back(file, ReadProc(process_->ns_pid, file));
    }
  });
}

void SavedProcess::AskLeader(RemoteThread& leader, Attempt& attempt) {
  CallBatch batch;
  for (size_t signal = 1; signal < actions_.size(); ++signal) {
    batch.Add(SYS_rt_sigaction, signal, 0, batch.Out(&actions_[signal]), sizeof(uint64_t));
  }
  batch.AddWithResult(&dumpable_, SYS_prctl, PR_GET_DUMPABLE);
  batch.AddWithResult(&huge_pages_off_, SYS_prctl, PR_GET_THP_DISABLE);
  batch.AddWithResult(&barriers_, SYS_membarrier, kGetBarrierRegistrations);
  if (is_first_) {
    if (descriptors_.size() >= limits_[RLIMIT_NOFILE].rlim_cur) attempt.Decline("no free file descriptor");
    // This file shows the pid namespace of its reader.
    const int64_t file = OpenRemotely(leader, "/proc/sys/kernel/ns_last_pid");
    batch.Add(SYS_read, file, batch.Out(&last_pid_), last_pid_.size() - 1);
    batch.Add(SYS_close, file);
  }
  leader.Run(batch);
}

void SavedProcess::Ask(FileTree& tree, SharedSegments& segments, ByteStore& bytes, Attempt& attempt) {
  if (!attempt.ok()) return;
  RemoteThread leader(process_->pid, call_instruction_, attempt);
  if (leader.MapWorkArea()) {
    AskLeader(leader, attempt);
    threads_[0].Ask(leader);
    for (size_t i = 1; i < threads_.size(); ++i) {
      RemoteThread other(threads_[i].old_tid(), call_instruction_, attempt);
      threads_[i].Ask(other);
      other.Park(threads_[i].stop());
    }
    memory_.SavePages(process_->pid, leader, tree, segments, bytes, attempt);
    leader.UnmapWorkArea();
  }
  leader.Park(threads_[0].stop());
}

size_t SavedProcess::first_unused_descriptor() const {
  return descriptors_.empty() ? 0 : static_cast<size_t>(descriptors_.back().number) + 1;
}

void SavedProcess::RestoreAttributes(const LentFiles& lent, CallBatch* batch) const {
  for (const SavedDescriptor& each : descriptors_) {
    batch->Add(SYS_dup3, lent.Of(each.file), each.number, each.closes_on_exec ? O_CLOEXEC : 0);
  }
  if (root_.has_value()) {
    batch->Add(SYS_fchdir, lent.Of(*root_));
    batch->Add(SYS_chroot, batch->InText("."));
  }
  batch->Add(SYS_fchdir, lent.Of(directory_));
  batch->Add(SYS_close_range, lent.first, UINT_MAX);
  batch->Add(SYS_umask, ToNumber(Field(threads_[0].status(), "Umask"), 8));
  if (process_->reaps_orphans) batch->Add(SYS_prctl, PR_SET_CHILD_SUBREAPER, 1);
  if (huge_pages_off_ != 0) batch->Add(SYS_prctl, PR_SET_THP_DISABLE, 1);
  for (int command = 1; command < kGetBarrierRegistrations; command <<= 1) {
    if ((barriers_ & command) != 0) batch->Add(SYS_membarrier, command);
  }
  constexpr SignalAction kDefault = {};
  // The default action discards the SIGCHLD that recreating a zombie has sent.
  batch->Add(SYS_rt_sigaction, SIGCHLD, batch->In(kDefault), 0, sizeof(uint64_t));
  for (size_t signal = 1; signal < actions_.size(); ++signal) {
    if (actions_[signal] == kDefault) continue;
    batch->Add(SYS_rt_sigaction, signal, batch->In(actions_[signal]), 0, sizeof(uint64_t));
  }
  for (const siginfo_t& info : pending_)
    batch->Add(SYS_rt_sigqueueinfo, process_->ns_pid, info.si_signo, batch->In(info));
  if (process_->stopping_writes == 0) return;
  const std::vector<sock_filter> filter = MakeFilter({.watched_writes = process_->stopping_writes});
  const std::array<uint64_t, 2> program = {filter.size(), batch->In(filter.data(), filter.size() * sizeof filter[0])};
  static_assert(sizeof program == sizeof(sock_fprog));
  batch->Add(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, batch->In(program));
}

void SavedProcess::RestoreUserNamespace(RemoteThread& leader, RestoreContext& context, Attempt& attempt) const {
  const auto [member, is_new] = context.user_namespaces.try_emplace(user_namespace_, process_->ns_pid);
  CallBatch batch;
  if (is_new) {
    batch.Add(SYS_unshare, CLONE_NEWUSER);
  } else {
    const int64_t file = OpenRemotely(leader, ProcPath(member->second, "ns/user"));
    batch.Add(SYS_setns, file, CLONE_NEWUSER);
    batch.Add(SYS_close, file);
  }
  leader.Run(batch);
  // set_tid needs capabilities in the node's own user namespace.
  for (size_t i = 1; i < threads_.size(); ++i) {
    SetLastPid(Concat(InnerId(threads_[i].status(), "NSpid") - 1), context, attempt);
    CallBatch clone;
    clone.Add(SYS_clone, kThreadFlags);
    context.numbers.threads[threads_[i].old_tid()] = leader.Run(clone);
  }
  if (!is_new) return;
  RunInside(context.stub, attempt, [&](const Inside&) {
    for (const auto& [name, content] : id_map_files_) {
      const ScopedFd file(open(ProcPath(process_->ns_pid, name).c_str(), O_WRONLY | O_CLOEXEC));
      if (!content.empty()) attempt.Check(write(file.get(), content.data(), content.size()), name);
    }
  });
}

void SavedProcess::Restore(RestoreContext& context, Attempt& attempt) const {
  if (!attempt.ok()) return;
  const auto tid_of = [&](const SavedThread& thread) { return context.numbers.threads.at(thread.old_tid()); };
  const pid_t pid = tid_of(threads_[0]);
  if (is_first_) SetLastPid(last_pid_.data(), context, attempt);
  memory_.Restore(pid, context.lent, context.bytes, &context.numbers, attempt);
  RemoteThread leader(pid, call_instruction_, attempt);
  CallBatch attributes;
  for (const SavedDescriptor& each : descriptors_) {
    context.files.RestorePidfd(each.file, context.lent.Of(each.file), &attributes);
  }
  RestoreAttributes(context.lent, &attributes);
  leader.Run(attributes);
  if (!user_namespace_.empty()) RestoreUserNamespace(leader, context, attempt);
  for (size_t i = 0; i < limits_.size(); ++i) {
    attempt.Check(prlimit(pid, static_cast<__rlimit_resource>(i), &limits_[i], nullptr), "prlimit");
  }
  for (const SavedThread& thread : threads_) {
    thread.Restore(tid_of(thread), context.new_status, !user_namespace_.empty(), attempt);
  }
  // Closing any file descriptor of a file releases its POSIX locks, so this follows the closing of the lent files.
  CallBatch last;
  context.files.RestoreOwnedState(descriptors_, &last);
  last.Add(SYS_prctl, PR_SET_DUMPABLE, dumpable_ == 1);
  leader.Run(last);
  if (!attempt.ok()) return;
  leader.UnmapWorkArea();
  for (const SavedThread& thread : threads_)
    RemoteThread(tid_of(thread), call_instruction_, attempt).Park(thread.stop());
}

}  // namespace gyre::snapshot
