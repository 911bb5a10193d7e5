// Virtual machines rarely offer the performance counters with which rr preempts a thread. But a loop that waits for
// another thread has to read shared memory, which it usually does under a lock. kube-apiserver selects on a closed
// channel, and MongoDB polls a queue under a mutex. A counted call costs about a nanosecond more.
#include "sim/host/compute/work_counter.h"

#include <fcntl.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/base/check.h"
#include "sim/host/arch/call_desk.h"
#include "sim/host/arch/counting_jump.h"
#include "sim/host/source/elf_sections.h"
#include "sim/host/tracee/code_patcher.h"
#include "sim/host/tracee/elf_image.h"

namespace gyre {
namespace {

struct CountedName {
  std::string_view name;
  bool allocates;
  int8_t weight = 1;  // in operations of 15 ns
};
constexpr CountedName kCountedNames[] = {
    // Programs enlarge a password hash until it takes long enough, which never happens if it takes no time.
    {"golang.org/x/crypto/scrypt.blockMix", false, 64},
    {"malloc", true},
    {"pthread_mutex_lock", false},
    {"pthread_mutex_trylock", false},
    {"pthread_rwlock_rdlock", false},
    {"runtime.lock2", false},
    {"runtime.mallocgc", true},
    {"runtime.selectnbrecv", false},
};
// A JIT compiler runs in another thread, so a hot loop stays unoptimized until its own thread yields. Unoptimized code
// keeps profile counters, which hide that a loop is endless. It calls these functions to ask for compilation.
// These are parts of their mangled names.
constexpr std::string_view kTierUpNames[] = {
    "InterpreterRuntime26frequency_counter_overflowE",
    "Runtime116counter_overflowE",
    "Runtime_BytecodeBudgetInterrupt",
};
// Each such call stands for hundreds or thousands of calls or rounds in the program.
constexpr int8_t kTierUpWeight = 127;
// From the code to the page of the counting code: within jump range, and beyond the islands of the fast path.
constexpr uint64_t kDistanceOfCountingPage = 0x20000;

struct CountedFunction {
  uint64_t size;
  int8_t weight;
};
using CountedFunctions = std::map<uint64_t, CountedFunction>;  // by address

std::string_view FileNameOf(const Mapping& mapping) {
  return std::string_view(mapping.path).substr(mapping.path.rfind('/') + 1);
}

bool HasJitCompiler(const Mapping& mapping) {
  const std::string_view name = FileNameOf(mapping);
  return mapping.executable && (name == "libjvm.so" || name == "node" || name.starts_with("libnode.so"));
}

bool IsCLibrary(const Mapping& mapping) {
  const std::string_view name = FileNameOf(mapping);
  return mapping.executable && (name.starts_with("libc.so") || name.starts_with("libc-2") ||
                                name.starts_with("libpthread-2") || name.starts_with("ld-musl-"));
}

// Adds the counted functions of an executable mapping.
void FindCountedFunctions(pid_t pid, const Mapping& code, bool counts_allocations, CountedFunctions* found) {
  const ScopedFd file(open(absl::StrCat("/proc/", pid, "/root", code.path).c_str(), O_RDONLY | O_CLOEXEC));
  const ElfHandle elf = OpenElf(file.get());
  size_t size = 0;
  const char* bytes = elf == nullptr ? nullptr : elf_rawfile(elf.get(), &size);
  const absl::StatusOr<ElfImage> image = ElfImage::Parse({reinterpret_cast<const uint8_t*>(bytes), size});
  if (!image.ok()) return;
  int8_t weight = 0;  // of the function that is_counted has just accepted
  const auto is_counted = [&](std::string_view name) {
    const auto* row = std::ranges::find(kCountedNames, name, &CountedName::name);
    if (row == std::end(kCountedNames) || (row->allocates && !counts_allocations)) return false;
    weight = row->weight;
    return true;
  };
  const auto add = [&](uint64_t begin, uint64_t end) {
    uint64_t offset = 0;
    if (!image->OffsetOf(begin, offset) || offset - code.offset >= code.end - code.start) return;
    const uint64_t address = code.start + offset - code.offset;
    if (end - begin <= code.end - address) found->emplace(address, CountedFunction{end - begin, weight});
  };
  if (IsCLibrary(code)) {
    image->VisitSymbols(SHT_DYNSYM, [&](const ElfImage::Symbol& symbol) {
      if (symbol.type == STT_FUNC && is_counted(symbol.name)) add(symbol.address, symbol.address + symbol.size);
    });
  } else if (const std::optional<GoLines> go = GoLinesOf(elf.get())) {
    go->VisitNamedFunctions(is_counted, add);
  } else {
    const size_t before = found->size();
    const auto add_tier_up = [&](const ElfImage::Symbol& symbol) {
      const auto has = [&](std::string_view part) { return symbol.name.contains(part); };
      // A name with a dot is a part of a function, such as its cold blocks.
      if (symbol.type == STT_FUNC && std::ranges::any_of(kTierUpNames, has) && !has(".")) {
        weight = kTierUpWeight;
        add(symbol.address, symbol.address + symbol.size);
      }
    };
    image->VisitSymbols(SHT_DYNSYM, add_tier_up);
    // HotSpot and Node.js 24 do not export these functions.
    if (found->size() == before) image->VisitSymbols(SHT_SYMTAB, add_tier_up);
  }
}

void PatchFunctions(Thread& thread, const CountedFunctions& functions, uint64_t page) {
  if (functions.empty()) return;
  constexpr uint64_t kCounter = kClockPageAddress + offsetof(ClockPage, work_left);
  Process& process = *thread.process;
  std::string code;
  std::vector<std::pair<uint64_t, CountingEntry>> entries;
  for (const auto& [address, function] : functions) {
    std::vector<uint8_t> bytes(function.size);
    if (!ReadMemory(process.pid, address, bytes.data(), bytes.size())) continue;
    std::optional<CountingEntry> entry = CountCalls(bytes, address, page + code.size(), kCounter, function.weight);
    if (!entry.has_value() || code.size() + entry->code.size() > PageSize()) continue;
    code += entry->code;
    entries.emplace_back(address, *std::move(entry));
  }
  CodePatcher patcher(process.pid);
  if (entries.empty() || !MapPages(thread, page, PageSize()) || !patcher.Write(page, code)) return;
  for (const auto& [address, entry] : entries) {
    if (patcher.Write(address, entry.patch)) process.work.origins.insert(entry.origins.begin(), entry.origins.end());
  }
}

}  // namespace

void InstallWorkCounter(Thread& thread, bool counts_allocations) {
  CHECK(thread.at_call);
  Process& process = *thread.process;
  if (std::exchange(process.work.is_sought, true) || process.clock_page == nullptr || process.has_own_filter) return;
  std::vector<Mapping> files = ReadMappings(process.pid);
  std::erase_if(files, [](const Mapping& each) { return each.inode == 0 || each.shared; });
  if (files.empty()) return;
  CountedFunctions of_program;
  CountedFunctions of_libraries;
  for (const Mapping& mapping : files) {
    const bool is_program = mapping.executable && mapping.inode == files.front().inode;
    if (process.linked_by_go ? is_program : HasJitCompiler(mapping)) {
      FindCountedFunctions(process.pid, mapping, counts_allocations, is_program ? &of_program : &of_libraries);
    } else if (!process.linked_by_go && IsCLibrary(mapping)) {
      FindCountedFunctions(process.pid, mapping, counts_allocations, &of_libraries);
    }
  }
  // The kernel maps nothing below the program, or between the dynamic loader and the stack.
  PatchFunctions(thread, of_program, files.front().start - kDistanceOfCountingPage);
  PatchFunctions(thread, of_libraries, files.back().end + kDistanceOfCountingPage);
}

}  // namespace gyre
