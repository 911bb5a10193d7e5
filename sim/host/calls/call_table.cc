// The table of system calls. Families of calls have their rows beside their handlers; the rest are here, with reasons.
//
// A call without a row fails with ENOSYS, as on a kernel that lacks it: nothing is silently trusted, and a program that
// asks whether there is such a call gets the same answer from each kernel.
#include "sim/host/calls/call_table.h"

#include <linux/close_range.h>
#include <linux/futex.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <fcntl.h>

#include "sim/base/check.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/leak_checker.h"

namespace gyre {
namespace {

Outcome OnRefuse(Call& call) {
  call.node.unsupported.insert("mknod of a device");
  return Return(-EPERM);
}

Outcome OnForbidden(Call& call) {
  call.node.unsupported.insert(FindCall(call.nr)->name);
  call.node.Find("refused-call", "refused-call", {{"call", FindCall(call.nr)->name}});
  return Return(-EPERM);
}

Outcome OnPtrace(Call& call) {
  const std::optional<Outcome> outcome = EmulatePtrace(call);
  return outcome.has_value() ? *outcome : OnForbidden(call);
}

Outcome OnOldGetdents(Call& call) {
  const std::optional<Outcome> outcome = EmulateThreadListing(call);
  if (!outcome.has_value()) call.node.unsupported.insert("getdents");
  return outcome.value_or(Return(-ENOSYS));
}

// The question is harmless, and sanitizers ask it.
Outcome OnPersonality(Call& call) {
  return static_cast<uint32_t>(call.args[0]) == UINT32_MAX ? Pass() : OnForbidden(call);
}

// A user namespace alone changes only who a process is, and gives it no way out. Servers that refuse to be root need it
// where the node's own namespace has no other user: who runs gyre without root can map only one.
Outcome OnUnshare(Call& call) {
  if (call.args[0] != CLONE_NEWUSER) return OnForbidden(call);
  call.node.nests_users = true;
  return Pass();
}

#define ALLOW(name, reason) Allow(SYS_##name, #name, reason)
#define FORBID(name) Trap(SYS_##name, #name, OnForbidden, kPrivilege)
#define REFUSE(name, error, reason) Refuse(SYS_##name, #name, error, reason)

constexpr char kPrivilege[] = "would escape the node's sandbox: denied and reported";
constexpr char kFiles[] = "does not block; sees only private or read-only files";
constexpr char kOwn[] = "concerns only the node itself";
constexpr char kNoSuch[] = "as a kernel without it: programs fall back";

// Calls that no family handles, sorted by name.
constexpr CallRow kOthers[] = {
    REFUSE(_sysctl, ENOSYS, kNoSuch),
    FORBID(acct),
    FORBID(add_key),
    FORBID(adjtimex),
    REFUSE(afs_syscall, ENOSYS, kNoSuch),
    ALLOW(arch_prctl, kOwn),
    FORBID(bpf),
    ALLOW(brk, kOwn),
    ALLOW(capget, kOwn),
    ALLOW(capset, kOwn),
    FORBID(clock_adjtime),
    FORBID(clock_settime),
    REFUSE(create_module, ENOSYS, kNoSuch),
    FORBID(delete_module),
    ALLOW(dup, kOwn),
    ALLOW(epoll_create, kOwn),
    ALLOW(epoll_create1, kOwn),
    REFUSE(epoll_ctl_old, ENOSYS, kNoSuch),
    REFUSE(epoll_wait_old, ENOSYS, kNoSuch),
    ALLOW(eventfd, kOwn),
    ALLOW(eventfd2, kOwn),
    ALLOW(fadvise64, kFiles),
    FORBID(fanotify_init),
    FORBID(fanotify_mark),
    ALLOW(fchdir, kFiles),
    ALLOW(fgetxattr, kFiles),
    FORBID(finit_module),
    ALLOW(flistxattr, kFiles),
    FORBID(fsconfig),
    FORBID(fsmount),
    FORBID(fsopen),
    FORBID(fspick),
    REFUSE(get_kernel_syms, ENOSYS, kNoSuch),
    ALLOW(get_mempolicy, kOwn),
    ALLOW(get_thread_area, kOwn),
    ALLOW(getcwd, kFiles),
    TRAP(getdents, OnOldGetdents, "only LeakSanitizer's use of it"),
    ALLOW(getegid, kOwn),
    ALLOW(geteuid, kOwn),
    ALLOW(getgid, kOwn),
    ALLOW(getgroups, kOwn),
    REFUSE(getpmsg, ENOSYS, kNoSuch),
    ALLOW(getresgid, kOwn),
    ALLOW(getresuid, kOwn),
    ALLOW(getuid, kOwn),
    ALLOW(getxattr, kFiles),
    FORBID(init_module),
    ALLOW(inotify_rm_watch, kOwn),
    REFUSE(io_pgetevents, ENOSYS, kNoSuch),
    REFUSE(io_uring_enter, ENOSYS, kNoSuch),
    REFUSE(io_uring_register, ENOSYS, kNoSuch),
    REFUSE(io_uring_setup, ENOSYS, kNoSuch),
    FORBID(ioperm),
    FORBID(iopl),
    FORBID(kcmp),
    FORBID(kexec_file_load),
    FORBID(kexec_load),
    FORBID(keyctl),
    ALLOW(landlock_add_rule, kOwn),
    ALLOW(landlock_create_ruleset, kOwn),
    ALLOW(lgetxattr, kFiles),
    ALLOW(listxattr, kFiles),
    ALLOW(llistxattr, kFiles),
    FORBID(lookup_dcookie),
    ALLOW(lseek, kFiles),
    ALLOW(madvise, kOwn),
    ALLOW(mbind, kOwn),
    ALLOW(membarrier, kOwn),
    ALLOW(memfd_create, kOwn),
    REFUSE(memfd_secret, ENOSYS, kNoSuch),
    FORBID(migrate_pages),
    TrapIf(SYS_mknod, "mknod", 1, ArgTest::kHasBits, 0x2000, OnRefuse, "pipes and files, but no devices"),
    TrapIf(SYS_mknodat, "mknodat", 2, ArgTest::kHasBits, 0x2000, OnRefuse, "pipes and files, but no devices"),
    ALLOW(mlock, kOwn),
    ALLOW(mlock2, kOwn),
    ALLOW(mlockall, kOwn),
    REFUSE(modify_ldt, ENOSYS, kNoSuch),
    FORBID(mount),
    FORBID(mount_setattr),
    FORBID(move_mount),
    FORBID(move_pages),
    REFUSE(mq_getsetattr, ENOSYS, kNoSuch),
    REFUSE(mq_notify, ENOSYS, kNoSuch),
    REFUSE(mq_open, ENOSYS, kNoSuch),
    REFUSE(mq_timedreceive, ENOSYS, kNoSuch),
    REFUSE(mq_timedsend, ENOSYS, kNoSuch),
    REFUSE(mq_unlink, ENOSYS, kNoSuch),
    ALLOW(mremap, kOwn),
    REFUSE(msgctl, ENOSYS, kNoSuch),
    REFUSE(msgget, ENOSYS, kNoSuch),
    REFUSE(msgrcv, ENOSYS, kNoSuch),
    REFUSE(msgsnd, ENOSYS, kNoSuch),
    ALLOW(munlock, kOwn),
    ALLOW(munlockall, kOwn),
    ALLOW(munmap, kOwn),
    FORBID(name_to_handle_at),
    FORBID(nfsservctl),
    FORBID(open_by_handle_at),
    FORBID(open_tree),
    REFUSE(perf_event_open, ENOSYS, kNoSuch),
    TRAP(personality, OnPersonality, "can be read, but not changed"),
    FORBID(pidfd_getfd),
    ALLOW(pipe, kOwn),
    ALLOW(pipe2, kOwn),
    FORBID(pivot_root),
    ALLOW(pkey_alloc, kOwn),
    ALLOW(pkey_free, kOwn),
    ALLOW(process_madvise, kOwn),
    FORBID(process_mrelease),
    FORBID(process_vm_readv),
    FORBID(process_vm_writev),
    TRAP(ptrace, OnPtrace, "only LeakSanitizer's use of it"),
    REFUSE(putpmsg, ENOSYS, kNoSuch),
    REFUSE(query_module, ENOSYS, kNoSuch),
    FORBID(quotactl),
    FORBID(quotactl_fd),
    ALLOW(readahead, kFiles),
    FORBID(reboot),
    ALLOW(remap_file_pages, kOwn),
    FORBID(request_key),
    REFUSE(restart_syscall, ENOSYS, kNoSuch),
    REFUSE(rseq, ENOSYS, kNoSuch),
    ALLOW(rt_sigpending, kOwn),
    ALLOW(rt_sigprocmask, kOwn),
    ALLOW(rt_sigreturn, kOwn),
    ALLOW(sched_get_priority_max, kOwn),
    ALLOW(sched_get_priority_min, kOwn),
    REFUSE(security, ENOSYS, kNoSuch),
    REFUSE(semctl, ENOSYS, kNoSuch),
    REFUSE(semget, ENOSYS, kNoSuch),
    REFUSE(semop, ENOSYS, kNoSuch),
    REFUSE(semtimedop, ENOSYS, kNoSuch),
    ALLOW(set_mempolicy, kOwn),
    ALLOW(set_thread_area, kOwn),
    FORBID(setdomainname),
    ALLOW(setfsgid, kOwn),
    ALLOW(setfsuid, kOwn),
    ALLOW(setgroups, kOwn),
    FORBID(sethostname),
    FORBID(setns),
    FORBID(settimeofday),
    ALLOW(shmdt, kOwn),
    ALLOW(shmget, kOwn),
    ALLOW(sigaltstack, kOwn),
    FORBID(swapoff),
    FORBID(swapon),
    ALLOW(sync_file_range, kFiles),
    REFUSE(sysfs, ENOSYS, kNoSuch),
    FORBID(syslog),
    REFUSE(tuxcall, ENOSYS, kNoSuch),
    ALLOW(umask, kFiles),
    FORBID(umount2),
    Trap(SYS_unshare, "unshare", OnUnshare, "a user namespace is allowed; all else is refused, and reported"),
    REFUSE(uselib, ENOSYS, kNoSuch),
    FORBID(userfaultfd),
    REFUSE(ustat, ENOSYS, kNoSuch),
    FORBID(vhangup),
    REFUSE(vserver, ENOSYS, kNoSuch),
};

absl::Span<const CallRow> Others() { return kOthers; }

constexpr absl::Span<const CallRow> (*kFamilies[])() = {
    AioCalls, FilesCalls, FutexCalls, InodeChangeCalls, InotifyCalls, IoCalls, ListingCalls, LockCalls, MemoryCalls,
    OwnersCalls, PidTranslationCalls, PollCalls, ResourceLimitCalls, ProcessCalls, ProcessorCalls, SignalCalls,
    SocketCalls, SockoptCalls, StatCalls, StreamsCalls, TimeCalls, TimerCalls, TransferCalls, Others,
    ClosingCalls, DiskCalls,  // the last: rules of the same calls that always hold go first
};

// Sorted by number, without the calls that this architecture does not have. Rows of one call stay in their order.
std::vector<CallRow> Collect() {
  std::vector<CallRow> rows;
  for (const auto family : kFamilies) {
    const absl::Span<const CallRow> more = family();
    rows.insert(rows.end(), more.begin(), more.end());
  }
  std::erase_if(rows, [](const CallRow& row) { return row.nr >= kCallLimit; });
  std::stable_sort(rows.begin(), rows.end(), [](const CallRow& a, const CallRow& b) { return a.nr < b.nr; });
  return rows;
}

}  // namespace

absl::Span<const CallRow> CallRows() {
  static const std::vector<CallRow> rows = Collect();
  return rows;
}

bool Passes(const CallRow& row, const uint64_t* args) {
  const uint32_t value = static_cast<uint32_t>(args[row.arg]);
  switch (row.test) {
    case ArgTest::kEqual:
      return value == row.operand;
    case ArgTest::kAtMost:
      return value <= row.operand;
    case ArgTest::kAbove:
      return value > row.operand;
    case ArgTest::kHasBits:
      return (value & row.operand) != 0;
    case ArgTest::kNone:
      return true;
  }
  CHECK(false);
}

const CallRow* FindCall(uint64_t nr) {
  // The first row of each number; several rows of one call share a handler.
  static const std::vector<const CallRow*> by_number = [] {
    std::vector<const CallRow*> rows(kCallLimit, nullptr);
    for (const CallRow& row : CallRows()) {
      CHECK(row.nr >= 0 && row.nr < kCallLimit);
      if (rows[row.nr] == nullptr) rows[row.nr] = &row;
    }
    return rows;
  }();
  return nr < by_number.size() ? by_number[nr] : nullptr;
}

const CallRow* FindCall(uint64_t nr, const uint64_t* args) {
  const CallRow* first = FindCall(nr);
  for (const CallRow* row = first; row != nullptr && row != CallRows().end() && row->nr == first->nr; ++row) {
    if (Passes(*row, args)) return row;
  }
  return first;
}

}  // namespace gyre
