// Which processors a thread may use, which it is on, and how much CPU time it has used. sched_setaffinity(2),
// getcpu(2), getrusage(2).
#include "sim/host/calls/processor.h"

#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/syscall.h>
#include <sys/utsname.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "sim/host/calls/call_row.h"
#include "sim/host/files/constant_files.h"
#include "sim/host/tracee/cpu_time.h"
#include "sim/host/tracee/process_table.h"
#include "sim/host/tracee/processors.h"

namespace gyre {
namespace {

Outcome OnGetcpu(Call& call) {
  const unsigned processor = FirstProcessor(call.thread.processors), memory_node = 0;
  if (call.args[0] != 0 && !WriteValue(call.pid(), call.args[0], processor)) return Return(-EFAULT);
  if (call.args[1] != 0 && !WriteValue(call.pid(), call.args[1], memory_node)) return Return(-EFAULT);
  return Return(0);
}

Thread* NamedThread(Call& call) {
  const int id = static_cast<int>(call.args[0]);
  return id == 0 ? &call.thread : FindThread(call.node, id);
}

Outcome OnSchedGetaffinity(Call& call) {
  // Sets are whole words, and the caller has room for all processors.
  if (call.args[1] < sizeof(uint64_t) || call.args[1] % sizeof(uint64_t) != 0) return Return(-EINVAL);
  const Thread* thread = NamedThread(call);
  if (thread == nullptr) return Return(-ESRCH);
  const bool written = WriteValue(call.pid(), call.args[2], thread->processors);
  return Return(written ? static_cast<int64_t>(sizeof thread->processors) : -EFAULT);
}

// The thread stays on the machine's core that gyre runs on; only the number that we report changes.
Outcome OnSchedSetaffinity(Call& call) {
  uint64_t wanted = 0;
  const size_t size = std::min<uint64_t>(call.args[1], sizeof wanted);
  if (!ReadMemory(call.pid(), call.args[2], &wanted, size)) return Return(-EFAULT);
  Thread* thread = NamedThread(call);
  if (thread == nullptr) return Return(-ESRCH);
  wanted &= AllProcessors(call.node.spec->limits.cpus);
  if (wanted == 0) return Return(-EINVAL);
  thread->processors = wanted;
  call.node.clock.page->processor = FirstProcessor(call.thread.processors);
  return Return(0);
}

}  // namespace

bool WriteUsage(const Thread& thread, uint64_t address, int64_t cpu_time) {
  struct rusage usage {};
  usage.ru_utime = {cpu_time / kSecond, cpu_time % kSecond / 1000};
  usage.ru_maxrss = cpu_time > 0 ? 40000 : 0;
  return WriteValue(thread.process->pid, address, usage);
}

namespace {

Outcome OnGetrusage(Call& call) {
  const int who = static_cast<int>(call.args[0]);
  if (who < RUSAGE_CHILDREN || who > RUSAGE_THREAD) return Return(-EINVAL);
  TickForTrappedRead(call.node, call.thread);
  const Process& process = *call.thread.process;
  const CpuMeter& meter = who == RUSAGE_THREAD ? *call.thread.cpu : *process.cpu;
  const int64_t used = who == RUSAGE_CHILDREN ? process.cpu_of_children : meter.At(call.node.now());
  return Return(WriteUsage(call.thread, call.args[1], used) ? 0 : -EFAULT);
}

// The kernel must not enforce the limit, because it counts real CPU time.
Outcome OnProcessorLimit(Call& call) {
  const bool both = call.nr == SYS_prlimit64;
  const int id = both ? static_cast<int>(call.args[0]) : 0;
  Process* process = id == 0 ? call.thread.process : FindProcess(call.node, id);
  if (process == nullptr) return Return(-ESRCH);
  const uint64_t to_set = both ? call.args[2] : call.nr == SYS_setrlimit ? call.args[1] : 0;
  const uint64_t to_tell = both ? call.args[3] : call.nr == SYS_getrlimit ? call.args[1] : 0;
  const rlimit before = process->processor_limit;
  rlimit wanted = before;
  if (to_set != 0 && !ReadValue(call.pid(), to_set, &wanted)) return Return(-EFAULT);
  if (wanted.rlim_cur > wanted.rlim_max) return Return(-EINVAL);
  if (wanted.rlim_max > before.rlim_max) return Return(-EPERM);
  process->processor_limit = wanted;
  if (to_set != 0) ArmCpuLimit(call.node, *process);
  call.node.SetClockRate();
  return Return(to_tell == 0 || WriteValue(call.pid(), to_tell, before) ? 0 : -EFAULT);
}

Outcome OnSysinfo(Call& call) {
  struct sysinfo info {};
  info.uptime = call.node.clock.Value(CLOCK_BOOTTIME) / kSecond;
  info.totalram = uint64_t{4} << 30;
  info.freeram = uint64_t{2} << 30;
  info.mem_unit = 1;
  info.procs = 10;
  return Return(WriteValue(call.pid(), call.args[0], info) ? 0 : -EFAULT);
}

Outcome OnUname(Call& call) {
  return PassThen(call, [](Call& call) {
    utsname names;
    if (call.result() != 0 || !ReadValue(call.pid(), call.args[0], &names)) return;
    std::strncpy(names.release, GYRE_KERNEL_RELEASE, sizeof names.release);
    std::strncpy(names.version, GYRE_KERNEL_VERSION, sizeof names.version);
    WriteValue(call.pid(), call.args[0], names);
  });
}

constexpr char kConstant[] = "a constant: a fixed machine";
constexpr char kProcessors[] = "the processors that the configuration gives, not the machine's";
constexpr char kProcessor[] = "virtual CPU time";

}  // namespace

absl::Span<const CallRow> ProcessorCalls() {
  static constexpr CallRow kRows[] = {
      UNDIGESTED(getcpu, OnGetcpu, kProcessors),
      TrapIf(SYS_getrlimit, "getrlimit", 0, ArgTest::kEqual, RLIMIT_CPU, OnProcessorLimit, kProcessor),
      TRAP(getrusage, OnGetrusage, kProcessor),
      TrapIf(SYS_prlimit64, "prlimit64", 1, ArgTest::kEqual, RLIMIT_CPU, OnProcessorLimit, kProcessor),
      PIDS(prlimit64),
      TRAP(sched_getaffinity, OnSchedGetaffinity, kProcessors),
      TRAP(sched_setaffinity, OnSchedSetaffinity, kProcessors),
      TrapIf(SYS_setrlimit, "setrlimit", 0, ArgTest::kEqual, RLIMIT_CPU, OnProcessorLimit, kProcessor),
      TRAP(sysinfo, OnSysinfo, kConstant),
      UNDIGESTED(uname, OnUname, kConstant),
  };
  return kRows;
}

}  // namespace gyre
