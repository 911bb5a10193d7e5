#include "sim/host/source/python_runtime.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/mapped_file.h"
#include "sim/host/tracee/elf_image.h"

namespace gyre {
namespace {

// `code` is an executable mapping of the process.
std::optional<PythonRuntime> RuntimeIn(pid_t pid, const Mapping& code) {
  const ScopedFd file(open(absl::StrCat("/proc/", pid, "/root", code.path).c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status{};
  if (fstat(file.get(), &status) != 0) return std::nullopt;
  const MappedFile mapped(file.get(), static_cast<size_t>(status.st_size));
  if (!mapped.ok()) return std::nullopt;
  const absl::StatusOr<ElfImage> image = ElfImage::Parse(mapped.bytes());
  if (!image.ok()) return std::nullopt;
  PythonRuntime runtime;
  PythonSymbols& data = runtime.symbols;
  const std::pair<std::string_view, uint64_t*> wanted[] = {
      {"PyBytes_Type", &data.bytes_type},          {"PyCode_Type", &data.code_type},
      {"PyEval_EvalCode", &runtime.eval_code},     {"PyRun_SimpleStringFlags", &runtime.run_string},
      {"PyTuple_Type", &data.tuple_type},          {"PyType_Type", &data.type_type},
      {"PyUnicode_Type", &data.text_type},         {"Py_Version", &data.version},
      {"_PyEval_EvalFrameDefault", &runtime.loop}, {"_PyRuntime", &data.state}};
  image->VisitSymbols(SHT_DYNSYM, [&](const ElfImage::Symbol& symbol) {
    for (const auto& [name, address] : wanted) {
      if (symbol.name != name) continue;
      *address = symbol.address;
      if (address == &runtime.loop) runtime.loop_end = symbol.address + symbol.size;
    }
  });
  uint64_t offset = 0;
  if (runtime.loop == runtime.loop_end || !image->OffsetOf(runtime.loop, offset)) return std::nullopt;
  if (offset < code.offset || offset - code.offset >= code.end - code.start) return std::nullopt;
  const uint64_t moved = code.start + (offset - code.offset) - runtime.loop;
  runtime.loop_end += moved;
  for (const auto& [name, address] : wanted) {
    if (*address != 0) *address += moved;
  }
  return runtime;
}

constexpr size_t kMinTargets = 32;  // distinct targets in the loop; more than any other table has
constexpr size_t kMinTailCallTargets = 128;
constexpr size_t kMinUnusedOpcodes = 4;

// The number of distinct handlers, or 0 if the entries do not look like an opcode table. Unlike other tables of
// functions, a table for tail calls has one handler for all unused opcodes.
size_t CountHandlers(const OpcodeTable& table, bool has_tail_calls) {
  std::map<uint64_t, size_t> uses;
  size_t most_uses = 0;
  for (const uint64_t entry : table.entries) {
    if (entry >= table.handlers && entry < table.handlers_end) most_uses = std::max(most_uses, ++uses[entry]);
  }
  const bool fits = has_tail_calls ? uses.size() >= kMinTailCallTargets && most_uses >= kMinUnusedOpcodes
                                   : uses.size() >= kMinTargets;
  return fits ? uses.size() : 0;
}

// The window of 256 addresses of `code` that has the most distinct handlers. Since 3.15, the table may be writable.
std::optional<OpcodeTable> SearchForTable(pid_t pid, const std::vector<Mapping>& places, const PythonRuntime& runtime,
                                          const Mapping& code, bool has_tail_calls) {
  const uint64_t start = has_tail_calls ? code.start : runtime.loop;
  const uint64_t end = has_tail_calls ? code.end : runtime.loop_end;
  const auto count = [&](uint64_t address) -> size_t { return address >= start && address < end ? 1 : 0; };
  std::optional<OpcodeTable> best;
  size_t most = kMinTargets - 1;
  for (const Mapping& place : places) {
    if (place.start == code.start) continue;
    std::vector<uint64_t> words((place.end - place.start) / sizeof(uint64_t));
    if (!ReadMemory(pid, place.start, words.data(), place.end - place.start)) continue;
    size_t in_row = 0;
    size_t inside = 0;  // among the last kOpcodes words
    for (size_t i = 0; i < words.size(); ++i) {
      if (words[i] < code.start || words[i] >= code.end) {
        in_row = inside = 0;
        continue;
      }
      inside += count(words[i]);
      if (++in_row > kOpcodes) inside -= count(words[i - kOpcodes]);
      if (in_row < kOpcodes || inside <= most) continue;
      const size_t first = i + 1 - kOpcodes;
      OpcodeTable table = {place.start + first * sizeof(uint64_t), {&words[first], &words[i] + 1}, start, end};
      if (const size_t handlers = CountHandlers(table, has_tail_calls); handlers > most) {
        most = handlers;
        best = std::move(table);
      }
    }
  }
  return best;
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

void OpcodeTable::Redirect(absl::FunctionRef<uint64_t(uint64_t, uint64_t)> jump_for) {
  for (uint64_t i = 0; i < entries.size(); ++i) {
    if (entries[i] >= handlers && entries[i] < handlers_end) entries[i] = jump_for(i, entries[i]);
  }
}

// The table has no symbol. With computed gotos, its entries lead into the loop, except for opcodes that the compiler
// moved away as cold. With tail calls, an option since 3.14, each opcode has its own function.
std::optional<OpcodeTable> FindOpcodeTable(pid_t pid, const PythonRuntime& runtime, uint64_t moved_to) {
  const auto code = std::find_if(runtime.mappings.begin(), runtime.mappings.end(), [&](const Mapping& mapping) {
    return runtime.loop >= mapping.start && runtime.loop < mapping.end;
  });
  std::vector<Mapping> places = runtime.mappings;
  if (moved_to != 0) {
    places.assign(1, Mapping());
    places[0].start = moved_to;
    places[0].end = moved_to + kOpcodes * sizeof(uint64_t);
  }
  // A loop that has no handlers is a few hundred bytes long.
  constexpr uint64_t kMinLoopWithHandlers = 8192;
  return SearchForTable(pid, places, runtime, *code, runtime.loop_end - runtime.loop < kMinLoopWithHandlers);
}

}  // namespace gyre
