#include "sim/host/source/python_runtime.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <iterator>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/types/span.h"
#include "sim/base/mapped_file.h"
#include "sim/host/tracee/elf_image.h"

namespace gyre {
namespace {

// `code` is an executable mapping of the process.
std::optional<PythonRuntime> RuntimeIn(pid_t pid, const Mapping& code) {
  const ScopedFd file(open(absl::StrCat("/proc/", pid, "/root", code.path).c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status {};
  if (fstat(file.get(), &status) != 0) return std::nullopt;
  const MappedFile mapped(file.get(), static_cast<size_t>(status.st_size));
  if (!mapped.ok()) return std::nullopt;
  const absl::StatusOr<ElfImage> image = ElfImage::Parse(mapped.bytes());
  if (!image.ok()) return std::nullopt;
  PythonRuntime runtime;
  image->VisitSymbols(SHT_DYNSYM, [&](const ElfImage::Symbol& symbol) {
    if (symbol.name == "_PyRuntime") runtime.state = symbol.address;
    if (symbol.name == "Py_Version") runtime.version = symbol.address;
    if (symbol.name == "PyEval_EvalCode") runtime.eval_code = symbol.address;
    if (symbol.name == "PyRun_SimpleStringFlags") runtime.run_string = symbol.address;
    if (symbol.name != "_PyEval_EvalFrameDefault") return;
    runtime.loop = symbol.address;
    runtime.loop_end = symbol.address + symbol.size;
  });
  uint64_t offset = 0;
  if (runtime.loop == runtime.loop_end || !image->OffsetOf(runtime.loop, offset)) return std::nullopt;
  if (offset < code.offset || offset - code.offset >= code.end - code.start) return std::nullopt;
  const uint64_t moved = code.start + (offset - code.offset) - runtime.loop;
  for (uint64_t* address :
       {&runtime.loop, &runtime.loop_end, &runtime.state, &runtime.version, &runtime.eval_code, &runtime.run_string}) {
    if (*address != 0) *address += moved;
  }
  return runtime;
}

constexpr size_t kMinTargets = 32;  // distinct targets in the loop; more than any other table has

bool IsInLoop(const PythonRuntime& runtime, uint64_t address) {
  return address >= runtime.loop && address < runtime.loop_end;
}

}  // namespace

std::optional<PythonRuntime> FindPython(pid_t pid) {
  const std::vector<Mapping> all = ReadMappings(pid);
  for (const Mapping& code : all) {
    if (!code.executable || code.path.find("python", code.path.rfind('/')) == std::string::npos) continue;
    std::optional<PythonRuntime> runtime = RuntimeIn(pid, code);
    if (!runtime.has_value()) continue;
    std::copy_if(all.begin(), all.end(), std::back_inserter(runtime->mappings),
                 [&](const Mapping& each) { return each.path == code.path; });
    return runtime;
  }
  return std::nullopt;
}

void OpcodeTable::Redirect(const PythonRuntime& runtime, absl::FunctionRef<uint64_t(uint64_t, uint64_t)> jump_for) {
  for (uint64_t i = 0; i < entries.size(); ++i) {
    if (IsInLoop(runtime, entries[i])) entries[i] = jump_for(i, entries[i]);
  }
}

// The table has no symbol. It is found as the window of 256 code addresses with the most distinct targets inside the
// loop. Entries that point outside the loop, to opcodes that the compiler moved away as cold, are left unchanged.
// Not supported: interpreters that dispatch by tail calls (an option in 3.14), which have no such table.
std::optional<OpcodeTable> FindOpcodeTable(pid_t pid, const PythonRuntime& runtime, uint64_t moved_to) {
  if (OpcodeTable moved{moved_to, std::vector<uint64_t>(kOpcodes)};
      moved_to != 0 && ReadMemory(pid, moved_to, moved.entries.data(), kOpcodes * sizeof(uint64_t))) {
    return moved;
  }
  const auto code = std::find_if(runtime.mappings.begin(), runtime.mappings.end(), [&](const Mapping& mapping) {
    return runtime.loop >= mapping.start && runtime.loop < mapping.end;
  });
  std::optional<OpcodeTable> table;
  size_t most = kMinTargets - 1;
  for (const Mapping& mapping : runtime.mappings) {
    if (mapping.writable || mapping.executable) continue;
    std::vector<uint64_t> words((mapping.end - mapping.start) / sizeof(uint64_t));
    if (!ReadMemory(pid, mapping.start, words.data(), mapping.end - mapping.start)) continue;
    size_t in_row = 0;
    size_t in_loop = 0;  // among the last kOpcodes words
    for (size_t i = 0; i < words.size(); ++i) {
      if (words[i] < code->start || words[i] >= code->end) {
        in_row = in_loop = 0;
        continue;
      }
      in_loop += IsInLoop(runtime, words[i]) ? 1 : 0;
      if (++in_row > kOpcodes) in_loop -= IsInLoop(runtime, words[i - kOpcodes]) ? 1 : 0;
      if (in_row < kOpcodes || in_loop <= most) continue;
      const absl::Span<const uint64_t> window(&words[i + 1 - kOpcodes], kOpcodes);
      std::set<uint64_t> targets;
      for (const uint64_t entry : window) {
        if (IsInLoop(runtime, entry)) targets.insert(entry);
      }
      if (targets.size() <= most) continue;
      most = targets.size();
      table = {mapping.start + (i + 1 - kOpcodes) * sizeof(uint64_t), {window.begin(), window.end()}};
    }
  }
  return table;
}

}  // namespace gyre
