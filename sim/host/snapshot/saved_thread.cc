#include "sim/host/snapshot/saved_thread.h"

#include <linux/capability.h>
#include <linux/securebits.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>

#include "sim/host/arch/batch_code.h"
#include "sim/host/snapshot/proc_text.h"

namespace gyre::snapshot {
namespace {

void SetCapabilities(uint64_t effective, uint64_t permitted, uint64_t inheritable, CallBatch* batch) {
  const auto half = [&](int shift) {
    return __user_cap_data_struct{static_cast<uint32_t>(effective >> shift), static_cast<uint32_t>(permitted >> shift),
                                  static_cast<uint32_t>(inheritable >> shift)};
  };
  const uint64_t header = batch->In(__user_cap_header_struct{_LINUX_CAPABILITY_VERSION_3, 0});
  batch->Add(SYS_capset, header, batch->In(std::array{half(0), half(32)}));
}

}  // namespace

std::vector<siginfo_t> ReadPendingSignals(pid_t tid, SignalQueue queue, Attempt& attempt) {
  std::vector<siginfo_t> pending;
  const uint32_t flags = queue == SignalQueue::kProcess ? uint32_t{PTRACE_PEEKSIGINFO_SHARED} : 0;
  for (siginfo_t info = {};; pending.push_back(info)) {
    const __ptrace_peeksiginfo_args next = {pending.size(), flags, 1};
    const long count = ptrace(PTRACE_PEEKSIGINFO, tid, &next, &info);
    if (!attempt.Check(count, "PTRACE_PEEKSIGINFO") || count == 0) return pending;
  }
}

SavedThread::SavedThread(pid_t tid, Attempt& attempt)
    : old_tid_(tid),
      status_(ReadProc(tid, "status")),
      stop_(ReadStop(tid, attempt)),
      pending_(ReadPendingSignals(tid, SignalQueue::kThread, attempt)),
      niceness_(getpriority(PRIO_PROCESS, static_cast<id_t>(tid))),
      policy_(sched_getscheduler(tid)),
      other_groups_(SplitWords(Field(status_, "Groups")).size()) {
  char registers[1 << 15];
  iovec room = {registers, sizeof registers};
  if (attempt.Check(ptrace(PTRACE_GETREGSET, tid, ExtendedRegisterSet(), &room), "PTRACE_GETREGSET")) {
    extended_registers_.assign(registers, room.iov_len);
  }
  for (const char* name : {"Uid", "Gid"}) {
    const std::vector<std::string> ids = SplitWords(Field(status_, name));
    if (ids.size() != 4 || ids[1] != ids[3]) attempt.Decline("a thread that has called setfsuid or setfsgid");
  }
}

void SavedThread::Ask(RemoteThread& thread) {
  CallBatch batch;
  batch.Add(SYS_prctl, PR_GET_NAME, batch.Out(&name_));
  batch.Add(SYS_prctl, PR_GET_TID_ADDRESS, batch.Out(&clear_tid_));
  batch.Add(SYS_prctl, PR_GET_TSC, batch.Out(&counter_mode_));
  batch.Add(SYS_prctl, PR_GET_PDEATHSIG, batch.Out(&death_signal_));
  batch.AddWithResult(&timer_slack_, SYS_prctl, PR_GET_TIMERSLACK);
  batch.AddWithResult(&secure_bits_, SYS_prctl, PR_GET_SECUREBITS);
  batch.Add(SYS_get_robust_list, 0, batch.Out(&robust_list_), batch.Out(&robust_list_size_));
  batch.Add(SYS_sigaltstack, 0, batch.Out(&signal_stack_));
  batch.Add(SYS_getresuid, batch.Out(&users_[0]), batch.Out(&users_[1]), batch.Out(&users_[2]));
  batch.Add(SYS_getresgid, batch.Out(&groups_[0]), batch.Out(&groups_[1]), batch.Out(&groups_[2]));
  batch.Add(SYS_getgroups, other_groups_.size(), batch.Out(other_groups_.data(), other_groups_.size() * sizeof(gid_t)));
  thread.Run(batch);
}

// Each step needs a capability that a later step may drop: capabilities(7).
void SavedThread::RestoreCredentials(const std::string& new_status, bool is_nested, CallBatch* batch) const {
  const auto differs = [&](const char* name) { return Field(status_, name) != Field(new_status, name); };
  const auto fields = {"Uid", "Gid", "Groups", "CapInh", "CapPrm", "CapEff", "CapBnd", "CapAmb"};
  if (!is_nested && secure_bits_ == 0 && std::none_of(fields.begin(), fields.end(), differs)) return;
  batch->Add(SYS_prctl, PR_SET_SECUREBITS, SECBIT_NO_SETUID_FIXUP);
  if (differs("Groups")) {
    batch->Add(SYS_setgroups, other_groups_.size(),
               batch->In(other_groups_.data(), other_groups_.size() * sizeof(gid_t)));
  }
  if (differs("Gid")) batch->Add(SYS_setresgid, groups_[0], groups_[1], groups_[2]);
  if (differs("Uid")) batch->Add(SYS_setresuid, users_[0], users_[1], users_[2]);
  const auto set = [&](const char* name) { return ToNumber(Field(status_, name), 16); };
  constexpr uint64_t kChangesSets = uint64_t{1} << CAP_SETPCAP;
  SetCapabilities(kChangesSets, set("CapPrm") | kChangesSets, set("CapInh"), batch);
  batch->Add(SYS_prctl, PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL);
  const uint64_t ambient = set("CapAmb"), bounding = set("CapBnd");
  for (int bit = 0; bit <= CAP_LAST_CAP; ++bit) {
    if ((ambient >> bit & 1) != 0) batch->Add(SYS_prctl, PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, bit);
    if ((bounding >> bit & 1) == 0) batch->Add(SYS_prctl, PR_CAPBSET_DROP, bit);
  }
  batch->Add(SYS_prctl, PR_SET_SECUREBITS, secure_bits_);
  SetCapabilities(set("CapEff"), set("CapPrm"), set("CapInh"), batch);
}

void SavedThread::Restore(pid_t tid, const std::string& new_status, bool is_nested, Attempt& attempt) const {
  CallBatch batch;
  batch.Add(SYS_prctl, PR_SET_NAME, batch.In(name_));
  batch.Add(SYS_set_tid_address, clear_tid_);
  batch.Add(SYS_set_robust_list, robust_list_, robust_list_size_);
  if ((signal_stack_.ss_flags & SS_DISABLE) == 0) batch.Add(SYS_sigaltstack, batch.In(signal_stack_));
  batch.Add(SYS_prctl, PR_SET_TSC, counter_mode_);
  batch.Add(SYS_prctl, PR_SET_TIMERSLACK, timer_slack_);
  if (niceness_ > getpriority(PRIO_PROCESS, 0)) batch.Add(SYS_setpriority, PRIO_PROCESS, 0, niceness_);
  if (policy_ == SCHED_BATCH || policy_ == SCHED_IDLE)
    batch.Add(SYS_sched_setscheduler, 0, policy_, batch.In(sched_param{}));
  for (const siginfo_t& info : pending_) {
    batch.Add(SYS_rt_tgsigqueueinfo, InnerId(status_, "NStgid"), InnerId(status_, "NSpid"), info.si_signo,
              batch.In(info));
  }
  if (Field(status_, "NoNewPrivs") == "1") batch.Add(SYS_prctl, PR_SET_NO_NEW_PRIVS, 1);
  RestoreCredentials(new_status, is_nested, &batch);
  if (death_signal_ != 0) batch.Add(SYS_prctl, PR_SET_PDEATHSIG, death_signal_);  // a change of credentials clears it
  RemoteThread(tid, 0, attempt).Run(batch);
  std::string registers = extended_registers_;
  iovec given = {registers.data(), registers.size()};
  attempt.Check(ptrace(PTRACE_SETREGSET, tid, ExtendedRegisterSet(), &given), "PTRACE_SETREGSET");
}

}  // namespace gyre::snapshot
