// Opening files and random bytes: what would reveal the machine or the time is replaced by virtual content.
#include <fcntl.h>
#include <sys/inotify.h>
#include <sys/shm.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "sim/base/rng.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/disk.h"
#include "sim/host/calls/lock.h"
#include "sim/host/calls/terminal.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/files/name_files.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/project_files.h"
#include "sim/host/files/python_cache.h"
#include "sim/host/files/sealed_files.h"
#include "sim/host/files/steady_files.h"
#include "sim/host/files/test_reports.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/init/fault_command.h"
#include "sim/init/random_key.h"
#include "sim/voidstar/library_file.h"

namespace gyre {
namespace {

constexpr size_t kRandomFileBytes = 1 << 20;
constexpr size_t kLongestPath = 4096;

}  // namespace

constexpr char kReveals[] = "revealing-file";

namespace {

std::string RandomFile(const NodeState& node, RandomStream& stream) {
  std::string bytes(kRandomFileBytes, '\0');
  const uint64_t key = Key("open").Add(stream.key).Add(stream.files_opened++).hash();
  FillRandomBytes(node.config->seed, "urandom", key, 0, bytes.data(), bytes.size());
  return bytes;
}

std::string StandInFrom(const NodeState& node, const Process& process) {
  return absl::StrCat("/proc/", process.pid, "/root", node.stand_in);
}

// An open's arguments, and what they name.
struct Opening {
  size_t slot = 0;       // of the path
  int directory = AT_FDCWD;
  std::string path;
  uint64_t flags = 0;
  OpenedPath opened;
};

void ShowStatus(NodeState& node, int stand_in, const struct stat& shown) {
  const timespec times[2] = {shown.st_atim, shown.st_mtim};
  struct stat real;
  if (futimens(stand_in, times) != 0 || fstat(stand_in, &real) != 0) return;
  NoteVirtualTime(node, FromTimespec(shown.st_mtim));
  PrivateFile& file = FileOf(node, real);
  file.number = shown.st_ino;
  file.times.status_changed = FromTimespec(shown.st_ctim);
}

// Makes the stand-in with that content and lets the open find it instead. The path is put back and the stand-in
// removed at the call's exit.
Outcome OpenInstead(Call& call, const Opening& opening, const std::string& content) {
  const std::string outside = StandInFrom(call.node, *call.thread.process);
  const auto make = [&] { return open(outside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0444); };
  ScopedFd file(make());
  if (!file.valid() && unlink(outside.c_str()) == 0) file = ScopedFd(make());
  const bool written = file.valid() && write(file.get(), content.data(), content.size()) ==
                                           static_cast<ssize_t>(content.size());
  if (const auto shown = StatusOfResolverFile(call.node, opening.opened.name))
    ShowStatus(call.node, file.get(), *shown);
  if (written && LendPath(call, opening.slot, opening.path, call.node.stand_in)) {
    return PassThen(call, [outside](Call&) { unlink(outside.c_str()); });
  }
  unlink(outside.c_str());
  call.node.FindLeak("unsealed-file", "unreplaced-file", {{"path", opening.path}});
  return Pass();
}

// Has the open find the node's copy of an index. Invalid if it opens something else.
std::optional<Outcome> OpenCopy(Call& call, const Opening& opening) {
  const std::string copy =
      call.node.has_index_copies && opening.opened.file.valid() ? CopyOfIndex(opening.opened.name) : "";
  if (copy.empty() || !LendPath(call, opening.slot, opening.path, copy)) return std::nullopt;
  return PassToExit();
}

// Returns nullopt for any file but a Python module that gyre can compile.
std::optional<Outcome> OpenCompiledModule(Call& call, const Opening& opening) {
  if (opening.opened.file.valid() || (opening.flags & (O_ACCMODE | O_CREAT | O_PATH)) != O_RDONLY) return std::nullopt;
  const absl::StatusOr<std::string> module = CompiledModuleAt(call.node, *call.thread.process, opening.opened.name);
  if (!module.ok()) call.node.FindLeak("unsealed-file", "unreplaced-file", {{"path", opening.path}});
  if (!module.ok() || module->empty()) return std::nullopt;
  return OpenInstead(call, opening, *module);
}

// Under Docker the container's program is process 1, and scripts write to /proc/1/fd/1 to reach the log. Redirects such
// an open to that program. Returns nullopt for any other file.
std::optional<Outcome> OpenProgramStream(Call& call, const Opening& opening) {
  constexpr std::string_view kFirstProcess = "/proc/1";
  const std::string& name = opening.opened.name;
  if (!call.node.spec->container.has_value() || !name.starts_with("/proc/1/fd/")) return std::nullopt;
  const std::string path = absl::StrCat(kProgramLink, name.substr(kFirstProcess.size()));
  return LendPath(call, opening.slot, opening.path, path) ? PassToExit() : Return(-ENOENT);
}

// The Antithesis SDKs prefer libvoidstar.so to their output file. Images ship a stub of it that discards everything, or
// expect the simulator to provide it. Replacing the file when it is opened covers every search path of the loader.
bool IsSdkLibrary(const NodeState& node, const Opening& opening) {
  if (!opening.path.ends_with("/libvoidstar.so") || (opening.flags & (O_ACCMODE | O_PATH)) != O_RDONLY) return false;
  return opening.opened.file.valid() || (node.spec->container.has_value() && opening.path == "/usr/lib/libvoidstar.so");
}

// Why a device makes two runs differ, as a finding names it; nullptr for null, zero, full and terminals, which do not.
const char* WhyTelling(dev_t device) {
  const unsigned int number = minor(device);
  switch (major(device)) {
    case 1:
      return number == 3 || number == 5 || number == 7 ? nullptr : kReveals;
    case 5:
      return nullptr;  // tty, console and ptmx
    default:
      return major(device) >= 136 && major(device) <= 143 ? nullptr : kReveals;
  }
}

bool IsRandomDevice(const std::string& name, const struct stat& status) {
  if (name == "/dev/urandom" || name == "/dev/random") return true;
  const unsigned int number = minor(status.st_rdev);
  return S_ISCHR(status.st_mode) && major(status.st_rdev) == 1 && (number == 8 || number == 9);
}

void NoteTelling(Call& call, const std::string& name, const char* why) {
  call.node.FindLeak("unsealed-file", why, {{"path", name}}, &call.thread);
}

// The open may have made the file: it gets its number and its times now.
void StampMade(Call& call) {
  if (call.result() < 0) return;
  const ScopedFd file = SeeDescriptor(*call.thread.process, static_cast<int>(call.result()));
  struct stat status;
  if (!file.valid() || fstat(file.get(), &status) != 0 || !IsPrivate(call.node, status)) return;
  // An empty file was made or truncated just now, whatever write is still noted for it.
  const int64_t modified = FromTimespec(status.st_mtim);
  const bool is_changed = IsReal(call.node, modified) && modified != TimesOfFile(call.node, status).real_change;
  if (is_changed && (status.st_size == 0 || call.node.has_inotify)) NoteWritten(call.node, status);
  // With inotify, stamping may have to wait for the kernel's clock. It is left until the node looks at the times.
  if (!call.node.has_inotify) StampTimes(call.node, file.get(), status);
}

bool ReadsMachinesFile(const NodeState& node, uint64_t flags, const struct stat& status) {
  if (!S_ISREG(status.st_mode) || (flags & O_ACCMODE) == O_WRONLY || (flags & O_TRUNC) != 0) return false;
  if (!node.private_files) return (flags & O_ACCMODE) == O_RDONLY;
  return !IsPrivate(node, status) || IsUntouched(node, status) || !HasUpperInode(status.st_ino);
}

void NoteInManifest(Call& call, const Opening& opening, const struct stat& status) {
  const NodeSpec& spec = *call.node.spec;
  if (spec.container.has_value()) {
    // By its real path, since a symbolic link of the image may lead into a mount.
    const bool may_be_mounted = S_ISREG(status.st_mode) && !spec.container->mounts.empty();
    if (may_be_mounted) NoteOpened(call.node, PathOfDescriptor(opening.opened.file.get()));
  } else if (!ReadsMachinesFile(call.node, opening.flags, status)) {
    return;
  } else if (opening.path.starts_with('/')) {
    NoteOpened(call.node, call.thread.process->changed_root ? opening.opened.name : opening.path);
  } else {
    NoteOpened(call.node, PathOfDescriptor(opening.opened.file.get()));
  }
}

// A read-only mount does not prevent writes to a FIFO, so a FIFO there would lead to a process outside the simulation.
bool IsMachinesFifo(const NodeState& node, const ScopedFd& fifo, struct stat status) {
  struct statvfs mount = {};
  status.st_mode = S_IFREG;  // IsPrivate takes every FIFO on a virtual device for a pipe
  return fstatvfs(fifo.get(), &mount) == 0 && (mount.f_flag & ST_RDONLY) != 0 && !IsPrivate(node, status);
}

// An open of what is as it is for every node: a file, a FIFO, a directory.
Outcome OpenFile(Call& call, Opening& opening, const struct stat& status) {
  const bool valid = opening.opened.file.valid();
  if ((opening.flags & (O_PATH | O_DIRECTORY)) == 0 && valid && S_ISFIFO(status.st_mode)) {
    if (IsMachinesFifo(call.node, opening.opened.file, status)) return Return(-ENOENT);
    return OpenFifo(call, std::move(opening.opened.file), opening.flags);
  }
  const bool device = valid && (S_ISCHR(status.st_mode) || S_ISBLK(status.st_mode));
  const char* why = device && (opening.flags & O_PATH) == 0 ? WhyTelling(status.st_rdev) : nullptr;
  if (why != nullptr) {
    // Most devices are closed to ordinary users, and a failed open shows nothing.
    call.AtExit([name = opening.opened.name, why](Call& call) {
      if (call.result() >= 0) NoteTelling(call, name, why);
    });
  }
  if (device && (opening.flags & O_PATH) == 0) PrepareTerminalOpen(call, status);
  if (valid) NoteInManifest(call, opening, status);
  if (!valid && (opening.flags & O_CREAT) == 0) NoteMissing(call.node, opening.opened.name);
  if (valid && (opening.flags & O_ACCMODE) != O_RDONLY) {
    if (S_ISREG(status.st_mode) && status.st_nlink > 1 && call.node.project_devices.contains(status.st_dev) &&
        IsUntouched(call.node, status)) {
      call.node.Find("project-view", "write-to-hard-link", {{"path", opening.opened.name}});
    }
    ApplyOwner(call.node, opening.opened.file.get(), status);
  }
  if (const auto fault = BeforeOpen(call, opening.directory, opening.path, opening.opened.file, opening.flags)) {
    return *fault;
  }
  constexpr uint8_t kOpensOfSearch = 4;
  call.thread.searches = valid ? std::max<uint8_t>(call.thread.searches, 1) - 1 : kOpensOfSearch;
  if (valid && (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode))) call.thread.opened = status;
  const bool may_make = (opening.flags & (O_CREAT | O_TRUNC)) != 0 || (opening.flags & O_TMPFILE) == O_TMPFILE;
  return may_make && call.node.private_files ? PassThen(call, StampMade) : Pass();
}

// What is in the file is read before the open may empty it.
Outcome OpenAssertions(Call& call) {
  call.node.assertions.Read();
  return PassThen(call, [](Call& call) {
    StampMade(call);
    if (call.result() < 0) return;
    const int fd = static_cast<int>(call.result());
    ScopedFd file = BorrowDescriptor(call.thread, fd);
    if (!file.valid()) file = SeeDescriptor(*call.thread.process, fd);
    call.node.assertions.Open(file);
  });
}

Outcome OnOpen(Call& call) {
  const bool at = call.nr == SYS_openat || call.nr == SYS_openat2;
  Opening opening;
  opening.slot = at ? 1 : 0;
  if (!ReadString(call.pid(), call.args[opening.slot], kLongestPath, &opening.path)) return Pass();
  opening.flags = at ? call.args[2] : call.args[1];
  if (call.nr == SYS_creat) opening.flags = O_CREAT | O_WRONLY | O_TRUNC;
  if (call.nr == SYS_openat2) ReadValue(call.pid(), call.args[2], &opening.flags);
  const Process& process = *call.thread.process;
  const int directory = opening.directory = at ? static_cast<int>(call.args[0]) : AT_FDCWD;
  const std::string path = AbsolutePath(call.node, process, directory, opening.path);
  opening.opened = FollowPath(call.node, process, path, (opening.flags & O_NOFOLLOW) == 0);
  const struct stat& status = opening.opened.status;
  if (IsRandomDevice(opening.opened.name, status)) {
    return OpenInstead(call, opening, RandomFile(call.node, *process.random));
  }
  if (const auto copied = OpenCopy(call, opening)) return *copied;
  if (const auto module = OpenCompiledModule(call, opening)) return *module;
  if (const auto stream = OpenProgramStream(call, opening)) return *stream;
  if (call.node.assertions.IsAt(opening.opened.name) && (opening.flags & O_ACCMODE) != O_RDONLY) {
    return OpenAssertions(call);
  }
  if (IsSdkLibrary(call.node, opening)) return OpenInstead(call, opening, std::string(SdkLibraryFile()));
  if (call.node.spec->command.has_value() && (opening.flags & O_ACCMODE) != O_RDONLY && path.ends_with(".xml")) {
    NoteWrittenXml(call.node, *call.thread.process, opening.opened.name);
  }
  if ((opening.flags & O_ACCMODE) != O_RDONLY && PrepareToEditNameFile(call.node, opening.opened.name)) {
    fstat(opening.opened.file.get(), &opening.opened.status);
    return OpenFile(call, opening, status);
  }
  std::string content;
  const Seal seal = SealedContent(call.node, call.thread, opening.opened.name, &content);
  if (seal == Seal::kReplaced) return OpenInstead(call, opening, content);
  if (seal == Seal::kAbsent) return Return(-ENOENT);
  if (seal == Seal::kTells && (opening.flags & O_PATH) == 0 && (opening.flags & O_ACCMODE) != O_WRONLY) {
    NoteTelling(call, opening.opened.name, kReveals);
  }
  const std::string real = RealProcPath(call.node, process, directory, opening.path);
  if (real.empty()) return OpenFile(call, opening, status);
  return LendPath(call, opening.slot, opening.path, real) ? PassToExit() : Return(-ENOENT);
}

Outcome RequestFault(Call& call) {
  if (call.args[1] > kMaxFaultTextBytes) return Return(-E2BIG);
  std::string text(call.args[1], '\0');
  if (!text.empty() && !ReadMemory(call.pid(), call.args[0], text.data(), text.size())) return Return(-EFAULT);
  call.node.fault_requests.push_back(std::move(text));
  return Return(static_cast<int64_t>(call.node.fault_request_count++));
}

Outcome ReadFaultResponse(Call& call) {
  if (call.args[1] >= call.node.fault_responses.size()) return Return(-EAGAIN);
  const std::string error = call.node.fault_responses[call.args[1]].substr(0, kMaxFaultTextBytes);
  if (!error.empty() && !WriteMemory(call.pid(), call.args[0], error.data(), error.size())) return Return(-EFAULT);
  return Return(std::ssize(error));
}

Outcome OnGetrandom(Call& call) {
  if (call.args[2] == kRequestFaultFlags) return RequestFault(call);
  if (call.args[2] == kFaultResponseFlags) return ReadFaultResponse(call);
  constexpr uint64_t kRandom = 2, kInsecure = 4, kAll = 7;  // GRND_*
  Process& process = *call.thread.process;
  if (call.args[2] == kSetRandomKeyFlags) {
    process.random_of_next_child = std::make_shared<RandomStream>();
    process.random_of_next_child->key = Key("command").Add(call.args[1]).hash();
    return Return(0);
  }
  if ((call.args[2] & ~kAll) != 0 || (call.args[2] & (kRandom | kInsecure)) == (kRandom | kInsecure)) {
    return Return(-EINVAL);
  }
  const size_t size = std::min<uint64_t>(call.args[1], 1 << 20);
  std::string bytes(size, '\0');
  RandomStream& stream = *process.random;
  FillRandomBytes(call.node.config->seed, "getrandom", stream.key, stream.getrandom_offset, bytes.data(), size);
  stream.getrandom_offset += size;
  if (!WriteMemory(call.pid(), call.args[0], bytes.data(), size)) return Return(-EFAULT);
  return Return(static_cast<int64_t>(size));
}

Outcome OnChroot(Call& call) {
  return PassThen(call, [](Call& call) {
    if (call.result() == 0) call.thread.process->changed_root = true;
  });
}

constexpr char kOpens[] = "virtual content of /proc and /dev; the manifest";

}  // namespace

absl::Span<const CallRow> FilesCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(chroot, OnChroot, "what a path leads to"),
      TRAP(creat, OnOpen, kOpens),
      TRAP(getrandom, OnGetrandom, "keyed bytes"),
      TRAP(open, OnOpen, kOpens),
      TRAP(openat, OnOpen, kOpens),
      TRAP(openat2, OnOpen, kOpens),
  };
  return kRows;
}

}  // namespace gyre
