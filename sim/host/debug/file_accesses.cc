#include "sim/host/debug/file_accesses.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <csignal>
#include <filesystem>
#include <optional>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/calls/write_guard.h"
#include "sim/host/files/paths.h"
#include "sim/host/source/elf_sections.h"
#include "sim/host/source/line_table.h"

namespace gyre {
namespace {

std::string DirectoryPath(pid_t tid, int directory) {
  const std::string link = directory == AT_FDCWD ? "cwd" : Concat("fd/", directory);
  return LinkTarget(Concat("/proc/", tid, "/", link));
}

// Calls `visit` for each path of the system call that the thread is about to make, and for each entry of a directory
// that it lists.
void VisitPaths(pid_t tid, absl::FunctionRef<void(const std::string& path, bool needs_content)> visit) {
  __ptrace_syscall_info info = {};
  ptrace(PTRACE_GET_SYSCALL_INFO, tid, sizeof info, &info);
  if (info.op != PTRACE_SYSCALL_INFO_ENTRY && info.op != PTRACE_SYSCALL_INFO_SECCOMP) return;
  const uint64_t number = info.entry.nr;
  const uint64_t* const arguments = info.entry.args;
  if (number == SYS_getdents64) {
    const std::string directory = DirectoryPath(tid, static_cast<int>(arguments[0]));
    const auto names = ListDirectory(Concat("/proc/", tid, "/fd/", static_cast<int>(arguments[0])));
    for (const std::string& name : names.value_or(std::vector<std::string>()))
      visit(Concat(directory, "/", name), false);
  }
  for (const PathArgument& call : PathArgumentsOf(number)) {
    std::string path;
    if (!ReadString(tid, arguments[call.path], PATH_MAX, &path) || path.empty()) continue;
    const int directory = call.directory < 0 ? AT_FDCWD : static_cast<int>(arguments[call.directory]);
    if (!path.starts_with('/')) path = Concat(DirectoryPath(tid, directory), "/", path);
    const bool opens = number == SYS_open || number == SYS_openat;
    visit(path, call.needs_content && !(opens && (arguments[call.path + 1] & (O_PATH | O_TRUNC)) != 0));
  }
}

// Whether a node's file is this machine's, and not a private one with the same path.
bool IsSameFile(const struct stat& seen, const std::string& path) {
  struct stat real = {};
  if (lstat(path.c_str(), &real) != 0 || (real.st_mode & S_IFMT) != (seen.st_mode & S_IFMT)) return false;
  return !S_ISREG(real.st_mode) || (real.st_size == seen.st_size && real.st_mtim.tv_sec == seen.st_mtim.tv_sec &&
                                    real.st_mtim.tv_nsec == seen.st_mtim.tv_nsec);
}

[[noreturn]] void TraceUntilExit(pid_t program, int log) {
  constexpr int64_t kOptions = PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                               PTRACE_O_TRACEEXEC | PTRACE_O_EXITKILL;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  dup2(log, 0);
  close_range(1, ~0U, 0);
  int status = 0;
  waitpid(program, &status, 0);
  ptrace(PTRACE_SETOPTIONS, program, nullptr, kOptions);
  for (pid_t tid = program; tid > 0; tid = waitpid(-1, &status, __WALL)) {
    if (!WIFSTOPPED(status) && tid == program) break;
    VisitPaths(tid, [](const std::string& path, bool needs_content) {
      const std::string entry = Concat(needs_content ? "c" : "m", path);
      (void)!write(0, entry.c_str(), entry.size() + 1);
    });
    const int signal = WSTOPSIG(status);
    ptrace(PTRACE_SYSCALL, tid, nullptr, int64_t{(signal & 0x7f) == SIGTRAP || signal == SIGSTOP ? 0 : signal});
  }
  _exit(WIFEXITED(status) ? WEXITSTATUS(status) : 1);
}

}  // namespace

FileAccessRecorder::FileAccessRecorder() : log_(memfd_create("accesses", MFD_CLOEXEC)) {}

bool FileAccessRecorder::Run(const Resumption& resumption, int* status) {
  Thread& thread = resumption.thread;
  const bool adds_stops = resumption.request == PTRACE_CONT;
  const auto request = static_cast<__ptrace_request>(adds_stops ? PTRACE_SYSCALL : resumption.request);
  for (int signal = resumption.signal;; signal = 0) {
    thread.traces_calls = adds_stops;
    ptrace(request, thread.tid, nullptr, int64_t{signal});
    const bool has_stopped = resumption.wait(status);
    thread.traces_calls = false;
    if (!has_stopped || thread.state == ThreadState::kHeld || !WIFSTOPPED(*status)) return has_stopped;
    VisitPaths(thread.tid, [&](const std::string& path, bool needs_content) {
      Note(resumption.node, *thread.process, path, needs_content);
    });
    if (!adds_stops || *status >> 8 != (SIGTRAP | 0x80)) return true;
  }
}

void FileAccessRecorder::Note(const NodeState& node, const Process& process, const std::string& path,
                              bool needs_content) {
  if (!path.starts_with('/') || path == "/" || path.starts_with("/proc/") || path.starts_with("/sys/")) return;
  const ScopedFd file = ResolvePath(node, process, AT_FDCWD, path, false);
  struct stat seen = {};
  // The directories on the way to a missing file decide the error, and whether the file can be created.
  if (fstat(file.get(), &seen) != 0) return Note(node, process, path.substr(0, path.rfind('/')), false);
  const std::string real = node.MachinePathOf(path);
  if (!real.empty() && (node.spec->container.has_value() || IsSameFile(seen, real))) {
    accesses_[real] = accesses_[real] || needs_content;
  }
  // A symbolic link of an image may lead into a mount.
  const ScopedFd target = node.spec->container ? ResolvePath(node, process, AT_FDCWD, path, true) : ScopedFd();
  if (const std::string mounted = target.valid() ? node.MachinePathOf(PathOfDescriptor(target.get())) : "";
      !mounted.empty()) {
    accesses_[mounted] = accesses_[mounted] || needs_content;
  }
}

void FileAccessRecorder::TraceThisProcess() const {
  setpgid(0, 0);
  if (const pid_t program = fork(); program > 0) TraceUntilExit(program, log_.get());
  if (ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0) (void)raise(SIGSTOP);
}

FileAccesses FileAccessRecorder::Finish() {
  const std::string log = ReadFile(Concat("/proc/self/fd/", log_.get())).value_or("");
  for (const absl::string_view entry : absl::StrSplit(log, '\0', absl::SkipEmpty())) {
    bool& needs_content = accesses_[std::string(entry.substr(1))];
    needs_content = needs_content || entry[0] == 'c';
  }
  return std::move(accesses_);
}

std::vector<std::string> InterpretersOf(const std::string& path) {
  const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  const auto read_at = [&](uint64_t offset) {
    std::string text(PATH_MAX, '\0');
    (void)!pread(file.get(), text.data(), text.size() - 1, static_cast<off_t>(offset));
    return text.substr(0, text.find('\0'));
  };
  if (const std::string start = read_at(0); start.starts_with("#!")) {
    const size_t first = std::min(start.find_first_not_of(" \t", 2), start.size());
    return {start.substr(first, start.find_first_of(" \t\n", first) - first)};
  }
  const ElfHandle elf = OpenElf(file.get());
  GElf_Phdr segment = {};
  for (int i = 0; elf != nullptr && gelf_getphdr(elf.get(), i, &segment) != nullptr; ++i) {
    if (segment.p_type == PT_INTERP) return {read_at(segment.p_offset)};
  }
  return {};
}

std::vector<std::string> DebugFilesOf(const std::string& path, const std::vector<std::string>& sources,
                                      const std::string& project) {
  const OwnCode own(sources, project);
  if (own.IsLibrary(path) || IsRuntimeBinary(path)) return {};
  const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  LineTable table = ReadLineTable({file.get(), path, true, false, ""}, own);
  if (!table.debug_file.empty()) table.files.push_back(table.debug_file);
  return table.files;
}

}  // namespace gyre
