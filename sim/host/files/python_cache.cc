// A file of the cache is named by a hash of the interpreter and the source. It has the digest of the module in
// hexadecimal, and then the module. The module is empty if the node must compile the source itself.
#include "sim/host/files/python_cache.h"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <ctime>
#include <filesystem>
#include <optional>
#include <system_error>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "sim/base/input_watch.h"
#include "sim/base/project.h"
#include "sim/base/user_cache.h"
#include "sim/host/clock/step_clock.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/project_scan.h"

namespace gyre {
namespace {

constexpr off_t kMinSourceBytes = 1000;  // a smaller module compiles as fast as it loads
constexpr time_t kSecondsInCache = time_t{30} * 24 * 3600;

// The result has a checked hash (PEP 552), so the node still reads the source, and Python sets the file name on import.
// Before 3.11, equal sources can give different bytes. A pack lacks the modules that only the compiler imports.
constexpr char kCompiler[] = R"(
import _frozen_importlib_external, _imp, _warnings, marshal, sys
_warnings.filters.clear()
source, magic, modules = sys.stdin.buffer.read(), _frozen_importlib_external.MAGIC_NUMBER, len(sys.modules)
code = compile(source, "module", "exec", dont_inherit=True, optimize=int(sys.argv[2]))
if sys.implementation.cache_tag == sys.argv[1] and sys.version_info >= (3, 11) and len(sys.modules) == modules:
    source_hash = _imp.source_hash(int.from_bytes(magic, "little"), source)
    sys.stdout.buffer.write(magic + b"\3\0\0\0" + source_hash + marshal.dumps(code))
)";

// The parts of DIRECTORY/__pycache__/NAME.TAG.pyc, or of NAME.TAG.opt-LEVEL.pyc there (PEP 488).
struct CachedModule {
  std::string source;
  std::string tag;
  std::string level;
};

std::optional<CachedModule> CachedModuleOf(const std::filesystem::path& path) {
  if (path.parent_path().filename() != kPythonCacheName) return std::nullopt;
  const std::vector<std::string> parts = absl::StrSplit(path.stem().native(), '.');
  const bool is_optimized = parts.size() == 3 && (parts[2] == "opt-1" || parts[2] == "opt-2");
  // A tool that rewrites modules, such as pytest, extends the tag.
  if ((parts.size() != 2 && !is_optimized) || std::ranges::count(parts[1], '-') != 1) return std::nullopt;
  return CachedModule{path.parent_path().parent_path() / (parts[0] + ".py"), parts[1],
                      is_optimized ? parts[2].substr(parts[2].size() - 1) : "0"};
}

// The path on the machine. Empty for a program that only embeds Python.
std::string InterpreterOf(const NodeState& node, const Process& process) {
  const std::filesystem::path program = LinkTarget(Concat("/proc/", process.pid, "/exe"));
  const std::string name = program.filename();
  const bool is_python = name.starts_with("python") && name.find_first_not_of("0123456789.t", 6) == std::string::npos;
  return is_python ? node.MachinePathOf(program) : "";
}

// An import hook that rewrites sources overrides or replaces this method of Python's loader. Bytecode would bypass it.
bool NamesHookMethod(const std::string& file) { return ReadFile(file).value_or("").contains("source_to_code"); }

bool MayRewriteSources(NodeState& node, const Process& process) {
  for (; !node.unchecked_modules.empty(); node.unchecked_modules.pop_back()) {
    const std::string& file = node.unchecked_modules.back();
    const bool is_standard = Project().IsInstalledModule(file + ".py") && PackageDirectoryOf(file).empty();
    if (!is_standard && !FirstResultFor(file, [&] { return NamesHookMethod(file) ? "hook" : ""; }).empty()) return true;
  }
  return NamesHookMethod(Concat("/proc/", process.pid, "/cmdline"));
}

std::string PathOf(const ScopedFd& file) { return Concat("/proc/self/fd/", file.get()); }

absl::StatusOr<std::string> Compile(const std::string& interpreter, const CachedModule& module,
                                    const std::string& source) {
  const ScopedFd input(memfd_create("source", MFD_CLOEXEC));
  const ScopedFd output(memfd_create("module", MFD_CLOEXEC));
  const ScopedFd warnings(memfd_create("warnings", MFD_CLOEXEC));
  absl::Status unfinished = absl::UnavailableError("Python did not finish.");
  if (!warnings.valid() || pwrite(input.get(), source.data(), source.size(), 0) != std::ssize(source))
    return unfinished;
  const StepClockPause pause;
  const int status = WaitForChild(StartChild({interpreter, "-BSs", "-c", kCompiler, module.tag, module.level},
                                             {.fds = {input.get(), output.get(), warnings.get()},
                                              .directory = "/",
                                              .environment = {{"PYTHONHASHSEED=0"}},
                                              .has_own_group = true,
                                              .orphan_signal = SIGKILL}));
  if (status < 0) return unfinished;
  // Errors and warnings belong in the node's log.
  return status == 0 && lseek(warnings.get(), 0, SEEK_END) == 0 ? ReadFile(PathOf(output)) : "";
}

// Each edit of a module adds a file.
void RemoveOldFiles(const std::string& directory) {
  for (const std::string& name : ListDirectory(directory).value_or(std::vector<std::string>())) {
    const std::string path = Concat(directory, "/", name);
    struct stat status = {};
    if (stat(path.c_str(), &status) == 0 && status.st_mtime + kSecondsInCache < std::time(nullptr))
      unlink(path.c_str());
  }
}

absl::StatusOr<std::string> CompileOnce(const std::string& interpreter, const CachedModule& module,
                                        const std::string& source) {
  struct stat status = {};
  if (stat(interpreter.c_str(), &status) != 0) return "";  // only the node has this interpreter
  DigestStream key;
  key.Add(Concat(kCompiler, interpreter, " ", module.tag, " ", module.level, " ", status.st_ino, " ", status.st_size,
                 " ", FromTimespec(status.st_ctim)));
  key.Add(source);
  const std::string directory = MakeOwnCache("python");
  const std::string file = Concat(directory, "/", key.Get().Hex());
  const std::string known = directory.empty() ? "" : ReadFile(file).value_or("");
  const size_t header = std::min(known.size(), Digest().Hex().size());
  if (known.substr(0, header) == DigestOf(known.substr(header)).Hex()) return known.substr(header);
  absl::StatusOr<std::string> compiled = Compile(interpreter, module, source);
  if (!compiled.ok() || directory.empty()) return compiled;
  constexpr uint64_t kNewFilesPerCleanup = 256;
  if (key.Get().low % kNewFilesPerCleanup == 0) RemoveOldFiles(directory);
  WriteFileAtomically(file, DigestOf(*compiled).Hex() + *compiled).IgnoreError();
  return compiled;
}

}  // namespace

absl::StatusOr<std::string> CompiledModuleAt(NodeState& node, const Process& process, const std::string& path) {
  // The interpreter of an image does not run outside its container.
  if (!path.ends_with(".pyc") || node.spec->container.has_value()) return "";
  const std::optional<CachedModule> module = CachedModuleOf(path);
  if (!module.has_value()) return "";
  const OpenedPath source = FollowPath(node, process, module->source, true);
  if (!source.file.valid() || !S_ISREG(source.status.st_mode) || source.status.st_size < kMinSourceBytes) return "";
  const std::string interpreter = InterpreterOf(node, process);
  if (interpreter.empty() || MayRewriteSources(node, process)) return "";
  const absl::StatusOr<std::string> text = ReadFile(PathOf(source.file));
  return text.ok() ? CompileOnce(interpreter, *module, *text) : "";
}

}  // namespace gyre
