#include "sim/host/source/python_runtime.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <iterator>

#include "absl/strings/str_cat.h"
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

}  // namespace gyre
