// What is done to a program's image after exec and after each new executable mapping, so that nothing in it reads
// the machine unseen: AT_RANDOM, the vDSO, and instructions that no system call filter sees. elf(5), getauxval(3).
#include "sim/host/code/image.h"

#include <elf.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/shm.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/base/rng.h"
#include "sim/host/arch/architecture.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/arch/cpu_model.h"
#include "sim/host/arch/instructions.h"
#include "sim/host/code/counter_fault.h"
#include "sim/host/code/handler_planting.h"
#include "sim/host/code/jit_code.h"
#include "sim/host/code/trap_site_files.h"
#include "sim/host/code/vdso_page.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/project_files.h"
#include "sim/host/files/steady_files.h"
#include "sim/host/tracee/code_patcher.h"
#include "sim/host/tracee/cpu_time.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/processors.h"

namespace gyre {
namespace {

// A trap site packed into 32 bits: kind, length, register, width.
uint32_t Pack(const TrapSite& site) {
  return static_cast<uint32_t>(site.kind) | static_cast<uint32_t>(site.length) << 8 |
         static_cast<uint32_t>(site.reg) << 16 | static_cast<uint32_t>(site.width) << 24;
}

TrapSite Unpack(uint32_t packed) {
  const auto byte = [&](int i) { return static_cast<uint8_t>(packed >> 8 * i); };
  TrapSite site;
  site.kind = static_cast<TrappedKind>(byte(0));
  site.length = byte(1);
  site.reg = byte(2);
  site.width = byte(3);
  return site;
}

uint64_t NextRandomWord(const NodeState& node, RandomStream& stream) {
  uint64_t word;
  FillRandomBytes(node.config->seed, "instruction", stream.key, stream.instruction_offset, &word, sizeof word);
  stream.instruction_offset += sizeof word;
  return word;
}

// Whether one of the notes (elf(5), Notes) in these bytes is by Go's linker.
bool HasNoteOfGo(std::string_view notes) {
  constexpr std::string_view kOwner("Go\0", 4);
  const auto padded = [](uint64_t size) { return (size + 3) / 4 * 4; };
  Elf64_Nhdr note;
  while (notes.size() >= sizeof note) {
    std::memcpy(&note, notes.data(), sizeof note);
    notes.remove_prefix(sizeof note);
    if (notes.substr(0, note.n_namesz) == kOwner) return true;
    notes.remove_prefix(std::min<uint64_t>(padded(note.n_namesz) + padded(note.n_descsz), notes.size()));
  }
  return false;
}

// Whether Go's linker made the program with these headers.
bool IsLinkedByGo(pid_t pid, uint64_t headers, uint64_t count) {
  constexpr uint64_t kMostHeaders = 64;
  constexpr uint64_t kMostBytes = 4096;
  std::vector<Elf64_Phdr> segments(std::min(count, kMostHeaders));
  if (!ReadMemory(pid, headers, segments.data(), segments.size() * sizeof(Elf64_Phdr))) return false;
  uint64_t moved = 0;  // how far the program lies from where it was linked
  for (const Elf64_Phdr& segment : segments) {
    if (segment.p_type == PT_PHDR) moved = headers - segment.p_vaddr;
  }
  return std::any_of(segments.begin(), segments.end(), [&](const Elf64_Phdr& segment) {
    if (segment.p_type != PT_NOTE) return false;
    std::string notes(std::min(segment.p_filesz, kMostBytes), '\0');
    return ReadMemory(pid, moved + segment.p_vaddr, notes.data(), notes.size()) && HasNoteOfGo(notes);
  });
}

// Moves `at` behind the next pointer that is null. All of them lie on the stack, whose pages are there.
bool SkipToNull(pid_t pid, uint64_t* at) {
  uint64_t pointers[64];
  while (true) {
    const uint64_t left_in_page = PageSize() - *at % PageSize();
    const uint64_t size = std::min<uint64_t>(left_in_page, sizeof pointers);
    if (!ReadMemory(pid, *at, pointers, size)) return false;
    const uint64_t* const end = pointers + size / sizeof pointers[0];
    const uint64_t* const null = std::find<const uint64_t*, uint64_t>(pointers, end, 0);
    *at += sizeof pointers[0] * static_cast<uint64_t>(null - pointers + (null == end ? 0 : 1));
    if (null != end) return true;
  }
}

// The auxiliary vector that begins there, without its end. The strings of the stack lie behind it.
std::vector<Elf64_auxv_t> AuxiliaryVectorAt(pid_t pid, uint64_t at) {
  std::vector<Elf64_auxv_t> entries;
  std::array<Elf64_auxv_t, 32> piece;
  for (size_t count = piece.size(); count > 0;) {
    if (!ReadMemory(pid, at + entries.size() * sizeof piece[0], piece.data(), count * sizeof piece[0])) {
      count /= 2;
      continue;
    }
    for (size_t i = 0; i < count; ++i) {
      if (piece[i].a_type == AT_NULL) return entries;
      entries.push_back(piece[i]);
    }
  }
  return entries;
}

// Newer kernels pass more entries, which would move every address on the stack. This removes them, and puts the start
// of the stack where it would be without them. `*at` is the address of the vector, and is updated.
std::vector<Elf64_auxv_t> RemoveNewEntries(const NodeState& node, Thread& thread, uint64_t* at) {
  constexpr uint64_t kAlignment = 16;
  const pid_t pid = thread.process->pid;
  std::vector<Elf64_auxv_t> entries = AuxiliaryVectorAt(pid, *at);
  const auto random = std::ranges::find(entries, uint64_t{AT_RANDOM}, &Elf64_auxv_t::a_type);
  const uint64_t old_start = thread.regs.stack();
  std::string block(*at - old_start, '\0');
  if (random == entries.end() || !ReadMemory(pid, old_start, block.data(), block.size())) return entries;
  const uint64_t end = random->a_un.a_val;
  std::erase_if(entries, [](const Elf64_auxv_t& entry) {
    const uint64_t type = entry.a_type;
    return type > AT_HWCAP2 && type != AT_EXECFN && type != AT_SYSINFO_EHDR && type != AT_MINSIGSTKSZ;
  });
  const uint64_t top = end - AddressGap(node, *thread.process, "stack", PageSize());
  const uint64_t start = (top - (entries.size() + 1) * sizeof(Elf64_auxv_t) - block.size()) & ~(kAlignment - 1);
  *at = start + block.size();
  block.append(reinterpret_cast<const char*>(entries.data()), entries.size() * sizeof(Elf64_auxv_t));
  const uint64_t lowest = std::min(start, old_start);
  block.insert(0, start - lowest, '\0');
  block.resize(end - lowest);
  WriteMemory(pid, lowest, block.data(), block.size());
  SetStack(start, &thread.regs);
  thread.regs.Write(thread.tid);
  return entries;
}

// Walks the new program's stack to the auxiliary vector and rewrites what must not be real.
void RewriteAuxiliaryVector(NodeState& node, Thread& thread) {
  const pid_t pid = thread.process->pid;
  uint64_t count;
  uint64_t at = thread.regs.stack();
  if (!ReadValue(pid, at, &count)) return;
  at += 8 * (count + 2);  // argc, argv and its null
  if (!SkipToNull(pid, &at)) return;  // envp
  uint64_t headers = 0;
  uint64_t headers_count = 0;
  for (Elf64_auxv_t entry : RemoveNewEntries(node, thread, &at)) {
    if (entry.a_type == AT_PHDR) headers = entry.a_un.a_val;
    if (entry.a_type == AT_PHNUM) headers_count = entry.a_un.a_val;
    if (entry.a_type == AT_SYSINFO_EHDR) {
      PrepareVdso(node, thread, at, entry.a_un.a_val);
    } else if (entry.a_type == AT_RANDOM) {
      RandomStream& stream = *thread.process->random;
      const uint64_t words[2] = {NextRandomWord(node, stream), NextRandomWord(node, stream)};
      WriteMemory(pid, entry.a_un.a_val, words, sizeof words);
    } else if (!node.config->has_native_cpu && HideProcessor(&entry)) {
      WriteValue(pid, at, entry);
    }
    at += sizeof entry;
  }
  thread.process->linked_by_go = IsLinkedByGo(pid, headers, headers_count);
}

void PatchSites(NodeState& node, Process& process, const std::vector<TrapSite>& sites, const Mapping& mapping) {
  CodePatcher patcher(process.pid);
  for (const TrapSite& site : sites) {
    const uint64_t address = mapping.start + site.offset;
    if (!patcher.Write(address + site.opcode_at, TrapFor(site))) {
      node.FindLeak("instruction", "unreplaced-instruction", {{"file", mapping.path}});
      continue;
    }
    process.trap_sites[address] = Pack(site);
  }
}

// Patches the trapping instructions of an executable mapping's file. False if there is none that can be searched.
bool PatchFile(NodeState& node, Process& process, const Mapping& mapping) {
  if (mapping.path.empty() || mapping.path[0] != '/') return false;
  if (!process.scanned.insert(absl::StrCat(mapping.start, " ", mapping.offset, " ", mapping.path)).second) return true;
  // Through the node's own root: its private directories are not ours.
  const std::string file = absl::StrCat("/proc/self/fd/", node.root.get(), mapping.path);
  const auto sites = FindTrapSitesInFile(file, mapping.offset, mapping.end - mapping.start);
  if (!sites.ok()) return false;
  NoteOpened(node, mapping.path);
  PatchSites(node, process, *sites, mapping);
  if (HasSanitizerRuntime(file)) {
    process.sanitizer_code.emplace_back(mapping.start, mapping.end);
    node.has_sanitizer = true;
  }
  return true;
}

}  // namespace

bool NeedsNoPatch(NodeState& node, const Process& process, int fd, uint64_t offset, uint64_t length) {
  const SeenFile file(process, fd);
  struct stat status;
  // A file without a name, as of memfd_create, may be one that the program writes its code to.
  if (fstat(file.get(), &status) != 0 || !S_ISREG(status.st_mode) || status.st_nlink == 0) return false;
  const uint64_t pages = (length + PageSize() - 1) / PageSize() * PageSize();
  const std::string path = absl::StrCat("/proc/self/fd/", file.get());
  const auto sites = FindTrapSitesInFile(path, status, offset, pages);
  if (!sites.ok() || !sites->empty() || HasSanitizerRuntime(path)) return false;
  NoteOpened(node, PathOfDescriptor(file.get()));
  node.plain_code[{status.st_dev, status.st_ino}] = {FromTimespec(status.st_ctim), offset, length};
  return true;
}

// Memory that has become executable: the file that it shows, and what is in it beside that.
void PatchNewCode(NodeState& node, Process& process, uint64_t start, uint64_t end, Origin origin) {
  for (const Mapping& mapping : ReadMappings(process.pid, start, end)) {
    if (!mapping.executable) continue;
    if (ChangesUnseen(mapping)) {
      TrapCounter(node, process);
      process.code_changes_unseen = true;
    }
    const bool of_file = PatchFile(node, process, mapping);
    if (!of_file || origin == Origin::kInUse) MarkMemory(node, process, mapping, start, end);
  }
}

void PatchModelQueries(NodeState& node, Process& process, uint64_t start, size_t size) {
  std::vector<uint8_t> code(size);
  if (!ReadMemory(process.pid, start, code.data(), size)) return;
  // Zeros are padding, or the end of an operand. An instruction follows either way.
  constexpr size_t kZeros = 4;
  FunctionStarts starts;
  for (size_t at = 0, zeros = 0; at < size; zeros = code[at] == 0 ? zeros + 1 : 0, ++at) {
    if (zeros >= kZeros && code[at] != 0) starts.offsets.push_back(at);
  }
  std::vector<TrapSite> sites = FindTrapSites(code, &starts);
  std::erase_if(sites, [](const TrapSite& site) { return !AsksForModel(site.kind); });
  Mapping mapping;
  mapping.start = start;
  PatchSites(node, process, sites, mapping);
}

bool EmulateInstruction(NodeState& node, Thread& thread, int signal) {
  const uint64_t address = thread.regs.instruction();
  const Process& process = *thread.process;
  std::optional<TrapSite> site;
  if (signal != SIGILL) {
    site = CounterAt(process, address);
  } else if (const auto found = process.trap_sites.find(address); found != process.trap_sites.end()) {
    site = Unpack(found->second);
    if (IsCounter(*site)) CountCounterTrap(node, thread, *site);
  } else {
    site = MarkedSite(process, address);
  }
  if (!site) return false;
  if (AsksForModel(site->kind)) {
    const VirtualCpu cpu = {FirstProcessor(thread.processors), node.spec->limits.cpus, node.config->has_native_cpu};
    AnswerModelQuery(*site, cpu, &thread.regs);
    return true;
  }
  const bool random = site->kind == TrappedKind::kRandom || site->kind == TrappedKind::kRandomSeed;
  if (IsCounter(*site)) TickForTrappedRead(node, thread);
  const uint64_t value =
      random ? NextRandomWord(node, *thread.process->random)
             : static_cast<uint64_t>(node.clock.Value(CLOCK_MONOTONIC));
  Emulate(*site, value, FirstProcessor(thread.processors), &thread.regs);
  return true;
}

void PrepareImage(NodeState& node, Thread& thread) {
  Process& process = *thread.process;
  process.trap_sites.clear();
  process.scanned.clear();
  process.sanitizer_code.clear();
  process.bytecodes = {};
  process.work = {};
  process.polled_stdin = false;
  process.shares_memory = false;
  process.code_changes_unseen = false;
  process.counter_missed = false;
  process.linked_by_go = false;
  process.is_build_tool = node.file_clock->project_time != kNever && IsBuildTool(process);
  process.detours = std::make_shared<Detours>();
  thread.counter_faults = thread.counter_faults && kExecKeepsCounterFaults;
  thread.guarded_code = {};
  process.address_space = ++node.address_spaces;
  std::erase_if(node.signal_timers, [&](const SignalTimer& t) { return t.process == &process && t.id >= 0; });
  node.SetClockRate();
  if (!thread.regs.Read(thread.tid)) return;
  RewriteAuxiliaryVector(node, thread);
  PatchNewCode(node, process, 0, UINT64_MAX, Origin::kFresh);
}

}  // namespace gyre
