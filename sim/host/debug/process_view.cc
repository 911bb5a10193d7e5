#include "sim/host/debug/process_view.h"

#include <elf.h>
#include <fcntl.h>
#include <link.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <cstring>
#include <filesystem>
#include <map>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/debug/execution.h"

namespace gyre::debug {
namespace {

constexpr size_t kMaxListLength = 4096;  // of lists in the process's memory, which may be corrupt

std::string ExecutableOf(const Thread& thread) { return LinkTarget(Concat("/proc/", thread.tid, "/exe")); }

// The address of the loader's r_debug, which it stores in the program's dynamic section: ld.so(8). 0 if there is none.
uint64_t FindDebugHeader(pid_t tid, uint64_t headers, uint64_t count) {
  std::vector<Elf64_Phdr> segments(std::min<uint64_t>(count, kMaxListLength));
  if (!ReadMemory(tid, headers, segments.data(), segments.size() * sizeof(Elf64_Phdr))) return 0;
  const auto own = std::ranges::find(segments, Elf64_Word{PT_PHDR}, &Elf64_Phdr::p_type);
  const auto dynamic = std::ranges::find(segments, Elf64_Word{PT_DYNAMIC}, &Elf64_Phdr::p_type);
  if (own == segments.end() || dynamic == segments.end()) return 0;
  Elf64_Dyn entry = {};
  for (uint64_t at = headers - own->p_vaddr + dynamic->p_vaddr; ReadValue(tid, at, &entry); at += sizeof entry) {
    if (entry.d_tag == DT_DEBUG) return entry.d_un.d_ptr;
    if (entry.d_tag == DT_NULL) break;
  }
  return 0;
}

std::vector<Library> LibrariesAt(pid_t tid, uint64_t debug_header) {
  std::vector<Library> libraries;
  r_debug header = {};
  if (!ReadValue(tid, debug_header, &header)) return libraries;
  link_map entry = {};
  auto at = reinterpret_cast<uint64_t>(header.r_map);
  for (size_t i = 0; i < kMaxListLength && ReadValue(tid, at, &entry); ++i) {
    std::string path;
    // The first entry is the program itself, and the vDSO has no file.
    if (i > 0 && ReadString(tid, reinterpret_cast<uint64_t>(entry.l_name), PATH_MAX, &path) && path.contains('/')) {
      path = std::filesystem::path(LinkTarget(Concat("/proc/", tid, "/cwd"))) / path;
      libraries.push_back({path, at, entry.l_addr, reinterpret_cast<uint64_t>(entry.l_ld)});
    }
    at = reinterpret_cast<uint64_t>(entry.l_next);
  }
  return libraries;
}

// gyre has replaced the first instructions of a counted function by one jump (compute/work_counter.h).
bool IsInsideCountingJump(const Process& process, uint64_t address) {
  constexpr uint64_t kJumpBytes = 5;
  uint64_t first = address;
  bool is_moved = false;
  for (const auto& [copy, origin] : process.work.origins) {
    is_moved = is_moved || origin.address == address;
    if (origin.address < first && address - origin.address < kJumpBytes) first = origin.address;
  }
  return is_moved && first < address;
}

}  // namespace

std::string ProgramOf(const NodeState& node, const Thread& thread) {
  return Concat(node.spec->container.has_value() ? node.spec->container->digest : "", ExecutableOf(thread));
}

std::vector<ThreadInfo> ThreadsOf(const NodeState& node) {
  std::vector<ThreadInfo> threads;
  for (const auto& thread : node.threads) {
    if (thread->state == ThreadState::kDead || !Registers().Read(thread->tid)) continue;
    const Process& process = *thread->process;
    threads.push_back({IdOf(node, *thread), node.name, StatusField(process.pid, thread->tid, "Name"),
                       ProgramOf(node, *thread), process.ns_pid,
                       node.spec->container.has_value() && &process == node.main});
  }
  return threads;
}

ProcessImage ImageOf(const NodeState& node, const Thread& thread) {
  ProcessImage image;
  image.program = ProgramOf(node, thread);
  image.executable = ExecutableOf(thread);
  image.root = Concat("/proc/", thread.tid, "/root");
  image.auxiliary_vector = ReadFile(Concat("/proc/", thread.tid, "/auxv")).value_or("");
  std::map<uint64_t, uint64_t> values;
  for (size_t at = 0; at + sizeof(Elf64_auxv_t) <= image.auxiliary_vector.size(); at += sizeof(Elf64_auxv_t)) {
    Elf64_auxv_t entry = {};
    std::memcpy(&entry, &image.auxiliary_vector[at], sizeof entry);
    values[entry.a_type] = entry.a_un.a_val;
    // gdb would look for the vDSO in /proc/1 of its own machine.
    if (entry.a_type == AT_SYSINFO_EHDR) image.auxiliary_vector[at] = AT_IGNORE;
  }
  image.entry = values[AT_ENTRY];
  for (const Mapping& mapping : ReadMappings(thread.tid)) {
    if (mapping.start == values[AT_BASE]) image.loader = mapping.path;
    if (mapping.executable) image.code.push_back({mapping.start, mapping.end, mapping.offset, mapping.path});
  }
  image.libraries = LibrariesAt(thread.tid, FindDebugHeader(thread.tid, values[AT_PHDR], values[AT_PHNUM]));
  return image;
}

StackCopy StackOf(const Thread& thread) {
  constexpr uint64_t kMaxBytes = 1 << 20;
  Registers regs;
  if (!regs.Read(thread.tid)) return {};
  // The return address of a call that has just returned is below the stack pointer.
  const uint64_t start = regs.stack() - sizeof(uint64_t);
  const std::vector<Mapping> mappings = ReadMappings(thread.tid, start, start + 1);
  return {start, mappings.empty() ? "" : ReadForDebugger(thread, mappings[0], start, kMaxBytes)};
}

std::string ReadForDebugger(const Thread& thread, const Mapping& mapping, uint64_t address, uint64_t size) {
  std::string bytes(std::min(size, mapping.end - address), '\0');
  if (mapping.executable && !mapping.writable && mapping.path.starts_with('/')) {
    const ScopedFd file(open(Concat("/proc/", thread.tid, "/root", mapping.path).c_str(), O_RDONLY | O_CLOEXEC));
    const auto offset = static_cast<off_t>(address - mapping.start + mapping.offset);
    if (pread(file.get(), bytes.data(), bytes.size(), offset) == std::ssize(bytes)) return bytes;
  }
  return ReadMemory(thread.tid, address, bytes.data(), bytes.size()) ? bytes : "";
}

std::vector<uint64_t> ValidBreakpoints(const Thread& thread, const std::vector<CodeRange>& breakpoints) {
  std::vector<uint64_t> addresses;
  if (breakpoints.empty()) return addresses;
  const std::vector<Mapping> mappings = ReadMappings(thread.tid);
  for (const CodeRange& breakpoint : breakpoints) {
    const auto has_it = [&](const Mapping& mapping) {
      const uint64_t inside = breakpoint.start - mapping.start;
      return mapping.executable && inside < mapping.end - mapping.start && mapping.path == breakpoint.path &&
             (!mapping.path.starts_with('/') || mapping.offset + inside == breakpoint.offset);
    };
    if (std::ranges::any_of(mappings, has_it) && !IsInsideCountingJump(*thread.process, breakpoint.start)) {
      addresses.push_back(breakpoint.start);
    }
  }
  return addresses;
}

}  // namespace gyre::debug
