// Memory: what becomes executable or shared, what is refused, and what would show the machine's use of it. mmap(2),
// shmat(2), mincore(2).
#include "sim/host/calls/memory.h"

#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <string>

#include "sim/host/arch/call_desk.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/disk.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/code/image.h"
#include "sim/host/code/jvm_model.h"
#include "sim/host/code/counter_fault.h"

namespace gyre {
namespace {

void PatchMapped(Call& call) {
  constexpr int64_t kMostErrors = 4095;
  if (call.result() < 0 && call.result() >= -kMostErrors) return;
  const Origin origin = call.nr == SYS_mmap ? Origin::kFresh : Origin::kInUse;
  const uint64_t start = origin == Origin::kFresh ? static_cast<uint64_t>(call.result()) : call.args[0];
  PatchNewCode(call.node, *call.thread.process, start, start + call.args[1], origin);
}

// Whether Linux aligns a large mapping for huge pages depends on its version and on the file system. All later
// addresses would depend on that too. So gyre picks the highest gap below the vDSO, as Linux does for a small mapping.
void PlaceLargeMapping(Call& call) {
  constexpr uint64_t kPlacedByCaller = MAP_FIXED | MAP_FIXED_NOREPLACE | MAP_GROWSDOWN | MAP_HUGETLB | 0x40;  // 32BIT
  const uint64_t size = (call.args[1] + PageSize() - 1) / PageSize() * PageSize();
  if (call.args[0] != 0 || size < kLargeMappingBytes || (call.args[3] & kPlacedByCaller) != 0) return;
  const std::vector<Mapping> mappings = ReadMappings(call.thread.tid);
  for (auto above = std::ranges::find(mappings, "[vdso]", &Mapping::path);
       above != mappings.end() && above != mappings.begin(); --above) {
    if (above->start - std::prev(above)->end < size) continue;
    call.ReplaceArgument(0, above->start - size);
    return call.ReplaceArgument(3, call.args[3] | MAP_FIXED_NOREPLACE);
  }
}

Outcome OnMmap(Call& call) {
  const bool is_writable_code = (call.args[2] & (PROT_EXEC | PROT_WRITE)) == (PROT_EXEC | PROT_WRITE);
  if (is_writable_code) GuardIfJvmCode(call);
  PlaceLargeMapping(call);
  const bool shared = (call.args[3] & (MAP_SHARED | MAP_SHARED_VALIDATE)) == MAP_SHARED ||
                      (call.args[3] & MAP_SHARED_VALIDATE) == MAP_SHARED_VALIDATE;
  if (shared && (call.args[2] & PROT_WRITE) != 0) call.thread.process->shares_memory = true;
  if (shared && (call.args[3] & MAP_ANONYMOUS) == 0) BeforeMap(call);
  if ((call.args[2] & PROT_EXEC) == 0) return Pass();
  const bool changes_unseen = shared || (call.args[2] & PROT_WRITE) != 0;
  if (changes_unseen) TrapCounter(call.node, *call.thread.process);
  if ((call.args[3] & MAP_ANONYMOUS) == 0) {
    const int fd = static_cast<int>(call.args[4]);
    if (!changes_unseen && NeedsNoPatch(call.node, *call.thread.process, fd, call.args[5], call.args[1])) return Pass();
    return PassThen(call, PatchMapped);
  }
  // Empty yet.
  if (changes_unseen) call.thread.process->code_changes_unseen = true;
  return Pass();
}

Outcome OnMprotect(Call& call) {
  Process& process = *call.thread.process;
  if ((call.args[2] & PROT_EXEC) == 0) return Pass();
  if ((call.args[2] & PROT_WRITE) != 0 || process.shares_memory) TrapCounter(call.node, process);
  return PassThen(call, PatchMapped);
}

Outcome OnShmat(Call& call) {
  call.thread.process->shares_memory = true;
  if ((call.args[2] & SHM_EXEC) == 0) return Pass();
  TrapCounter(call.node, *call.thread.process);
  call.thread.process->code_changes_unseen = true;
  return Pass();
}

}  // namespace

bool IsMemoryCall(uint64_t nr) {
  return nr == SYS_brk || nr == SYS_mmap || nr == SYS_mprotect || nr == SYS_mremap;
}

void ReportRefusedMemory(Call& call) {
  const bool refused = call.nr == SYS_brk ? call.args[0] > static_cast<uint64_t>(call.result())
                                          : call.result() == -ENOMEM;
  if (!refused) return;
  call.node.Find("limit-memory", "limit-memory", {{"limit_mib", call.node.spec->limits.memory_bytes >> 20}});
}

namespace {

// Which pages are in memory is the machine's affair: all of those that are mapped.
Outcome OnMincore(Call& call) {
  return PassThen(call, [](Call& call) {
    constexpr uint64_t kMost = 1 << 24;
    if (call.result() != 0) return;
    const std::string all(std::min<uint64_t>((call.args[1] + PageSize() - 1) / PageSize(), kMost), '\1');
    WriteMemory(call.pid(), call.args[2], all.data(), all.size());
  });
}

// A segment of shared memory is attached, left and changed at the start of the clock: its times are in the kernel's
// table alone, where they cannot be set. shmctl(2).
Outcome OnShmctl(Call& call) {
  return PassThen(call, [](Call& call) {
    shmid_ds segment;
    if (call.result() < 0 || !ReadValue(call.pid(), call.args[2], &segment)) return;
    for (time_t* time : {&segment.shm_atime, &segment.shm_dtime, &segment.shm_ctime}) {
      if (*time != 0) *time = RealtimeStartOf(*call.node.config) / kSecond;
    }
    WriteValue(call.pid(), call.args[2], segment);
  });
}

}  // namespace

absl::Span<const CallRow> MemoryCalls() {
  static constexpr char kPlaced[] = "an address that does not depend on the kernel";
  static constexpr CallRow kRows[] = {
      UNDIGESTED(mincore, OnMincore, "all pages are in memory"),
      TrapIf(SYS_mmap, "mmap", 2, ArgTest::kHasBits, PROT_EXEC, OnMmap, "new code, searched for instructions"),
      TrapIf(SYS_mmap, "mmap", 3, ArgTest::kHasBits, MAP_SHARED, OnMmap, "memory that futexes may share"),
      Undigested(TrapIf(SYS_mmap, "mmap", 1, ArgTest::kAbove, kLargeMappingBytes - 1, OnMmap, kPlaced)),
      Undigested(TrapIf(SYS_mmap, "mmap", 1, ArgTest::kEqual, 0, OnMmap, kPlaced)),  // a multiple of 4 GiB
      TrapIf(SYS_mprotect, "mprotect", 2, ArgTest::kHasBits, PROT_EXEC, OnMprotect, "new code"),
      TrapIf(SYS_pkey_mprotect, "pkey_mprotect", 2, ArgTest::kHasBits, PROT_EXEC, OnMprotect, "new code"),
      TRAP(shmat, OnShmat, "memory that futexes may share, and code that others may change"),
      TrapIf(SYS_shmctl, "shmctl", 1, ArgTest::kEqual, IPC_STAT, OnShmctl, "reports times of the kernel's clock"),
      TrapIf(SYS_shmctl, "shmctl", 1, ArgTest::kEqual, SHM_STAT, OnShmctl, "reports times of the kernel's clock"),
      TrapIf(SYS_shmctl, "shmctl", 1, ArgTest::kEqual, SHM_STAT_ANY, OnShmctl, "reports times of the kernel's clock"),
  };
  return kRows;
}

}  // namespace gyre
