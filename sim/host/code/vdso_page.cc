// The clock page: reads of the clock without a stop. A page shared with the supervisor holds the node's own time; the
// new program's vDSO is patched to read and advance it (vdso.h), up to the instant where the step may end. At
// `limit` a read makes the real call, which stops and does the same, so that a run with the page and one without
// are equal; the second run of a double check has a limit that is always reached.
//
// Each program of the node has a page of its own, which the processes that it forks share with it. One thread of the
// node runs at a time; before it does, the node's time is copied into its program's page. The new program itself makes
// the page (memfd_create(2)), before its first instruction, as it has no way to open one of ours. Where that fails the
// vDSO is hidden, and each read stops.
#include "sim/host/code/vdso_page.h"

#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "sim/host/arch/call_desk.h"
#include "sim/host/arch/vdso_functions.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/code/vdso.h"
#include "sim/host/tracee/code_patcher.h"
#include "sim/host/tracee/injected_call.h"
#include "sim/host/tracee/processors.h"

namespace gyre {
namespace {

constexpr char kPageName[] = "clock";
// Libraries must stay within jump range of the code that gyre maps above the dynamic loader.
constexpr uint64_t kMaxGapPages = 4096;

// The kernel's own mappings, by address: the data pages of the vDSO, and then its code at `image`.
std::vector<Mapping> KernelMappings(pid_t pid, uint64_t image) {
  std::vector<Mapping> mappings = ReadMappings(pid, 0, image + 1);
  std::erase_if(mappings, [&](const Mapping& each) { return each.start != image && !each.path.starts_with("[vvar"); });
  return mappings;
}

// Libraries are mapped directly below the vDSO, whose size depends on the kernel. This pads it to a fixed size.
void PadKernelMappings(NodeState& node, Thread& thread, uint64_t instruction, const std::vector<Mapping>& mappings) {
  constexpr uint64_t kPaddedPages = 32;
  constexpr uint64_t kFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE;
  const uint64_t pages = kPaddedPages + AddressGap(node, *thread.process, "mmap", kMaxGapPages);
  const uint64_t start = mappings.back().end - pages * PageSize();
  if (start >= mappings.front().start) return;
  CallAtStart(node, thread, instruction, SYS_mmap,
              {start, mappings.front().start - start, PROT_NONE, kFlags, UINT64_MAX, 0});
}

void MoveHeap(NodeState& node, Thread& thread, uint64_t instruction) {
  const uint64_t gap = AddressGap(node, *thread.process, "heap", kMaxGapPages / 8) * PageSize();
  if (gap == 0) return;
  const auto end = static_cast<uint64_t>(CallAtStart(node, thread, instruction, SYS_brk, {}));
  CallAtStart(node, thread, instruction, SYS_brk, {end + gap, 0, 0, 0, 0, 0});
}

// From the exec event to the exit of the execve itself: there a thread can be given other registers.
bool LeaveExec(NodeState& node, Thread& thread) {
  int status = 0;
  if (ptrace(PTRACE_SYSCALL, thread.tid, nullptr, nullptr) != 0) return false;
  while (waitpid(thread.tid, &status, __WALL) < 0 && errno == EINTR) {
  }
  ++node.stops;
  return WIFSTOPPED(status) && thread.regs.Read(thread.tid);
}

// The page behind the program's descriptor, mapped by us; nullptr if that is refused.
std::shared_ptr<ClockPage> MapHere(const Process& process, int64_t fd) {
  const ScopedFd file(open(absl::StrCat("/proc/", process.pid, "/fd/", fd).c_str(), O_RDWR | O_CLOEXEC));
  // Reserved, not only promised: a page that memory lacks would be a signal to us.
  if (!file.valid() || fallocate(file.get(), 0, 0, PageSize()) != 0) return nullptr;
  void* mapped = mmap(nullptr, PageSize(), PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
  if (mapped == MAP_FAILED) return nullptr;
  return {new (mapped) ClockPage, [](ClockPage* page) { munmap(page, PageSize()); }};
}

// A new page in the program and here; nullptr if there is none to be had.
std::shared_ptr<ClockPage> MakePage(NodeState& node, Thread& thread, uint64_t instruction) {
  const uint64_t name = thread.regs.stack() - 512;
  if (!WriteMemory(thread.process->pid, name, kPageName, sizeof kPageName)) return nullptr;
  const int64_t fd = CallAtStart(node, thread, instruction, SYS_memfd_create, {name, MFD_CLOEXEC, 0, 0, 0, 0});
  if (fd < 0) return nullptr;
  std::shared_ptr<ClockPage> page = MapHere(*thread.process, fd);
  const int64_t at = CallAtStart(node, thread, instruction, SYS_mmap,
                                 {kClockPageAddress, PageSize(), PROT_READ | PROT_WRITE,
                                  MAP_SHARED | MAP_FIXED_NOREPLACE, static_cast<uint64_t>(fd), 0});
  CallAtStart(node, thread, instruction, SYS_close, {static_cast<uint64_t>(fd), 0, 0, 0, 0, 0});
  return at == static_cast<int64_t>(kClockPageAddress) ? page : nullptr;
}

// False if the image is not patched.
bool PatchImage(NodeState& node, Thread& thread, uint64_t image) {
  const pid_t pid = thread.process->pid;
  const std::vector<Mapping> mappings = KernelMappings(pid, image);
  if (mappings.empty() || mappings.back().start != image) return false;
  std::vector<uint8_t> bytes(mappings.back().end - image);
  if (!ReadMemory(pid, image, bytes.data(), bytes.size())) return false;
  const absl::StatusOr<std::vector<VdsoPatch>> patches = PatchVdso(bytes, kClockPageAddress);
  if (!patches.ok()) return false;
  const absl::Span<const uint8_t> call = SystemCallInstruction();
  uint64_t instruction = 0;
  size_t begin = bytes.size(), end = 0;
  for (const VdsoPatch& patch : *patches) {
    std::copy(patch.bytes.begin(), patch.bytes.end(), bytes.begin() + static_cast<ptrdiff_t>(patch.offset));
    begin = std::min<size_t>(begin, patch.offset);
    end = std::max<size_t>(end, patch.offset + patch.bytes.size());
    const void* found = memmem(patch.bytes.data(), patch.bytes.size(), call.data(), call.size());
    if (found == nullptr) continue;
    instruction = image + patch.offset + static_cast<uint64_t>(static_cast<const uint8_t*>(found) - patch.bytes.data());
  }
  if (instruction == 0 || !CodePatcher(pid).Write(image + begin, bytes.data() + begin, end - begin)) return false;
  if (!LeaveExec(node, thread)) return false;
  const SignalsBlocked blocked(thread.tid);
  PadKernelMappings(node, thread, instruction, mappings);
  MoveHeap(node, thread, instruction);
  thread.process->detours->call_instruction = instruction;
  thread.process->clock_page = MakePage(node, thread, instruction);
  return thread.process->clock_page != nullptr;
}

}  // namespace

void PrepareVdso(NodeState& node, Thread& thread, uint64_t entry, uint64_t image) {
  thread.process->clock_page.reset();
  if (PatchImage(node, thread, image)) return ShowClock(node, thread);
  const uint64_t ignore = AT_IGNORE;
  WriteValue(thread.process->pid, entry, ignore);
}

uint64_t AddressGap(const NodeState& node, const Process& process, std::string_view region, uint64_t bound) {
  return node.address_salt == 0 ? 0 : Draw(node.address_salt, region, process.address_space).Below(bound);
}

void ShowClock(NodeState& node, const Thread& thread) {
  const std::shared_ptr<ClockPage>& page = thread.process->clock_page;
  if (page != nullptr && page != node.clock.page) {
    *page = *node.clock.page;
    node.clock.page = page;
  }
  node.clock.page->processor = FirstProcessor(thread.processors);
}

}  // namespace gyre
